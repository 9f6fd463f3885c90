//go:build integration

package kurrent

import (
	"context"
	"fmt"
	"log/slog"
	"strings"
	"testing"
	"time"

	"google.golang.org/grpc"

	"github.com/firndb/firn"
	"github.com/firndb/firn/client"
	"github.com/firndb/firn/internal/connect/importer"
	"github.com/firndb/firn/internal/connect/kurrentdb"
	"github.com/firndb/firn/internal/connect/kurrentdb/pb"
	"github.com/firndb/firn/internal/testing/testenv"
	"github.com/firndb/firn/server"
	"github.com/firndb/firn/server/servertest"
)

func must[T any](value T, err error) T {
	if err != nil {
		panic(err)
	}
	return value
}

// node is a store, through its own protocol and through KurrentDB's.
type node struct {
	*client.Client
	t    *testing.T
	door *source
}

func startNode(t *testing.T) *node {
	ports := &servertest.BoundPorts{}
	at := server.Addresses{Client: ports.Bind(), Peer: ports.Bind(), KurrentDB: ports.Bind()}
	running := must(server.StartIn(server.Config{
		ID: "n1", Dir: t.TempDir(), Listen: at, Bootstrap: []server.Member{{ID: "n1", Peer: at.Peer}},
		DiskReserve: 16 << 20, Logger: slog.New(slog.DiscardHandler),
	}, server.Surroundings{Peers: ports, Clients: ports}))
	t.Cleanup(func() { running.Close() })
	testenv.AwaitSuccess(t, "the node is ready", func() error { return running.Ready(t.Context()) })
	door := &source{address: address{hosts: []string{at.KurrentDB}}, host: at.KurrentDB, timeout: time.Minute, connections: map[string]*grpc.ClientConn{}}
	t.Cleanup(door.close)
	return &node{servertest.Dial(t, at.Client, client.Options{}), t, door}
}

// write appends n events to a stream, then changes it.
func (n *node) write(stream string, events int, changes ...firn.Life) {
	var drafts []firn.Draft
	for i := range events {
		drafts = append(drafts, firn.Draft{Type: "T", Data: fmt.Append(nil, i), CorrelationID: "c"})
	}
	must(n.Append(n.t.Context(), firn.To(stream, firn.Any, drafts...)))
	for _, life := range changes {
		must(n.Change(n.t.Context(), stream, firn.Any, life))
	}
}

// setMetadata writes to $$name through the door.
func (n *node) setMetadata(stream, document string) {
	_, c, _ := n.door.connection()
	call := must(pb.NewStreamsClient(c).Append(n.t.Context()))
	call.Send(&pb.AppendReq{Options: &pb.WriteOptions{StreamIdentifier: &pb.StreamIdentifier{StreamName: []byte("$$" + stream)}, Any: &pb.Empty{}}})
	call.Send(&pb.AppendReq{ProposedMessage: &pb.ProposedMessage{
		Id: kurrentdb.UUID(firn.NewID()), Metadata: map[string]string{"type": firn.TypeMetadata, "content-type": firn.JSON}, Data: []byte(document),
	}})
	must(call.CloseAndRecv())
}

// revisions returns those of a stream's visible events.
func (n *node) revisions(stream string) string {
	return n.shows(streamFrom(stream, 0), func(e *event) string { return fmt.Sprint(e.revision) })
}

// shows describes what a read through the door gets.
func (n *node) shows(o *pb.ReadReq_Options, describe func(*event) string) string {
	var events []string
	for e, err := range n.door.events(n.t.Context(), o) {
		if err != nil {
			return err.Error()
		}
		events = append(events, describe(e))
	}
	return strings.Join(events, " ")
}

// transcript has an import's notes, and its error.
type transcript struct {
	t    *testing.T
	text string
}

func (n *node) importFrom(ctx context.Context, hosts string, change func(*Options)) *transcript {
	said := &transcript{t: n.t}
	o := Options{URL: "kurrentdb://admin@" + hosts + "?tls=false", Password: "secret", Options: importer.Options{
		Batch: 3, Timeout: time.Minute, KeepTime: true, Now: time.Now,
		Note: func(line string) { said.text += line + "\n" }, Progress: func(int64, int64) {},
	}}
	if change != nil {
		change(&o)
	}
	_, err := Import(ctx, n.Client, o)
	said.text += fmt.Sprint("error: ", err)
	return said
}

func (s *transcript) has(texts ...string) {
	s.t.Helper()
	for _, text := range texts {
		if !strings.Contains(s.text, text) {
			s.t.Fatalf("no %q in:\n%s", text, s.text)
		}
	}
}

func named(name string) func(*Options) { return func(o *Options) { o.Name = name } }

// onNote calls do whenever a note contains a text.
func (o *Options) onNote(text string, do func()) {
	note := o.Note
	o.Note = func(line string) {
		if note(line); strings.Contains(line, text) {
			do()
		}
	}
}

func equal(t *testing.T, got, want any) {
	t.Helper()
	if fmt.Sprint(got) != fmt.Sprint(want) {
		t.Errorf("got  %v\nwant %v", got, want)
	}
}
