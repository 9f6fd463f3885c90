//go:build integration

package erasure_test

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/firndb/firn"
	"github.com/firndb/firn/engine"
	"github.com/firndb/firn/engine/command"
	"github.com/firndb/firn/engine/enginetest"
	"github.com/firndb/firn/server/internal/erasure"
)

const rules = `upcaster: personal
tags: [{type: Placed, key: customer, value: /customer}]
personal: [{type: Placed, subject: customer, replace: {/name: ""}, tags: [mail]}]`

// shop is a store with an eraser. before is called ahead of each step, and may refuse it.
type shop struct {
	*enginetest.Store
	*erasure.Eraser
	t      *testing.T
	before func(command.Item) error
}

func newShop(t *testing.T) *shop { return newShopWith(t, enginetest.Options{}) }

func newShopWith(t *testing.T, o enginetest.Options) *shop {
	o.Settings = engine.Settings{LayerEvents: 100}
	s := &shop{Store: enginetest.Open(t, o), t: t}
	s.Apply(&command.Version{To: command.VersionNow})
	s.lead()
	return s
}

// lead starts a new eraser, as a new leader does.
func (s *shop) lead() {
	s.before = func(command.Item) error { return nil }
	s.Eraser = erasure.New(s.Store.Engine(), func(_ context.Context, item command.Item) error {
		if err := s.before(item); err != nil {
			return err
		}
		if r := s.Apply(item)[0]; r.Err != nil {
			return r.Err
		}
		return nil
	}, time.Now)
}

func (s *shop) define(source string) {
	body, _ := json.Marshal(map[string]string{"source": source})
	s.apply(&command.Define{ID: firn.NewID(), Class: command.ClassUpcaster, Name: []byte("personal"), Expect: firn.Any, Body: body})
	for _, d := range s.Store.Engine().TagRules().Derivations {
		s.apply(&command.Define{ID: firn.NewID(), Class: command.ClassTags, Name: []byte(d.Key), Expect: firn.Any, Body: d.Body()})
	}
}

func (s *shop) apply(item command.Item) {
	s.t.Helper()
	if r := s.Apply(item)[0]; r.Err != nil {
		s.t.Fatal(r.Err)
	}
}

// orders appends n orders of Ada, and as many of Bo.
func (s *shop) orders(n int) {
	for i := range n {
		for customer, name := range []string{"Ada", "Bo"} {
			draft := firn.Draft{Type: "Placed", Data: fmt.Appendf(nil, `{"customer":%d,"name":%q}`, customer, name)}
			if _, err := s.Append(s.t.Context(), firn.To(fmt.Sprint("order-", i%50), firn.Any, draft)); err != nil {
				s.t.Fatal(err)
			}
		}
	}
}

// count returns how many events have a name, hidden ones included.
func (s *shop) count(text string) (n int) {
	for r, err := range s.Store.Engine().RecordsWithHidden(s.t.Context(), firn.Query{All: true}) {
		if err != nil {
			s.t.Fatal(err)
		}
		n += strings.Count(string(r.Bytes), `"name":"`+text)
	}
	return n
}

func (s *shop) erase(r firn.EraseRequest) (e firn.Erasure, err error) {
	if r.ID.IsZero() {
		r.ID = firn.NewID()
	}
	id, repeated, err := s.Erase(s.t.Context(), "clerk", r)
	if err == nil {
		e, err = s.Find(s.t.Context(), id, []string{"n1", "n2"})
	}
	e.Repeated = repeated
	return e, err
}

var ada = firn.EraseRequest{Subject: "customer:0"}

