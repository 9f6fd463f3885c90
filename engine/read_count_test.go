//go:build integration

package engine_test

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"maps"
	"math/rand/v2"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/firndb/firn"
	"github.com/firndb/firn/engine"
	"github.com/firndb/firn/engine/command"
	"github.com/firndb/firn/engine/enginetest"
	"github.com/firndb/firn/engine/record"
)

// renamer renames the type Old, and fails on some of its events.
type renamer struct {
	only  string // the category; "": all
	calls int
}

func (r *renamer) Applies(category, typ string, _ uint32) bool {
	return typ == "Old" && cmp.Or(r.only, category) == category
}

func (r *renamer) Upcast(_ context.Context, e *firn.Event) error {
	r.calls++
	if e.Position%5 == 0 {
		e.Fault = firn.Errorf(firn.ErrProgram, "it fails")
	} else {
		e.Type = "New"
	}
	return nil
}

// totals has the number of events and the first position of each group.
type totals map[string][2]int64

func (all totals) add(c engine.Count, failed bool) {
	key := fmt.Sprintf("%s/%s/%t", c.Category, c.Type, failed)
	total, known := all[key]
	if !known {
		total[1] = int64(c.First)
	}
	total[0] += c.Events
	all[key] = total
}

func counted(ctx context.Context, s engine.Sight, q engine.CountQuery, meanwhile func()) (totals, error) {
	all := totals{}
	for c, err := range s.Count(ctx, q) {
		if err != nil {
			return nil, err
		}
		all.add(c, c.Fault != nil)
		meanwhile()
	}
	return all, nil
}

func countedPlainly(ctx context.Context, events []firn.Event, q engine.CountQuery) totals {
	all := totals{}
	for _, e := range events {
		begins := func(prefix string) bool { return strings.HasPrefix(e.Stream, prefix) }
		switch {
		case e.Position < q.From || e.Position > q.To, slices.ContainsFunc(q.ExceptPrefixes, begins),
			q.Category != "" && !begins(q.Category+"-"),
			q.StreamPrefixes != nil && !slices.ContainsFunc(q.StreamPrefixes, begins),
			q.Types != nil && !slices.Contains(q.Types, e.Type):
			continue
		}
		c := engine.Count{Events: 1, First: e.Position}
		if q.ByCategory {
			c.Category = firn.Category(e.Stream)
		}
		if q.Upcaster != nil && q.Upcaster.Applies(firn.Category(e.Stream), e.Type, e.Schema) {
			_ = q.Upcaster.Upcast(ctx, &e)
		}
		if q.ByType {
			c.Type = e.Type
		}
		all.add(c, e.Fault != nil)
	}
	return all
}

// countedStore changes at random.
type countedStore struct {
	*enginetest.Store
	*rand.Rand
	t   *testing.T
	now time.Time
}

func newCountedStore(t *testing.T, seed uint64, layerEvents int, bucket *enginetest.Bucket) *countedStore {
	s := &countedStore{Rand: rand.New(rand.NewPCG(seed, 59)), t: t, now: time.Date(2026, 3, 1, 0, 0, 0, 0, time.UTC)}
	s.Store = enginetest.Open(t, enginetest.Options{
		Settings: engine.Settings{LayerEvents: layerEvents, Window: 16}, Bucket: bucket, CacheBytes: 1 << (20 + seed%2*3), Now: func() time.Time { return s.now },
	})
	s.Apply(&command.Version{To: command.VersionNow})
	return s
}

// stream returns a long-lived stream, or one of those that are in use at this time.
func (s *countedStore) stream() string {
	head, _ := s.Engine().Head()
	return fmt.Sprint([]string{"a-", "a-", "a-", "a-x", "b-", "b-", "plain", "c-"}[s.IntN(8)], s.IntN(2)*(int(head)/100+s.IntN(2)))
}

func (s *countedStore) check(_ any, err error) {
	s.t.Helper()
	refused := func(kind error) bool { return errors.Is(err, kind) }
	if err != nil && !slices.ContainsFunc([]error{firn.ErrTombstoned, firn.ErrNotFound, firn.ErrDeleted}, refused) {
		s.t.Fatal(err)
	}
}

func (s *countedStore) append(stream string, types ...string) {
	drafts := make([]firn.Draft, len(types))
	for i, typ := range types {
		drafts[i].Type = typ
	}
	s.check(s.Append(s.t.Context(), firn.To(stream, firn.Any, drafts...)))
}

