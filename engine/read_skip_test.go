//go:build integration

package engine_test

import (
	"cmp"
	"context"
	"fmt"
	"math/rand/v2"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/firndb/firn"
	"github.com/firndb/firn/engine"
	"github.com/firndb/firn/engine/command"
	"github.com/firndb/firn/engine/enginetest"
	"github.com/firndb/firn/internal/testing/testenv"
)

// wornStore is a store with a plain model of what is hidden. Unlike firn.Memory, it scavenges.
type wornStore struct {
	*enginetest.Store
	*rand.Rand
	t   *testing.T
	now time.Time

	events  []firn.Event
	streams map[string][]firn.Position
	changes []wear
	gone    map[firn.Position]bool
}

type wear struct {
	at     firn.Position
	stream string
	life   firn.Life
}

func newWornStore(t *testing.T, seed uint64, layerEvents int, bucket *enginetest.Bucket) *wornStore {
	s := &wornStore{
		Rand: rand.New(rand.NewPCG(seed, 7)), t: t, now: time.Date(2026, 3, 1, 0, 0, 0, 0, time.UTC),
		streams: map[string][]firn.Position{}, gone: map[firn.Position]bool{},
	}
	s.Store = newest(enginetest.Open(t, enginetest.Options{
		Settings: engine.Settings{LayerEvents: layerEvents, Window: 16}, Bucket: bucket, Now: func() time.Time { return s.now },
	}))
	return s
}

func (s *wornStore) must(_ any, err error) {
	s.t.Helper()
	if err != nil {
		s.t.Fatal(err)
	}
}

func (s *wornStore) head() firn.Position {
	head, _ := s.Engine().Head()
	return head
}

// add appends n events, a second after the last ones.
func (s *wornStore) add(stream string, n int) {
	if s.Engine().Tombstoned(stream) != nil {
		return
	}
	s.now = s.now.Add(time.Second)
	drafts := make([]firn.Draft, n)
	for i := range drafts {
		drafts[i] = firn.Draft{Type: fmt.Sprint("T", s.IntN(2)), Tags: []string{fmt.Sprint("room:", s.IntN(2))}}
		p := s.head() + 1 + firn.Position(i)
		s.events = append(s.events, firn.Event{
			Stream: stream, Revision: firn.Revision(len(s.streams[stream])), Position: p, Time: s.now, Type: drafts[i].Type, Tags: drafts[i].Tags,
		})
		s.streams[stream] = append(s.streams[stream], p)
	}
	s.must(s.Append(s.t.Context(), firn.To(stream, firn.Any, drafts...)))
}

// change records a change of life, unless the store refuses it.
func (s *wornStore) change(stream string, life firn.Life) {
	before := s.head()
	if at, err := s.Change(s.t.Context(), stream, firn.Any, life); err == nil && at > before {
		s.changes = append(s.changes, wear{at, stream, life})
	}
}

func (s *wornStore) scavenge() {
	s.Apply(&command.Scavenge{ID: firn.NewID()})
	for i := range s.events {
		s.gone[s.events[i].Position] = s.hides(&s.events[i], s.head(), s.now)
	}
}

func (s *wornStore) sweep() {
	s.must(s.Engine().Sweep(s.t.Context(), func(context.Context, engine.Swept, uint64) error { return nil }))
}

func (s *wornStore) hides(e *firn.Event, at firn.Position, now time.Time) bool {
	hidden := s.gone[e.Position]
	var own, shared firn.Limits
	for _, c := range s.changes {
		if c.stream != e.Stream && c.stream != firn.CategoriesStream {
			continue
		}
		switch life := c.life.(type) {
		case firn.Tombstone:
			hidden = true
		case firn.Truncate:
			hidden = hidden || e.Revision < life.Before
		case firn.Delete:
			hidden = hidden || e.Position < c.at && c.at <= at
		case firn.Limits:
			if c.at <= at && life.Category == "" {
				own = life
			} else if c.at <= at && life.Category == firn.Category(e.Stream) {
				shared = life
			}
		}
	}
	age, count := cmp.Or(own.MaxAge, shared.MaxAge), cmp.Or(own.MaxCount, shared.MaxCount)
	next, _ := slices.BinarySearch(s.streams[e.Stream], at+1)
	tooOld, tooMany := age > 0 && now.Sub(e.Time) >= age, count > 0 && uint64(e.Revision)+count < uint64(next)
	return hidden || tooOld || tooMany
}

func inScope(q *firn.Query, stream string) bool {
	begins := func(prefix string) bool { return strings.HasPrefix(stream, prefix) }
	return (q.Category == "" || begins(q.Category+"-")) && (q.StreamPrefixes == nil || slices.ContainsFunc(q.StreamPrefixes, begins))
}