func TestRefusalsChangeNothing(t *testing.T) {
	s := newShop(t)
	s.orders(2)
	refused := func(r firn.EraseRequest, kind firn.Kind, words string) {
		t.Helper()
		before, _ := s.Store.Engine().Head()
		_, err := s.erase(r)
		if after, _ := s.Store.Engine().Head(); !errors.Is(err, kind) || !strings.Contains(err.Error(), words) || after != before {
			t.Errorf("%+v: %v, and %d more events", r, err, after-before)
		}
	}
	refused(ada, firn.ErrInvalid, "no upcaster declares")
	s.define(rules)
	refused(firn.EraseRequest{Subject: "customer:9"}, firn.ErrNotFound, "check the subject")
	refused(firn.EraseRequest{Stream: "order-99"}, firn.ErrNotFound, "check the name")
	if _, err := s.Append(t.Context(), firn.To("call-1", firn.Any, firn.Draft{Type: "Called", Tags: []string{"customer:9"}})); err != nil {
		t.Fatal(err)
	}
	refused(firn.EraseRequest{Subject: "customer:9"}, firn.ErrInvalid, `"Called"`)

	if err := s.SaveSnapshot(t.Context(), firn.Snapshot{Stream: "order-0", Fold: "f", Revision: 1, State: []byte("Ada")}); err != nil {
		t.Fatal(err)
	}
	if _, err := s.Change(t.Context(), "order-0", firn.Any, firn.Truncate{Before: 2}); err != nil {
		t.Fatal(err)
	}
	refused(ada, firn.ErrConflict, "order-0")
	if e, err := s.erase(firn.EraseRequest{Subject: ada.Subject, Force: true}); err != nil || e.Events != 2 || s.count("Ada") > 0 {
		t.Errorf("forced: %+v, %v", e, err)
	}
}

func TestRepetitions(t *testing.T) {
	s := newShop(t)
	s.define(rules)
	s.orders(3)
	first, err := s.erase(ada)
	if err != nil || first.Repeated || first.Events != 3 || first.Actor != "clerk" {
		t.Fatalf("%+v, %v", first, err)
	}
	if again, err := s.erase(ada); err != nil || !again.Repeated || again.ID != first.ID {
		t.Errorf("with a new id: %+v, %v", again, err)
	}
	s.orders(1)
	if again, err := s.erase(firn.EraseRequest{ID: first.ID, Subject: ada.Subject}); err != nil || !again.Repeated || s.count("Ada") != 1 {
		t.Errorf("with the same id: %+v, %v", again, err)
	}
	if _, err := s.erase(firn.EraseRequest{ID: first.ID, Subject: "customer:1"}); !errors.Is(err, firn.ErrIDReused) {
		t.Errorf("the same id for another subject: %v", err)
	}
	if later, err := s.erase(ada); err != nil || later.Repeated || later.Events != 1 || s.count("Ada") > 0 {
		t.Errorf("after a later event: %+v, %v", later, err)
	}
}

// Whichever step a leader dies before, the next one finishes, and counts each event once. The rules
// are those of the request, although they were changed since.
func TestAnotherLeaderFinishes(t *testing.T) {
	for steps := 1; steps < 5; steps++ {
		s := newShop(t)
		s.define(rules)
		s.orders(600)
		left := steps
		s.before = func(command.Item) error {
			if left--; left < 0 {
				return firn.Errorf(firn.ErrNotLeader, "deposed")
			}
			return nil
		}
		if _, err := s.erase(ada); !errors.Is(err, firn.ErrNotLeader) {
			t.Fatalf("after %d steps: %v", steps, err)
		}
		s.define("upcaster: personal\ntags: [{type: Other, key: customer, value: /id}]")
		s.Restart()
		s.lead()
		if err := s.Finish(t.Context()); err != nil {
			t.Fatal(err)
		}
		all, err := s.All(t.Context(), nil)
		if err != nil || len(all) != 1 || all[0].Finished.IsZero() || all[0].Events != 600 || s.count("Ada") > 0 || s.count("Bo") != 600 {
			t.Errorf("after %d steps: %+v, %v, and %d events with the name", steps, all, err, s.count("Ada"))
		}
	}
}

