//go:build integration

package parquetout

import (
	"context"
	"errors"
	"fmt"
	"io"
	"iter"
	"math/rand/v2"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/parquet-go/parquet-go"

	"github.com/firndb/firn"
	"github.com/firndb/firn/backup/bucket"
	"github.com/firndb/firn/backup/bucket/buckettest"
)

type world struct {
	t      *testing.T
	now    time.Time
	db     firn.Store
	bucket bucket.Bucket
}

func newWorld(t *testing.T) *world {
	w := &world{t: t, now: time.Date(2026, 1, 31, 23, 0, 0, 0, time.UTC), bucket: buckettest.NewMemory(time.Now)}
	w.db = firn.NewMemory(firn.MemoryOptions{Now: func() time.Time { return w.now }})
	return w
}

func (w *world) append(stream string, later time.Duration) {
	w.now = w.now.Add(later)
	must(w.db.Append(w.t.Context(), firn.Write{Stream: stream, Drafts: []firn.Draft{{Type: "T"}}}))
}

func (w *world) export(q firn.Query) *Export {
	return &Export{Bucket: w.bucket, Query: q, Read: w.db.Read, Subscribe: w.db.Subscribe, HeadTime: w.now, Progress: func(*firn.Event, firn.Position) {}}
}

// exported returns the names of the files, and the positions in them.
func (w *world) exported() (names []string, positions []int64) {
	for o, err := range w.bucket.List(w.t.Context(), "", "") {
		if strings.HasSuffix(must(o, err).Name, ".parquet") {
			names = append(names, o.Name)
			f := open(must(io.ReadAll(must(w.bucket.Get(w.t.Context(), o.Name)))))
			for _, row := range must(parquet.Read[struct {
				Position int64 `parquet:"position"`
			}](f, f.Size())) {
				positions = append(positions, row.Position)
			}
		}
	}
	return names, positions
}

var everything = firn.Query{All: true, Raw: true}

func TestFurtherRunAddsWhatIsNew(t *testing.T) {
	w := newWorld(t)
	w.append("a-1", time.Hour-time.Microsecond)
	w.append("a-1", time.Microsecond)
	first := must(w.export(everything).Run(t.Context()))
	w.append("a-1", 0)
	second, third := must(w.export(everything).Run(t.Context())), must(w.export(everything).Run(t.Context()))
	names, positions := w.exported()
	want := []string{
		"day=2026-01-31/0000000000000001-0000000000000002.parquet",
		"day=2026-02-01/0000000000000001-0000000000000002.parquet",
		"day=2026-02-01/0000000000000003-0000000000000003.parquet",
	}
	if !slices.Equal(names, want) || !slices.Equal(positions, []int64{1, 2, 3}) || first.Events != 2 || second.Events != 1 || third.Files != 0 || third.Through != 3 {
		t.Errorf("%v with %v after %+v, %+v and %+v", names, positions, first, second, third)
	}
}

func (w *world) change(stream string, life firn.Life) {
	must(w.db.Change(w.t.Context(), stream, firn.Any, life))
}

func TestInterruptedFirstRunKeepsItsBeginning(t *testing.T) {
	w := newWorld(t)
	for _, stream := range []string{"a-1", "b-1", "c-1", "c-1", "d-1"} {
		w.append(stream, time.Second)
	}
	w.change("b-1", firn.Delete{})
	w.change("c-1", firn.Truncate{Before: 1})
	x := w.export(everything)
	x.Bucket = stepped{w.bucket, func() bool { _, err := loadState(t.Context(), w.bucket); return err != nil }}
	if _, err := x.Run(t.Context()); !errors.Is(err, errKilled) {
		t.Fatal(err)
	}
	w.change("d-1", firn.Delete{})
	must(w.export(everything).Run(t.Context()))
	if _, positions := w.exported(); !slices.Equal(positions, []int64{1, 4, 5}) {
		t.Errorf("exported %v", positions)
	}
}

func TestMissedEventsAreAcceptedOnce(t *testing.T) {
	w, q := newWorld(t), firn.Query{All: true, Types: []string{"T"}}
	must(w.export(q).Run(t.Context()))
	w.append("a-1", time.Second)
	w.append("b-1", time.Second)
	w.change("b-1", firn.Truncate{Before: 1})
	bounded, accepting := w.export(q), w.export(q)
	bounded.Query.Bound, accepting.Query.AcceptMissed = firn.PositionPoint(1), true
	must(bounded.Run(t.Context()))
	if _, err := w.export(q).Run(t.Context()); !errors.Is(err, firn.ErrMissed) {
		t.Fatal(err)
	}
	must(accepting.Run(t.Context()))
	must(w.export(q).Run(t.Context()))
	if _, positions := w.exported(); !slices.Equal(positions, []int64{1}) {
		t.Errorf("exported %v", positions)
	}
}

