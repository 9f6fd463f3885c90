//go:build integration

package engine_test

import (
	"context"
	"errors"
	"fmt"
	"iter"
	"slices"
	"testing"
	"time"

	"github.com/firndb/firn"
	"github.com/firndb/firn/engine"
	"github.com/firndb/firn/engine/command"
	"github.com/firndb/firn/engine/enginetest"
	"github.com/firndb/firn/engine/record"
)

// lossStore has 700 events in a-1, which is more than two batches, among those of a-2 and b-1. Those of
// b-1 have another type, tag and correlation id.
type lossStore struct {
	*enginetest.Store
	t   *testing.T
	now time.Time
}

func newLossStore(t *testing.T, archived bool) *lossStore {
	s := &lossStore{t: t, now: time.Date(2026, 3, 1, 0, 0, 0, 0, time.UTC)}
	o := enginetest.Options{Settings: engine.Settings{LayerEvents: 128}, Now: func() time.Time { return s.now }}
	if archived {
		o.Bucket, o.ArchiveAll, o.Settings.Window = new(enginetest.Bucket), true, 128
	}
	s.Store = newest(enginetest.Open(t, o))
	wanted := firn.Draft{Type: "T", Tags: room[0].Tags, CorrelationID: "c", Data: []byte(`{"name":"n"}`)}
	for range 10 {
		_, err := s.Append(t.Context(), firn.To("a-1", firn.Any, slices.Repeat([]firn.Draft{wanted}, 70)...),
			firn.To("a-2", firn.Any, wanted), firn.To("b-1", firn.Any, firn.Draft{Type: "U"}))
		s.must(err)
		s.now = s.now.Add(time.Minute)
	}
	_, err := s.Engine().IndexTags(t.Context())
	s.must(err)
	if archived && s.Engine().DroppedThrough() == 0 {
		t.Fatal("no layer is archived")
	}
	return s
}

func (s *lossStore) must(err error) {
	s.t.Helper()
	if err != nil {
		s.t.Fatal(err)
	}
}

func (s *lossStore) change(stream string, life firn.Life) {
	_, err := s.Change(s.t.Context(), stream, firn.Any, life)
	s.must(err)
}

func (s *lossStore) propose(item command.Item) {
	_, err := s.Propose(s.t.Context(), item)
	s.must(err)
}

func (s *lossStore) scavenge() {
	s.propose(&command.Scavenge{ID: firn.NewID()})
	_, err := s.Engine().Sweep(s.t.Context(), func(context.Context, engine.Swept, uint64) error { return nil })
	s.must(err)
}

func (s *lossStore) erase(stream string) {
	events := readAll(s.t, s.Engine(), firn.Query{Stream: stream})
	for i := range events {
		events[i] = withoutData(events[i])
	}
	s.propose(eraseStep(s.t, s.Engine(), events...))
}

func (s *lossStore) purge() {
	step := eraseStep(s.t, s.Engine())
	step.Salt = firn.NewID()
	s.propose(step)
	s.must(s.Engine().Purge(s.t.Context()))
}

type eventSeq = iter.Seq2[firn.Event, error]

func eventsOfRecords(records iter.Seq2[record.Stored, error]) eventSeq {
	return func(yield func(firn.Event, error) bool) {
		for r, err := range records {
			var e firn.Event
			if err == nil {
				e, err = new(record.Decoder).Event(r.Stream, r.Bytes)
			}
			if !yield(e, err) {
				return
			}
		}
	}
}

func reading(q firn.Query) func(*lossStore) eventSeq {
	return func(s *lossStore) eventSeq { return s.Engine().Read(s.t.Context(), q, s.now) }
}

func readingWithMark(q firn.Query) func(*lossStore) eventSeq {
	return func(s *lossStore) eventSeq {
		q := q
		q.Mark = new(firn.Mark)
		return reading(q)(s)
	}
}

// paging reads a page of one event, and then the rest with the same pin.
func paging(q firn.Query) func(*lossStore) eventSeq {
	return func(s *lossStore) eventSeq {
		pin, first, rest := s.Engine().Pin(s.now), q, q
		first.Limit = 1
		return func(yield func(firn.Event, error) bool) {
			for e, err := range eventsOfRecords(s.Engine().RecordsPinned(s.t.Context(), first, pin)) {
				rest.From = firn.PositionPoint(e.Position + 1)
				if !yield(e, err) {
					return
				}
			}
			eventsOfRecords(s.Engine().RecordsPinned(s.t.Context(), rest, pin))(yield)
		}
	}
}

