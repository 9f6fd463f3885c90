//go:build integration

package engine_test

import (
	"context"
	"errors"
	"fmt"
	"testing"

	"github.com/cockroachdb/pebble/v2/vfs"

	"github.com/firndb/firn"
	"github.com/firndb/firn/engine"
	"github.com/firndb/firn/engine/command"
	"github.com/firndb/firn/engine/enginetest"
	"github.com/firndb/firn/engine/internal/keys"
	"github.com/firndb/firn/engine/internal/pebbledb"
	"github.com/firndb/firn/engine/record"
)

// claim appends an event with a tag unless one has it.
func claim(stream string, id firn.ID, tag string) *command.Append {
	return &command.Append{Writes: []command.Write{
		{Stream: []byte(stream), Records: [][]byte{record.AppendDraft(nil, &firn.Draft{ID: id, Type: "Claimed", Tags: []string{tag, "busy"}})}},
		{Condition: &firn.Condition{FailIfEventsMatch: firn.Match{{Tags: []string{tag}}}}},
	}}
}

// claims returns an indexed store in which position n has the tag name:n, in stream user-n.
func claims(t *testing.T, count int) *enginetest.Store {
	s := newest(enginetest.Open(t, enginetest.Options{Settings: engine.Settings{LayerEvents: 2, Window: 4}}))
	for n := 1; n <= count; n++ {
		s.Apply(claim(fmt.Sprint("user-", n), firn.NewID(), fmt.Sprint("name:", n)))
	}
	s.Restart()
	return s
}

func postingsKey(tag string, last firn.Position) []byte {
	return keys.AppendTermKey(nil, keys.Term{Hash: keys.HashTag([]byte(tag))}, last)
}

func TestConditionSeesEarlierItemsOfItsEntry(t *testing.T) {
	t.Parallel()
	results := claims(t, 1).Apply(
		claim("a", firn.NewID(), "room"), // seals the layer
		claim("b", firn.NewID(), "room"),
		&command.Change{ID: firn.NewID(), Stream: []byte("a"), Life: firn.Delete{}},
		claim("b", firn.NewID(), "room"),
		claim("c", firn.NewID(), "room"),
	)
	for i, want := range []firn.Position{0, 2, 0, 0, 4} {
		if err := results[i].Err; (err == nil) != (want == 0) || err != nil && err.Condition.Position != want {
			t.Errorf("item %d: %v, want a conflict at %d", i, err, want)
		}
	}
}

func TestConditionalRetryAfterTheWindow(t *testing.T) {
	t.Parallel()
	past, future := firn.NewID(), firn.NewID()
	past[0], future[0] = 0, 0x7f
	s := claims(t, 0)
	for _, id := range []firn.ID{firn.NewID(), past, future, {1, 2, 3}} {
		item := claim("a", id, id.String())
		first := s.Apply(item)[0].Appended
		for range 12 {
			s.Apply(claim("a", firn.NewID(), firn.NewID().String()))
		}
		for range 2 { // the second time with indexes, and a condition that holds
			if again := s.Apply(item)[0]; !again.Appended.Repeated || again.Appended.Position != first.Position {
				t.Errorf("id %s: the retry got %+v, want position %d", id, again, first.Position)
			}
			s.Restart()
			item.Writes[1].Condition.After, _ = s.Engine().Head()
		}
	}
}

func TestConditionDoesNotGrowWithTheStore(t *testing.T) {
	t.Parallel()
	s := claims(t, 200)
	s.Restart()
	for _, item := range []firn.MatchItem{{Tags: []string{"new"}}, {Types: []string{"New"}}, {Tags: []string{"busy", "new"}}, {Types: []string{"New"}, Tags: []string{"busy"}}} {
		least := int64(1 << 62) // of some, because Pebble also reads in the background
		for range 20 {
			before := s.Engine().DB().Metrics().BlockCache
			if _, err := s.Append(t.Context(), firn.Unless(firn.Match{item})); err != nil {
				t.Fatal(err)
			}
			after := s.Engine().DB().Metrics().BlockCache
			least = min(least, after.Hits+after.Misses-before.Hits-before.Misses)
		}
		if least > 20 {
			t.Errorf("%v reads %d blocks in 100 layers", item, least)
		}
	}
}

func TestSweepErasesPostings(t *testing.T) {
	t.Parallel()
	s := claims(t, 4)
	s.Apply(&command.Change{ID: firn.NewID(), Stream: []byte("user-1"), Life: firn.Tombstone{}})
	s.Apply(&command.Scavenge{ID: firn.NewID()})
	for _, want := range []error{nil, pebbledb.ErrNotFound} {
		_, closer, err := s.Engine().DB().Get(postingsKey("name:1", 1))
		if err == nil {
			closer.Close()
		}
		_, swept := s.Engine().Sweep(t.Context(), func(context.Context, engine.Swept, uint64) error { return nil })
		if !errors.Is(err, want) || swept != nil {
			t.Fatalf("the tag's key: %v, want %v; sweep: %v", err, want, swept)
		}
	}
}

func TestVerifyComparesPostings(t *testing.T) {
	t.Parallel()
	e, key := claims(t, 4).Engine(), postingsKey("invented", 1)
	if err := e.DB().Set(key, keys.AppendPostings(nil, keys.Term{Hash: 1}, []keys.Posting{{Position: 1}})); err != nil {
		t.Fatal(err)
	}
	defer func() { _ = e.DB().Delete(key) }() // the store is verified at the end
	if report, err := e.Verify(t.Context(), nil); err != nil || len(report.Faults) != 1 || report.Faults[0].Invariant != 18 {
		t.Errorf("faults %v, error %v", report.Faults, err)
	}
}

func TestCutFreesTags(t *testing.T) {
	t.Parallel()
	s := claims(t, 8)
	s.Restart() // flushes the index
	o := engine.Options{FS: s.FS().CrashClone(vfs.CrashCloneCfg{})}
	if err := engine.Cut(enginetest.Dir, o, 3, nil); err != nil {
		t.Fatal(err)
	}
	e, err := engine.Open(enginetest.Dir, o)
	if err != nil {
		t.Fatal(err)
	}
	defer e.Close()
	for i, step := range []struct {
		tag  string
		free bool
	}{{"name:2", false}, {"name:3", false}, {"name:6", true}, {"name:4", true}, {"name:6", false}} {
		data := command.AppendEntry(nil, 1, command.AppendItem(nil, claim("a", firn.NewID(), step.tag)))
		results, err := e.Apply([]engine.Entry{{Index: uint64(100 + i), Term: 1, Data: data}})
		if err != nil || (results[0][0].Err == nil) != step.free {
			t.Fatalf("%+v: %+v, %v", step, results, err)
		}
	}
	_, indexing := e.IndexTags(t.Context())
	if report, err := e.Verify(t.Context(), nil); indexing != nil || err != nil || len(report.Faults) > 0 {
		t.Error(indexing, err, report.Faults)
	}
}
