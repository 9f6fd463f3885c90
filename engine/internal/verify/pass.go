package verify

import (
	"context"

	"github.com/firndb/firn"
)

// pass lets another package check one invariant.
type pass struct {
	v         *verifier
	ctx       context.Context
	invariant int
}

func (p pass) Each(lower, upper []byte, visit func(key, value []byte) error) error {
	return p.v.each(p.ctx, lower, upper, visit)
}

func (p pass) Fault(key []byte, stream string, at firn.Position, text string, args ...any) error {
	return p.v.fault(p.invariant, key, stream, at, text, args...)
}

func (p pass) Unreadable(key []byte, err error) error { return p.v.unreadable(key, err) }

func (p pass) HasFaults() bool { return len(p.v.report.Faults) > 0 }