func (s *countedStore) step(archives bool) {
	ctx, stream := s.t.Context(), s.stream()
	s.now = s.now.Add(time.Duration(s.IntN(5)-1) * time.Second)
	limits := firn.Limits{MaxAge: time.Duration(s.IntN(2)*s.IntN(150)) * time.Second, MaxCount: s.Uint64N(2) * s.Uint64N(20)}
	switch s.IntN(60) {
	case 0:
		s.check(s.Change(ctx, stream, firn.Any, firn.Delete{}))
	case 1:
		s.check(s.Change(ctx, stream, firn.Any, []firn.Life{firn.Tombstone{}, firn.Metadata{Data: []byte("{}")}}[s.IntN(2)]))
	case 2, 3:
		if info, err := s.Stream(ctx, stream, firn.Point{}); err == nil && info.Revision > 0 {
			s.check(s.Change(ctx, stream, firn.Any, firn.Truncate{Before: 1 + firn.Revision(s.IntN(int(info.Revision)))}))
		}
	case 4, 5, 6:
		s.check(s.Change(ctx, stream, firn.Any, limits))
	case 7:
		limits.Category = []string{"a", "b"}[s.IntN(2)]
		s.check(s.Change(ctx, firn.CategoriesStream, firn.Any, limits))
	case 8:
		s.Apply(&command.Scavenge{ID: firn.NewID()})
		fallthrough
	case 9:
		s.check(s.Engine().Sweep(ctx, func(context.Context, engine.Swept, uint64) error { return nil }))
	case 10, 11, 12:
		s.check(s.Engine().IndexTags(ctx))
	case 13, 14, 15:
		_, _, err := s.Engine().Flush()
		s.check(nil, err)
	case 16:
		if archives {
			s.Archive()
		}
	default:
		s.append(stream, []string{"Old", "A", "New", "A"}[s.IntN(4):]...)
	}
}

func (s *countedStore) visible(at engine.Sight) (events []firn.Event) {
	for e, err := range at.Read(s.t.Context(), firn.Query{All: true}) {
		s.check(nil, err)
		events = append(events, e)
	}
	return events
}

// Counts of new and of old sights share the cache, and the store changes in the middle of some.
func TestCountsAgreeWithARead(t *testing.T) {
	queries := []engine.CountQuery{
		{}, {ByCategory: true, ByType: true}, {ByCategory: true, ByType: true, Upcaster: &renamer{}}, {ByType: true, Upcaster: &renamer{}},
		{Category: "a"}, {Category: "c"}, {Category: "c", ByType: true},
		{Types: []string{"A"}, ByType: true}, {StreamPrefixes: []string{"a-", "p"}, ExceptPrefixes: []string{"a-x"}, ByCategory: true},
	}
	for seed := range uint64(4) {
		t.Run(fmt.Sprint("seed ", seed), func(t *testing.T) {
			s, archives := newCountedStore(t, seed, 20+int(seed%3)*25, &enginetest.Bucket{}), seed%4 < 2
			var sights []engine.Sight
			var events [][]firn.Event
			for round := range 100 {
				for range s.IntN(7) {
					s.step(archives)
				}
				if round == 70 {
					s.Restart()
					sights, events = nil, nil
				}
				sights = append(sights, s.Engine().Sight(s.now.Add(-time.Duration(s.IntN(2)*s.IntN(60))*time.Second)))
				events = append(events, s.visible(sights[len(sights)-1]))
				for range s.IntN(2) * 12 {
					i, q := max(0, len(sights)-1-s.IntN(2)*s.IntN(6)), queries[s.IntN(len(queries))]
					if q.Upcaster != nil {
						q.Upcaster = &renamer{only: []string{"a", "", "c"}[seed%3]}
					}
					q.To = sights[i].Head()
					if s.IntN(4) == 0 {
						q.From, q.To = firn.Position(s.IntN(int(q.To/2+1))), firn.Position(s.IntN(int(q.To+5)))
					}
					got, err := counted(t.Context(), sights[i], q, func() {
						if s.IntN(300) == 0 {
							s.step(archives)
						}
					})
					if errors.Is(err, firn.ErrConflict) && sights[i].Outdated() {
						continue
					}
					if want := countedPlainly(t.Context(), events[i], q); err != nil || !maps.Equal(got, want) {
						t.Fatalf("round %d, head %d, %+v: %v\n got %v\nwant %v", round, sights[i].Head(), q, err, got, want)
					}
				}
			}
		})
	}
}

