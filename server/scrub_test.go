//go:build integration

package server

import (
	"bytes"
	"errors"
	"fmt"
	"log/slog"
	"math/rand/v2"
	"strings"
	"testing"
	"testing/synctest"
	"time"

	"github.com/cockroachdb/pebble/v2/vfs"

	"github.com/firndb/firn"
	"github.com/firndb/firn/engine"
	"github.com/firndb/firn/internal/testing/strictfs"
	"github.com/firndb/firn/internal/testing/testenv"
)

// TestScrub: a node that reads its data in the background finds damage that
// nobody has read, says in which file and layer, and goes on serving the rest.
//
// It runs in virtual time. A file in memory grows byte by byte, so under the race detector
// filling a file of the Raft log can take longer than a node waits for its disk.
func TestScrub(t *testing.T) {
	t.Parallel()
	synctest.Test(t, testScrub)
}

func testScrub(t *testing.T) {
	fs := vfs.NewMem()
	n, _ := scrubbing(t, fs)
	for i := range 200 {
		testenv.AwaitSuccess(t, "an append", func() error {
			_, err := n.Store().Append(t.Context(), firn.To(fmt.Sprintf("s-%d", i%5), firn.Any, bulky(i)))
			return err
		})
	}
	shut(t, n) // all of it is in tables now

	n, log := scrubbing(t, fs)
	if _, err := n.scrubTask().Step(t.Context()); err != nil {
		t.Fatalf("a scrub: %v\n%s", err, log)
	}
	testenv.Await(t, "the log tells of the scrub", func() bool { return strings.Contains(log.String(), "scrub finished") })
	if err := n.Damage(); err != nil {
		t.Fatalf("a whole store: %v", err)
	}
	shut(t, n)

	table := spoilEvent(t, fs, rotNode, 7)
	n, _ = scrubbing(t, fs)
	defer shut(t, n)
	if err := n.scrubOnce(t.Context()); err != nil {
		t.Fatal(err)
	}
	if err := n.Damage(); !errors.Is(err, firn.ErrDamaged) || !strings.Contains(err.Error(), table) || !strings.Contains(err.Error(), "positions ") {
		t.Errorf("the damage in %s is reported as: %v", table, err)
	}
	read := 0
	whole := firn.Query{All: true, From: firn.PositionPoint(150), Consistency: firn.Consistency{Local: true}}
	for _, err := range n.Store().Read(t.Context(), whole) {
		if err != nil {
			t.Fatalf("reading what is whole: %v", err)
		}
		read++
	}
	if read < 50 {
		t.Errorf("%d events were read", read)
	}
}

// scrubbing is a node that is its whole cluster. The test calls the step of its scrub.
func scrubbing(t testing.TB, fs vfs.FS) (*Node, *lines) {
	t.Helper()
	return scrubbingAt(t, fs, 1<<30)
}

func scrubbingAt(t testing.TB, fs vfs.FS, rate uint64) (*Node, *lines) {
	t.Helper()
	log := new(lines)
	c := Config{
		ID: embeddedID, Dir: rotNode, Bootstrap: []Member{{embeddedID, embeddedID}},
		Listen: Addresses{Peer: embeddedID}, Advertise: Addresses{Peer: embeddedID},
		CacheBytes: 16 << 20, Logger: slog.New(slog.NewTextHandler(log, nil)), Heartbeat: time.Second,
		Scrub: Scrub{Rate: rate, First: time.Hour},
	}
	n, err := start(c, Surroundings{FS: strictfs.Wrap(fs), Peers: noNetwork{}, Store: engine.Settings{LayerEvents: 60}, LogFile: 1 << 20})
	if err == nil {
		err = n.awaitReady(t.Context())
	}
	if err != nil {
		t.Fatal(err)
	}
	return n, log
}

// shut stops a node. One with damaged files may report them.
func shut(t testing.TB, n *Node) {
	t.Helper()
	if err := n.Close(); err != nil {
		t.Log(err)
	}
}

// bulky is an event of bytes of its own that nothing compresses, so that it can
// be found in a table.
func bulky(i int) firn.Draft {
	d := firn.Draft{ID: rotID(i/256, i%256), Type: "T", Data: make([]byte, 2<<10)}
	rand.NewChaCha8([32]byte{0: byte(i), 1: byte(i >> 8)}).Read(d.Data)
	return d
}

// spoilEvent flips a bit of such an event where it lies in the store's tables,
// in place, as a failing disk does. It returns the name of the last one.
func spoilEvent(t testing.TB, fs vfs.FS, dir string, i int) (table string) {
	t.Helper()
	part := bulky(i).Data[100:116]
	for name, b := range snapshotOf(t, fs, dir) {
		at := bytes.Index(b, part)
		if at < 0 || kindOf(name) != "engine/data table" {
			continue
		}
		b[at] ^= 4
		overwrite(t, fs, name, b, 0)
		table = name
	}
	if table == "" {
		t.Fatalf("event %d lies in no table", i)
	}
	return table
}

// overwrite writes over a file in place.
func overwrite(t testing.TB, fs vfs.FS, name string, b []byte, at int64) {
	t.Helper()
	f, err := fs.OpenReadWrite(name, vfs.WriteCategoryUnspecified)
	if err == nil {
		_, err = f.WriteAt(b, at)
		err = errors.Join(err, f.Close())
	}
	if err != nil {
		t.Fatal(err)
	}
}
