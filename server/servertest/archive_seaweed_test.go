//go:build integration && buckets

package servertest_test

import (
	"crypto/sha256"
	"fmt"
	"io/fs"
	"math/rand/v2"
	"net/http"
	"net/http/httputil"
	"net/url"
	"path/filepath"
	"sync"
	"testing"
	"time"

	"github.com/firndb/firn"
	"github.com/firndb/firn/backup/bucket/buckettest"
	"github.com/firndb/firn/client"
	"github.com/firndb/firn/engine"
	"github.com/firndb/firn/internal/testing/testenv"
	"github.com/firndb/firn/server"
	"github.com/firndb/firn/server/servertest"
	"github.com/firndb/firn/server/wire"
)

// farBucket is a proxy that delays each request, and counts the round trips for layers: the
// longest chain of requests of which each began after the one before was answered.
type farBucket struct {
	proxy *httputil.ReverseProxy

	mu              sync.Mutex
	requests, trips int
}

func (f *farBucket) ServeHTTP(w http.ResponseWriter, r *http.Request) {
	f.mu.Lock()
	before := f.trips
	f.mu.Unlock()
	time.Sleep(30 * time.Millisecond)
	if r.Method == http.MethodGet && isLayer(r.URL.Path) {
		f.mu.Lock()
		f.requests, f.trips = f.requests+1, max(f.trips, before+1)
		f.mu.Unlock()
	}
	f.proxy.ServeHTTP(w, r)
}

// count returns the numbers since its last call.
func (f *farBucket) count() (requests, trips int) {
	f.mu.Lock()
	defer f.mu.Unlock()
	requests, trips, f.requests, f.trips = f.requests, f.trips, 0, 0
	return requests, trips
}

// largeArchive is three nodes in this process, with orders. A layer has 2 % of them, or 4 % if
// thousands of streams are active, and the window 6 %. So at least 90 % can be archived.
type largeArchive struct {
	*archived
	far    *farBucket
	events int
	head   firn.Position // after the orders
}

func startLargeArchive(t *testing.T, events int) *largeArchive {
	buckettest.UseTestKeys(t)
	endpoint, _ := buckettest.Seaweed(t)
	target, err := url.Parse(endpoint)
	a := &largeArchive{archived: &archived{t: t, nodes: 3}, far: &farBucket{proxy: httputil.NewSingleHostReverseProxy(target)}, events: events}
	a.check(err)
	a.far.proxy.ErrorHandler = func(w http.ResponseWriter, _ *http.Request, _ error) { w.WriteHeader(http.StatusBadGateway) }
	a.far.proxy.Transport = &http.Transport{MaxIdleConnsPerHost: 64}
	endpoint = buckettest.Serve(t, testenv.BufferRequests(a.far))
	a.settings = server.Archive{CacheBytes: 1 << 30}
	in := server.Surroundings{Store: engine.Settings{LayerEvents: events / 50, Window: uint64(events * 6 / 100)}}
	a.Cluster = servertest.StartIn(t, a.nodes, in, func(i int, c *server.Config) {
		c.Bucket, c.Archive = server.Bucket{URL: "s3://" + buckettest.Name + "/shop", Endpoint: endpoint}, a.settings
		c.Heartbeat, c.CacheBytes, c.NoViews = time.Second, 256<<20, i > 0
		c.RaftLog = server.RaftLog{SnapshotBytes: uint64(events), TrailingBytes: uint64(events)} // so a new node gets a copy of the store
	})
	a.db = newest(t, a.Dial())
	return a
}

func (a *largeArchive) report(format string, args ...any) {
	a.t.Helper()
	a.t.Logf("archive: "+format, args...)
}

// until waits as long as the test may take.
func (a *largeArchive) until(done func() bool) {
	for !done() {
		time.Sleep(20 * time.Millisecond)
	}
}

// fill appends streams of 100 events with 256 bytes, of which a four-hundredth of the number of
// events grow at a time. The stream probe-1 gets 20 events in each of five layers.
func (a *largeArchive) fill() {
	random, active := rand.New(rand.NewPCG(1, 1)), a.events/400
	draft := func(n int) firn.Draft {
		data := fmt.Appendf(nil, `{"Number":%d,"text":"`, n)
		for len(data) < 254 {
			data = append(data, 'a'+byte(random.Uint32()%26))
		}
		return firn.Draft{Type: "Placed", Data: append(data, `"}`...)}
	}
	var writes []firn.Write
	for n := range a.events {
		stream := a.order(n/(100*active)*active + n%active)
		if tenth := a.events / 10; n < 5*tenth && n%tenth >= tenth/4 && n%tenth < tenth/4+20 {
			stream = "probe-1"
		}
		if writes = append(writes, firn.To(stream, firn.Any, draft(n))); len(writes) == min(active, 500) || n == a.events-1 {
			a.head, writes = a.append(writes...).Position, nil
		}
	}
}

