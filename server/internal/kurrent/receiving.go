package kurrent

import (
	"context"
	"encoding/binary"
	"errors"
	"io"
	"sync"
	"sync/atomic"
	"time"

	"google.golang.org/grpc"
	"google.golang.org/grpc/codes"
	"google.golang.org/grpc/mem"
	"google.golang.org/grpc/status"
	"google.golang.org/protobuf/proto"

	"github.com/firndb/firn/internal/connect/kurrentdb/pb"
	"github.com/firndb/firn/internal/fair"
	"github.com/firndb/firn/server/internal/usage"
)

// A large message is read only when there is memory to decode it. Until then it waits in its client,
// except for one window.
const (
	windowBytes       = 64 << 10
	smallMessageBytes = 4 << 10 // does not wait, and is the limit for a call without credentials
	receivingKiBMax   = 128 << 10
	receivingReserve  = 4 // messages of parties that have no other
)

// rawStream is the stream of gRPC's transport. Unlike RecvMsg, it tells a message's size before it reads it.
type rawStream interface {
	ReadMessageHeader(header []byte) error
	Read(n int) (mem.BufferSlice, error)
}

// callerStream is a stream whose context has the caller, and whose messages count as its load.
type callerStream struct {
	grpc.ServerStream
	raw       rawStream
	ctx       context.Context
	meter     *usage.Meter
	receiving *fair.Semaphore
	bytesMax  int  // of a message
	isDuplex  bool // it stays open, and is mostly idle

	release                      atomic.Pointer[func()] // frees the room of the last message
	receivingSince, sendingSince time.Time
}

func (s *callerStream) Context() context.Context { return s.ctx }

// RecvMsg counts each append of a batch call as a request, because a client keeps one call open for all.
func (s *callerStream) RecvMsg(m any) error {
	data, err := s.read()
	if err != nil {
		return err
	}
	defer data.Free()
	s.meter.AddReceived(data.Len())
	s.renewTurn(&s.receivingSince)
	if err := messageCodec.Unmarshal(data, m); err != nil {
		return status.Errorf(codes.Internal, "cannot decode the message: %v", err)
	}
	if batch, ok := m.(*pb.BatchAppendReq); ok && batch.IsFinal {
		s.meter.AddRequests(1)
	}
	return nil
}

// read returns io.EOF only after a whole message, because the end of a request commits an append.
func (s *callerStream) read() (data mem.BufferSlice, err error) {
	if s.isDuplex {
		s.leaveRoom()
	}
	var header [5]byte // whether it is compressed, and its size
	if err := s.raw.ReadMessageHeader(header[:]); errors.Is(err, io.EOF) {
		return nil, io.EOF
	} else if err != nil {
		return nil, brokenOff(err)
	}
	s.leaveRoom()
	size := int(binary.BigEndian.Uint32(header[1:]))
	switch {
	case header[0] != 0:
		return nil, status.Error(codes.Unimplemented, "the message is compressed; turn compression off")
	case size > s.bytesMax:
		return nil, status.Errorf(codes.ResourceExhausted, "the message is %d bytes; the limit is %d", size, s.bytesMax)
	case size > smallMessageBytes:
		if err := s.awaitRoom(size); err != nil {
			return nil, status.FromContextError(err).Err()
		}
		defer abortIfStalled(s.ctx).Stop()
		_ = fair.Pass(s.ctx) // reading meets the error too
	}
	if data, err = s.raw.Read(size); err != nil {
		return nil, brokenOff(err)
	}
	return data, nil
}

func brokenOff(err error) error {
	if _, isStatus := status.FromError(err); isStatus {
		return err
	}
	return status.Errorf(codes.Internal, "the request has broken off: %v", err)
}

// awaitRoom takes memory for a message until the next message, the response or the end of the call.
func (s *callerStream) awaitRoom(size int) error {
	place, err := s.receiving.AcquireMany(s.ctx, fair.Of(s.ctx), (size+partBytes*min(size/2, partsMax))>>10)
	if err != nil {
		return err
	}
	release := sync.OnceFunc(place.Release)
	stop := context.AfterFunc(s.ctx, release)
	s.release.Store(new(func() {
		stop()
		release()
	}))
	return nil
}

func (s *callerStream) leaveRoom() {
	if release := s.release.Swap(nil); release != nil {
		(*release)()
	}
}

// renewTurn ends a turn that has lasted a millisecond, because the call has worked or has waited for its client.
func (s *callerStream) renewTurn(since *time.Time) {
	if since.IsZero() {
		*since = time.Now()
	} else if time.Since(*since) > time.Millisecond {
		_ = fair.Pass(s.ctx) // the handler meets the error too
		*since = time.Now()
	}
}

func (s *callerStream) SendMsg(m any) error {
	if !s.isDuplex {
		s.leaveRoom()
	}
	s.meter.AddSent(messageBytes(m))
	defer s.renewTurn(&s.sendingSince)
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
