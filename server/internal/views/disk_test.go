//go:build integration

package views_test

import (
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"strings"
	"sync/atomic"
	"testing"
	"time"

	"github.com/ncruces/go-sqlite3"

	"github.com/firndb/firn"
	"github.com/firndb/firn/internal/testing/testenv"
	"github.com/firndb/firn/server/internal/views/sqlfunc"
)

// roomToServe is free space with which small views are kept up to date, but none is built.
const roomToServe = 52 << 20

// Each event gives the view bulky a version of 100 kB, which shares nothing with the others.
const (
	bulky = `
view: bulky
category: bulk
on: {'*': '.n += 1 | .text = "x\($event.position + 100000000)" * 10000'}
columns: {n: integer, text: text}
`
	bulkyBytes = 100_000
)

func (n *node) addBulk(events int) {
	n.append("bulk-1", strings.Fields(strings.Repeat("Grown ", events))...)
}

func (n *node) deleteView(name string) {
	must(n.store.Define(n.t.Context(), firn.ViewDefinition, name, nil, firn.Any))
}

func (n *node) viewsBytes() (sum uint64) {
	entries, _ := os.ReadDir(n.viewsDir()) // it is gone while there are no views
	for _, e := range entries {
		if info, err := e.Info(); err == nil {
			sum += uint64(info.Size())
		}
	}
	return sum
}

const smallReserve = 16 << 20

// startOnSmallDisk starts a node whose views take their space from n.free. tookReserve says whether
// the node has ever seen less than its reserve.
func startOnSmallDisk(t *testing.T) (n *node, tookReserve *atomic.Bool) {
	testenv.AllowRepairs(t, testenv.RepairViewSort)
	n, tookReserve = start(t), new(atomic.Bool)
	n.close()
	n.config.DiskReserve = smallReserve
	n.config.DiskFree = func() (uint64, error) {
		size := n.free.Load()
		free := size - min(size, n.viewsBytes())
		tookReserve.CompareAndSwap(false, free < smallReserve)
		return free, nil
	}
	n.open()
	n.define(bulky)
	n.define(loans)
	n.append("loan-1", lent("ann"))
	return n, tookReserve
}

func (n *node) awaitPause(name string) {
	n.t.Helper()
	testenv.Await(n.t, "the pause", func() bool {
		_, err := n.views.SQL(n.t.Context(), firn.SQLQuery{SQL: "SELECT count(*) FROM " + name})
		refused := errors.Is(err, firn.ErrUnavailable) && strings.Contains(err.Error(), "paused")
		return refused && strings.Contains(n.view(name).Trouble, "disk is too full")
	})
}

func TestAViewPausesBeforeTheReserve(t *testing.T) {
	t.Parallel()
	n, tookReserve := startOnSmallDisk(t)
	n.free.Store(smallReserve + 48<<20)
	n.addBulk(300)
	n.awaitPause("bulky")
	n.free.Store(n.viewsBytes() + smallReserve + 40<<20) // however much its last step has written
	n.append("loan-2", lent("bob"))
	n.want("SELECT count(*) FROM loans", "[[2]]")
	must(n.views.SQL(t.Context(), firn.SQLQuery{SQL: "SELECT n FROM bulky", Consistency: firn.Consistency{Local: true}}))
	n.refuses("SELECT count(DISTINCT printf('%.1000c', 'x') || value) FROM generate_series(1, 15000)", firn.ErrTooLarge, "disk")

	n.free.Store(1 << 40)
	n.want("SELECT n FROM bulky", "[[300]]")
	if v := n.view("bulky"); v.Trouble != "" || tookReserve.Load() {
		t.Errorf("the reserve was taken: %v; %+v", tookReserve.Load(), v)
	}
}

// pauseBulky gives the view 10 MB of past, and then leaves room only for small views.
func (n *node) pauseBulky() {
	n.addBulk(100)
	n.want("SELECT n FROM bulky", "[[100]]")
	n.close()
	n.free.Store(n.viewsBytes() + smallReserve + 38<<20)
	n.open()
	n.addBulk(1)
	n.awaitPause("bulky")
}

