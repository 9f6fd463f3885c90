package kurrent

import (
	"context"
	"errors"

	"github.com/firndb/firn"
	"github.com/firndb/firn/internal/connect/kurrentdb/pb"
)

// What a stream is, or is expected to be, other than at a revision.
const (
	stateNoStream   = -1
	stateAny        = -2
	stateExists     = -4
	stateDeleted    = -5
	stateTombstoned = -6
)

// local is for lookups that follow a linearizable step on this node.
var local = firn.Consistency{Local: true}

func stateNumber(e firn.Expectation) int64 {
	switch e {
	case firn.None:
		return stateNoStream
	case firn.Any:
		return stateAny
	case firn.Exists:
		return stateExists
	}
	r, _ := e.Exact()
	return int64(r)
}

func parseState(n int64) (firn.Expectation, error) {
	switch {
	case n >= 0:
		return firn.At(firn.Revision(n)), nil
	case n == stateNoStream:
		return firn.None, nil
	case n == stateAny:
		return firn.Any, nil
	case n == stateExists:
		return firn.Exists, nil
	}
	return firn.Any, invalid("%d is not a valid expected revision; use a revision, -1 (no stream), -2 (any) or -4 (exists)", n)
}

func parseWriteOptions(o *pb.WriteOptions) (stream string, expect firn.Expectation, err error) {
	stream = string(o.GetStreamIdentifier().GetStreamName())
	if err := firn.CheckStreamName(stream); err != nil {
		return "", expect, err
	}
	switch {
	case o.Revision != nil:
		expect, err = parseState(int64(*o.Revision)) // the .NET client sends "no stream" as the highest number
	case o.NoStream != nil:
		expect = firn.None
	case o.StreamExists != nil:
		expect = firn.Exists
	case o.Any == nil:
		err = invalid("the request for stream %.64q requires an expected revision, or any", stream)
	}
	return stream, expect, err
}

// exact returns the revision that an expectation names, or nil.
func exact(e firn.Expectation) *uint64 {
	if r, ok := e.Exact(); ok {
		return new(uint64(r))
	}
	return nil
}

// flag returns a field of a message that is set if a condition holds.
func flag(set bool) *pb.Empty {
	if set {
		return &pb.Empty{}
	}
	return nil
}

// streamState is what expectations are compared with.
type streamState struct {
	life firn.LifeState
	last firn.Expectation // None, or At the last revision
}

// mayRead reports whether stateOf answers the caller. One may append without the right
// to read.
func (d *Door) mayRead(ctx context.Context, stream string) bool {
	return d.guard.Allowed(ctx, firn.RightRead, stream)
}

func (s streamState) exists() bool { return s.life == firn.Live && s.last != firn.None }

func (s streamState) meets(expect firn.Expectation) bool {
	switch {
	case expect == firn.None:
		return !s.exists()
	case expect == firn.Exists:
		return s.exists()
	}
	return s.life != firn.Tombstoned && (expect == firn.Any || expect == s.last)
}

func (s streamState) number() int64 {
	switch s.life {
	case firn.Deleted:
		return stateDeleted
	case firn.Tombstoned:
		return stateTombstoned
	}
	return stateNumber(s.last)
}

func (s streamState) conflict(stream string, expect firn.Expectation) error {
	if s.life == firn.Tombstoned {
		return gone(firn.ErrTombstoned, stream)
	}
	return (&firn.ConflictError{Stream: stream, Expected: expect, Actual: s.last, Deleted: s.life == firn.Deleted}).Err()
}

// gone returns an ErrDeleted or an ErrTombstoned.
func gone(kind firn.Kind, stream string) error {
	e := firn.Errorf(kind, "the stream %q is %s", stream, kind)
	e.Stream = stream
	return e
}

// deletedIfExpected follows the service Streams: a caller who expects a deleted
// stream to exist is told that it is deleted, not that the revision is wrong.
func deletedIfExpected(err error) error {
	if c, ok := errors.AsType[*firn.ConflictError](err); ok && c.Deleted && c.Expected == firn.Exists {
		return gone(firn.ErrDeleted, c.Stream)
	}
	return err
}
