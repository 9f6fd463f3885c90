package kurrent

import (
	"context"
	"errors"

	"github.com/firndb/firn"
	"github.com/firndb/firn/internal/connect/kurrentdb/pb"
)

func (s streams) Delete(ctx context.Context, m *pb.DeleteReq) (*pb.DeleteResp, error) {
	return s.remove(ctx, m.Options, firn.Delete{})
}

func (s streams) Tombstone(ctx context.Context, m *pb.DeleteReq) (*pb.DeleteResp, error) {
	return s.remove(ctx, m.Options, firn.Tombstone{})
}

func (s streams) remove(ctx context.Context, o *pb.WriteOptions, life firn.Life) (*pb.DeleteResp, error) {
	stream, expect, err := parseWriteOptions(o)
	if err != nil {
		return nil, err
	}
	if _, soft := life.(firn.Delete); soft && isParked(stream) {
		return s.dropParked(ctx, stream, expect)
	}
	if expect == firn.Exists {
		if empty, err := s.emptyStream(ctx, stream); err != nil {
			return nil, err
		} else if empty != nil {
			expect = firn.Any
		}
	}
	p, err := s.guard.Change(ctx, firn.NewID(), stream, expect, life)
	switch e, ok := errors.AsType[*firn.Error](err); {
	case ok && e.Kind == firn.ErrDeleted: // KurrentDB lets a stream be deleted twice
		if p, err = s.deleteEmptyStream(ctx, stream); err != nil {
			return nil, err
		}
		p = max(p, e.Positions[0])
	case ok && e.Kind == firn.ErrNotFound:
		// A stream with metadata counts as existing, though there is nothing to hide.
		var record *firn.Event
		if life := firn.LifeStream(stream); s.mayRead(ctx, life) { // else the audit would record a refusal
			if record, err = s.first(ctx, firn.Query{Stream: life, Backwards: true}); err != nil {
				return nil, err
			}
		}
		if record == nil {
			conflict := (&firn.ConflictError{Stream: stream, Expected: expect, Actual: firn.None}).Err()
			conflict.Message = e.Message
			return nil, conflict
		}
		p = record.Position
	case err != nil:
		return nil, deletedIfExpected(err)
	}
	positions, err := s.positions(ctx)
	return &pb.DeleteResp{Position: allPosition(positions.Shown(p))}, err
}
