package subscription_test

import (
	"errors"
	"slices"
	"testing"
	"time"

	"github.com/firndb/firn"
	"github.com/firndb/firn/engine/command"
	"github.com/firndb/firn/engine/enginetest"
	"github.com/firndb/firn/engine/subscription"
)

// longStream returns a store whose stream a-1 takes several batches to read.
func longStream(t *testing.T) *enginetest.Store {
	s := enginetest.Open(t, enginetest.Options{})
	drafts := slices.Repeat([]firn.Draft{{Type: "T", Data: []byte("1")}}, 600)
	if _, err := s.Append(t.Context(), firn.To("a-1", firn.Any, drafts...)); err != nil {
		t.Fatal(err)
	}
	return s
}

func change(t *testing.T, s *enginetest.Store, life firn.Life) {
	t.Helper()
	if r := s.Apply(&command.Change{ID: firn.NewID(), Stream: []byte("a-1"), Expect: firn.Any, Life: life})[0]; r.Err != nil {
		t.Fatal(r.Err)
	}
}

// A subscriber to visible events that pauses within a layer does not get what was hidden meanwhile.
func TestHiddenDuringPause(t *testing.T) {
	for _, expires := range []bool{false, true} {
		s := longStream(t)
		change(t, s, firn.Limits{MaxAge: 24 * time.Hour})
		_, now := s.Engine().Head()
		sub, err := subscription.Open(s.Engine(), firn.Query{All: true}, subscription.Options{Shows: subscription.OnlyVisible, Now: func() time.Time { return now }})
		if err != nil {
			t.Fatal(err)
		}
		defer sub.Close()
		if step, err := sub.Next(t.Context()); err != nil || len(step.Events) == 0 || len(step.Events) == 600 {
			t.Fatalf("the first step has %d events, %v", len(step.Events), err)
		}
		if expires {
			now = now.Add(48 * time.Hour)
		} else {
			change(t, s, firn.Delete{})
		}
		for caughtUp := false; !caughtUp; {
			step, err := sub.Next(t.Context())
			if err != nil || len(step.Events) > 0 {
				t.Fatalf("expires %t: %d hidden events, %v", expires, len(step.Events), err)
			}
			caughtUp = step.Mark != nil && step.Mark.Kind == firn.CaughtUp
		}
	}
}

// A read that has begun yields nothing more of a stream that is tombstoned.
func TestTombstoneDuringRead(t *testing.T) {
	for _, q := range []firn.Query{{All: true}, {Stream: "a-1"}} {
		s, read := longStream(t), 0
		var end error
		for _, err := range s.Engine().Records(t.Context(), q, time.Now()) {
			if end = err; err != nil {
				break
			}
			if read++; read == 3 {
				change(t, s, firn.Tombstone{})
			}
		}
		if read != 3 || errors.Is(end, firn.ErrTombstoned) != (q.Stream != "") {
			t.Errorf("%+v: %d events, then %v", q, read, end)
		}
	}
}
