//go:build integration

package engine_test

import (
	"context"
	"errors"
	"testing"

	"github.com/firndb/firn"
	"github.com/firndb/firn/engine"
	"github.com/firndb/firn/engine/command"
	"github.com/firndb/firn/engine/enginetest"
)

// traced returns a draft whose trace context is that of one attempt.
func traced(id firn.ID, attempt string) firn.Draft {
	return firn.Draft{ID: id, Type: "T", Metadata: []byte(`{"traceparent":"` + attempt + `"}`)}
}

// TestRepetitionByVersion: what a repetition is answered depends on the cluster
// version, so that the nodes of two releases answer alike.
func TestRepetitionByVersion(t *testing.T) {
	s := enginetest.Open(t, enginetest.Options{})
	s.Apply(&command.Version{To: command.Version3 - 1})
	id, ctx := firn.NewID(), t.Context()
	repeat := func(expect firn.Expectation, attempt string) (firn.Appended, error) {
		return s.Append(ctx, firn.To("a-1", expect, traced(id, attempt)))
	}
	if _, err := repeat(firn.None, "1"); err != nil {
		t.Fatal(err)
	}
	if _, err := repeat(firn.None, "2"); !errors.Is(err, firn.ErrIDReused) {
		t.Errorf("before version 3, another trace gives %v", err)
	}
	if _, err := s.Change(ctx, "a-1", firn.Any, firn.Delete{}); err != nil {
		t.Fatal(err)
	}
	if done, err := repeat(firn.None, "1"); err != nil || !done.Repeated || done.Hidden {
		t.Errorf("before version 3, a deleted stream is begun again: %+v, %v", done, err)
	}
	s.Apply(&command.Version{To: command.Version3})
	if done, err := repeat(firn.Any, "2"); err != nil || !done.Repeated || !done.Hidden {
		t.Errorf("another trace gives %+v, %v", done, err)
	}
	if _, err := repeat(firn.None, "1"); !errors.Is(err, firn.ErrDeletedSince) {
		t.Errorf("a deleted stream is begun again: %v", err)
	}
}

// TestRepetitionOfWhatIsGone: whether a node has removed a scavenged event yet
// changes nothing about how its repetition is answered. This is the last version
// that compares digests; TestPurgeLeavesNoDigest has the later ones.
func TestRepetitionOfWhatIsGone(t *testing.T) {
	s := enginetest.Open(t, enginetest.Options{})
	s.Apply(&command.Version{To: command.Version3})
	id, ctx := firn.NewID(), t.Context()
	plain := firn.Draft{ID: firn.NewID(), Type: "T", Data: []byte("1")}
	if _, err := s.Append(ctx, firn.To("a-1", firn.None, traced(id, "1"), plain)); err != nil {
		t.Fatal(err)
	}
	if _, err := s.Change(ctx, "a-1", firn.Any, firn.Truncate{Before: 2}); err != nil {
		t.Fatal(err)
	}
	s.Apply(&command.Scavenge{ID: firn.NewID()})
	other := plain
	other.Data = []byte("2")
	for _, when := range []string{"scavenged", "removed"} {
		if done, err := s.Append(ctx, firn.To("a-1", firn.Any, traced(id, "2"), plain)); err != nil || !done.Repeated || !done.Hidden {
			t.Errorf("%s: with another trace it gives %+v, %v", when, done, err)
		}
		if _, err := s.Append(ctx, firn.To("a-1", firn.Any, other)); !errors.Is(err, firn.ErrIDReused) {
			t.Errorf("%s: with other content: %v", when, err)
		}
		if _, err := s.Engine().Sweep(ctx, func(context.Context, engine.Swept, uint64) error { return nil }); err != nil {
			t.Fatal(err)
		}
	}
}