func (s *wornStore) visible(q *firn.Query, at firn.Position, now time.Time) (all []firn.Position) {
	for i := range s.events {
		e := &s.events[i]
		matches := (q.Types == nil || q.Types[0] == e.Type) && (q.Match == nil || q.Match.Matches(e))
		if matches && e.Position <= at && inScope(q, e.Stream) && !s.hides(e, at, now) {
			all = append(all, e.Position)
		}
	}
	return all
}

// checkRead compares a read with the model. at and now are the bound's.
func (s *wornStore) checkRead(q firn.Query, at firn.Position, now time.Time) {
	s.t.Helper()
	want := s.visible(&q, at, now)
	if from := q.From; !from.IsZero() {
		want = slices.DeleteFunc(want, func(p firn.Position) bool { return p != from.Position() && p < from.Position() != q.Backwards })
	}
	if q.Backwards {
		slices.Reverse(want)
	}
	if q.Limit > 0 {
		want = want[:min(len(want), int(q.Limit))]
	}
	var got []firn.Position
	for e, err := range s.Engine().Read(s.t.Context(), q, now) {
		s.must(nil, err)
		got = append(got, e.Position)
	}
	if !slices.Equal(got, want) {
		s.t.Fatalf("%+v at %d:\n got %v\nwant %v", q, at, got, want)
	}
}

func (s *wornStore) checkFollow(q firn.Query) {
	s.t.Helper()
	want := s.visible(&q, s.head(), s.now)
	for _, c := range s.changes {
		if c.stream == firn.CategoriesStream || inScope(&q, c.stream) {
			want = append(want, c.at)
		}
	}
	slices.Sort(want)
	f, err := s.Engine().Follow(q)
	s.must(nil, err)
	defer f.Rest()
	var got []firn.Position
	for f.Behind() {
		b, err := f.Next(s.t.Context(), s.now)
		s.must(nil, err)
		for _, e := range b.Events {
			got = append(got, e.Position)
		}
	}
	if !slices.Equal(got, want) {
		s.t.Fatalf("following %+v:\n got %v\nwant %v", q, got, want)
	}
}

// checkStreams lists a page of the streams that match.
func (s *wornStore) checkStreams(q firn.Query, after string, limit int) {
	s.t.Helper()
	var got, want []string
	visible := s.visible(&q, s.head(), s.now)
	for _, e := range s.events {
		if _, found := slices.BinarySearch(visible, e.Position); found && e.Stream > after {
			want = append(want, e.Stream)
		}
	}
	slices.Sort(want)
	want = slices.Compact(want)
	for info, err := range s.Streams(s.t.Context(), firn.StreamQuery{Category: q.Category, Match: &q.Match, After: after, Limit: uint64(limit)}) {
		s.must(nil, err)
		got = append(got, info.Name)
	}
	if !slices.Equal(got, want[:min(len(want), limit)]) {
		s.t.Fatalf("%d streams of %+v after %s:\n got %v\nwant %v", limit, q, after, got, want)
	}
}

// checkEvent asks about one event in all the ways that groups and views do.
func (s *wornStore) checkEvent(e *firn.Event) {
	s.t.Helper()
	hidden, err := s.Engine().Hidden([]engine.Place{
		{Stream: e.Stream, Revision: uint64(e.Revision)}, {Stream: e.Stream, Revision: uint64(e.Revision), Position: e.Position},
	}, s.now)
	s.must(nil, err)
	parts, err := s.Engine().Sight(s.now).Visible([]string{e.Stream})
	s.must(nil, err)
	part := parts[0]
	if want := s.hides(e, s.head(), s.now); slices.Contains(append(hidden, e.Revision < part.First), !want) {
		s.t.Fatalf("%s@%d: hidden %v and %+v, want %t", e.Stream, e.Revision, hidden, part, want)
	}
	if e.Revision != part.First {
		return
	}
	end := cmp.Or(part.Expires, s.now.AddDate(1, 0, 0))
	if s.hides(e, s.head(), end.Add(-time.Microsecond)) || s.hides(e, s.head(), end) == part.Expires.IsZero() {
		s.t.Fatalf("%s@%d does not expire at %v", e.Stream, e.Revision, part.Expires)
	}
}

var wornQueries = []firn.Query{
	{All: true}, {Category: "a"}, {All: true, StreamPrefixes: []string{"a"}}, {All: true, StreamPrefixes: []string{"a-1", "b-"}},
	{Category: "a", Types: []string{"T1"}}, {All: true, Match: room}, {Category: "a", Match: room},
}

