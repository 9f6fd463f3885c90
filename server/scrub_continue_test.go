//go:build integration

package server

import (
	"context"
	"errors"
	"os"
	"strings"
	"sync/atomic"
	"testing"
	"testing/synctest"
	"time"

	"github.com/cockroachdb/pebble/v2/vfs"

	"github.com/firndb/firn"
	"github.com/firndb/firn/engine"
	"github.com/firndb/firn/internal/testing/testenv"
)

// scrubOnce runs or continues a scrub, even if none is due.
func (n *Node) scrubOnce(ctx context.Context) error {
	r, err := n.current()
	if err != nil {
		return err
	}
	return (&scrubRun{node: n, replica: r, strideBytes: scrubStrideBytes}).check(ctx)
}

// scrubUntilPurged runs a scrub that is too slow to advance by itself, and interrupts it as a purge does.
func scrubUntilPurged(t *testing.T, n *Node) (engine.ScrubRecord, error) {
	t.Helper()
	n.yieldScrub.Store(nil)
	r, err := n.current()
	if err != nil {
		t.Fatal(err)
	}
	ended := make(chan error)
	go func() { ended <- (&scrubRun{node: n, replica: r, strideBytes: 100 << 10}).check(t.Context()) }()
	testenv.Await(t, "the scrub runs", func() bool { return n.yieldScrub.Load() != nil })
	if err := n.awaitCopies(t.Context(), r); err != nil {
		t.Fatal(err)
	}
	err = <-ended
	return r.scrubs.get(), err
}

func TestScrubContinuesAfterPurgesAndRestarts(t *testing.T) {
	t.Parallel()
	synctest.Test(t, func(t *testing.T) {
		fs := vfs.NewMem()
		n, _ := scrubbingAt(t, fs, 1)
		defer func() { shut(t, n) }()
		for i := range 200 {
			testenv.AwaitSuccess(t, "an append", func() error {
				_, err := n.Store().Append(t.Context(), firn.To("s-1", firn.Any, bulky(i)))
				return err
			})
		}
		record, err := scrubUntilPurged(t, n)
		runs, began := 1, record.Began
		for ; errors.Is(err, errScrubYields) && runs < 50; runs++ {
			if !record.Completed.IsZero() || n.config.Scrub.dueIn(record, time.Now()) > 0 {
				t.Fatalf("an interrupted scrub is recorded as %+v", record)
			}
			shut(t, n)
			n, _ = scrubbingAt(t, fs, 1)
			record, err = scrubUntilPurged(t, n)
		}
		if err != nil || runs < 3 || record.Completed.IsZero() || !record.Began.Equal(began) {
			t.Fatalf("after %d runs: %+v, %v", runs, record, err)
		}

		shut(t, n)
		n, _ = scrubbing(t, fs)
		if _, err := n.scrubIfDue(t.Context()); err != nil {
			t.Fatal(err)
		}
		status, err := host{n}.Status()
		if err != nil || !status.Nodes[0].LastScrub.Equal(record.Completed) {
			t.Errorf("after a restart the status has %+v, %v; the scrub completed at %v", status.Nodes, err, record.Completed)
		}
	})
}

func TestScrubIsDue(t *testing.T) {
	t.Parallel()
	const day = 24 * time.Hour
	now := time.Unix(1790000000, 0)
	for name, c := range map[string]struct {
		record engine.ScrubRecord
		want   time.Duration
	}{
		"never":                  {engine.ScrubRecord{Since: now}, 0},
		"interrupted":            {engine.ScrubRecord{Began: now, UnderWay: true}, 0},
		"recent":                 {engine.ScrubRecord{Began: now.Add(-day), Completed: now}, 6 * day},
		"found faults":           {engine.ScrubRecord{Began: now, Completed: now.Add(-7 * day)}, day},
		"the clock was set back": {engine.ScrubRecord{Began: now.Add(day), Completed: now.Add(day)}, 0},
	} {
		if got := (Scrub{}).dueIn(c.record, now); got != c.want {
			t.Errorf("%s: due in %v, want %v", name, got, c.want)
		}
	}
}

func TestOldScrubIsAWarning(t *testing.T) {
	t.Parallel()
	now := time.Now()
	old := now.AddDate(0, 0, -20)
	for name, c := range map[string]struct {
		rate   uint64
		record engine.ScrubRecord
		warns  bool
	}{
		"new":            {1, engine.ScrubRecord{Since: now}, false},
		"recent":         {1, engine.ScrubRecord{Since: old, Completed: now}, false},
		"off":            {0, engine.ScrubRecord{Since: old, Completed: old}, false},
		"old":            {1, engine.ScrubRecord{Since: old, Completed: old}, true},
		"never complete": {1, engine.ScrubRecord{Since: old, Began: now, UnderWay: true}, true},
	} {
		n, r := &Node{config: Config{Scrub: Scrub{Rate: c.rate}}}, new(replica)
		r.scrubs.newest.Store(&c.record)
		if got := strings.Join(n.scrubWarnings(r), ""); strings.Contains(got, "no scrub has completed") != c.warns {
			t.Errorf("%s: %q", name, got)
		}
	}
}

