//go:build integration

package kurrent_test

import (
	"context"
	"fmt"
	"io"
	"log"
	"log/slog"
	"os"
	"strings"
	"sync/atomic"
	"testing"
	"time"

	"google.golang.org/grpc"
	"google.golang.org/grpc/codes"
	"google.golang.org/grpc/credentials"
	"google.golang.org/grpc/credentials/insecure"
	"google.golang.org/grpc/status"

	"github.com/firndb/firn"
	"github.com/firndb/firn/client"
	"github.com/firndb/firn/internal/connect/kurrentdb"
	"github.com/firndb/firn/internal/connect/kurrentdb/pb"
	"github.com/firndb/firn/internal/testing/testenv"
	"github.com/firndb/firn/server"
	"github.com/firndb/firn/server/servertest"
)

// Most tests share one node, and keep apart by the names of their streams.
var shared server.Addresses

const eventBytesMax = 64 << 10

func TestMain(m *testing.M) {
	dir := must(os.MkdirTemp("", "firn-kurrent-*"))
	defer os.RemoveAll(dir)
	ports := &servertest.BoundPorts{}
	shared = server.Addresses{Client: ports.Bind(), Peer: ports.Bind(), KurrentDB: ports.Bind()}
	node := must(server.StartIn(server.Config{
		ID: "n1", Dir: dir, Listen: shared, Bootstrap: []server.Member{{ID: "n1", Peer: shared.Peer}},
		Limits: server.Limits{EventBytes: eventBytesMax}, DiskReserve: 16 << 20, Logger: slog.New(slog.DiscardHandler),
	}, server.Surroundings{Peers: ports, Clients: ports}))
	defer node.Close()
	for start := time.Now(); node.Ready(context.Background()) != nil; time.Sleep(10 * time.Millisecond) {
		if time.Since(start) > time.Minute {
			log.Panic("the node does not become ready")
		}
	}
	testenv.Parallel(8)
	m.Run()
}

func must[T any](value T, err error) T {
	if err != nil {
		panic(err)
	}
	return value
}

// session is a test with a connection to the door.
type session struct {
	*testing.T
	ctx     context.Context
	conn    *grpc.ClientConn
	streams pb.StreamsClient
	name    string // of no other session; without '-'
}

var sessions atomic.Int64

func newSession(t *testing.T) *session {
	t.Parallel()
	return connect(t, shared.KurrentDB, insecure.NewCredentials())
}

func connect(t *testing.T, address string, transport credentials.TransportCredentials) *session {
	conn := must(grpc.NewClient("passthrough:///"+address, grpc.WithTransportCredentials(transport)))
	ctx, cancel := context.WithTimeout(t.Context(), time.Minute)
	t.Cleanup(func() {
		cancel()
		conn.Close()
	})
	return &session{t, ctx, conn, pb.NewStreamsClient(conn), fmt.Sprintf("s%d_", sessions.Add(1))}
}

func (s *session) native() *client.Client {
	return servertest.Dial(s.T, shared.Client, client.Options{})
}

func (s *session) equal(got, want any) {
	s.Helper()
	if fmt.Sprint(got) != fmt.Sprint(want) {
		s.Errorf("got %v, want %v", got, want)
	}
}

func (s *session) fails(err error, code codes.Code, text string) {
	s.Helper()
	if status.Code(err) != code || !strings.Contains(fmt.Sprint(err), text) {
		s.Errorf("got %v, want %v with %q", err, code, text)
	}
}

const anyState, noStream, streamExists = -2, -1, -4

var yes = &pb.Empty{}

func named(stream string) *pb.StreamIdentifier {
	return &pb.StreamIdentifier{StreamName: []byte(stream)}
}

func expecting(stream string, state int64) *pb.WriteOptions {
	return &pb.WriteOptions{StreamIdentifier: named(stream), Revision: new(uint64(state))}
}

func event(typ, data string) *pb.ProposedMessage {
	return &pb.ProposedMessage{Id: kurrentdb.UUID(firn.NewID()), Metadata: map[string]string{"type": typ, "content-type": firn.JSON}, Data: []byte(data)}
}

func (s *session) tryAppend(stream string, state int64, events ...*pb.ProposedMessage) (*pb.AppendResp, error) {
	call := must(s.streams.Append(s.ctx))
	call.Send(&pb.AppendReq{Options: expecting(stream, state)})
	for _, e := range events {
		call.Send(&pb.AppendReq{ProposedMessage: e})
	}
	return call.CloseAndRecv()
}

