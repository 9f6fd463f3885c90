//go:build integration

package kurrent

import (
	"cmp"
	"encoding/base64"
	"fmt"
	"math"
	"net"
	"slices"
	"strings"
	"sync/atomic"
	"testing"
	"time"

	"google.golang.org/grpc"
	"google.golang.org/grpc/codes"
	"google.golang.org/grpc/metadata"
	"google.golang.org/grpc/status"

	"github.com/firndb/firn"
	"github.com/firndb/firn/internal/connect/kurrentdb"
	"github.com/firndb/firn/internal/connect/kurrentdb/pb"
)

// oldServer answers reads of a log by KurrentDB's rules. Its $all has hidden events and takes
// no filter.
type oldServer struct {
	pb.StreamsServer
	host      string
	log       atomic.Pointer[oldLog]
	leader    atomic.Pointer[oldServer] // nil: itself
	dropAfter atomic.Int64              // events of a page, after which one call fails
}

type oldLog []*pb.RecordedEvent

// setLog takes events as "REVISION@STREAM TYPE [DATA]". One that begins with '+' has the commit
// position and the id of the one before. One that begins with '!' has format 0. An empty one was
// scavenged.
func (s *oldServer) setLog(events ...string) {
	var log oldLog
	for i, text := range events {
		if text == "" {
			continue
		}
		words := append(strings.SplitN(strings.TrimLeft(text, "+!"), " ", 3), "")
		stream, revision, _ := kurrentdb.ParseLink([]byte(words[0]))
		e := &pb.RecordedEvent{
			Id: kurrentdb.UUID(firn.NameID(firn.ID{}, fmt.Sprint(i, text))), StreamIdentifier: &pb.StreamIdentifier{StreamName: []byte(stream)},
			StreamRevision: uint64(revision), CommitPosition: uint64(i) * 100, PreparePosition: uint64(i), Data: []byte(words[2]),
			Metadata: map[string]string{"type": words[1], "content-type": kurrentdb.Binary, "created": fmt.Sprint(kurrentdb.Ticks(time.Unix(15e8+int64(i), 0)))},
		}
		if words[1] == firn.TypeMetadata {
			e.Metadata["content-type"] = firn.JSON
		}
		switch text[0] {
		case '+':
			e.CommitPosition, e.Id = log[len(log)-1].CommitPosition, log[len(log)-1].Id
		case '!':
			e.Metadata["format"] = "0"
		}
		log = append(log, e)
	}
	s.log.Store(&log)
}

func startOldServer(t *testing.T, events ...string) *oldServer {
	l := must(net.Listen("tcp", "127.0.0.1:0"))
	s := &oldServer{host: l.Addr().String()}
	s.setLog(events...)
	server := grpc.NewServer()
	pb.RegisterStreamsServer(server, s)
	go server.Serve(l)
	t.Cleanup(server.Stop)
	return s
}

func (s *oldServer) Read(m *pb.ReadReq, call pb.Streams_ReadServer) error {
	o := m.Options
	switch leader := s.leader.Load(); {
	case !slices.Contains(metadata.ValueFromIncomingContext(call.Context(), "authorization"), "Basic "+base64.StdEncoding.EncodeToString([]byte("admin:secret"))):
		return status.Error(codes.Unauthenticated, "unauthenticated")
	case leader != nil:
		host, port, _ := net.SplitHostPort(leader.host)
		call.SetTrailer(metadata.Pairs("exception", "not-leader", "leader-endpoint-host", host, "leader-endpoint-port", port))
		return status.Error(codes.NotFound, "not the leader")
	case o.UuidOption == nil || o.NoFilter == nil || o.Count == nil:
		return status.Error(codes.InvalidArgument, "no such combination")
	}
	log := *s.log.Load()
	if name := string(o.Stream.GetStreamIdentifier().GetStreamName()); name != "" {
		return log.readStream(name, o, call)
	}
	found := log[max(len(log)-1, 0):]
	if o.All.End == nil {
		found = log.where(func(e *event) bool { return e.position.Prepare >= o.All.Position.GetPreparePosition() })
	}
	for _, e := range found[:min(uint64(len(found)), *o.Count)] {
		if err := call.Send(&pb.ReadResp{Event: &pb.ReadEvent{Event: e}}); err != nil {
			return err
		}
		if *o.Count == pageEvents && s.dropAfter.Add(-1) == 0 {
			return status.Error(codes.Unavailable, "too busy")
		}
	}
	return nil
}

func (log oldLog) readStream(name string, o *pb.ReadReq_Options, call pb.Streams_ReadServer) error {
	var d document
	if all := log.stream("$$" + name); len(all) > 0 {
		newest := all[len(all)-1]
		d = readDocument(newest.Metadata["content-type"], newest.Data)
		if newest.Metadata["format"] == "0" && d.TruncateBefore == math.MaxInt32 {
			d.TruncateBefore = kurrentdb.SoftDeleted
		}
	}
	all := log.stream(name)
	if len(all) > 0 && eventOf(all[len(all)-1]).isTombstone() {
		call.SetTrailer(metadata.Pairs("exception", "stream-deleted"))
		return status.Error(codes.FailedPrecondition, "deleted")
	}
	if len(all) == 0 || d.TruncateBefore == kurrentdb.SoftDeleted {
		return call.Send(&pb.ReadResp{StreamNotFound: &pb.ReadResp_StreamNotFound{}})
	}
	last, from := all[len(all)-1].StreamRevision, max(uint64(d.TruncateBefore), o.Stream.GetRevision())
	if n := d.Limits.MaxCount; n > 0 && n <= last {
		from = max(from, last+1-n)
	}
	found := all.where(func(e *event) bool { return uint64(e.revision) >= from && d.Limits.MaxAge == 0 })
	for _, e := range found[:min(uint64(len(found)), *o.Count)] {
		if err := call.Send(&pb.ReadResp{Event: &pb.ReadEvent{Event: e}}); err != nil {
			return err
		}
	}
	return call.Send(&pb.ReadResp{LastStreamPosition: &last})
}

// stream returns the first record of each revision, in their order.
func (log oldLog) stream(name string) oldLog {
	all := log.where(func(e *event) bool { return e.stream == name })
	slices.SortStableFunc(all, func(a, b *pb.RecordedEvent) int { return cmp.Compare(a.StreamRevision, b.StreamRevision) })
	return slices.CompactFunc(all, func(a, b *pb.RecordedEvent) bool { return a.StreamRevision == b.StreamRevision })
}

func (log oldLog) where(wanted func(*event) bool) oldLog {
	return slices.DeleteFunc(slices.Clone(log), func(e *pb.RecordedEvent) bool { return !wanted(eventOf(e)) })
}
