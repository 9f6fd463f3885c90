//go:build integration

package erasure_test

import (
	"context"
	"errors"
	"testing"

	"github.com/firndb/firn"
	"github.com/firndb/firn/engine/command"
	"github.com/firndb/firn/server/internal/erasure"
	"github.com/firndb/firn/upcaster"
)

func (s *shop) scavenge(stream string, how firn.Life) {
	s.t.Helper()
	if _, err := s.Change(s.t.Context(), stream, firn.Any, how); err != nil {
		s.t.Fatal(err)
	}
	s.apply(&command.Scavenge{ID: firn.NewID()})
}

func TestScavengedEventsAreErasedForBackups(t *testing.T) {
	s := newShop(t)
	s.define(rules + "\ncategory: order")
	unknown := func(r firn.EraseRequest) {
		t.Helper()
		if _, err := s.erase(r); !errors.Is(err, firn.ErrNotFound) {
			t.Errorf("%+v: %v", r, err)
		}
	}
	s.append("log-1", "{}")
	s.scavenge("log-1", firn.Delete{})
	unknown(ada)

	s.append("order-0", "{}")
	s.mustErase(firn.EraseRequest{Stream: "order-0"})
	s.apply(&command.Scavenge{ID: firn.NewID()})
	unknown(ada)

	s.append("order-1", `{"customer":0,"name":"Ada"}`)
	s.scavenge("order-1", firn.Delete{})
	unknown(firn.EraseRequest{Subject: ada.Subject, Prefix: "order-2"})
	s.wantFindings(s.mustErase(ada), "no_events")
	s.apply(&command.Scavenge{ID: firn.NewID()})
	if !s.mustErase(ada).Repeated {
		t.Error("a scavenge without later events has caused a new record")
	}

	s.append("order-2", `{"customer":0,"name":"Late"}`)
	s.scavenge("order-2", firn.Delete{})
	if s.mustErase(ada).Repeated {
		t.Error("a restore would bring the late event back")
	}
	s.define(nameRule)
	if s.mustErase(ada).Repeated {
		t.Error("a restore would not know the new rules")
	}
}

func TestARepetitionHasTheLogCleanedAgain(t *testing.T) {
	s := newShop(t)
	s.define(rules)
	s.orders(1)
	first, members := s.mustErase(ada), []string{"n1", "n2"}
	purging := firn.EraseRequest{ID: firn.NewID(), Subject: ada.Subject, Purge: true}
	for _, c := range []struct {
		r           firn.EraseRequest
		due, purged bool
	}{
		{ada, true, true},
		{purging, true, false},
		{purging, false, true}, // retries begin no further purge
		{firn.EraseRequest{ID: first.ID, Subject: ada.Subject, Purge: true}, false, true},
	} {
		if err := s.BeginPurge(t.Context()); err != nil {
			t.Fatal(err)
		}
		confirm := func(context.Context, firn.Position, bool) (erasure.Purged, error) {
			return erasure.Purged{Nodes: members}, nil
		}
		if err := s.Confirm(t.Context(), members, confirm); err != nil {
			t.Fatal(err)
		}
		again := s.mustErase(c.r)
		if w, err := s.Work(t.Context(), members); err != nil || w.Unpurged.IsZero() == c.due || again.ID != first.ID || again.Purged() != c.purged {
			t.Errorf("%+v gives %+v, and leaves %+v, %v", c.r, again, w, err)
		}
	}
}

// The backup is from before the upcaster, and an earlier release has copied the record.
func TestARestoreKeepsThePrefixAndTheFollowedPaths(t *testing.T) {
	s, restored := newShop(t), newShop(t)
	for _, store := range []*shop{s, restored} {
		store.append("north-1", `{"customer":0,"name":"Ada"}`)
		store.append("south-1", `{"customer":0,"name":"Bo"}`)
	}
	s.define(replacing(`replace: {/fullName: ""}`) + `tags: [{type: Placed, key: customer, value: /customer}]
steps: [{type: Placed, from: 1, to: 2, rename: {/name: /fullName}}]`)
	e := s.mustErase(firn.EraseRequest{Subject: ada.Subject, Prefix: "north-"})
	if _, err := upcaster.ParsePersonal(e.Rules); err == nil {
		t.Error("an earlier release would erase by these rules in all streams")
	}
	e.Prefix = "south-"
	if _, err := restored.Again(t.Context(), e); !errors.Is(err, firn.ErrInvalid) {
		t.Errorf("with two prefixes: %v", err)
	}
	e.Prefix = ""
	if _, err := restored.Again(t.Context(), e); err != nil || restored.count("Ada") != 0 || restored.count("Bo") != 1 {
		t.Errorf("%v; Ada has %d events with her name, Bo %d", err, restored.count("Ada"), restored.count("Bo"))
	}
}
