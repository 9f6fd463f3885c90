package kurrent

import (
	"google.golang.org/protobuf/proto"

	"github.com/firndb/firn/internal/connect/kurrentdb/pb"
	"github.com/firndb/firn/internal/fair"
)

// turnBytes is how much a call may receive before it waits for another turn.
const turnBytes = 32 << 10

// RecvMsg counts each append of a batch call as a request, because a client keeps one call open for all.
func (s *callerStream) RecvMsg(m any) error {
	if err := s.ServerStream.RecvMsg(m); err != nil {
		return err
	}
	bytes := messageBytes(m)
	s.meter.AddReceived(bytes)
	if s.inTurn += bytes; s.inTurn > turnBytes {
		s.inTurn = 0
		_ = fair.Pass(s.ctx) // the handler meets the error too
	}
	if batch, ok := m.(*pb.BatchAppendReq); ok && batch.IsFinal {
		s.meter.AddRequests(1)
	}
	return nil
}

func (s *callerStream) SendMsg(m any) error {
	s.meter.AddSent(messageBytes(m))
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