func (s *countedStore) wantCounts(q engine.CountQuery, events []firn.Event) {
	s.t.Helper()
	got, err := counted(s.t.Context(), s.Engine().Sight(s.now), q, func() {})
	if r, ok := q.Upcaster.(*renamer); ok {
		q.Upcaster = &renamer{only: r.only}
	}
	if want := countedPlainly(s.t.Context(), events, q); err != nil || !maps.Equal(got, want) {
		s.t.Errorf("%v\n got %v\nwant %v", err, got, want)
	}
}

func TestCountsReadLittle(t *testing.T) {
	bucket := &enginetest.Bucket{}
	s := newCountedStore(t, 1, 16, bucket)
	for i := range 40 {
		s.append(fmt.Sprint("a-", i), "Old", "A", "A", "A")
	}
	upcaster := &renamer{}
	wantUpcasts := func(want int) {
		t.Helper()
		upcaster.calls = 0
		s.wantCounts(engine.CountQuery{To: 1000, ByType: true, Upcaster: upcaster}, s.visible(s.Engine().Sight(s.now)))
		if upcaster.calls != want {
			t.Errorf("%d events were upcast, want %d", upcaster.calls, want)
		}
	}
	wantUpcasts(40)
	wantUpcasts(0)
	s.check(s.Change(t.Context(), "a-7", firn.Any, firn.Delete{}))
	wantUpcasts(3) // the others in its layer

	events := s.visible(s.Engine().Sight(s.now))
	s.Archive()
	s.Restart()
	bucket.SetAway(true)
	defer bucket.SetAway(false)
	s.wantCounts(engine.CountQuery{To: 1000, ByCategory: true, ByType: true}, events)
	if _, err := counted(t.Context(), s.Engine().Sight(s.now), engine.CountQuery{To: 1000, ByType: true, Upcaster: upcaster}, func() {}); !errors.Is(err, firn.ErrUnavailable) {
		t.Errorf("upcasting without the bucket: %v", err)
	}
}

func TestCountsReadOnlyTheCategoryOfAnUpcaster(t *testing.T) {
	s := newCountedStore(t, 0, 100, nil)
	for i := range 5 {
		s.append(fmt.Sprint("a-", i), slices.Repeat([]string{"Old"}, 60)...)
		s.append("c-1", slices.Repeat([]string{"Old"}, 1+i)...)
	}
	events := s.visible(s.Engine().Sight(s.now))
	s.check(s.Engine().IndexTags(t.Context()))
	s.Restart()
	s.wantCounts(engine.CountQuery{To: 1000, ByType: true, Upcaster: &renamer{only: "c"}}, events)
	if stats, err := s.Engine().Stats(); err != nil || stats.LayerCacheMisses > 0 {
		t.Errorf("%d whole layers were read (%v)", stats.LayerCacheMisses, err)
	}
}

func TestCountOfAnEventThatIsErasedMeanwhile(t *testing.T) {
	s := newCountedStore(t, 0, 100, nil)
	s.append("a-1", "Old") // so rare that it is read singly
	s.append("a-2", slices.Repeat([]string{"A"}, 100)...)
	s.append("a-2", "A")
	events := s.visible(s.Engine().Sight(s.now))
	s.Restart()
	before := s.Engine().Sight(s.now)
	events[0].Erased = true
	erase := &command.Erase{ID: firn.NewID(), Erasure: firn.NewID(), Type: []byte("$step"), Data: []byte("{}"), Unchanged: firn.None}
	erase.Events = []command.Replacement{{Stream: []byte("a-1"), Record: record.Encode(&events[0])}}
	if err := s.Apply(erase)[0].Err; err != nil {
		t.Fatal(err)
	}
	q := engine.CountQuery{To: 1000, ByType: true, Upcaster: &renamer{}}
	if _, err := counted(t.Context(), before, q, func() {}); !errors.Is(err, firn.ErrConflict) {
		t.Errorf("got %v, want a conflict", err)
	}
	s.wantCounts(q, events)
}

func TestCountsOfMoreTypesThanASummaryHas(t *testing.T) {
	s := newCountedStore(t, 0, 300, nil)
	for i := range 160 {
		s.append("a-1", fmt.Sprint("A", i), fmt.Sprint("B", i))
	}
	s.check(s.Engine().IndexTags(t.Context()))
	s.wantCounts(engine.CountQuery{To: 1000, ByType: true}, s.visible(s.Engine().Sight(s.now)))
}
