//go:build integration

package continuous_test

import (
	"cmp"
	"context"
	"crypto/sha256"
	"errors"
	"fmt"
	"io"
	"path/filepath"
	"slices"
	"strings"
	"sync/atomic"
	"testing"
	"time"

	"github.com/cockroachdb/pebble/v2/vfs"

	"github.com/firndb/firn"
	"github.com/firndb/firn/backup/bucket"
	"github.com/firndb/firn/backup/bucket/buckettest"
	"github.com/firndb/firn/backup/continuous"
	"github.com/firndb/firn/client"
	"github.com/firndb/firn/engine"
	"github.com/firndb/firn/engine/command"
	"github.com/firndb/firn/internal/restore"
	"github.com/firndb/firn/internal/testing/strictfs"
	"github.com/firndb/firn/internal/testing/testenv"
	"github.com/firndb/firn/replication/peer/peertest"
	"github.com/firndb/firn/server"
	"github.com/firndb/firn/server/servertest"
	"github.com/firndb/firn/server/servertest/sim"
)

func TestMain(m *testing.M) {
	testenv.Parallel(6) // restores wait for the real disk
	testenv.RelaxGC()
	m.Run()
}

// world is a bucket in memory, and a clock that can be moved ahead.
type world struct {
	t      *testing.T
	bucket *buckettest.Memory
	begun  time.Time
	ahead  atomic.Int64

	archives  bool   // the clusters that are started archive all but their last events
	version   uint64 // the highest cluster version that they know; 0: that of this release
	realDisks bool   // they have directories that the test can open, which is slower
}

// inVirtualTime runs a test beside the others. Its clock moves only while all goroutines wait, so
// after a sleep the nodes have done all work that was due by then, however slow the machine is.
func inVirtualTime(t *testing.T, test func(*testing.T)) {
	t.Parallel()
	sim.InBubble(t, test)
}

func newWorld(t *testing.T) *world {
	w := &world{t: t, begun: time.Now()}
	w.bucket = buckettest.NewMemory(w.now)
	return w
}

func (w *world) now() time.Time         { return time.Now().Add(time.Duration(w.ahead.Load())) }
func (w *world) elapsed() time.Duration { return w.now().Sub(w.begun) }
func (w *world) pass(d time.Duration)   { w.ahead.Add(int64(d)) }

var errAway = firn.Errorf(firn.ErrUnavailable, "the bucket is away")

func (w *world) setAway(away bool) {
	w.bucket.SetFault(func(_, _ string) error {
		if away {
			return errAway
		}
		return nil
	})
}

func check(err error) {
	if err != nil {
		panic(err)
	}
}

func must[T any](v T, err error) T {
	check(err)
	return v
}

func (w *world) wantError(err error, kind firn.Kind, words ...string) {
	w.t.Helper()
	lacks := func(word string) bool { return !strings.Contains(fmt.Sprint(err), word) }
	if !errors.Is(err, kind) || slices.ContainsFunc(words, lacks) {
		w.t.Errorf("got %v; want an error of kind %v with %q", err, kind, words)
	}
}

// names lists the objects whose names contain some text.
func (w *world) names(part string) (all []string) {
	for o, err := range w.bucket.List(w.t.Context(), "", "") {
		if check(err); strings.Contains(o.Name, part) {
			all = append(all, o.Name)
		}
	}
	return all
}

func (w *world) content(name string) []byte {
	r := must(w.bucket.Get(w.t.Context(), name))
	defer r.Close()
	return must(io.ReadAll(r))
}

// cluster is nodes in this process that back up to the world's bucket.
type cluster struct {
	*world
	network *peertest.Sim
	configs []server.Config
	disks   []vfs.FS // nil: the real one
	buckets []bucket.Bucket
	nodes   []*server.Node // nil: stopped
	db      *client.Client
	free    atomic.Uint64
}

