package main

import (
	"context"
	"fmt"
	"sync"

	"google.golang.org/grpc/codes"

	"github.com/firndb/firn"
	"github.com/firndb/firn/internal/connect/kurrentdb"
	"github.com/firndb/firn/internal/connect/kurrentdb/pb"
)

// batchAppend is one call of BatchAppend that all clients share.
type batchAppend struct {
	sending sync.Mutex
	call    pb.Streams_BatchAppendClient
	waiting sync.Map        // correlation id → chan *pb.BatchAppendResp
	ended   context.Context // its cause is the call's error
}

func startBatchAppend(ctx context.Context, streams pb.StreamsClient) (*batchAppend, error) {
	call, err := streams.BatchAppend(ctx)
	if err != nil {
		return nil, err
	}
	ended, end := context.WithCancelCause(ctx)
	b := &batchAppend{call: call, ended: ended}
	go func() { end(b.receive()) }()
	return b, nil
}

func (b *batchAppend) receive() error {
	for {
		m, err := b.call.Recv()
		if err != nil {
			return err
		}
		id, err := kurrentdb.ParseID(m.CorrelationId)
		answer, ok := b.waiting.LoadAndDelete(id)
		if err != nil || !ok {
			return fmt.Errorf("an answer to no append: %v", m)
		}
		answer.(chan *pb.BatchAppendResp) <- m
	}
}

func (b *batchAppend) append(options *pb.WriteOptions, messages []*pb.ProposedMessage) error {
	id, answer := firn.NewID(), make(chan *pb.BatchAppendResp, 1)
	b.waiting.Store(id, answer)
	b.sending.Lock()
	err := b.call.Send(&pb.BatchAppendReq{CorrelationId: kurrentdb.UUID(id), Options: options, ProposedMessages: messages, IsFinal: true})
	b.sending.Unlock()
	if err != nil {
		return err
	}
	select {
	case <-b.ended.Done():
		return context.Cause(b.ended)
	case m := <-answer:
		switch codes.Code(m.Error.GetCode()) {
		case codes.OK:
			return nil
		case codes.AlreadyExists:
			return fmt.Errorf("%w: %s", firn.ErrConflict, m.Error.Message)
		}
		return fmt.Errorf("BatchAppend: %s", m.Error.Message)
	}
}