func (*largeArchive) order(n int) string {
	return "order-" + firn.NameID(firn.ID{1}, fmt.Sprint(n)).String()
}

// digests returns hashes of all events, of the states of 100 streams, and of a view that is built now.
func (a *largeArchive) digests() (sums [3][sha256.Size]byte) {
	ctx, db := a.t.Context(), servertest.Dial(a.t, a.Address(0), client.Options{})
	events, states := sha256.New(), sha256.New()
	for e, err := range db.Read(ctx, firn.Query{All: true, System: true, Bound: firn.PositionPoint(a.head)}) {
		a.check(err)
		fmt.Fprintln(events, e.Position, e.Stream, e.Revision, e.ID, e.Time.UnixMicro(), e.Type, string(e.Data))
	}
	for n := range 100 {
		state, err := db.State(ctx, firn.StateQuery{Stream: a.order(n * a.events / 10_000), At: firn.PositionPoint(a.head)})
		a.check(err)
		fmt.Fprintln(states, state.Revision, state.Position, string(state.State))
	}
	began := time.Now()
	_, err := db.Define(ctx, firn.ViewDefinition, "orders", []byte(sumsView), firn.None)
	a.check(err)
	a.until(func() bool {
		views, err := a.Node(0).Views().Views(ctx, firn.Consistency{})
		a.check(err)
		return views[0].Version > 0
	})
	a.report("the view was built in %v", time.Since(began).Round(time.Millisecond))
	result, err := db.SQL(ctx, firn.SQLQuery{SQL: "SELECT _key, sum FROM orders ORDER BY _key"})
	if a.check(err); len(result.Rows) != a.events/100 {
		a.t.Fatalf("the view has %d rows", len(result.Rows))
	}
	_, err = db.Define(ctx, firn.ViewDefinition, "orders", nil, firn.Exists)
	a.check(err)
	return [...][sha256.Size]byte{[sha256.Size]byte(events.Sum(nil)), [sha256.Size]byte(states.Sum(nil)), sha256.Sum256(fmt.Append(nil, result.Rows))}
}

// scan returns how many events a second a client gets of the first nine tenths.
func (a *largeArchive) scan(node int) float64 {
	db, began, n := servertest.Dial(a.t, a.Address(node), client.Options{}), time.Now(), 0
	for _, err := range db.Read(a.t.Context(), firn.Query{All: true, Limit: uint64(a.events * 9 / 10), Consistency: firn.Consistency{Local: true}}) {
		a.check(err)
		n++
	}
	return float64(n) / time.Since(began).Seconds()
}

// join returns how long a further node takes until it has all events, and removes it again.
func (a *largeArchive) join() time.Duration {
	a.until(func() bool { // a base would compete with it
		status, err := a.db.Status(a.t.Context(), "")
		return err == nil && !status.Bucket.Base.IsZero() && !status.Bucket.Stranded && status.Bucket.Lag == 0
	})
	began := time.Now()
	node := a.Join()
	a.until(func() bool {
		head, _, err := a.Node(node).Store().Head(a.t.Context(), firn.Consistency{Local: true})
		return err == nil && head >= a.head
	})
	took, name := time.Since(began), fmt.Sprint("n", node+1)
	awaitRole(a.t, a.db, name, "voter")
	a.check(a.db.RemoveNode(a.t.Context(), name))
	a.Stop(node)
	return took
}

// storeBytes returns the size of a node's store with its indexes, and restarts all nodes.
func (a *largeArchive) storeBytes() (bytes float64) {
	for node := range a.nodes {
		a.until(func() bool { return a.figure(node, "unindexed_layers") < 4 })
	}
	a.Stop(1)
	a.check(filepath.WalkDir(filepath.Join(a.Dir(1), "engine"), func(_ string, entry fs.DirEntry, err error) error {
		if err != nil || entry.IsDir() {
			return err
		}
		info, err := entry.Info()
		if err == nil {
			bytes += float64(info.Size())
		}
		return err
	}))
	a.restart()
	return bytes
}

