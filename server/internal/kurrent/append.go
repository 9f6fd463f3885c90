package kurrent

import (
	"context"
	"errors"
	"io"

	"google.golang.org/grpc/codes"

	"github.com/firndb/firn"
	"github.com/firndb/firn/internal/connect/kurrentdb"
	"github.com/firndb/firn/internal/connect/kurrentdb/pb"
)

// streams is the service Streams.
type streams struct{ *Door }

func (s streams) Append(call pb.Streams_AppendServer) error {
	ctx := call.Context()
	a := streamAppend{transaction: s.newTransaction(ctx)}
	defer a.release()
	if err := a.receive(call); err != nil {
		return err
	}
	success, err := a.run(ctx)
	if c, ok := errors.AsType[*firn.ConflictError](err); ok {
		return call.SendAndClose(&pb.AppendResp{WrongExpectedVersion: &pb.AppendResp_WrongExpectedVersion{
			CurrentRevision: exact(c.Actual), CurrentNoStream: flag(c.Actual == firn.None),
			ExpectedRevision: exact(c.Expected), ExpectedNoStream: flag(c.Expected == firn.None),
			ExpectedAny: flag(c.Expected == firn.Any), ExpectedStreamExists: flag(c.Expected == firn.Exists),

			CurrentRevision_20_6_0: exact(c.Actual), NoStream_20_6_0: flag(c.Actual == firn.None),
			ExpectedRevision_20_6_0: exact(c.Expected),
			Any_20_6_0:              flag(c.Expected == firn.Any), StreamExists_20_6_0: flag(c.Expected == firn.Exists),
		}})
	} else if err != nil {
		return err
	}
	return call.SendAndClose(&pb.AppendResp{Success: success})
}

// streamAppend is an append to one stream, by Append or BatchAppend.
type streamAppend struct {
	transaction
	stream string
}

func (a *streamAppend) receive(call pb.Streams_AppendServer) error {
	defer abortIfStalled(call.Context()).Stop()
	m, err := call.Recv()
	if err != nil && err != io.EOF {
		return err
	}
	err = a.open(m.GetOptions())
	for err == nil {
		if m, err = call.Recv(); err == nil {
			err = a.propose(m.ProposedMessage)
		}
	}
	if err == io.EOF {
		return nil
	}
	return err
}

func (a *streamAppend) open(o *pb.WriteOptions) error {
	stream, expect, err := parseWriteOptions(o)
	if a.stream = stream; err != nil {
		return err
	}
	return a.begin(stream, expect)
}

func (a *streamAppend) propose(m *pb.ProposedMessage) error {
	id, err := kurrentdb.ParseID(m.GetId())
	if err != nil {
		return err
	}
	typ, hasType := m.Metadata[kurrentdb.KeyType]
	contentType, hasContentType := m.Metadata[kurrentdb.KeyContentType]
	if !hasType || !hasContentType {
		return &exception{codes.InvalidArgument, "missing-required-metadata-property",
			"the event " + id.String() + " needs a type and a content-type", []string{"required-metadata-properties", "type,content-type"}}
	}
	draft := kurrentdb.Draft(id, typ, contentType, m.CustomMetadata, m.Data)
	return a.add(&draft)
}

func (a *streamAppend) run(ctx context.Context) (*pb.Success, error) {
	if _, ok := describedBy(a.stream); ok {
		return a.door.setMetadata(ctx, &a.writes[0])
	}
	if err := a.admitEmptyStreams(ctx); err != nil {
		return nil, err
	}
	done, err := a.door.guard.Append(ctx, a.writes)
	return a.result(ctx, &done, err)
}

// result translates the service's answer.
func (a *streamAppend) result(ctx context.Context, done *firn.Appended, err error) (*pb.Success, error) {
	if err := a.judge(ctx, done, err); err != nil {
		return nil, deletedIfExpected(err)
	}
	if len(done.Writes) > 0 {
		return a.door.success(ctx, firn.At(done.Writes[0].LastRevision), done.Position)
	}
	state, err := a.door.stateOf(ctx, a.stream, firn.PositionPoint(done.Position))
	if err != nil {
		return nil, err
	}
	if state.life == firn.Tombstoned {
		return nil, gone(firn.ErrTombstoned, a.stream)
	}
	return a.door.success(ctx, state.last, done.Position)
}

func (d *Door) success(ctx context.Context, last firn.Expectation, p firn.Position) (*pb.Success, error) {
	positions, err := d.positions(ctx)
	return &pb.Success{CurrentRevision: exact(last), NoStream: flag(last == firn.None), Position: allPosition(positions.Shown(p))}, err
}
