package erasure

import (
	"context"
	"slices"

	"github.com/firndb/firn"
	"github.com/firndb/firn/engine/command"
)

// repeat records a request that finds nothing left to change, if that tells anything new. It does if
// the findings differ, or if a purge has begun since the erasure: a refused append may have put
// the values into the log again.
//
// The retry of a request waits for the purge that its first attempt has begun. Otherwise it would
// never succeed if a purge takes longer than an attempt.
func (s *steps) repeat(ctx context.Context, actor string, e *firn.Erasure, r *firn.EraseRequest) error {
	if err := s.eraseTracesOf(ctx, actor, e.Stream); err != nil { // it may be from before cluster version 5
		return err
	}
	var needed bool
	err := s.look(ctx, func() {
		n := s.byID[e.ID]
		if n.finishedAt == 0 || slices.Contains(n.purgeRequests, r.ID) {
			return
		}
		sameFindings := n.Checked == e.Checked && slices.EqualFunc(n.Findings, e.Findings, firn.ErasureFinding.Equal)
		needed = !sameFindings || n.Accepted != e.Accepted || r.Purge || s.unpurged.IsZero()
	})
	if err != nil || !needed {
		return err
	}
	data := step{Erasure: e.ID, Findings: e.Findings, Checked: e.Checked, Accepted: e.Accepted}
	if r.Purge {
		data.PurgeRequest = r.ID
	}
	return s.take(ctx, typeRepeated, &data, &command.Erase{Actor: []byte(actor)})
}
