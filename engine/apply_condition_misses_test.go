//go:build integration

package engine_test

import (
	"errors"
	"fmt"
	"testing"
	"time"

	"github.com/firndb/firn"
	"github.com/firndb/firn/engine"
	"github.com/firndb/firn/engine/command"
	"github.com/firndb/firn/engine/enginetest"
)

// expiredEvents returns an indexed store whose first events have expired, and its clock.
// Position n has the type Old, the stream old-n, and the tag side:0 or side:1.
func expiredEvents(t *testing.T, count int) (*enginetest.Store, *time.Time) {
	now := time.Now()
	s := newest(enginetest.Open(t, enginetest.Options{Settings: engine.Settings{LayerEvents: 64}, Now: func() time.Time { return now }}))
	var writes []firn.Write
	for n := 1; n <= count; n++ {
		writes = append(writes, firn.To(fmt.Sprint("old-", n), firn.Any, firn.Draft{Type: "Old", Tags: []string{fmt.Sprint("side:", n%2)}}))
	}
	if _, err := s.Append(t.Context(), writes...); err != nil {
		t.Fatal(err)
	}
	setLimits(s, firn.CategoriesStream, firn.Limits{Category: "old", MaxAge: time.Minute})
	s.Restart()
	now = now.Add(time.Hour)
	return s, &now
}

func setLimits(s *enginetest.Store, stream string, limits firn.Limits) {
	s.Apply(&command.Change{ID: firn.NewID(), Stream: []byte(stream), Life: limits})
}

// applyCondition leaves the whole search to Apply.
func applyCondition(s *enginetest.Store, unless firn.Write) *firn.Error {
	return s.Apply(&command.Append{Writes: []command.Write{{Condition: unless.Condition}}})[0].Err
}

// The test counts allocations, so it must not run in parallel.
func TestConditionDoesNotRepeatLongSearch(t *testing.T) {
	const events = 2000
	s, _ := expiredEvents(t, events)
	for _, item := range []firn.MatchItem{{Types: []string{"Old"}}, {Tags: []string{"side:0", "side:1"}}, {All: true}} {
		least := float64(1 << 30) // of some, because Pebble also works in the background
		for range 5 {
			least = min(least, testing.AllocsPerRun(1, func() {
				if err := applyCondition(s, firn.Unless(firn.Match{{Tags: []string{firn.NewID().String()}}, item})); err != nil {
					t.Fatal(err)
				}
			}))
		}
		if least > events/10 {
			t.Errorf("%+v makes %v allocations for %d events", item, least, events)
		}
	}
}

func TestConditionFindsMatchAfterLongSearch(t *testing.T) {
	t.Parallel()
	const events = 300
	for name, want := range map[string]firn.Position{"append": events + 3, "clock": 1, "category": 1, "stream": 7, "rename": events + 2, "earlier": 2} {
		s, now := expiredEvents(t, events)
		old, read := firn.Match{{Types: []string{"Old"}}}, firn.Mark{}
		add := func(typ string) {
			if _, err := s.Append(t.Context(), firn.To("new-1", firn.Any, firn.Draft{Type: typ})); err != nil {
				t.Fatal(err)
			}
		}
		if name != "clock" { // time does not go back before that of an event
			add("New")
		}
		if name == "earlier" {
			setLimits(s, "old-2", firn.Limits{MaxAge: 2 * time.Hour})
			read.At = 2
		}
		if _, err := s.Append(t.Context(), firn.UnlessSince(old, read)); err != nil {
			t.Fatal(name, err)
		}
		switch name {
		case "append":
			add("Old")
		case "clock":
			*now = now.Add(-time.Hour)
		case "category":
			setLimits(s, firn.CategoriesStream, firn.Limits{Category: "old"})
		case "stream":
			setLimits(s, "old-7", firn.Limits{MaxAge: 2 * time.Hour})
		case "rename":
			renameType(s, "New", "Old")
		}
		for range 2 {
			_, err := s.Append(t.Context(), firn.Unless(old))
			if failed, ok := errors.AsType[*firn.ConditionError](err); !ok || failed.Position != want {
				t.Errorf("%s: %v, want a conflict at %d", name, err, want)
			}
		}
	}
}