func TestDefinitionDuringAnErasure(t *testing.T) {
	s := newShop(t)
	s.define(rules)
	s.orders(300)
	steps := 0
	s.before = func(command.Item) error {
		if steps++; steps == 1 || steps == 4 {
			s.define(rules + "\n# changed")
		}
		return nil
	}
	if e, err := s.erase(ada); err != nil || e.Events != 300 || s.count("Ada") > 0 {
		t.Errorf("%+v, %v", e, err)
	}
}

func TestConfirmations(t *testing.T) {
	s := newShop(t)
	s.define(rules)
	s.orders(2)
	members, expiry := []string{"n1", "n2"}, time.Unix(1e9, 0).UTC()
	purge := func(up ...string) {
		t.Helper()
		err := errors.Join(s.BeginPurge(t.Context()), s.Confirm(t.Context(), members, func(_ context.Context, _ firn.Position, first bool) (p erasure.Purged, _ error) {
			if p.Nodes = up; first {
				p.BackupsUntil = expiry
			}
			return p, nil
		}))
		if err != nil {
			t.Fatal(err)
		}
	}
	purged := func() (each []bool) {
		all, err := s.All(t.Context(), members)
		for _, e := range all {
			each = append(each, e.Purged())
		}
		if err != nil || !all[0].BackupsUntil.Equal(expiry) {
			t.Fatalf("%+v, %v", all, err)
		}
		return each
	}
	if _, err := s.erase(ada); err != nil {
		t.Fatal(err)
	}
	purge("n1")
	if w, err := s.Work(t.Context(), members); err != nil || !slices.Equal(w.Unconfirmed, []string{"n2"}) || !slices.Equal(purged(), []bool{false}) {
		t.Errorf("with a node down: %+v, %v", w, err)
	}
	purge("n1", "n2")
	if _, err := s.erase(firn.EraseRequest{Stream: "order-1"}); err != nil {
		t.Fatal(err)
	}
	if w, err := s.Work(t.Context(), members); err != nil || w.Unpurged.IsZero() || !slices.Equal(purged(), []bool{true, false}) {
		t.Errorf("an earlier purge counts for a later erasure: %+v, %v", w, err)
	}
}

func TestReasonsStopAnErasureAtVersion7(t *testing.T) {
	s := &shop{Store: enginetest.Open(t, enginetest.Options{}), t: t}
	s.Apply(&command.Version{To: command.Version7})
	s.lead()
	s.define(rules)
	s.orders(1)
	s.apply(&command.Define{ID: firn.NewID(), Class: command.ClassGroup, Name: []byte("mail"), Expect: firn.Any, Body: []byte("{}")})
	paid, err := s.Append(t.Context(), firn.To("order-0", firn.Any, firn.Draft{Type: "Paid"}))
	if err != nil {
		t.Fatal(err)
	}
	progress, _ := s.Store.Engine().GroupProgress("mail")
	step := command.Settle{Group: []byte("mail"), Created: progress.Created, Step: 1, Through: paid.Position}
	step.Added = []command.Aside{{State: command.AsideParked, Position: paid.Position, Stream: []byte("order-0"), Revision: 2, Attempts: 1, Reason: []byte("no address for Ada")}}
	step.Counts.Parked = 1
	s.apply(&step)
	if _, err := s.erase(ada); !errors.Is(err, firn.ErrIncomplete) || !strings.Contains(err.Error(), "--hold-version") || s.count("Ada") != 1 {
		t.Fatalf("at version 7: %v", err)
	}
	s.apply(&command.Version{To: command.VersionErasedReasons})
	e, err := s.erase(ada)
	parked, readErr := s.Store.Engine().Asides("mail", command.AsideParked, nil, 1)
	if err != nil || e.Err() != nil || readErr != nil || len(parked.Asides) != 1 || len(parked.Asides[0].Reason) > 0 {
		t.Errorf("the erasure is %+v, %v, and leaves %+v, %v", e, err, parked, readErr)
	}
}