func (s *wornStore) wearAtRandom() {
	for range s.IntN(12) {
		start := []string{"a-", "a-", "a-", "a-", "b-", "b-", "b-", "a"}[s.IntN(8)]
		s.add(fmt.Sprint(start, len(s.events)/40+s.IntN(2), strings.Repeat("x", 30*s.IntN(2))), 1+s.IntN(3))
	}
	e := s.events[s.IntN(len(s.events))]
	age, count := time.Duration(s.IntN(5)*15)*time.Second, uint64(s.IntN(4)/3*(1+s.IntN(3)))
	switch s.IntN(14) {
	case 0, 1:
		s.change(e.Stream, firn.Delete{})
	case 2:
		s.change(e.Stream, firn.Tombstone{})
	case 3:
		s.change(e.Stream, firn.Truncate{Before: e.Revision})
	case 4, 5:
		s.change(e.Stream, firn.Limits{MaxAge: age * time.Duration(1+s.IntN(8)), MaxCount: count})
	case 6, 7, 8:
		s.change(firn.CategoriesStream, firn.Limits{Category: []string{"a", "b"}[s.IntN(2)], MaxAge: age, MaxCount: count})
	case 9:
		if s.IntN(3) == 0 {
			s.scavenge()
		}
	case 10:
		s.Crash(50)
	case 11:
		s.must(s.Engine().IndexTags(s.t.Context()))
		s.sweep()
	default:
		s.add(e.Stream, 1)
	}
}

func (s *wornStore) checkAtRandom(q firn.Query) {
	if s.IntN(2) == 0 {
		s.Engine().ForgetLayers()
	}
	e, at, now := &s.events[s.IntN(len(s.events))], s.head(), s.now
	s.checkEvent(e)
	if q.Match != nil {
		s.checkStreams(q, e.Stream[:s.IntN(len(e.Stream)+1)], 1+s.IntN(3))
	}
	switch s.IntN(8) {
	case 0:
		s.checkFollow(q)
	case 1:
		q.Bound, at, now = firn.PositionPoint(e.Position), e.Position, e.Time
	case 2:
		now = now.Add(time.Duration(s.IntN(60)-30) * time.Second) // a wrong clock
	case 3:
		q.From = firn.PositionPoint(e.Position)
	}
	q.Backwards, q.Limit = s.IntN(3) == 0, []uint64{0, 1, 3, 20}[s.IntN(4)]
	s.checkRead(q, at, now)
}

func TestWornStoreAtRandom(t *testing.T) {
	t.Parallel()
	for _, layerEvents := range []int{8, 24, 100} {
		t.Run(fmt.Sprint("layers of ", layerEvents), func(t *testing.T) {
			var bucket *enginetest.Bucket
			if layerEvents == 24 {
				bucket = new(enginetest.Bucket)
			}
			s := newWornStore(t, testenv.Seed(t)+uint64(layerEvents), layerEvents, bucket)
			s.add("a-0", 1)
			for round := range testenv.Rounds(50, 200) {
				s.wearAtRandom()
				if bucket != nil && round%30 == 29 {
					s.sweep()
					s.Archive()
				}
				for _, q := range slices.Repeat(wornQueries, 2) {
					s.checkAtRandom(q)
				}
			}
		})
	}
}

// A read takes a few steps to pass a hidden beginning, however long that is.
func TestReadSkipsHiddenBeginning(t *testing.T) {
	t.Parallel()
	const appends, stepsMax = 240, 20
	expire := func(s *wornStore) {
		for _, category := range []string{"a", "b"} {
			s.change(firn.CategoriesStream, firn.Limits{Category: category, MaxAge: 4 * time.Second})
		}
	}
	for _, c := range []struct {
		name   string
		wear   func(*wornStore)
		atOnce bool // else only from the second read on
	}{
		{"max age", expire, true},
		{"a stream outlives it", func(s *wornStore) { expire(s); s.change("a-12", firn.Limits{MaxAge: time.Hour}) }, true},
		{"a stream has a max count", func(s *wornStore) { expire(s); s.change("a-12", firn.Limits{MaxCount: 1}) }, true},
		{"max count and delete", func(s *wornStore) {
			s.change(firn.CategoriesStream, firn.Limits{Category: "a", MaxCount: 20})
			s.change("b-1", firn.Delete{})
		}, false},
	} {
		t.Run(c.name, func(t *testing.T) {
			s := newWornStore(t, 1, 200, nil)
			for i := range appends {
				s.add([]string{"a-1", "b-1"}[i%2], 50)
				if i == appends/2 {
					s.add("a-12", 2)
				}
			}
			c.wear(s)
			s.Restart()
			checkSteps := func(q firn.Query, read func()) {
				if !c.atOnce {
					read()
				}
				before := s.Engine().WastedSteps()
				read()
				if steps := s.Engine().WastedSteps() - before; steps > stepsMax {
					t.Errorf("%+v: %d steps in vain", q, steps)
				}
			}
			for _, q := range wornQueries {
				q.Limit = 10
				checkSteps(q, func() { s.checkRead(q, s.head(), s.now) })
			}
			s.Restart()
			q := firn.Query{Category: "a"}
			checkSteps(q, func() { s.checkFollow(q) })
			q.Backwards = true
			checkSteps(q, func() { s.checkRead(q, s.head(), s.now) })
		})
	}
}