func TestRefusesOtherEvents(t *testing.T) {
	w := newWorld(t)
	w.append("a-1", 0)
	selected := firn.Query{All: true, Types: []string{"T", "U"}}
	must(w.export(selected).Run(t.Context()))
	must(w.export(firn.Query{All: true, Types: []string{"U", "T"}}).Run(t.Context()))
	refused := func(x *Export, words string) {
		t.Helper()
		if _, err := x.Run(t.Context()); err == nil || !strings.Contains(err.Error(), words) {
			t.Errorf("got %v, want %q", err, words)
		}
	}
	refused(w.export(everything), `holds (all events, types ["T" "U"], upcast), but this run selects (all events)`)
	other := w.export(selected)
	other.Read = firn.Memory().Read
	refused(other, "it was restored")
	if err := w.bucket.Delete(t.Context(), stateName); err != nil {
		t.Fatal(err)
	}
	refused(w.export(selected), "export to an empty location")
}

func TestRefusesAStoreThatWasRolledBack(t *testing.T) {
	w := newWorld(t)
	w.append("a-1", 0)
	w.append("a-1", time.Second)
	history := must(w.export(everything).Run(t.Context())).History

	older := newWorld(t)
	x := w.export(everything)
	x.Read = func(ctx context.Context, q firn.Query) iter.Seq2[firn.Event, error] {
		return func(yield func(firn.Event, error) bool) {
			q.History = firn.ID{}
			older.db.Read(ctx, q)(yield)
			if q.Mark != nil {
				q.Mark.History = history
			}
		}
	}
	for i := range 3 {
		older.append("a-1", time.Duration(i)*time.Minute)
		if _, err := x.Run(t.Context()); !errors.Is(err, firn.ErrOtherHistory) || !strings.Contains(err.Error(), "rolled back") {
			t.Errorf("with %d events in the store: %v", i+1, err)
		}
	}
}

// stepped calls step before each write and listing. A write fails if step returns false.
type stepped struct {
	bucket.Bucket
	step func() bool
}

var errKilled = errors.New("killed")

func (s stepped) Put(ctx context.Context, name string, body io.ReaderAt, size int64) error {
	if !s.step() {
		return errKilled
	}
	return s.Bucket.Put(ctx, name, body, size)
}

func (s stepped) List(ctx context.Context, prefix, after string) iter.Seq2[bucket.Object, error] {
	s.step()
	return s.Bucket.List(ctx, prefix, after)
}

// Runs take turns at random between their calls of the bucket, and are killed, while events are appended.
func TestRandomRunsNeverDuplicate(t *testing.T) {
	for seed := range uint64(12) {
		w, random := newWorld(t), rand.New(rand.NewPCG(seed, 0))
		var runs [3]struct {
			next func() (struct{}, bool)
			kill func()
		}
		for range 60 {
			if random.IntN(3) == 0 {
				w.append("a-1", time.Duration(random.IntN(5))*time.Hour)
			}
			r := &runs[random.IntN(len(runs))]
			if r.next == nil {
				r.next, r.kill = iter.Pull(func(yield func(struct{}) bool) {
					x := w.export(everything)
					x.Bucket, x.SegmentBytes = stepped{w.bucket, func() bool { return yield(struct{}{}) }}, 1<<random.IntN(16)
					if _, err := x.Run(t.Context()); err != nil && !errors.Is(err, errKilled) {
						t.Errorf("seed %d: %v", seed, err)
					}
				})
			}
			running := random.IntN(12) > 0
			for steps := 1 + random.IntN(4); running && steps > 0; steps-- {
				_, running = r.next()
			}
			if !running {
				r.kill()
				r.next = nil
			}
		}
		head := must(w.export(everything).Run(t.Context())).Through
		for _, r := range runs { // slow runs finish last
			for running := r.next != nil; running; {
				_, running = r.next()
			}
		}
		names, positions := w.exported()
		if len(positions) != int(head) || len(slices.Compact(slices.Sorted(slices.Values(positions)))) != int(head) {
			t.Fatalf("seed %d: want each of %d events once, got %v in %v", seed, head, positions, names)
		}
	}
}

func TestRandomProposalsAgree(t *testing.T) {
	for seed := range uint64(1000) {
		b, random := buckettest.NewMemory(time.Now), rand.New(rand.NewPCG(seed, 0))
		var runs []func() (struct{}, bool)
		agreed := map[string]bool{}
		for i := range 3 {
			next, _ := iter.Pull(func(yield func(struct{}) bool) {
				agreed[must(agree(t.Context(), stepped{b, func() bool { return yield(struct{}{}) }}, "q", fmt.Sprint(i)))] = true
			})
			runs = append(runs, next)
		}
		for i := 0; len(runs) > 0; {
			if i >= len(runs) || random.IntN(3) == 0 {
				i = random.IntN(len(runs))
			}
			if _, running := runs[i](); !running {
				runs = slices.Delete(runs, i, i+1)
			}
		}
		if len(agreed) != 1 {
			t.Fatalf("seed %d: the runs agreed on %v", seed, agreed)
		}
	}
}