func TestExpiryEndsAPause(t *testing.T) {
	t.Parallel()
	n, tookReserve := startOnSmallDisk(t)
	n.define(bulky + "history: 1h")
	n.pauseBulky()
	n.pass(2 * time.Hour)
	n.want("SELECT n FROM bulky_history", "[[101]]")
	if tookReserve.Load() {
		t.Error("the reserve was taken")
	}
}

// A join is answered at the position of the view that lags most, which the other may not keep.
func TestAJoinWithAPausedViewNamesThePause(t *testing.T) {
	t.Parallel()
	n, _ := startOnSmallDisk(t)
	n.define(loans + "history: false")
	n.define(things + "history: 1h")
	n.pauseBulky()
	n.pass(2 * time.Hour)
	for _, other := range []string{"loans", "things"} {
		n.ask(firn.SQLQuery{SQL: "SELECT count(*) FROM " + other})
		_, err := n.views.SQL(t.Context(), firn.SQLQuery{SQL: "SELECT count(*) FROM bulky, " + other, Consistency: firn.Consistency{Local: true}})
		wantError(t, err, firn.ErrUnavailable, "bulky is paused")
	}
}

// Nothing looks at the disk between the events of a step, so here a write must be refused.
func TestAStepThatDoesNotFitIsUndone(t *testing.T) {
	t.Parallel()
	n, tookReserve := startOnSmallDisk(t)
	n.deleteView("bulky")
	indexed := strings.NewReplacer("bulky", "indexed", "* 10000", "* 25000", "{n:", "{a: integer, b: integer, n:").Replace(bulky)
	n.define(indexed + "key: $event.position | tostring\nindexes: [text, [n, text], [a, text], [b, text], [text, a], [text, b]]")
	n.free.Store(smallReserve + 40<<20)
	n.addBulk(8)
	n.awaitPause("indexed")
	n.want("SELECT count(*) FROM loans", "[[1]]")

	n.free.Store(1 << 40)
	n.want("SELECT count(*), sum(n) FROM indexed", "[[8,8]]")
	if v := n.view("indexed"); v.Rows != 8 || tookReserve.Load() {
		t.Errorf("the reserve was taken: %v; %+v", tookReserve.Load(), v)
	}
}

func TestDeletingAViewOnAFullDisk(t *testing.T) {
	t.Parallel()
	for _, free := range []uint64{smallReserve * 3 / 4, smallReserve / 4, 0} {
		t.Run(fmt.Sprint(free), func(t *testing.T) {
			t.Parallel()
			if free == 0 {
				testenv.AllowRepairs(t, testenv.RepairViews)
			}
			n, _ := startOnSmallDisk(t)
			n.addBulk(70)
			n.want("SELECT n FROM bulky", "[[70]]")
			n.close()
			n.free.Store(n.viewsBytes() + free)
			n.open()
			testenv.Await(t, "a refusal that names views", func() bool {
				_, err := n.store.Append(t.Context(), firn.To("other-1", firn.Any, firn.Draft{Type: "T"}))
				return errors.Is(err, firn.ErrNoSpace) && strings.Contains(err.Error(), "firn view delete")
			})
			if _, err := n.store.Define(t.Context(), firn.ViewDefinition, "misspelt", nil, firn.Any); err == nil || n.view("loans").Rows != 1 {
				t.Errorf("deleting an unknown view: %v", err)
			}

			n.deleteView("bulky")
			testenv.Await(t, "the space", func() bool { return n.viewsBytes() < 5<<20 })
			if v := n.view("loans"); free > 0 && v.Rows != 1 {
				t.Errorf("the other view has lost its rows: %+v", v)
			}
			n.free.Store(1 << 40)
			n.want("SELECT member FROM loans", `[["ann"]]`)
		})
	}
}

