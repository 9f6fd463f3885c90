//go:build integration

package engine_test

import (
	"context"
	"crypto/rand"
	"errors"
	"testing"

	"github.com/firndb/firn"
	"github.com/firndb/firn/engine"
	"github.com/firndb/firn/engine/command"
	"github.com/firndb/firn/engine/enginetest"
)

// After a purge no file holds what was removed: neither an event whose layer an
// interrupted sweep had not compacted, nor one that a reader kept meanwhile, nor
// what a consumer said about it.
func TestPurge(t *testing.T) {
	s := newest(enginetest.Open(t, enginetest.Options{Settings: engine.Settings{LayerEvents: 4, Window: 100}}))
	e := s.Engine()
	event, reason := map[string]string{}, map[string]string{} // tables are compressed, but not what is random
	for _, stream := range []string{"person-1", "person-2"} {
		event[stream], reason[stream] = rand.Text(), rand.Text()
	}
	s.Apply(&command.Define{ID: firn.NewID(), Class: command.ClassGroup, Name: []byte("mail"), Body: []byte(`{}`)})
	for range 10 {
		for _, stream := range []string{"person-1", "person-2"} {
			if _, err := s.Append(t.Context(), firn.To(stream, firn.Any, firn.Draft{Type: "T", Data: []byte(event[stream])})); err != nil {
				t.Fatal(err)
			}
		}
	}
	g, _ := e.GroupProgress("mail")
	parked := []command.Aside{
		{State: command.AsideParked, Position: 2, Stream: []byte("person-1"), Reason: []byte(reason["person-1"])},
		{State: command.AsideParked, Position: 3, Stream: []byte("person-2"), Reason: []byte(reason["person-2"])},
	}
	s.Apply(&command.Settle{Group: []byte("mail"), Created: g.Created, Step: 1, Through: 3, Counts: command.Counts{Parked: 2}, Added: parked})
	if _, _, err := e.Flush(); err != nil {
		t.Fatal(err)
	}
	if !held(t, s.FS(), event["person-1"]) || !held(t, s.FS(), reason["person-1"]) {
		t.Fatal("what is to be purged was never in a file")
	}
	s.Apply(&command.Change{ID: firn.NewID(), Stream: []byte("person-1"), Expect: firn.Any, Life: firn.Tombstone{}})
	s.Apply(&command.Scavenge{ID: firn.NewID()})

	ctx, cancel := context.WithCancel(t.Context())
	_, err := e.Sweep(ctx, func(ctx context.Context, _ engine.Swept, _ uint64) error { cancel(); return ctx.Err() })
	if !errors.Is(err, context.Canceled) {
		t.Fatal(err)
	}
	_, err = e.Verify(t.Context(), func(uint64, uint64) { // the rest is removed while Pebble has to keep it
		if _, err := e.Sweep(t.Context(), func(context.Context, engine.Swept, uint64) error { return nil }); err != nil {
			t.Error(err)
		}
	})
	if err != nil {
		t.Fatal(err)
	}
	if err := e.Purge(t.Context()); err != nil {
		t.Fatal(err)
	}
	for name, text := range map[string]map[string]string{"an event": event, "a reason": reason} {
		if held(t, s.FS(), text["person-1"]) {
			t.Errorf("%s that was removed is still in a file", name)
		}
		if !held(t, s.FS(), text["person-2"]) {
			t.Errorf("%s of the other stream is gone", name)
		}
	}
}