func TestMayHold(t *testing.T) {
	began := time.Unix(100, 0)
	r := Result{began: began, query: firn.Query{Category: "a"}}
	for i, c := range []struct {
		erasure firn.Erasure
		want    bool
	}{
		{firn.Erasure{Subject: "k:1", Finished: began}, false},
		{firn.Erasure{Subject: "k:1"}, true},
		{firn.Erasure{Subject: "k:1", Prefix: "b-"}, false},
		{firn.Erasure{StreamPrefixes: []string{"b-"}}, false},
		{firn.Erasure{StreamPrefixes: []string{"b-", "a-north-"}}, true},
		{firn.Erasure{Stream: "a-1", Finished: began.Add(1)}, true},
		{firn.Erasure{Stream: "b-1", Finished: began.Add(1)}, false},
	} {
		if r.MayHold(&c.erasure) != c.want {
			t.Errorf("case %d: want %v", i, c.want)
		}
	}
}

func TestExportFromAPointMissesNothing(t *testing.T) {
	// The first run sees a-1 up to revision 0. Revision 2 is the first that is selected.
	began := newWorld(t).now
	for _, hasHidden := range []bool{false, true} {
		before := firn.Position(1)
		if hasHidden {
			before = 3
		}
		for name, q := range map[string]firn.Query{
			"time":     {All: true, From: firn.MomentPoint(began.Add(3 * time.Hour))},
			"position": {All: true, From: firn.PositionPoint(before + 3)},
			"revision": {Stream: "a-1", From: firn.RevisionPoint(2)},
			"end":      {All: true, From: firn.EndPoint()},
		} {
			for _, life := range []firn.Life{firn.Delete{}, firn.Truncate{Before: 3}} {
				t.Run(fmt.Sprintf("%s/%T/%t", name, life, hasHidden), func(t *testing.T) {
					w, q := newWorld(t), q
					if hasHidden {
						w.append("b-1", 0)
						w.change("b-1", firn.Delete{})
					}
					w.append("a-1", time.Hour)
					if name != "end" { // for which the second run is the first
						must(w.export(q).Run(t.Context()))
					}
					w.append("a-1", time.Hour)
					w.change("a-1", firn.Truncate{Before: 2})
					must(w.export(q).Run(t.Context()))
					w.append("a-1", time.Hour)
					w.change("a-1", life)

					want := []int64{int64(before + 3)}
					if life != (firn.Delete{}) {
						if _, err := w.export(q).Run(t.Context()); !errors.Is(err, firn.ErrMissed) {
							t.Fatalf("got %v, want missed", err)
						}
						accepting := w.export(q)
						accepting.Query.AcceptMissed, want = true, nil
						must(accepting.Run(t.Context()))
					}
					must(w.export(q).Run(t.Context()))
					if _, positions := w.exported(); !slices.Equal(positions, want) {
						t.Errorf("exported %v, want %v", positions, want)
					}
				})
			}
		}
	}
}

func TestInterruptedExportFromTheEnd(t *testing.T) {
	for _, isOfFirn06 := range []bool{false, true} {
		w, q := newWorld(t), firn.Query{All: true, From: firn.EndPoint()}
		w.append("a-1", time.Second)
		x := w.export(q)
		x.Bucket = stepped{w.bucket, func() bool { _, err := loadState(t.Context(), w.bucket); return err != nil }}
		if _, err := x.Run(t.Context()); !errors.Is(err, errKilled) {
			t.Fatal(err)
		}
		if st := must(loadState(t.Context(), w.bucket)); isOfFirn06 { // it begins with its next run
			st.Next = 0
			must(0, st.save(t.Context(), w.bucket))
			must(w.export(q).Run(t.Context()))
		}
		w.append("a-1", 0)
		must(w.export(q).Run(t.Context()))
		if _, positions := w.exported(); !slices.Equal(positions, []int64{2}) {
			t.Errorf("of Firn 0.6: %t; exported %v", isOfFirn06, positions)
		}
	}
}

func TestExportFromARevisionAfterItsBound(t *testing.T) {
	w, q := newWorld(t), firn.Query{Stream: "a-1", From: firn.RevisionPoint(2)}
	for range 3 {
		w.append("a-1", time.Second)
	}
	bounded := w.export(q)
	bounded.Query.Bound = firn.PositionPoint(1)
	must(bounded.Run(t.Context()))
	must(w.export(q).Run(t.Context()))
	if _, positions := w.exported(); !slices.Equal(positions, []int64{3}) {
		t.Errorf("exported %v", positions)
	}
}
