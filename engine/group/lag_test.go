//go:build integration

package group_test

import (
	"context"
	"fmt"
	"math/rand/v2"
	"slices"
	"testing"
	"testing/synctest"
	"time"

	"github.com/firndb/firn"
	"github.com/firndb/firn/engine"
	"github.com/firndb/firn/engine/enginetest"
	"github.com/firndb/firn/engine/group"
	"github.com/firndb/firn/internal/testing/testenv"
)

func (w *world) wantLag(ctx context.Context, lag uint64, exact bool) {
	w.t.Helper()
	synctest.Wait()
	if i, err := w.c.Info(ctx); err != nil || i.Lag != lag || i.LagExact != exact {
		w.t.Fatalf("lag %d, exact %t, %v; want %d, %t", i.Lag, i.LagExact, err, lag, exact)
	}
}

// A group that has settled nothing lags by what a read with its filter returns.
func TestLagCountsWhatWaits(t *testing.T) {
	t.Parallel()
	for _, g := range []firn.Group{
		{Name: "all", All: true},
		{Name: "category", Category: "a"},
		{Name: "prefixes", All: true, StreamPrefixes: []string{"a-0", "b-"}},
		{Name: "types", Category: "a", Types: []string{"T"}, TypePrefixes: []string{"U"}},
		{Name: "tag", All: true, Match: firn.Match{{Tags: []string{"type:T"}}}},
		{Name: "stream", Stream: "a-0"},
		{Name: "stream-types", Stream: "a-0", Types: []string{"T"}},
	} {
		t.Run(g.Name, func(t *testing.T) {
			r := rand.New(rand.NewPCG(testenv.Seed(t), 0))
			synctest.Test(t, func(t *testing.T) {
				g.Unordered, g.SkipHidden = true, true
				w := newWorldIn(t, enginetest.Options{Settings: engine.Settings{LayerEvents: 1000}}, g)
				var written []firn.Event
				write := func(stream string, n int, types ...string) {
					drafts := make([]firn.Draft, n)
					for i := range drafts {
						typ := types[r.IntN(len(types))]
						drafts[i] = firn.Draft{Type: typ, Tags: []string{"type:" + typ}}
						written = append(written, firn.Event{Stream: stream, Type: typ, Tags: drafts[i].Tags})
					}
					if _, err := w.s.Append(t.Context(), firn.To(stream, firn.Any, drafts...)); err != nil {
						t.Fatal(err)
					}
				}
				write("a-0", 2500, "T") // more than the group reads ahead
				write("a-0", 2500, "T")
				for round := range 20 {
					stream := fmt.Sprintf("%c-%d", "ab"[r.IntN(2)], r.IntN(3))
					write(stream, 50, "T", "Up", "V")
					lives := []firn.Life{firn.Delete{}, firn.Limits{MaxCount: 30}, firn.Limits{MaxAge: 5 * time.Second}}
					if i := r.IntN(6); stream == "a-0" {
						w.change(stream, firn.Truncate{Before: firn.Revision(10 + round)})
					} else if i < len(lives) {
						if _, isLimit := lives[i].(firn.Limits); isLimit { // looser limits could reveal events
							stream = fmt.Sprint(stream, "-", round)
							write(stream, 50, "T", "Up", "V")
						}
						w.change(stream, lives[i])
					}
					time.Sleep(time.Duration(r.IntN(3)) * time.Second)
					want := uint64(0)
					q := firn.Query{All: g.All, Stream: g.Stream, Category: g.Category, StreamPrefixes: g.StreamPrefixes, Types: g.Types, TypePrefixes: g.TypePrefixes, Match: g.Match}
					for _, err := range w.s.Read(t.Context(), q) {
						if err != nil {
							t.Fatal(err)
						}
						want++
					}
					w.wantLag(t.Context(), want, true)
				}

				// Otherwise it lags by all that was appended.
				w.group.SkipHidden = false
				w.restart()
				want := uint64(0)
				for _, e := range written {
					q := firn.Query{Types: g.Types, TypePrefixes: g.TypePrefixes, Match: g.Match}
					if group.FollowsStream(&g, e.Stream) && q.WantsEvent(&e) {
						want++
					}
				}
				if _, err := w.c.Rewind(t.Context(), 0, false); err != nil {
					t.Fatal(err)
				}
				time.Sleep(time.Minute)
				w.wantLag(t.Context(), want, true)
			})
		})
	}
}

