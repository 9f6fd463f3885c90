package storetest

import (
	"errors"
	"fmt"
	"sync"
	"sync/atomic"
	"time"

	"github.com/firndb/firn"
)

func unless(after firn.Position, items ...string) firn.Write {
	return firn.UnlessSince(matchOf(items...), firn.Mark{At: after})
}

// stoppedBy expects that the event at a position makes a condition of the append fail.
func (s *tester) stoppedBy(p firn.Position, writes ...firn.Write) *firn.ConditionError {
	s.t.Helper()
	err := s.fails(firn.ErrConflict, writes...)
	failed, ok := errors.AsType[*firn.ConditionError](err)
	if !ok || failed.Position != p {
		s.t.Fatalf("got %v, want a conflict with position %d", err, p)
	}
	return failed
}

// testConditions: appends that fail if an event matches a query.
func testConditions(s *tester) {
	s.append(firn.To("a-1", firn.Any, tagged("A", "x")), unless(0, "*"))
	s.append(firn.To("b-1", firn.Any, tagged("B", "y")))
	third := tagged("A", "x", "y")
	s.append(firn.To("a-1", firn.Any, third))
	other := func() firn.Write { return firn.To("other-1", firn.Any, draft("T")) }

	s.sub("the first match after the position is the conflict", func(s *tester) {
		s.stoppedBy(1, other(), unless(0, "A/x"))
		s.stoppedBy(2, other(), unless(1, "C", "/y"))
		s.stoppedBy(1, unless(0, "*"))
		got := s.stoppedBy(3, unless(0, "C"), other(), firn.To("b-1", firn.Any, draft("T")), unless(2, "A/x"))
		if want := (firn.ConditionError{Index: 1, Head: 3, Position: 3, Stream: "a-1", Revision: 1, Type: "A", ID: third.ID}); *got != want {
			s.t.Errorf("the conflict is %+v, want %+v", *got, want)
		}
		s.append(other(), unless(3, "A/x"))
		s.append(unless(0, "B/x"), other())
	})
	s.sub("a narrowed condition sees only its streams", func(s *tester) {
		s.stoppedBy(2, unless(0, "*").InStream("b-1"))
		s.stoppedBy(3, unless(0, "/y").InCategory("a"))
		s.stoppedBy(3, unless(1, "A").InPrefix("a"))
		s.stoppedBy(1, firn.UnlessHas("a-1", "B", "A"))
		s.append(firn.UnlessHas("b-1", "A"), firn.UnlessHas("a-", "A"), unless(0, "B").InCategory("a"), unless(0, "/x").InPrefix("b"))
		for _, c := range []firn.Condition{{Stream: "a-1", Prefix: "a"}, {Category: "a-1"}, {Prefix: "$"}, {Stream: " a"}} {
			c.FailIfEventsMatch = matchOf("C")
			s.fails(firn.ErrInvalid, other(), firn.Write{Condition: &c})
		}
	})
	s.sub("the position must be one of this store", func(s *tester) {
		s.fails(firn.ErrInvalid, other(), unless(s.head()+1, "A/x"))
		s.fails(firn.ErrOtherHistory, other(), firn.UnlessSince(matchOf("C"), firn.Mark{At: 1, History: firn.NewID()}))
	})
	s.sub("expectations are judged first", func(s *tester) {
		if err := s.fails(firn.ErrConflict, unless(0, "A"), firn.To("a-1", firn.At(0), draft("T"))); err.Conflict == nil {
			s.t.Errorf("got %v, want the revision", err)
		}
	})
	s.sub("a retry gets the first result", func(s *tester) {
		for _, guard := range []string{"own", "foreign"} {
			w := firn.To("retry-1", firn.Any, tagged("T", "own"), draft("T"))
			first := s.append(w, unless(0, "/"+guard))
			later := s.append(firn.To("retry-1", firn.Any, tagged("T", guard)))
			for _, after := range []firn.Position{0, later.Position} {
				if again := s.append(w, unless(after, "/"+guard)); !again.Repeated || again.Position != first.Position {
					s.t.Errorf("the retry got %+v, the first attempt %+v", again, first)
				}
			}
			s.fails(firn.ErrConflict, other(), unless(0, "/"+guard))
			w.Drafts[0].Tags = []string{"changed"}
			s.fails(firn.ErrIDReused, w)
		}
	})
	s.sub("hidden events do not count", func(s *tester) {
		for i, life := range []firn.Life{firn.Delete{}, firn.Tombstone{}, firn.Truncate{Before: 1}, firn.Limits{MaxCount: 1}, firn.Limits{MaxAge: time.Microsecond}} {
			stream := fmt.Sprint("user-", i)
			done := s.append(firn.To(stream, firn.Any, tagged("T", "name:ann"), draft("T")), unless(0, "/name:ann"))
			s.stoppedBy(done.Position-1, unless(0, "/name:ann"))
			s.change(stream, life)
			s.append(unless(0, "/name:ann"), unless(0, "/name:ann").InStream(stream), unless(done.Position, "*"))
		}
	})
	s.sub("what a narrowed condition has passed still stops others", func(s *tester) {
		var writes []firn.Write
		for range 200 {
			writes = append(writes, firn.To("mine-1", firn.Any, draft("Own")), firn.To("theirs-1", firn.Any, draft("Foreign")))
		}
		last := s.append(writes...).Position
		for range 2 {
			s.append(firn.UnlessHas("mine-1", "Foreign"), unless(0, "Foreign").InCategory("mine"))
			s.stoppedBy(last-398, unless(0, "Foreign"))
			s.stoppedBy(last-398, unless(0, "Foreign").InPrefix("t"))
			s.stoppedBy(last-100, unless(last-102, "Foreign").InStream("theirs-1"))
		}
		s.stoppedBy(s.append(firn.To("mine-1", firn.Any, draft("Foreign"))).Position, firn.UnlessHas("mine-1", "Foreign"))
	})
	s.sub("of decisions on the same read one wins, and others are not disturbed", func(s *tester) {
		room := matchOf("Booked/room:1")
		read := s.finds(firn.Query{Match: room})
		var winners atomic.Int32
		var all sync.WaitGroup
		for i := range 16 {
			all.Go(func() {
				own := fmt.Sprint("booking-", i)
				_, err := s.Append(s.t.Context(), firn.To(own, firn.Any, tagged("Booked", "room:1")), firn.UnlessSince(room, read))
				if err == nil {
					winners.Add(1)
				} else if !errors.Is(err, firn.ErrConflict) {
					s.t.Error(err)
				}
				if _, err := s.Append(s.t.Context(), firn.To(own, firn.Any, tagged("Booked", own)), unless(read.At, "Booked/"+own)); err != nil {
					s.t.Error(err)
				}
			})
		}
		if all.Wait(); winners.Load() != 1 {
			s.t.Errorf("%d bookings of one room", winners.Load())
		}
	})
}
