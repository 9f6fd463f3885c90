package main

import (
	"errors"
	"fmt"

	"github.com/firndb/firn"
	"github.com/firndb/firn/backup/continuous"
)

// verifyEnd follows a test restore. It says how far the bucket reaches, and returns a lost end of the
// log as a fault. For a restore to an earlier point that is only a warning.
func (s *session) verifyEnd(plan *continuous.Plan) (faults []string, _ error) {
	isMarked, err := plan.CheckEnd(s.ctx)
	isLost, toEnd := errors.Is(err, firn.ErrDamaged), plan.At.IsZero()
	switch {
	case isLost && toEnd:
		return []string{err.Error()}, nil
	case isLost:
		fmt.Fprintln(s.err, "warning:", err)
	case err != nil:
		return nil, err
	case !toEnd:
	case isMarked || plan.IsSingle():
		fmt.Fprintf(s.err, "the bucket can restore up to %v\n", plan.To)
	default:
		fmt.Fprintf(s.err, "warning: the bucket can restore up to %v, but has no end marker that would show whether it had more; compare that position with the cluster's\n", plan.To)
	}
	return nil, nil
}
