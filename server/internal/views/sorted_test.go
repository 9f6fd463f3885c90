//go:build integration

package views_test

import (
	"bytes"
	"errors"
	"fmt"
	"math"
	"math/rand/v2"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"sync/atomic"
	"testing"
	"time"

	"github.com/ncruces/go-sqlite3"

	"github.com/firndb/firn"
	"github.com/firndb/firn/backup/bucket/buckettest"
	"github.com/firndb/firn/engine/command"
	"github.com/firndb/firn/internal/diskfs"
	"github.com/firndb/firn/internal/testing/testenv"
	"github.com/firndb/firn/server"
	"github.com/firndb/firn/server/internal/views"
	"github.com/firndb/firn/server/internal/views/writer"
)

var passStages = []string{"collect", "fold", "write", "index"}

// passStopper fills a node's disk when a sorted pass reaches a stage.
type passStopper struct {
	*node
	armed  atomic.Pointer[passStop]
	stages atomic.Int64 // that passes have reached
	stall  atomic.Int64 // nanoseconds that the stopped step takes in addition
	room   uint64
}

type passStop struct {
	stage string
	free  uint64
}

// startSorting starts a node on which every build sorts. With little memory for merges, a build needs
// several passes, and writes versions in the middle of each.
func startSorting(t *testing.T, mergeBytes int) *passStopper {
	testenv.AllowRepairs(t, testenv.RepairViewSort)
	p := &passStopper{}
	views.SetSorting(t, writer.Sorting{ExcessBytesMin: math.MinInt64, RunBytes: 1000, MergeBytes: mergeBytes, OnStage: p.onStage})
	p.node = start(t)
	return p
}

func (p *passStopper) onStage(stage string) {
	p.stages.Add(1)
	if stop := p.armed.Load(); stop != nil && stop.stage == stage {
		p.armed.Store(nil)
		p.free.Store(stop.free)
		time.Sleep(10 * time.Millisecond) // a shorter slice does not look at the disk
		time.Sleep(time.Duration(p.stall.Load()))
	}
}

// resume makes room, and wakes the writer.
func (p *passStopper) resume() {
	p.room += 1 << 41 // after a refused write, a build waits for more room than it had
	p.free.Store(p.room)
	p.append("other-1", "Woken {}")
}

// rebuildUntil returns when a new build of a view has paused in a stage.
func (p *passStopper) rebuildUntil(view string, stop passStop) {
	p.t.Helper()
	p.armed.Store(&stop)
	must(p.views.RebuildView(p.t.Context(), view))
	testenv.Await(p.t, "the pause", func() bool { return strings.Contains(p.view(view).Trouble, "too full") })
}

// sortFiles counts the nameless files of the views, where the system shows them.
func (n *node) sortFiles() (count int) {
	for _, fd := range must(filepath.Glob("/proc/self/fd/*")) {
		if path, _ := os.Readlink(fd); strings.HasPrefix(path, filepath.Join(n.viewsDir(), "firn-scratch")) {
			count++
		}
	}
	return count
}

// A build that sorts agrees with the plain fold, whatever happens in any stage of a pass.
func TestRandomLifeDuringASortedPass(t *testing.T) {
	seed := testenv.Seed(t)
	for round := range testenv.Count(t, "FIRN_VIEWS", 2) {
		t.Run(fmt.Sprint(round), func(t *testing.T) {
			p := startSorting(t, []int{1 << 20, 2000}[round%2])
			x := &randomLife{node: p.node, random: rand.New(rand.NewPCG(seed, uint64(round))), undeleted: map[string][]firn.Position{}}
			x.compared = map[string]randomView{"by_stream": randomViews["by_stream"]}
			for i := range 12 {
				x.streams = append(x.streams, fmt.Sprintf("%c-%d", "abc"[i%3], i))
			}
			x.define(randomViews["by_stream"].source("by_stream"))
			must(x.store.Define(t.Context(), firn.UpcasterDefinition, "people", []byte(randomPersonal), firn.Any))
			for _, i := range x.random.Perm(len(passStages)) {
				for j := range 24 {
					x.appendSome(x.streams[j%len(x.streams)])
				}
				p.rebuildUntil("by_stream", passStop{passStages[i], roomToServe})
				for range 12 {
					x.saved = x.viewFiles()
					x.step()
				}
				p.resume()
				x.compare(true)
			}
			if report := must(x.Verify(t.Context())); len(report.Faults) > 0 {
				t.Errorf("verify: %v", report.Faults)
			}
		})
	}
}

