package kurrent

import (
	"context"
	"sync"
	"time"

	"google.golang.org/grpc"
	"google.golang.org/protobuf/proto"

	"github.com/firndb/firn/internal/connect/kurrentdb/pb"
	"github.com/firndb/firn/internal/fair"
	"github.com/firndb/firn/server/internal/usage"
)

// gRPC tells the size of a message only once all of it is in memory. So few calls receive at a time,
// and the requests of the others wait in their clients, except for one window each.
const (
	windowBytes      = 64 << 10
	receivingMax     = 12
	receivingReserve = 4
	receivingTime    = time.Second // after which a slow client no longer keeps others waiting
)

// awaitReceiving waits until a call may receive its request. leave may be called many times.
func (d *Door) awaitReceiving(ctx context.Context, info *grpc.StreamServerInfo) (leave func(), _ error) {
	if info.IsClientStream && info.IsServerStream { // stays open, and is mostly idle
		return func() {}, fair.Pass(ctx)
	}
	if err := fair.Pass(ctx); err != nil {
		return nil, err
	}
	place, err := d.receiving.Acquire(ctx, fair.Of(ctx))
	if err != nil {
		return nil, err
	}
	release := sync.OnceFunc(place.Release)
	late := time.AfterFunc(receivingTime, release)
	return func() {
		late.Stop()
		release()
	}, nil
}

// callerStream is a stream whose context has the caller, and whose messages count as its load.
type callerStream struct {
	grpc.ServerStream
	ctx     context.Context
	meter   *usage.Meter
	hasMany bool   // the request is a stream of messages
	leave   func() // see awaitReceiving

	received, sent               int // bytes, messages
	receivingSince, sendingSince time.Time
}

// renewTurn ends a turn that has lasted a millisecond, because the call has worked or has waited for its client.
func (s *callerStream) renewTurn(since *time.Time) {
	if time.Since(*since) > time.Millisecond {
		_ = fair.Pass(s.ctx) // the handler meets the error too
		*since = time.Now()
	}
}

func (s *callerStream) Context() context.Context { return s.ctx }

// RecvMsg counts each append of a batch call as a request, because a client keeps one call open for all.
func (s *callerStream) RecvMsg(m any) error {
	err := s.ServerStream.RecvMsg(m)
	if err == nil {
		bytes := messageBytes(m)
		s.meter.AddReceived(bytes)
		s.received += bytes
		s.renewTurn(&s.receivingSince)
		if batch, ok := m.(*pb.BatchAppendReq); ok && batch.IsFinal {
			s.meter.AddRequests(1)
		}
	}
	if (err != nil || !s.hasMany) && s.received < windowBytes { // a large request keeps its place until it is answered
		s.leave()
	}
	return err
}

func (s *callerStream) SendMsg(m any) error {
	s.meter.AddSent(messageBytes(m))
	if s.sent++; s.sent > 1 { // a single response ends its call
		defer s.renewTurn(&s.sendingSince)
	}
	return s.ServerStream.SendMsg(m)
}

func messageBytes(m any) int {
	switch m := m.(type) {
	case *encoded:
		return len(*m)
	case proto.Message:
		return proto.Size(m)
	}
	return 0
}