func TestLagIsEstimatedUntilItIsCounted(t *testing.T) {
	t.Parallel()
	synctest.Test(t, func(t *testing.T) {
		w := newWorldIn(t, enginetest.Options{}, firn.Group{Name: "g", Category: "a", Unordered: true, Erasures: true})
		impatient, cancel := context.WithCancel(t.Context())
		cancel()
		w.append("a-1", 3000)
		w.append("a-2", 3000)
		w.append("b-1", 1000)
		w.wantLag(impatient, 7000, false)
		w.wantLag(impatient, 6000, true) // from the background
		w.append("b-1", 10)
		w.wantLag(impatient, 6010, false)
		w.wantLag(impatient, 6000, true)
		w.erase("", w.appendSecret("a-3"), w.appendSecret("b-3"))
		w.wantLag(t.Context(), 6002, true) // the event, and the record of its erasure
	})
}

func TestLagIsSampledWhileCountsAreSlow(t *testing.T) {
	t.Parallel()
	for _, g := range []firn.Group{
		{Name: "category", Category: "a"},
		{Name: "types", All: true, Types: []string{"a"}},
		{Name: "tag", All: true, Match: firn.Match{{Tags: []string{"of:a"}}}},
	} {
		t.Run(g.Name, func(t *testing.T) {
			synctest.Test(t, func(t *testing.T) {
				g.Unordered, g.SkipHidden = true, true
				w := newWorldIn(t, enginetest.Options{Settings: engine.Settings{LayerEvents: 5000}}, g)
				write := func(stream string, n int) {
					drafts := slices.Repeat([]firn.Draft{{Type: stream[:1], Tags: []string{"of:" + stream[:1]}}}, n)
					if _, err := w.s.Append(t.Context(), firn.To(stream, firn.Any, drafts...)); err != nil {
						t.Fatal(err)
					}
				}
				wantAbout := func(lag uint64) {
					t.Helper()
					synctest.Wait()
					if i, err := w.c.Info(t.Context()); err != nil || i.LagExact || i.Lag < lag-900 || i.Lag > lag+900 {
						t.Errorf("lag %d, exact %t, %v; want about %d", i.Lag, i.LagExact, err, lag)
					}
				}
				write("a-0", 2500) // more than the group reads ahead
				write("a-0", 2500)
				for range 4 {
					write("a-1", 1000)
					write("b-1", 2000)
				}
				w.c.SetLagCost(time.Minute)
				wantAbout(9000)
				w.change("a-1", firn.Limits{MaxCount: 1})
				wantAbout(5001)
			})
		})
	}
}

func TestSlowCountIsNotExactOnceEventsMayHaveExpired(t *testing.T) {
	t.Parallel()
	synctest.Test(t, func(t *testing.T) {
		w := newWorldIn(t, enginetest.Options{}, firn.Group{Name: "g", All: true, Unordered: true})
		w.append("a-1", 2500)
		w.append("a-1", 2500)
		w.append("a-2", 100)
		w.change("a-2", firn.Limits{MaxAge: 3 * time.Second})
		w.wantLag(t.Context(), 5100, true)
		w.c.SetLagCost(time.Second)
		time.Sleep(4 * time.Second)
		w.wantLag(t.Context(), 5100, false)
	})
}

func TestLagIncludesWhatWaitsForARetry(t *testing.T) {
	t.Parallel()
	synctest.Test(t, func(t *testing.T) {
		w := newWorld(t, firn.Group{Name: "g", All: true})
		w.append("a", 500)
		u := w.join(1)
		w.settle(u, firn.RetryLater, w.next(u, 1)...)
		w.wantLag(t.Context(), 500, false)
	})
}

func TestLagDoesNotWaitForTheArchive(t *testing.T) {
	t.Parallel()
	withArchive(t, time.Minute, func(w *world, _ *enginetest.Bucket) {
		w.append("a-1", 1)
		w.append("a-2", 1)
		u := w.join(2)
		w.settle(u, firn.Ack, w.next(u, 2)[1])
		w.depose()
		w.append("a-3", 3)
		w.archive()
		w.lead()
		synctest.Wait()
		began := time.Now() // of the virtual clock
		if i, err := w.c.Info(w.t.Context()); err != nil || i.Lag < 4 || i.LagExact || time.Since(began) > 0 {
			w.t.Errorf("%+v, %v, after %v", i, err, time.Since(began))
		}
		time.Sleep(time.Hour) // for the loop, which does wait
	})
}