// readingTwice reads one event, and then all with the same sight, as a join does.
func readingTwice(q firn.Query) func(*lossStore) eventSeq {
	return func(s *lossStore) eventSeq {
		sight, first := s.Engine().Sight(s.now), q
		first.Limit = 1
		return func(yield func(firn.Event, error) bool) {
			for e, err := range sight.Read(s.t.Context(), first) {
				if !yield(e, err) {
					return
				}
			}
			sight.Read(s.t.Context(), q)(yield)
		}
	}
}

// subscribing ends at the first caught-up mark. It hands out one event at a time, as a slow subscriber gets them.
func subscribing(q firn.Query) func(*lossStore) eventSeq {
	return func(s *lossStore) eventSeq {
		f, err := s.Engine().Follow(q)
		s.must(err)
		return eventsOfRecords(func(yield func(record.Stored, error) bool) {
			defer f.Rest()
			for first := true; ; {
				batch, err := f.Next(s.t.Context(), s.now)
				s.must(err)
				if batch.Head {
					return
				}
				for left := batch.Events; len(left) > 0; first = false {
					if !left[0].Change && !yield(left[0].Stored, nil) {
						return
					}
					left = left[1:]
					if first { // later batches are for Next to check
						left, err = f.StillVisible(left, s.now)
						s.must(err)
					}
				}
			}
		})
	}
}

// What a removal does to the events that the readers below select.
const (
	elsewhere        = iota // nothing
	elsewhereForGood        // nothing, but there is a scavenge or an erasure
	deletes                 // hides them from now on
	truncates               // hides them as of every point
	tombstones
	removes // scavenges them
	erases
)

// What a reader shows after each of these: all events as they were (w), an error (!), or after the
// first event what a new read would show (n). b is n if the first event remains, and else an error.
const (
	decides   = "www!!!!"
	folds     = "wwww!!!"
	computes  = "wwwww!!"
	oneStream = "www!!!n"
	backwards = "wwwb!bn"
	scans     = "wwwnnnn"
	follows   = "wwnnnnn"
	keeps     = "wwwwwnn"
)

var waysToRead = []struct {
	name, shows string
	read        func(*lossStore) eventSeq
}{
	{"a stream", oneStream, reading(firn.Query{Stream: "a-1"})},
	{"a stream backwards", backwards, reading(firn.Query{Stream: "a-1", Backwards: true})},
	{"a stream by type", oneStream, reading(firn.Query{Stream: "a-1", Types: []string{"T"}, From: firn.RevisionPoint(3)})},
	{"a stream in the past", oneStream, reading(firn.Query{Stream: "a-1", Bound: firn.RevisionPoint(400)})},
	{"a category", scans, reading(firn.Query{Category: "a"})},
	{"a category backwards", scans, reading(firn.Query{Category: "a", Backwards: true})},
	{"by type", scans, reading(firn.Query{All: true, Types: []string{"T"}})},
	{"by tag", scans, reading(firn.Query{Match: room})},
	{"by correlation", scans, reading(firn.Query{Correlation: "c"})},
	{"for a condition by tag", decides, readingWithMark(firn.Query{Category: "a", Match: room})},
	{"for a condition by type", decides, readingWithMark(firn.Query{Category: "a", Types: []string{"T"}})},
	{"for a condition backwards", decides, readingWithMark(firn.Query{Category: "a", Match: room, Backwards: true})},
	{"for a condition on a stream", decides, readingWithMark(firn.Query{Stream: "a-1", Match: room})},
	{"for a condition on all streams", "w!w!!!!", readingWithMark(firn.Query{Match: room})},
	{"pages of a stream", decides, paging(firn.Query{Stream: "a-1"})},
	{"pages of a category", decides, paging(firn.Query{Category: "a"})},
	{"pages by tag", decides, paging(firn.Query{Category: "a", Match: room})},
	{"a subscription to a stream", follows, subscribing(firn.Query{Stream: "a-1"})},
	{"a subscription to a category", follows, subscribing(firn.Query{Category: "a"})},
	{"a load", folds, func(s *lossStore) eventSeq {
		found, err := s.Engine().Load(s.t.Context(), firn.LoadQuery{Stream: "a-1"}, s.now)
		s.must(err)
		return eventsOfRecords(found.Records)
	}},
	{"a sight", computes, func(s *lossStore) eventSeq {
		return s.Engine().Sight(s.now).Read(s.t.Context(), firn.Query{Category: "a"})
	}},
	{"a sight of a stream", computes, func(s *lossStore) eventSeq {
		return s.Engine().Sight(s.now).Read(s.t.Context(), firn.Query{Stream: "a-1", Backwards: true})
	}},
	{"a later read of a sight", computes, readingTwice(firn.Query{Category: "a"})},
	{"a later read of a sight by tag", computes, readingTwice(firn.Query{Category: "a", Match: room})},
	{"a later read of a sight of a stream", computes, readingTwice(firn.Query{Stream: "a-1"})},
	{"with deleted", scans, func(s *lossStore) eventSeq {
		return eventsOfRecords(s.Engine().RecordsWithDeleted(s.t.Context(), firn.Query{Category: "a"}, s.now))
	}},
	{"with hidden", keeps, func(s *lossStore) eventSeq {
		return eventsOfRecords(s.Engine().RecordsWithHidden(s.t.Context(), firn.Query{Category: "a"}))
	}},
	{"kept", keeps, func(s *lossStore) eventSeq {
		from := firn.Revision(700) // an archived layer has scavenged events until it is rewritten
		//nolint:errcheck // the read below is what is tested
		for e := range eventsOfRecords(s.Engine().RecordsWithHidden(s.t.Context(), firn.Query{All: true, StreamPrefixes: []string{"a-1"}, Limit: 1})) {
			from = e.Revision
		}
		return eventsOfRecords(s.Engine().Sight(s.now).Kept(s.t.Context(), "a-1", from, 700, 720))
	}},
}

