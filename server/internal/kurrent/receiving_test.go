//go:build integration

package kurrent_test

import (
	"fmt"
	"slices"
	"strings"
	"sync"
	"testing"

	"google.golang.org/grpc/codes"

	"github.com/firndb/firn/internal/connect/kurrentdb/pb"
)

func TestMessageOfCountlessPartsIsNotDecoded(t *testing.T) {
	s := newSession(t)
	request := &pb.AppendRecordsRequest{Records: slices.Repeat([]*pb.AppendRecord{{}}, 300_000)}
	_, err := pb.NewStreamsServiceClient(s.conn).AppendRecords(s.ctx, request)
	s.fails(err, codes.Internal, "more than 262144 events, properties and other parts; split it")
}

// Together they have more bytes than a node holds for appends in flight.
func TestLargeAppendsWaitInTheirClient(t *testing.T) {
	s := newSession(t)
	data := []byte(`"` + strings.Repeat("x", 60_000) + `"`)
	var all sync.WaitGroup
	for i := range 2500 {
		all.Go(func() {
			e := event("T", "")
			e.Data = data
			s.equal(s.append(fmt.Sprint(s.name, i), 7, e), "conflict at 0")
		})
	}
	all.Wait()
}

func TestStrangersSendOnlySmallMessages(t *testing.T) {
	s := newSession(t)
	err := s.conn.Invoke(s.ctx, pb.Gossip_Read_FullMethodName, named(strings.Repeat("x", 5000)), new(pb.Empty))
	s.fails(err, codes.ResourceExhausted, "the limit is 4096")
}

func TestSlowClientsKeepNoAppendOut(t *testing.T) {
	s := newSession(t)
	for i := range 200 {
		call := must(s.streams.Append(s.ctx))
		s.equal(call.Send(&pb.AppendReq{Options: expecting(fmt.Sprint(s.name, i), anyState)}), nil)
	}
	s.equal(s.append(s.name, noStream, event("T", "1")), "at 0")
}