const sortedRules = `
category: thing
on: {Set: '.n += 1 | .name = $event.data.name'}
columns: {n: integer, name: text}
indexes: [name]
history: 1h`

// finish lets the view sorted be built, and compares it with the view live.
func (p *passStopper) finish() {
	p.t.Helper()
	p.resume()
	p.awaitBuilds()
	const sql = "SELECT * FROM %s_history ORDER BY _from"
	p.want(fmt.Sprintf(sql, "sorted"), rowsText(p.ask(firn.SQLQuery{SQL: fmt.Sprintf(sql, "live")}).Rows))
}

func TestASortedPassIsInterrupted(t *testing.T) {
	testenv.AllowRepairs(t, testenv.RepairView) // the purge does not wait for the paused build
	p := startSorting(t, 1<<20)
	p.define("view: live" + sortedRules)
	p.define("view: sorted" + sortedRules)
	for i := range 60 {
		p.append(fmt.Sprint("thing-", i%20), `Set {"name": "a"}`, fmt.Sprintf(`Set {"name": "secret%d."}`, i%20))
		p.pass(2 * time.Minute)
	}
	var shown firn.Position
	for i, stage := range passStages {
		p.rebuildUntil("sorted", passStop{stage, roomToServe})
		b := p.view("sorted").Building
		if i > 0 && b.Position <= shown || b.Position >= b.Head {
			t.Errorf("%s: the progress is %+v, after %d in the stage before", stage, b, shown)
		}
		shown = b.Position
		p.restartWith(p.viewFiles())
		p.finish()

		p.rebuildUntil("sorted", passStop{stage, 8 << 20}) // its writes are refused
		p.finish()

		p.rebuildUntil("sorted", passStop{stage, roomToServe})
		p.change(fmt.Sprint("thing-", 10+i), firn.Truncate{Before: 3})
		p.pass(5 * time.Minute)
		if report := must(p.Verify(t.Context())); len(report.Faults) > 0 {
			t.Errorf("%s: verify: %v", stage, report.Faults)
		}
		p.finish()
	}

	p.rebuildUntil("sorted", passStop{"write", roomToServe})
	check(p.erase(firn.EraseRequest{Stream: "thing-7", Purge: true}))
	for name, content := range p.viewFiles() {
		if bytes.Contains(content, []byte("secret7.")) || p.sortFiles() > 0 {
			t.Errorf("%s or one of %d temporary files has erased content", name, p.sortFiles())
		}
	}
	p.finish()

	p.close()
	defer p.open()
	db := must(sqlite3.Open(filepath.Join(p.viewsDir(), "views.db")))
	defer db.Close()
	indexes, _, err := db.Prepare("SELECT count(*) FROM sqlite_schema WHERE name GLOB '*_index0' OR name GLOB '*_partials_key'")
	check(err)
	defer indexes.Close()
	if !indexes.Step() || indexes.ColumnInt(0) != 4 {
		t.Errorf("the two views have %d of 4 indexes", indexes.ColumnInt(0))
	}
}