// append describes the result.
func (s *session) append(stream string, state int64, events ...*pb.ProposedMessage) string {
	switch r, err := s.tryAppend(stream, state, events...); {
	case err != nil:
		return status.Code(err).String()
	case r.Success != nil:
		return fmt.Sprint("at ", r.Success.GetCurrentRevision())
	default:
		return fmt.Sprint("conflict at ", r.WrongExpectedVersion.GetCurrentRevision())
	}
}

// write appends an event of each type, and returns the last position.
func (s *session) write(stream string, types ...string) uint64 {
	var events []*pb.ProposedMessage
	for _, typ := range types {
		events = append(events, event(typ, "{}"))
	}
	return must(s.tryAppend(stream, anyState, events...)).Success.Position.CommitPosition
}

func (s *session) delete(stream string) {
	must(s.streams.Delete(s.ctx, &pb.DeleteReq{Options: expecting(stream, anyState)}))
}

func (s *session) tombstone(stream string) {
	must(s.streams.Tombstone(s.ctx, &pb.DeleteReq{Options: expecting(stream, anyState)}))
}

type readOptions = pb.ReadReq_Options

func whole(stream string) *readOptions {
	return &readOptions{Stream: &pb.StreamOptions{StreamIdentifier: named(stream), Start: yes}}
}

func from(stream string, revision uint64) *readOptions {
	return &readOptions{Stream: &pb.StreamOptions{StreamIdentifier: named(stream), Revision: &revision}}
}

func all(position uint64, streams *pb.FilterOptions_Expression) *readOptions {
	return &readOptions{All: &pb.ReadReq_AllOptions{Position: &pb.Position{CommitPosition: position}}, Filter: &pb.FilterOptions{StreamIdentifier: streams}}
}

func backwards(o *readOptions) *readOptions {
	o.ReadDirection = pb.ReadReq_Backwards
	return o
}

func resolved(o *readOptions) *readOptions {
	o.ResolveLinks = true
	return o
}

func withRevisions(o *readOptions) *readOptions {
	o.ControlOption = &pb.ReadReq_ControlOption{Compatibility: 1}
	return o
}

func (s *session) open(o *readOptions) pb.Streams_ReadClient {
	o.Count = new(uint64(1000))
	return must(s.streams.Read(s.ctx, &pb.ReadReq{Options: o}))
}

func (s *session) firstEvent(o *readOptions) *pb.ReadEvent { return must(s.open(o).Recv()).Event }

func (s *session) read(o *readOptions) string { return next(s.open(o), 1000) }

func (s *session) subscribe(o *readOptions) pb.Streams_ReadClient {
	s.Helper()
	o.Subscription = yes
	call := must(s.streams.Read(s.ctx, &pb.ReadReq{Options: o}))
	s.equal(must(call.Recv()).Confirmation != nil, true)
	return call
}

// next describes up to n messages, each with a word.
func next(call pb.Streams_ReadClient, n int) string {
	var words []string
	for range n {
		switch m, err := call.Recv(); {
		case err == io.EOF:
			return strings.Join(words, " ")
		case err != nil:
			return strings.Join(append(words, status.Code(err).String()), " ")
		case m.Event != nil:
			words = append(words, describe(m.Event))
		case m.CaughtUp != nil:
			words = append(words, "live")
		case m.Checkpoint != nil:
			words = append(words, "checkpoint")
		case m.StreamNotFound != nil:
			words = append(words, "missing")
		case m.FirstStreamPosition != nil:
			words = append(words, fmt.Sprint("first:", *m.FirstStreamPosition))
		case m.LastStreamPosition != nil:
			words = append(words, fmt.Sprint("last:", *m.LastStreamPosition))
		default:
			words = append(words, m.String())
		}
	}
	return strings.Join(words, " ")
}

func describe(e *pb.ReadEvent) string {
	switch typ := e.Event.GetMetadata()["type"]; {
	case e.Link != nil:
		return ">" + typ
	case typ == firn.TypeMetadata:
		return fmt.Sprintf("%d%s", e.Event.StreamRevision, e.Event.Data)
	case typ == firn.TypeLink || typ == firn.TypeStreamLink || typ == "$User":
		return string(e.Event.Data)
	default:
		return typ
	}
}
