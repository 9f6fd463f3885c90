package main

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"io"
	"iter"
	"strconv"
	"time"

	"google.golang.org/grpc"
	"google.golang.org/grpc/credentials/insecure"

	"github.com/firndb/firn"
	"github.com/firndb/firn/internal/connect/kurrentdb"
	"github.com/firndb/firn/internal/connect/kurrentdb/pb"
)

// kurrentDoorSystem is Firn through its door for KurrentDB's clients. Those for .NET and
// Node.js append over one BatchAppend call, the others make a call of Append each time.
// The official Go client has no BatchAppend, so both use gRPC's generated client.
func kurrentDoorSystem(batched bool) *system {
	s := firnSystem()
	s.name, s.about = "firn-kurrentdb", "KurrentDB's protocol, one connection, BatchAppend"
	if !batched {
		s.name, s.about = "firn-kurrentdb-calls", "KurrentDB's protocol, one connection, a call for each append"
	}
	s.column, s.byName, s.large, s.tags = s.name, true, false, false
	s.start = func(ctx context.Context, at place) (running, error) {
		nodes, leader, err := startFirn(ctx, at, true)
		if err != nil {
			return running{}, err
		}
		c, err := grpc.NewClient(leader, grpc.WithTransportCredentials(insecure.NewCredentials()))
		if err != nil {
			return running{}, errors.Join(err, nodes.stop())
		}
		closeAll := func() error { return errors.Join(c.Close(), nodes.stop()) }
		door := &kurrentDoor{streams: pb.NewStreamsClient(c)}
		if batched {
			if door.batches, err = startBatchAppend(ctx, door.streams); err != nil {
				return running{}, errors.Join(err, closeAll())
			}
		}
		return running{store: asStore(door), stop: closeAll}, nil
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
		if !e.Occurred.IsZero() { // by which a delivery is timed
			messages[i].CustomMetadata, _ = e.Occurred.MarshalJSON()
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

func (d *kurrentDoor) load(ctx context.Context, stream string) iter.Seq2[firn.Event, error] {
	from := &pb.StreamOptions{StreamIdentifier: &pb.StreamIdentifier{StreamName: []byte(stream)}, Start: &pb.Empty{}}
	return d.read(ctx, &pb.ReadReq_Options{Stream: from, Count: new(uint64(kurrentdb.End))}, nil)
}

func (d *kurrentDoor) follow(ctx context.Context, fromEnd bool, caughtUp func() bool) iter.Seq2[firn.Event, error] {
	from := &pb.ReadReq_AllOptions{Start: &pb.Empty{}}
	if fromEnd {
		from = &pb.ReadReq_AllOptions{End: &pb.Empty{}}
	}
	return d.read(ctx, &pb.ReadReq_Options{All: from, Subscription: &pb.Empty{}}, caughtUp)
}

func (d *kurrentDoor) read(ctx context.Context, o *pb.ReadReq_Options, caughtUp func() bool) iter.Seq2[firn.Event, error] {
	return func(yield func(firn.Event, error) bool) {
		calling, cancel := context.WithCancel(ctx)
		defer cancel()
		o.NoFilter, o.UuidOption = &pb.Empty{}, &pb.UUIDOption{Structured: &pb.Empty{}}
		call, err := d.streams.Read(calling, &pb.ReadReq{Options: o})
		for goOn := true; goOn && err == nil; {
			var m *pb.ReadResp
			if m, err = call.Recv(); m.GetEvent() != nil {
				goOn = yield(kurrentEvent(m.Event.Event))
			} else if m.GetCaughtUp() != nil && caughtUp != nil {
				goOn, caughtUp = caughtUp(), nil
			}
		}
		if err != nil && err != io.EOF {
			yield(firn.Event{}, cmp.Or(ctx.Err(), err))
		}
	}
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
	if e.ID, err = kurrentdb.ParseID(m.Id); err == nil && len(m.CustomMetadata) > 0 {
		err = e.Occurred.UnmarshalJSON(m.CustomMetadata)
	}
	return e, err
}
