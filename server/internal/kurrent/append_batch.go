package kurrent

import (
	"context"
	"errors"
	"io"
	"time"

	"google.golang.org/grpc/codes"
	"google.golang.org/protobuf/proto"
	"google.golang.org/protobuf/types/known/anypb"

	"github.com/firndb/firn"
	"github.com/firndb/firn/internal/connect/kurrentdb"
	"github.com/firndb/firn/internal/connect/kurrentdb/pb"
	"github.com/firndb/firn/server/internal/service"
)

// batchesMax limits the appends of one call that are being received, and those that
// are being committed.
const batchesMax = 1024

// batchCall is a call of BatchAppend. Clients keep one open for all their appends,
// which are proposed in the order in which they arrive, without waiting for each other.
type batchCall struct {
	door       *Door
	stream     pb.Streams_BatchAppendServer
	receiving  map[firn.ID]*batch // by correlation id
	committing int
	committed  chan *batch // has room for all that are committing
}

type batch struct {
	streamAppend
	correlation *pb.UUID
	options     *pb.WriteOptions
	stalled     *time.Timer // nil: it came in one message
	done        firn.Appended
	err         error
}

func (s streams) BatchAppend(stream pb.Streams_BatchAppendServer) error {
	c := batchCall{door: s.Door, stream: stream, receiving: map[firn.ID]*batch{}, committed: make(chan *batch, batchesMax)}
	err := c.serve()
	for _, b := range c.receiving {
		b.stalled.Stop()
		b.release()
	}
	for ; c.committing > 0; c.committing-- {
		if failed := c.finish(<-c.committed); err == nil {
			err = failed
		}
	}
	return err
}

func (c *batchCall) serve() error {
	requests, ended := make(chan *pb.BatchAppendReq), make(chan error, 1)
	go func() { ended <- c.receive(requests) }()
	for {
		next := requests
		if c.committing == batchesMax {
			next = nil
		}
		var err error
		select {
		case m := <-next:
			err = c.take(m)
		case b := <-c.committed:
			c.committing--
			err = c.finish(b)
		case err := <-ended:
			return err
		case <-c.door.stopping.Done():
			return errStopping
		}
		if err != nil {
			return err
		}
	}
}

func (c *batchCall) receive(requests chan<- *pb.BatchAppendReq) error {
	for ctx := c.stream.Context(); ; {
		m, err := c.stream.Recv()
		if err == io.EOF {
			return nil
		} else if err != nil {
			return err
		}
		select {
		case requests <- m:
		case <-ctx.Done():
			return ctx.Err()
		}
	}
}

// take adds a message to its append. An append that has failed is answered after its
// final message, like any other.
func (c *batchCall) take(m *pb.BatchAppendReq) error {
	id, err := kurrentdb.ParseID(m.CorrelationId)
	if err != nil {
		return err
	}
	b := c.receiving[id]
	if b == nil {
		if len(c.receiving) == batchesMax {
			return invalid("%d appends of this call lack their final message; finish them first", batchesMax)
		}
		b = &batch{correlation: m.CorrelationId, options: m.Options}
		b.transaction = c.door.newTransaction(c.stream.Context())
		b.err = b.open(m.Options)
	}
	for i := 0; i < len(m.ProposedMessages) && b.err == nil; i++ {
		b.err = b.propose(m.ProposedMessages[i])
	}
	if b.err != nil {
		b.writes = nil
		b.release()
	}
	if !m.IsFinal {
		if b.stalled == nil {
			c.receiving[id], b.stalled = b, abortIfStalled(c.stream.Context())
		}
		return nil
	}
	if b.stalled != nil {
		b.stalled.Stop()
		delete(c.receiving, id)
	}
	return c.commit(b)
}