type wayToRemove struct {
	name   string
	effect int
	remove func(*lossStore)
}

func waysToRemove() []wayToRemove {
	ways := []wayToRemove{
		{"erase", erases, func(s *lossStore) { s.erase("a-1") }},
		{"erase and purge", erases, func(s *lossStore) { s.erase("a-1"); s.purge() }},
		{"erase another stream and purge", elsewhereForGood, func(s *lossStore) { s.erase("b-1"); s.purge() }},
	}
	for _, c := range []struct {
		name, stream     string
		life             firn.Life
		alone, scavenged int
	}{
		{"delete", "a-1", firn.Delete{}, deletes, removes},
		{"limit the count", "a-1", firn.Limits{MaxCount: 100}, deletes, removes},
		{"limit the age", "a-1", firn.Limits{MaxAge: 150 * time.Second}, deletes, removes},
		{"limit the category", firn.CategoriesStream, firn.Limits{Category: "a", MaxCount: 100}, deletes, removes},
		{"truncate most", "a-1", firn.Truncate{Before: 600}, truncates, removes},
		{"truncate all", "a-1", firn.Truncate{Before: 700}, truncates, removes},
		{"tombstone", "a-1", firn.Tombstone{}, tombstones, removes},
		{"truncate another stream", "b-1", firn.Truncate{Before: 9}, elsewhere, elsewhereForGood},
	} {
		ways = append(ways,
			wayToRemove{c.name, c.alone, func(s *lossStore) { s.change(c.stream, c.life) }},
			wayToRemove{c.name + " and scavenge", c.scavenged, func(s *lossStore) { s.change(c.stream, c.life); s.scavenge() }})
	}
	return ways
}

// seenEvent is what the test compares of an event.
type seenEvent struct {
	position firn.Position
	data     string
}

// pausedRead is a read that continues when it is told to.
type pausedRead struct {
	next func() (firn.Event, error, bool)
	seen []seenEvent
	err  error
}

func (s *lossStore) begin(read func(*lossStore) eventSeq) *pausedRead {
	next, stop := iter.Pull2(read(s))
	s.t.Cleanup(stop)
	return &pausedRead{next: next}
}

func (r *pausedRead) step() bool {
	e, err, ok := r.next()
	if !ok || err != nil {
		r.err = err
		return false
	}
	r.seen = append(r.seen, seenEvent{e.Position, string(e.Data)})
	return true
}

func (r *pausedRead) finish() []seenEvent {
	for r.step() {
	}
	return r.seen
}