// start starts a cluster. With a directory it has one node, which uses that.
func (w *world) start(nodes int, dir ...string) *cluster {
	c := &cluster{world: w, network: peertest.NewSim(), disks: make([]vfs.FS, nodes), nodes: make([]*server.Node, nodes)}
	c.free.Store(1 << 40)
	var members []server.Member
	var addresses []string
	for i := range nodes {
		members = append(members, server.Member{ID: fmt.Sprint("n", i+1), Peer: fmt.Sprintf("n%d:7410", i+1)})
		addresses = append(addresses, fmt.Sprintf("n%d:7400", i+1))
	}
	for i, m := range members {
		c.configs = append(c.configs, server.Config{
			ID: m.ID, Dir: append(dir, w.t.TempDir())[0], Bootstrap: members, Listen: server.Addresses{Client: addresses[i], Peer: m.Peer},
			Insecure: true, CacheBytes: 16 << 20, Heartbeat: time.Duration(nodes) * 100 * time.Millisecond, Logger: testenv.NodeLogger(w.t),
			DiskReserve: 1 << 20, DiskFree: func() (uint64, error) { return c.free.Load(), nil },
			RaftLog: server.RaftLog{SnapshotBytes: 64 << 10, TrailingBytes: 64 << 10},
			Bucket:  server.Bucket{URL: "s3://unused", Every: 20 * time.Millisecond, Keep: 72 * time.Hour},
		})
		if c.buckets = append(c.buckets, w.bucket); w.archives {
			c.configs[i].Archive.AboveBytes = 1
		}
		if dir == nil && !w.realDisks {
			c.disks[i] = vfs.NewCrashableMem()
		}
		c.run(i)
	}
	w.t.Cleanup(c.stopAll)
	c.dial(addresses...)
	testenv.Await(w.t, "the cluster version", func() bool {
		status, err := c.db.Status(w.t.Context(), "")
		return err == nil && status.Version >= cmp.Or(w.version, command.VersionNow)
	})
	time.Sleep(100 * time.Millisecond) // for the leader to record its claim and its settings
	return c
}

func (c *cluster) dial(addresses ...string) {
	c.db = servertest.Dial(c.t, strings.Join(addresses, ","), client.Options{Dial: c.network.Host("client").Dial})
}

func (c *cluster) run(i int) {
	host := c.network.Host(c.configs[i].ID)
	s := server.Surroundings{
		FS: c.disks[i], Peers: host, Clients: host, Bucket: c.buckets[i], Now: c.now, Elapsed: c.elapsed,
		Store: engine.Settings{LayerEvents: 40}, LogFile: 256 << 10, Knows: c.version,
	}
	if s.FS != nil {
		s.FS = strictfs.Wrap(s.FS)
	}
	if c.archives {
		s.Store.Window = 20
	}
	c.nodes[i] = must(server.StartIn(c.configs[i], s))
}

func (c *cluster) stop(i int) {
	if c.nodes[i] != nil {
		check(c.nodes[i].Close())
		c.nodes[i] = nil
	}
}

func (c *cluster) stopAll() {
	for i := range c.nodes {
		c.stop(i)
	}
}

// append appends so many events singly, and returns the last result.
func (c *cluster) append(events int, data string) (last firn.Appended) {
	for i := range events {
		time.Sleep(time.Millisecond) // so that each has its own time, and uploads fall between them
		last = must(c.db.Append(c.t.Context(), firn.To(fmt.Sprint("s-", i%5), firn.Any, firn.Draft{Type: "T", Data: fmt.Appendf(nil, "%q", data)})))
	}
	return last
}

func (c *cluster) history() firn.ID { return must(c.db.Status(c.t.Context(), "")).History }

func (c *cluster) warnings() string {
	return strings.Join(must(c.db.Status(c.t.Context(), "")).Warnings, "\n")
}

func (c *cluster) store() *continuous.Store {
	return must(continuous.Open(c.t.Context(), c.bucket, c.history().String()))
}

