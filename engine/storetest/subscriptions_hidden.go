package storetest

import (
	"slices"

	"github.com/firndb/firn"
)

// checkpointOf returns the first mark of a subscription.
func (s *tester) checkpointOf(q firn.Query) firn.Mark {
	s.t.Helper()
	f := follow(s.t.Context(), s, q)
	defer f.stop()
	m, err := f.next()
	if err != nil || m.Mark == nil {
		s.t.Fatalf("subscribe %s: got %+v (%v), want a mark", show(q), m, err)
	}
	return *m.Mark
}

// misses subscribes, and wants some messages and then ErrMissed for the event at a position.
func (s *tester) misses(q firn.Query, stream string, at firn.Position, before ...string) {
	s.t.Helper()
	messages, err := untilCaughtUp(s.t.Context(), s, q)
	e := s.want(firn.ErrMissed, err)
	if got := words(messages); !slices.Equal(got, before) || e.Stream != stream || !slices.Equal(e.Positions, []firn.Position{at}) {
		s.t.Fatalf("subscribe %s: %q and then %+v, want %q and then %s at %d", show(q), got, e, before, stream, at)
	}
}

// testHiddenFromSubscriptions: which hidden events a subscription gets, and which it misses.
func testHiddenFromSubscriptions(s *tester) {
	all := firn.Query{All: true}
	empty := s.checkpointOf(all)
	s.append(firn.To("old-1", firn.Any, draft("A"), draft("B")))  // 1, 2
	s.append(firn.To("kept-1", firn.Any, draft("A"), draft("B"))) // 3, 4
	s.append(firn.To("kept-2", firn.Any, draft("A"), draft("B"))) // 5, 6
	s.change("old-1", firn.Limits{MaxCount: 1})                   // 7
	began := s.checkpointOf(all)
	if began.Kind != firn.Checkpoint || began.At != 0 || began.Began.Position != 7 {
		s.t.Fatalf("a subscription that starts anew begins with %+v", began)
	}
	if empty.History.IsZero() { // an engine outside a cluster has none, so position 1 would start anew
		empty.Began = firn.Beginning{Position: 6, Time: began.Began.Time}
	}
	s.change("kept-1", firn.Delete{})            // 8
	s.change("kept-2", firn.Limits{MaxCount: 1}) // 9
	s.change("old-1", firn.Truncate{Before: 1})  // 10
	changes := []string{"firn.Limits of old-1 at 7", "firn.Delete of kept-1 at 8", "firn.Limits of kept-2 at 9", "firn.Truncate of old-1 at 10"}

	s.sub("one that starts anew gets what is visible", func(s *tester) {
		s.caughtUp(all, slices.Concat([]string{"2", "6"}, changes, []string{"caught up at 10"})...)
	})
	s.sub("one that resumes gets what was hidden after it began", func(s *tester) {
		s.caughtUp(all.ResumeAfter(began), slices.Concat([]string{"2", "3", "4", "5", "6"}, changes, []string{"caught up at 10"})...)
		s.caughtUp(firn.Query{Stream: "kept-1"}.ResumeAfter(began), "3", "4", changes[1], "caught up at 10")
		s.caughtUp(firn.Query{Stream: "old-1"}.ResumeAfter(began), "2", changes[0], changes[3], "caught up at 10")
		s.caughtUp(firn.Query{Stream: "kept-1", From: revision(1)}, "4", changes[1], "caught up at 10")
	})
	s.sub("marks have the beginning until it is reached", func(s *tester) {
		messages, _ := untilCaughtUp(s.t.Context(), s, all.ResumeAfter(firn.Mark{At: 4, Began: began.Began}))
		for i, m := range messages {
			isRight := m.Mark == nil && i > 0 || m.Mark != nil && (m.Mark.Began.String() == began.Began.String()) == (m.Mark.At < 7)
			if !isRight {
				s.t.Errorf("message %d is %+v, with the mark %+v", i, m, m.Mark)
			}
		}
		_, err := untilCaughtUp(s.t.Context(), s, firn.Query{All: true, Began: firn.Beginning{Position: 99, Time: began.Began.Time}})
		_ = s.want(firn.ErrOtherHistory, err)
	})
	s.sub("a truncation stops those that select the event", func(s *tester) {
		s.misses(all.ResumeAfter(empty), "old-1", 1)
		s.misses(firn.Query{Stream: "old-1", Types: []string{"A"}}.ResumeAfter(empty), "old-1", 1)
		s.caughtUp(firn.Query{Category: "old", Types: []string{"B"}}.ResumeAfter(empty), "2", changes[0], changes[3], "caught up at 10")
		s.caughtUp(firn.Query{Category: "kept", Types: []string{"A"}}.ResumeAfter(empty), "3", "5", changes[1], changes[2], "caught up at 10")

		s.change("kept-2", firn.Truncate{Before: 1}) // 11
		s.misses(all.ResumeAfter(began), "kept-2", 5, "2", "3", "4")
		accepting := firn.Query{StreamPrefixes: []string{"kept-2"}, All: true, AcceptMissed: true}
		s.caughtUp(accepting.ResumeAfter(began), "6", changes[2], "firn.Truncate of kept-2 at 11", "caught up at 11")
	})
	s.sub("a tombstone stops nobody else", func(s *tester) {
		s.change("old-1", firn.Tombstone{}) // 12
		s.caughtUp(firn.Query{Category: "old"}.ResumeAfter(empty), changes[0], changes[3], "firn.Tombstone of old-1 at 12", "caught up at 12")
	})
}