// Each run takes longer than a purge waits.
func TestScrubThatWasCutOffReachesItsNextPosition(t *testing.T) {
	t.Parallel()
	synctest.Test(t, func(t *testing.T) {
		var slow atomic.Bool
		n, _ := scrubbingAt(t, slowCopies{vfs.NewMem(), &slow}, 1)
		defer shut(t, n)
		for i := range 200 {
			testenv.AwaitSuccess(t, "an append", func() error {
				_, err := n.Store().Append(t.Context(), firn.To("s-1", firn.Any, bulky(i)))
				return err
			})
		}
		slow.Store(true)
		record, err := scrubUntilPurged(t, n)
		if !record.CutOff {
			t.Fatalf("the first run was not cut off: %+v, %v", record, err)
		}
		for runs := 1; errors.Is(err, errScrubYields) && runs < 50; runs++ {
			wasCutOff := record.CutOff
			if record, err = scrubUntilPurged(t, n); wasCutOff && record.CutOff {
				t.Fatalf("two runs in a row were cut off at %+v", record.Position)
			}
		}
		if err != nil || record.Completed.IsZero() {
			t.Fatalf("%+v, %v", record, err)
		}
	})
}

// slowCopies delays the beginning of each run's check of the store.
type slowCopies struct {
	vfs.FS
	slow *atomic.Bool
}

func (fs slowCopies) MkdirAll(dir string, perm os.FileMode) error {
	if fs.slow.Load() && fs.PathBase(dir) == outboxDir {
		time.Sleep(2 * scrubYieldMax)
	}
	return fs.FS.MkdirAll(dir, perm)
}

func TestScrubLogsOnlyWhatItKnows(t *testing.T) {
	t.Parallel()
	synctest.Test(t, func(t *testing.T) {
		n, log := scrubbing(t, vfs.NewMem())
		defer shut(t, n)
		r, err := n.current()
		if err != nil {
			t.Fatal(err)
		}
		for from, want := range map[engine.ScrubPosition]string{
			{}:                        "events bytes",
			{Step: "layers"}:          "events",
			{Step: "layers", Done: 1}: "not_checked",
			{Step: "tags"}:            "not_checked",
		} {
			n.saveScrubs(r, engine.ScrubRecord{Began: time.Now(), UnderWay: true, Position: from})
			if err := n.scrubOnce(t.Context()); err != nil {
				t.Fatal(err)
			}
			synctest.Wait()
			text := log.String()
			line, _, _ := strings.Cut(text[strings.LastIndex(text, "the scrub finished"):], "\n")
			for _, field := range []string{"events", "bytes", "not_checked"} {
				if strings.Contains(line, field+"=") != strings.Contains(want, field) {
					t.Errorf("from %+v: %s; want %s", from, line, want)
				}
			}
		}
	})
}

func TestScrubAgeSurvivesRestartsBeforeTheFirstScrub(t *testing.T) {
	t.Parallel()
	synctest.Test(t, func(t *testing.T) {
		fs := vfs.NewMem()
		var since [3]time.Time
		for i := range since {
			n, _ := scrubbing(t, fs)
			testenv.AwaitSuccess(t, "an append", func() error {
				_, err := n.Store().Append(t.Context(), firn.To("s-1", firn.Any, bulky(i)))
				return err
			})
			r, err := n.current()
			if err != nil {
				t.Fatal(err)
			}
			since[i] = r.scrubs.get().Since
			shut(t, n)
			time.Sleep(time.Minute)
		}
		if !since[2].Equal(since[1]) {
			t.Errorf("the store has waited since %v", since)
		}
	})
}

func TestOverdueScrubBeginsSoonAfterAStart(t *testing.T) {
	t.Parallel()
	now := time.Unix(1790000000, 0)
	old := now.AddDate(0, 0, -8)
	for name, c := range map[string]struct {
		config Scrub
		record engine.ScrubRecord
		want   time.Duration
	}{
		"new":         {Scrub{}, engine.ScrubRecord{Since: now}, scrubFirst},
		"recent":      {Scrub{}, engine.ScrubRecord{Since: old, Completed: now}, scrubFirst},
		"interrupted": {Scrub{}, engine.ScrubRecord{Since: now, UnderWay: true}, scrubAfterStart},
		"overdue":     {Scrub{}, engine.ScrubRecord{Since: old}, scrubAfterStart},
		"configured":  {Scrub{First: time.Hour}, engine.ScrubRecord{Since: old}, time.Hour},
	} {
		if got := c.config.delay(c.record, now); got != c.want {
			t.Errorf("%s: after %v, want %v", name, got, c.want)
		}
	}
}

func TestSkippedKeysAreNoProgress(t *testing.T) {
	t.Parallel()
	from := engine.ScrubPosition{Step: "streams", Done: 1000}
	run := &scrubRun{from: from, strideBytes: 100}
	yielding, yield := context.WithCancel(t.Context())
	yield()
	run.pace.Context = yielding
	for _, done := range []uint64{1000, 1000, 1001} {
		if done == from.Done {
			run.bytes += 500
		}
		if err := run.reached(engine.ScrubPosition{Step: from.Step, Done: done}); err != nil {
			t.Fatalf("after %d streams: %v", done, err)
		}
	}
}