// Every way to read meets every way to remove, after its first event.
func TestRemovalDuringRead(t *testing.T) {
	t.Parallel()
	var before [][]seenEvent
	untouched := newLossStore(t, false)
	for _, way := range waysToRead {
		before = append(before, untouched.begin(way.read).finish())
	}
	for _, archived := range []bool{false, true} {
		for _, removal := range waysToRemove() {
			t.Run(fmt.Sprintf("%s, archived %t", removal.name, archived), func(t *testing.T) {
				t.Parallel()
				s := newLossStore(t, archived)
				var paused []*pausedRead
				for _, way := range waysToRead {
					s.Engine().ForgetLayers()
					r := s.begin(way.read)
					if !r.step() {
						t.Fatalf("%s: no event, but %v", way.name, r.err)
					}
					paused = append(paused, r)
				}
				removal.remove(s)
				for i, way := range waysToRead {
					got, want, shows := paused[i].finish(), before[i], way.shows[removal.effect]
					if shows == 'b' {
						shows = 'n'
						if len(s.begin(way.read).finish()) == 0 {
							shows = '!'
						}
					}
					switch shows {
					case '!':
						want = want[:min(len(got), len(want)-1)]
					case 'n':
						rest := slices.DeleteFunc(s.begin(way.read).finish(), func(e seenEvent) bool { return e.position == want[0].position })
						want = slices.Concat(want[:1], rest)
					}
					err := paused[i].err
					refused := errors.Is(err, firn.ErrConflict) || errors.Is(err, firn.ErrTombstoned)
					if !slices.Equal(got, want) || refused != (shows == '!') || refused != (err != nil) {
						t.Errorf("%s: %d events, then %v; want %d (%c)", way.name, len(got), err, len(want), shows)
					}
				}
			})
		}
	}
}

// Limits that were set before the read hide more as time passes, and no change in the log says so.
func TestExpiryDuringRead(t *testing.T) {
	t.Parallel()
	for _, scavenged := range []bool{false, true} {
		s := newLossStore(t, false)
		s.change("a-1", firn.Limits{MaxAge: time.Hour})
		r := s.begin(paging(firn.Query{Match: room}))
		r.step()
		s.now = s.now.Add(2 * time.Hour)
		if scavenged {
			s.scavenge()
		}
		if got := len(r.finish()); errors.Is(r.err, firn.ErrConflict) != scavenged || (got == 710) == scavenged {
			t.Errorf("scavenged %t: %d events, then %v", scavenged, got, r.err)
		}
	}
}

// A read fails only if it comes to a lost event.
func TestRemovalOutsideRead(t *testing.T) {
	t.Parallel()
	for _, q := range []firn.Query{
		{Stream: "a-1", From: firn.RevisionPoint(299), Limit: 400},
		{Stream: "a-1", Backwards: true, Limit: 400},
		{Match: room, Backwards: true, Limit: 400},
	} {
		s := newLossStore(t, false)
		r := s.begin(readingWithMark(q))
		r.step()
		s.change(firn.CategoriesStream, firn.Limits{Category: "b", MaxCount: 1000})
		s.change("a-1", firn.Truncate{Before: 300})
		s.scavenge()
		if got := len(r.finish()); got != 400 || r.err != nil {
			t.Errorf("%+v: %d events, then %v", q, got, r.err)
		}
	}
}

// A list of streams reads events for its sizes and its match. The removal comes before each batch in turn.
func TestRemovalDuringList(t *testing.T) {
	t.Parallel()
	for at, reached := 1, true; reached; at++ {
		s := newLossStore(t, false)
		list := func(ctx context.Context) (text string) {
			for info, err := range s.Engine().Streams(ctx, firn.StreamQuery{Match: &room, Bytes: true}, s.now) {
				s.must(err)
				text += fmt.Sprintln(info.Name, info.Events, info.Bytes)
			}
			return text
		}
		before, batches := list(t.Context()), 0
		got := list(watchedContext{t.Context(), func() {
			batches++
			if batches == at {
				s.change("a-1", firn.Truncate{Before: 600})
				s.scavenge()
			}
		}})
		if after := list(t.Context()); got != before && got != after {
			t.Errorf("at batch %d:\n%swant\n%sor\n%s", at, got, before, after)
		}
		reached = batches >= at
	}
}