// settled reports whether each node has dropped exactly the archived layers, and these reach a position.
func (a *largeArchive) settled(from, to int) bool {
	for node := range a.nodes {
		s := a.status(node)
		if int(s.Through) < from || int(s.Through) > to || s.Layers+s.LocalLayers != a.figure(node, "layers") {
			return false
		}
	}
	return true
}

// appendRate returns the single appends a second of 256 clients, and how many layers have moved
// meanwhile. It measures at least 20 seconds, from one move to another: none begins in the first
// seconds after a start, and each is followed by a rest.
func (a *largeArchive) appendRate(settings server.Archive) (rate float64, moved uint64) {
	a.settings = settings
	a.restart()
	w := startWriters(a.t, a.db, 256, 1, 0)
	defer w.stop()
	awaitMove := func() {
		if layers := a.status(0).Layers; settings != (server.Archive{}) {
			a.until(func() bool { return a.status(0).Layers > layers })
		}
	}
	time.Sleep(5 * time.Second)
	awaitMove()
	before, layers, began := len(w.all()), a.status(0).Layers, time.Now()
	time.Sleep(20 * time.Second)
	awaitMove()
	return float64(len(w.all())-before) / time.Since(began).Seconds(), a.status(0).Layers - layers
}

// compareAppends measures appends in turns: while no layer moves, and while layers move for each reason.
func (a *largeArchive) compareAppends() {
	for range 3 {
		resting, _ := a.appendRate(server.Archive{})
		byAge, old := a.appendRate(server.Archive{After: time.Nanosecond})
		bySize, large := a.appendRate(server.Archive{AboveBytes: 1})
		a.report("appends a second: %.0f; %.0f %% while %d layers moved for their age, %.0f %% while %d moved for their size",
			resting, 100*byAge/resting, old, 100*bySize/resting, large)
	}
}

// TestArchiveAtSize archives nine tenths of FIRN_ARCHIVE_EVENTS on SeaweedFS, which answers 30 ms
// late. It compares the answers with those before, and reports the figures.
func TestArchiveAtSize(t *testing.T) {
	a := startLargeArchive(t, testenv.Count(t, "FIRN_ARCHIVE_EVENTS", 100_000))
	a.fill()
	want := a.digests()
	localBytes := a.storeBytes()
	localScan, localJoin := a.scan(2), a.join()

	a.settings.After = time.Nanosecond
	a.restart()
	began := time.Now()
	a.until(func() bool { return a.settled(a.events*9/10, a.events) })
	a.report("nine tenths were archived after %v", time.Since(began).Round(time.Millisecond))
	var s wire.ArchiveStatus
	a.until(func() bool { // the last layers have moved too
		s = a.status(1)
		time.Sleep(5 * time.Second)
		return a.settled(int(s.Through), int(s.Through))
	})
	share := float64(s.Through) / float64(a.head)
	a.report("%d events, %.1f %% of them in %d archived layers", a.events, 100*share, s.Layers)
	each, kept := localBytes/float64(a.head), (a.storeBytes()-(1-share)*localBytes)/float64(s.Through)
	a.report("bytes of an event: %.0f local; archived %.0f in the bucket and %.1f on the disk, which is %.1f %%", each, float64(s.Bytes)/float64(s.Through), kept, 100*kept/each)

	for node := range a.nodes {
		a.far.count()
		began := time.Now()
		loaded, err := numbersOf(t.Context(), a.Node(node).Store(), firn.Query{Stream: "probe-1", Consistency: firn.Consistency{Local: true}})
		if a.check(err); len(loaded) != 100 {
			t.Fatalf("a cold load has %d events", len(loaded))
		}
		requests, trips := a.far.count()
		a.report("a cold load of five layers: %d round trips, %d requests, %v", trips, requests, time.Since(began).Round(time.Millisecond))
	}
	a.report("a scan: %.0f events a second from the bucket, %.0f from the disk", a.scan(2), localScan)
	archivedJoin := a.join()
	a.report("a fourth node joins in %v, without an archive in %v: %.0f %%", archivedJoin.Round(time.Millisecond), localJoin.Round(time.Millisecond), 100*archivedJoin.Seconds()/localJoin.Seconds())
	if got := a.digests(); got != want {
		t.Errorf("the hashes of events, states and view are\n%x, and were\n%x", got, want)
	}

	a.settings = server.Archive{Off: true, CacheBytes: 1 << 30}
	a.restart()
	a.until(func() bool { return a.settled(0, 0) })
	if got := a.digests(); got != want {
		t.Errorf("after the layers have returned, the hashes of events, states and view are\n%x, and were\n%x", got, want)
	}
	a.compareAppends()
}