// A build neither waits for the room that its own temporary files take, nor repeats a pass that did not fit.
func TestABuildStopsSortingOnATightDisk(t *testing.T) {
	p := startSorting(t, 1<<30)
	p.define("view: live" + sortedRules)
	p.define("view: sorted" + sortedRules)
	noise, padding := rand.NewChaCha8([32]byte{}), make([]byte, 50_000)
	for i := range 40 {
		must(noise.Read(padding))
		p.append(fmt.Sprint("thing-", i%7), fmt.Sprintf(`Set {"name": "a", "padding": "%x"}`, padding))
	}
	p.awaitBuilds()
	for _, c := range []struct {
		free  uint64
		stall time.Duration
	}{
		{free: 64 << 20},
		{free: 8 << 20},
		{free: 8 << 20, stall: 300 * time.Millisecond}, // the slice is over when the step ends
	} {
		p.stall.Store(int64(c.stall))
		p.rebuildUntil("sorted", passStop{"fold", c.free})
		files, stages := p.sortFiles(), p.stages.Load()
		p.finish()
		if more := p.stages.Load() - stages; files > 0 || more > 0 {
			t.Errorf("%+v: it has paused with %d temporary files, and then sorted for %d stages", c, files, more)
		}
	}
}

// firn view create --wait --timeout fails if the position does not move.
func TestEachIndexOfASortedPassShowsAsProgress(t *testing.T) {
	p := startSorting(t, 1<<20)
	p.define("view: sorted" + sortedRules)
	p.append("thing-1", slices.Repeat([]string{`Set {"name": "a"}`}, 500)...)
	p.awaitBuilds()
	stop := passStop{"index", roomToServe}
	p.rebuildUntil("sorted", stop)
	first := p.view("sorted").Building.Position
	p.armed.Store(&stop)
	p.resume()
	testenv.Await(t, "progress with the next index", func() bool { return p.view("sorted").Building.Position > first })
}

// On Windows, temporary files have names and survive a crash. They hold events, which a purge would miss.
func TestTemporaryFilesOfACrashAreRemoved(t *testing.T) {
	n := start(t)
	n.define("view: live" + sortedRules)
	n.awaitBuilds()
	n.close()
	file := must(diskfs.NewScratch(n.viewsDir()))
	check(file.Close())
	check(os.WriteFile(file.Name(), []byte("an event"), 0o600))
	n.open()
	n.want("SELECT count(*) FROM live", "[[0]]")
	if _, err := os.Stat(file.Name()); err == nil {
		t.Errorf("%s is left", file.Name())
	}
}

// A failure of the archive in the middle of a pass costs none of the events that it has collected.
func TestASortedPassWaitsForTheArchive(t *testing.T) {
	p := startSorting(t, 1<<20)
	p.close()
	bucket := buckettest.NewMemory(p.now)
	p.in.Bucket, p.in.Store.Window = bucket, 50
	p.config.Dir, p.config.Bucket = t.TempDir(), server.Bucket{URL: bucket.String(), Every: 10 * time.Millisecond}
	p.config.Archive = server.Archive{After: time.Nanosecond, CacheBytes: 1}
	p.open()
	db := p.dial()
	testenv.Await(t, "the version", func() bool { return must(db.Status(t.Context(), "")).Version == command.VersionNow })
	p.define("view: live" + sortedRules)
	p.define("view: sorted" + sortedRules)
	for i := range 40 {
		p.append(fmt.Sprint("thing-", i%7), slices.Repeat([]string{`Set {"name": "a"}`}, 10)...)
	}
	p.want("SELECT sum(live.n + sorted.n) FROM live JOIN sorted USING (_key)", "[[800]]")
	testenv.Await(t, "the archive", func() bool {
		p.pass(time.Second)
		a := must(db.Status(t.Context(), "")).Bucket.Archive
		return a != nil && a.Through >= 200 && a.LocalLayers <= 4
	})
	p.close() // for the cache of layers
	p.open()

	p.rebuildUntil("sorted", passStop{"collect", roomToServe})
	bucket.SetFault(func(_, _ string) error { return errors.New("the bucket is unreachable") })
	p.resume()
	testenv.Await(t, "the failure", func() bool { return strings.Contains(p.view("sorted").Trouble, "archive") })
	p.append("thing-9", `Set {"name": "b"}`)
	p.want("SELECT sum(n) FROM live", "[[401]]")
	bucket.SetFault(nil)
	p.finish()
}