func TestAPurgeFinishesWithoutRoom(t *testing.T) {
	t.Parallel()
	testenv.AllowRepairs(t, testenv.RepairView, testenv.RepairViews)
	n, tookReserve := startOnSmallDisk(t)
	const secret = "ZW5YH3QK7TDM2XRB6LPA4VNC"
	n.append("loan-2", lent(secret))
	n.want("SELECT count(*) FROM loans", "[[2]]")
	n.free.Store(2 * smallReserve)
	n.change("loan-2", firn.Tombstone{})
	if purged := must(n.dial().Purge(t.Context(), firn.ID{}, nil)); purged.Members[0].Left != "" {
		t.Fatal(purged.Members[0].Left)
	}
	if names := n.filesWith(secret); names != nil || tookReserve.Load() {
		t.Errorf("the secret is in %v; the reserve was taken: %v", names, tookReserve.Load())
	}
	n.free.Store(1 << 40)
	n.want("SELECT member FROM loans", `[["ann"]]`)
}

func TestAPurgeDropsOnlyThePausedView(t *testing.T) {
	t.Parallel()
	testenv.AllowRepairs(t, testenv.RepairView)
	n, _ := startOnSmallDisk(t)
	const secret = "ZW5YH3QK7TDM2XRB6LPA4VNC"
	n.pauseBulky()
	tight := n.free.Swap(1 << 40)
	n.append("bulk-"+secret, "Grown")
	n.want("SELECT count(*) FROM bulky", "[[2]]")
	n.free.Store(tight)
	n.addBulk(1)
	n.awaitPause("bulky")
	n.change("bulk-"+secret, firn.Tombstone{})
	must(n.dial().Purge(t.Context(), firn.ID{}, nil))
	if names, v := n.filesWith(secret), n.view("loans"); names != nil || v.Rows != 1 {
		t.Errorf("the secret is in %v; the other view is %+v", names, v)
	}
	n.free.Store(1 << 40)
	n.want("SELECT n FROM bulky", "[[102]]")
}

func TestSizesFollowTheFile(t *testing.T) {
	t.Parallel()
	n := start(t)
	wantAbout := func(what string, got, want uint64) {
		t.Helper()
		if got < want*9/10 || got > want*11/10 {
			t.Errorf("%s: %d bytes, want about %d", what, got, want)
		}
	}
	shrinks := func(what string) {
		t.Helper()
		testenv.Await(t, "the space of "+what, func() bool {
			info, err := os.Stat(filepath.Join(n.viewsDir(), "views.db"))
			return err == nil && info.Size() < 5<<20
		})
		n.want("SELECT count(*) FROM loans", "[[300]]")
	}
	grows := func() {
		t.Helper()
		n.addBulk(80)
		n.define(bulky)
		n.ask(firn.SQLQuery{SQL: "SELECT n FROM bulky"})
		n.close()
		file := n.viewsBytes()
		n.open()
		wantAbout("the file", n.view("bulky").Bytes+n.view("loans").Bytes, file)
	}
	n.define(loans)
	n.lendMany(300)
	grows()
	db := n.dial()
	wantAbout("the list", must(db.Views(t.Context(), firn.Consistency{}))[0].Bytes, 80*bulkyBytes)
	if found := must(db.CheckView(t.Context(), []byte(bulky))); found.Complete {
		wantAbout("the estimate", found.EstimatedBytes, 80*bulkyBytes)
	}
	n.change("bulk-1", firn.Delete{})
	shrinks("hidden events")
	grows()
	n.define(bulky + "history: false")
	shrinks("a replaced build")

	grows()
	n.close()
	old := must(sqlite3.Open(filepath.Join(n.viewsDir(), "views.db")))
	check(old.CreateCollation(sqlfunc.Instant, sqlfunc.CompareInstants))
	check(old.Exec("PRAGMA auto_vacuum = NONE; VACUUM"))
	check(old.Close())
	n.open()
	n.deleteView("bulky")
	testenv.Await(t, "the copy", func() bool { return n.viewsBytes() < 5<<20 })
	n.free.Store(roomToServe) // so the other view must have kept its rows
	shrinks("a view in a file that release 0.3 has created")
	n.close()
	defer n.open()
	converted := must(sqlite3.Open(filepath.Join(n.viewsDir(), "views.db")))
	defer converted.Close()
	mode, _, err := converted.Prepare("PRAGMA auto_vacuum")
	check(err)
	defer mode.Close()
	if !mode.Step() || mode.ColumnInt(0) != 2 {
		t.Errorf("the copy cannot shrink: %v", mode.Err())
	}
}