// awaitBackup waits until all that is appended can be restored.
func (c *cluster) awaitBackup() (found continuous.Survey) {
	c.t.Helper()
	head, _, err := c.db.Head(c.t.Context(), firn.Consistency{})
	check(err)
	testenv.Await(c.t, "the backup", func() bool {
		s, err := continuous.Open(c.t.Context(), c.bucket, c.history().String())
		if err == nil {
			found, err = s.Survey(c.t.Context())
		}
		return err == nil && len(found.Spans) > 0 && found.Spans[len(found.Spans)-1].To.Position >= head
	})
	return found
}

// restoreAt returns the data directory, which has all layers.
func restoreAt(t *testing.T, b bucket.Bucket, history string, at firn.Point, base string) (dir string, done server.Restored, err error) {
	return restoreWith(t, restore.Source{Bucket: b, History: history}, restore.Options{At: at, Backup: base, Layers: restore.CopyLayers})
}

// restoreWith restores to a new directory.
func restoreWith(t *testing.T, from restore.Source, o restore.Options) (dir string, _ server.Restored, _ error) {
	o.To = filepath.Join(t.TempDir(), "restored")
	done, err := restore.Run(t.Context(), from, o)
	return o.To, done.Store, err
}

// eventsHash describes the events of a store up to a position.
func eventsHash(ctx context.Context, s firn.Store, to firn.Position) string {
	h, n := sha256.New(), 0
	for e, err := range s.Read(ctx, firn.Query{All: true, System: true, Raw: true, Bound: firn.PositionPoint(to)}) {
		check(err)
		fmt.Fprintf(h, "%d %s %d %v %s %q %d\n", e.Position, e.Stream, e.Revision, e.ID, e.Type, e.Data, e.Time.UnixMicro())
		n++
	}
	return fmt.Sprintf("%d events, %x", n, h.Sum(nil))
}

// restoredHash starts a restored directory without a bucket, and returns its [eventsHash].
func restoredHash(t *testing.T, dir string, to firn.Position) string {
	host, listen := peertest.NewSim().Host("n1"), server.Addresses{Client: "n1:7400", Peer: "n1:7410"}
	node := must(server.StartIn(server.Config{
		ID: "n1", Dir: dir, Listen: listen, Bootstrap: []server.Member{{ID: "n1", Peer: listen.Peer}}, Insecure: true,
		CacheBytes: 16 << 20, DiskReserve: 1 << 20, Heartbeat: 20 * time.Millisecond, Logger: testenv.NodeLogger(t),
	}, server.Surroundings{Peers: host, Clients: host, LogFile: 64 << 10}))
	defer func() { check(node.Close()) }()
	db := servertest.Dial(t, listen.Client, client.Options{Dial: host.Dial})
	defer db.Close()
	return eventsHash(t.Context(), db, to)
}

// wantRestored restores a point, and compares the result with the cluster up to a position.
func (c *cluster) wantRestored(at firn.Point, base string, position firn.Position) {
	c.t.Helper()
	dir, done, err := restoreAt(c.t, c.bucket, c.history().String(), at, base)
	if err != nil || done.Position != position {
		c.t.Fatalf("as of %v: restored to position %d, want %d: %v", at, done.Position, position, err)
	}
	dryRun := restore.Options{To: c.t.TempDir(), At: at, Backup: base, DryRun: true}
	planned := must(restore.NewPlan(c.t.Context(), restore.Source{Bucket: c.bucket, History: c.history().String()}, dryRun)).End
	if planned == nil || planned.Position != position || !planned.Time.Equal(done.Time) {
		c.t.Errorf("as of %v the dry run says %v, and the restore has reached %d at %v", at, planned, position, done.Time)
	}
	if got, want := restoredHash(c.t, dir, position), eventsHash(c.t.Context(), c.db, position); got != want {
		c.t.Errorf("as of %v the restored store has %s, and the cluster %s", at, got, want)
	}
}

func removeHistory(ctx context.Context, s *continuous.Store) error {
	handover, err := s.PlanHandover(ctx)
	if err != nil {
		return err
	}
	return s.Remove(ctx, handover)
}
