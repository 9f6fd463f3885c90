//go:build integration

package web_test

import (
	"fmt"
	"log/slog"
	"net/http"
	"net/http/httptest"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/cockroachdb/pebble/v2/vfs"

	"github.com/firndb/firn"
	"github.com/firndb/firn/internal/testing/testenv"
	"github.com/firndb/firn/replication/peer/peertest"
	"github.com/firndb/firn/server"
	"github.com/firndb/firn/server/internal/metrics"
	"github.com/firndb/firn/server/internal/service"
	"github.com/firndb/firn/server/internal/web"
)

// startMember starts a node of a cluster on a simulated network and disk, until the test ends.
func startMember(t testing.TB, network *peertest.Sim, id string, ids []string, set func(*server.Config, *server.Surroundings)) *server.Node {
	t.Helper()
	c := server.Config{
		ID: id, Dir: "data", Listen: server.Addresses{Client: id + ":1", Peer: id + ":2"}, Insecure: true,
		CacheBytes: 8 << 20, DiskReserve: 1, DiskFree: func() (uint64, error) { return 1 << 40, nil }, Logger: slog.New(slog.DiscardHandler),
	}
	for _, member := range ids {
		c.Bootstrap = append(c.Bootstrap, server.Member{ID: member, Peer: member + ":2"})
	}
	if len(ids) == 1 {
		c.Heartbeat = 20 * time.Millisecond // until it elects itself
	}
	host := network.Host(id)
	s := server.Surroundings{FS: vfs.NewMem(), Peers: host, Clients: host, LogFile: 64 << 10}
	s.Store.Window = window
	if set != nil {
		set(&c, &s)
	}
	n, err := server.StartIn(c, s)
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() { n.Close() })
	if len(ids) == 1 {
		testenv.Await(t, "a node that is ready", func() bool { return n.Ready(t.Context()) == nil })
	}
	return n
}

// window is the number of positions within which the engine recognises a repetition.
const window = 64

func startNode(t testing.TB, set func(*server.Config, *server.Surroundings)) *server.Node {
	t.Helper()
	return startMember(t, peertest.NewSim(), "n1", []string{"n1"}, set)
}

func guardOf(n *server.Node) service.Guard { return n.Store().(service.Store).Guard() }

// soon is longer than anything here takes, on any machine.
const soon = time.Minute

// door is a door with options of its own, in front of a node.
type door struct {
	*web.Door
	t       testing.TB
	node    *server.Node
	store   server.Store
	metrics *metrics.Metrics
	handler http.Handler
}

func newDoor(t testing.TB, o web.Options) *door { return doorTo(t, startNode(t, nil), o) }

func doorTo(t testing.TB, n *server.Node, o web.Options) *door {
	d := &door{t: t, node: n, store: n.Store()}
	d.metrics = metrics.New(func() (metrics.Figures, bool) {
		return metrics.Figures{
			Role: "voter", Caches: []metrics.Cache{{Name: "blocks"}}, Groups: []metrics.Group{{Name: "mail"}}, Holds: []firn.Hold{{Kind: "group", Name: "mail"}},
			Views: []firn.View{{Name: "orders", Building: &firn.ViewBuild{}}}, Certificates: []metrics.Certificate{{Name: "node", Days: 3}}, HasIssuers: true,
			Bucket: &metrics.Bucket{CheckAge: new(time.Minute), LossAge: new(time.Hour)}, Archive: &metrics.Archive{}, BackupAge: new(time.Hour), ScrubAge: new(time.Hour),
		}, true
	})
	d.Door = web.New(guardOf(d.node), d.metrics, o)
	d.handler = d.Handler()
	return d
}

// answer is what a request was answered.
type answer struct {
	status int
	header http.Header
	body   string
}

// do sends a request. head holds lines of its header.
func (d *door) do(method, path, head, body string) answer {
	d.t.Helper()
	r := httptest.NewRequest(method, path, strings.NewReader(body))
	for line := range strings.Lines(head) {
		name, value, _ := strings.Cut(strings.TrimSpace(line), ": ")
		r.Header.Add(name, value)
	}
	w := httptest.NewRecorder()
	d.handler.ServeHTTP(w, r)
	return answer{w.Code, w.Result().Header, w.Body.String()}
}

func (d *door) get(path string) answer {
	d.t.Helper()
	return d.do("GET", path, "", "")
}

// wants fails the test unless the answer has a status and holds the words.
func (a answer) wants(t *testing.T, status int, words ...string) answer {
	t.Helper()
	if a.status != status {
		t.Errorf("status %d, want %d: %s", a.status, status, a.body)
	}
	for _, w := range words {
		if !strings.Contains(a.body, w) {
			t.Errorf("%q is not in the answer: %d %s", w, a.status, a.body)
		}
	}
	return a
}

// fill appends n events of the types A, B, A, B … to a stream.
func (d *door) fill(stream string, n int) {
	d.t.Helper()
	for i := range n {
		draft := firn.Draft{Type: string("AB"[i%2]), Data: []byte(`{"n":1.50}`)}
		if _, err := d.store.Append(d.t.Context(), firn.To(stream, firn.Any, draft)); err != nil {
			d.t.Fatal(err)
		}
	}
}

// fillLarge appends n events of a size to a stream.
func (d *door) fillLarge(stream string, n, bytes int) {
	d.t.Helper()
	draft := firn.Draft{Type: "T", Data: []byte(`"` + strings.Repeat("x", bytes) + `"`)}
	if _, err := d.store.Append(d.t.Context(), firn.To(stream, firn.Any, slices.Repeat([]firn.Draft{draft}, n)...)); err != nil {
		d.t.Fatal(err)
	}
}

// awaitRequests waits until the door is answering n requests.
func (d *door) awaitRequests(n int64) {
	d.t.Helper()
	testenv.Await(d.t, fmt.Sprint(n, " requests"), func() bool { return d.Requests() == n })
}

// awaitAnswer repeats a GET until its answer holds the words.
func (d *door) awaitAnswer(path, words string) {
	d.t.Helper()
	testenv.Await(d.t, words+" from "+path, func() bool { return strings.Contains(d.get(path).body, words) })
}
