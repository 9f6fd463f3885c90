package main

import (
	"cmp"
	"context"
	"fmt"
	"io"
	"strconv"
	"time"

	"google.golang.org/grpc"
	"google.golang.org/grpc/credentials/insecure"

	"github.com/firndb/firn"
	"github.com/firndb/firn/bench"
	"github.com/firndb/firn/internal/connect/kurrentdb"
	"github.com/firndb/firn/internal/connect/kurrentdb/pb"
)

// kurrentDoorSystem is Firn through its door for KurrentDB's clients. Those for .NET and
// Node.js append over one BatchAppend call, the others make a call of Append each time.
// The official Go client has no BatchAppend, so both use gRPC's generated client.
func kurrentDoorSystem(program string, batched bool) *system {
	s := firnSystem(program)
	s.name, s.byName = "firn-kurrentdb", true
	s.replicated, s.follows, s.large, s.tags = false, false, false, false
	if !batched {
		s.name += "-calls"
	}
	s.start = func(ctx context.Context, at place) (*server, error) {
		node, err := at.StartFirn(ctx, bench.ClusterOptions{KurrentDB: true})
		if err != nil {
			return nil, err
		}
		c, err := grpc.NewClient(node.KurrentDB[0], grpc.WithTransportCredentials(insecure.NewCredentials()))
		if err != nil {
			return nil, err
		}
		at.Defer(c.Close)
		door := &kurrentDoor{streams: pb.NewStreamsClient(c)}
		if batched {
			door.batches, err = startBatchAppend(ctx, door.streams)
		}
		return &server{Store: asStore(door)}, err
	}
	return s
}

type kurrentDoor struct {
	streams pb.StreamsClient
	batches *batchAppend // nil: a call for each append
}

func (d *kurrentDoor) append(ctx context.Context, stream string, next int64, events []firn.Event) error {
	options := &pb.WriteOptions{StreamIdentifier: &pb.StreamIdentifier{StreamName: []byte(stream)}}
	switch {
	case next < 0:
		options.Any = &pb.Empty{}
	case next == 0:
		options.NoStream = &pb.Empty{}
	default:
		options.Revision = new(uint64(next - 1))
	}
	messages := make([]*pb.ProposedMessage, len(events))
	for i := range events {
		e := &events[i]
		messages[i] = &pb.ProposedMessage{
			Id: kurrentdb.UUID(e.ID), Data: e.Data,
			Metadata: map[string]string{kurrentdb.KeyType: e.Type, kurrentdb.KeyContentType: firn.JSON},
		}
	}
	if d.batches != nil {
		return d.batches.append(options, messages)
	}
	call, err := d.streams.Append(ctx)
	if err != nil {
		return err
	}
	err = call.Send(&pb.AppendReq{Options: options})
	for i := 0; i < len(messages) && err == nil; i++ {
		err = call.Send(&pb.AppendReq{ProposedMessage: messages[i]})
	}
	answer, ended := call.CloseAndRecv()
	if wrong := answer.GetWrongExpectedVersion(); wrong != nil {
		return fmt.Errorf("%w: %v", firn.ErrConflict, wrong)
	}
	return cmp.Or(ended, err)
}

func (d *kurrentDoor) load(ctx context.Context, stream string, yield receiver) error {
	from := &pb.StreamOptions{StreamIdentifier: &pb.StreamIdentifier{StreamName: []byte(stream)}, Start: &pb.Empty{}}
	return d.read(ctx, &pb.ReadReq_Options{Stream: from, Count: new(uint64(kurrentdb.End))}, nil, yield)
}

func (d *kurrentDoor) follow(ctx context.Context, fromEnd bool, caughtUp func() bool, yield receiver) error {
	if fromEnd {
		return errNotOffered
	}
	from := &pb.ReadReq_AllOptions{Start: &pb.Empty{}}
	return d.read(ctx, &pb.ReadReq_Options{All: from, Subscription: &pb.Empty{}}, caughtUp, yield)
}

func (d *kurrentDoor) read(ctx context.Context, o *pb.ReadReq_Options, caughtUp func() bool, yield receiver) error {
	calling, cancel := context.WithCancel(ctx)
	defer cancel()
	o.NoFilter, o.UuidOption = &pb.Empty{}, &pb.UUIDOption{Structured: &pb.Empty{}}
	call, err := d.streams.Read(calling, &pb.ReadReq{Options: o})
	for err == nil {
		var m *pb.ReadResp
		if m, err = call.Recv(); m.GetEvent() != nil {
			if e, err := kurrentEvent(m.Event.Event); err != nil || !yield(e) {
				return err
			}
		} else if m.GetCaughtUp() != nil && caughtUp != nil && !caughtUp() {
			return nil
		}
	}
	if err == io.EOF {
		return nil
	}
	return cmp.Or(ctx.Err(), err)
}

func kurrentEvent(m *pb.RecordedEvent) (e firn.Event, err error) {
	ticks, err := strconv.ParseInt(m.Metadata[kurrentdb.KeyCreated], 10, 64)
	if err != nil {
		return e, err
	}
	e = firn.Event{
		Stream: string(m.StreamIdentifier.StreamName), Revision: firn.Revision(m.StreamRevision),
		Position: firn.Position(m.CommitPosition), Type: m.Metadata[kurrentdb.KeyType], Data: m.Data,
		Time: time.Unix(0, ticks*int64(kurrentdb.Tick)),
	}
	e.ID, err = kurrentdb.ParseID(m.Id)
	return e, err
}