func (c *batchCall) commit(b *batch) error {
	if b.err != nil {
		return c.answer(b, nil, b.err)
	}
	ctx, cancel := b.withDeadline(service.AsOneSender(c.stream.Context()))
	if _, ok := describedBy(b.stream); ok {
		success, err := b.run(ctx)
		cancel()
		b.release()
		return c.answer(b, success, err)
	}
	if err := b.admitEmptyStreams(ctx); err != nil {
		cancel()
		b.release()
		return c.answer(b, nil, err)
	}
	c.committing++
	c.door.guard.AppendThen(ctx, b.writes, func(done firn.Appended, err error) {
		cancel()
		b.writes[0].Records = nil // a client that takes no answers must not hold memory
		b.release()
		b.done, b.err = done, err
		c.committed <- b
	})
	return nil
}

func (b *batch) withDeadline(ctx context.Context) (context.Context, context.CancelFunc) {
	switch o := b.options; {
	case o.Deadline != nil:
		return context.WithTimeout(ctx, o.Deadline.AsDuration())
	case o.Deadline_21_10_0 != nil:
		return context.WithDeadline(ctx, o.Deadline_21_10_0.AsTime())
	}
	return ctx, func() {}
}

func (c *batchCall) finish(b *batch) error {
	success, err := b.result(c.stream.Context(), &b.done, b.err)
	return c.answer(b, success, err)
}

// answer returns the errors that must end the call, since only that makes a client
// connect again.
func (c *batchCall) answer(b *batch, success *pb.Success, err error) error {
	e, ok := errors.AsType[*firn.Error](err)
	nodeAway := ok && e.Kind == firn.ErrUnavailable && e.Stream == "" && !service.FromArchive(err)
	if nodeAway || errors.Is(err, firn.ErrNotLeader) || errors.Is(err, firn.ErrUnauthenticated) {
		return err
	}
	r := &pb.BatchAppendResp{CorrelationId: b.correlation}
	if o := b.options; o != nil {
		r.StreamIdentifier, r.StreamPosition, r.NoStream, r.Any, r.StreamExists = o.StreamIdentifier, o.Revision, o.NoStream, o.Any, o.StreamExists
	}
	if err == nil {
		r.Success = success
		return c.stream.Send(r)
	}
	code, detail := c.detail(b, err)
	r.Error = &pb.BatchAppendResp_Status{Code: int32(code), Message: err.Error()}
	if r.Error.Details, err = anypb.New(detail); err != nil {
		return err
	}
	return c.stream.Send(r)
}

func (c *batchCall) detail(b *batch, err error) (codes.Code, proto.Message) {
	if conflict, ok := errors.AsType[*firn.ConflictError](err); ok {
		actual, expected := conflict.Actual, conflict.Expected
		return codes.AlreadyExists, &pb.WrongExpectedVersion{
			CurrentStreamRevision: exact(actual), CurrentNoStream: flag(actual == firn.None),
			ExpectedStreamPosition: exact(expected), ExpectedNoStream: flag(expected == firn.None),
			ExpectedAny: flag(expected == firn.Any), ExpectedStreamExists: flag(expected == firn.Exists),
		}
	}
	if size, ok := errors.AsType[*sizeError](err); ok {
		return codes.InvalidArgument, &pb.MaximumAppendSizeExceeded{MaxAppendSize: uint32(size.max)}
	}
	switch code := c.door.exceptionOf(err).code; {
	case errors.Is(err, firn.ErrTombstoned) || errors.Is(err, firn.ErrDeleted):
		return codes.NotFound, &pb.StreamDeleted{StreamIdentifier: b.options.StreamIdentifier}
	case code == codes.PermissionDenied:
		return code, &pb.AccessDenied{}
	case code == codes.DeadlineExceeded || code == codes.Unavailable: // both are worth a retry
		return codes.DeadlineExceeded, &pb.Timeout{}
	case code == codes.InvalidArgument:
		return code, &pb.BadRequest{Message: err.Error()}
	default:
		return code, &pb.Unknown{}
	}
}
