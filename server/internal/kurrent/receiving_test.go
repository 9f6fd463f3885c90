//go:build integration

package kurrent_test

import (
	"bytes"
	"encoding/binary"
	"fmt"
	"io"
	"net/http"
	"slices"
	"strings"
	"sync"
	"testing"

	"google.golang.org/grpc/codes"
	"google.golang.org/protobuf/proto"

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

func TestAppendThatEndsInsideAMessageStoresNothing(t *testing.T) {
	s := newSession(t)
	framed := func(m *pb.AppendReq) []byte {
		b := must(proto.Marshal(m))
		return append(binary.BigEndian.AppendUint32([]byte{0}, uint32(len(b))), b...)
	}
	whole := slices.Concat(framed(&pb.AppendReq{Options: expecting(s.name, anyState)}), framed(&pb.AppendReq{ProposedMessage: event("T", "1")}))
	last := framed(&pb.AppendReq{ProposedMessage: event("T", "2")})
	transport := &http.Transport{Protocols: new(http.Protocols)}
	transport.Protocols.SetUnencryptedHTTP2(true)
	defer transport.CloseIdleConnections()
	for _, sent := range []int{2, 5, 9, len(last)} {
		body := bytes.NewReader(slices.Concat(whole, last[:sent]))
		r := must(http.NewRequestWithContext(s.ctx, http.MethodPost, "http://"+shared.KurrentDB+pb.Streams_Append_FullMethodName, body))
		r.Header.Set("Content-Type", "application/grpc")
		r.Header.Set("TE", "trailers")
		response, err := transport.RoundTrip(r)
		if err != nil {
			t.Fatal(err)
		}
		must(io.Copy(io.Discard, response.Body))
		s.equal(response.Body.Close(), nil)
	}
	s.equal(s.append(s.name, 1, event("T", "3")), "at 2") // only the last request was stored
}
