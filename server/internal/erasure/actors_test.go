//go:build integration

package erasure_test

import (
	"context"
	"fmt"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/firndb/firn"
	"github.com/firndb/firn/engine"
	"github.com/firndb/firn/engine/command"
)

const (
	valueInActor   = "value_in_actor Placed actor"
	addressInActor = "address_in_actor Placed actor"
)

var wholeStreams = []firn.EraseRequest{{Stream: "order-acme-1"}, {StreamPrefixes: &[]string{"order-acme-"}}}

func (s *shop) writeAs(actor string, writes ...firn.Write) {
	s.t.Helper()
	encoded, err := command.EncodeWrites(s.t.Context(), writes)
	if err != nil {
		s.t.Fatal(err)
	}
	s.apply(&command.Append{Actor: []byte(actor), Writes: encoded})
}

func (s *shop) deleteAs(actor, stream string) {
	s.t.Helper()
	steps := []command.Step{{ID: firn.NewID(), Life: firn.Delete{}}}
	s.apply(&command.ChangeAll{Actor: []byte(actor), Stream: []byte(stream), Unchanged: firn.Any, Steps: steps})
}

func (s *shop) scavengeAndSweep() {
	s.t.Helper()
	s.apply(&command.Scavenge{ID: firn.NewID()})
	if _, err := s.Store.Engine().Sweep(s.t.Context(), func(context.Context, engine.Swept, uint64) error { return nil }); err != nil {
		s.t.Fatal(err)
	}
}

func (s *shop) wantRemedy(findings []firn.ErasureFinding, parts ...string) {
	s.t.Helper()
	for _, f := range findings {
		for _, part := range parts {
			if !strings.Contains(f.Detail, part) {
				s.t.Errorf("the remedy lacks %q: %v", part, f)
			}
		}
	}
}

func adasOrder(name string) firn.Write {
	return firn.To("order-acme-1", firn.Any, firn.Draft{Type: "Placed", Data: fmt.Appendf(nil, `{"name":%q}`, name), Tags: []string{ada.Subject}})
}

// wantLastingFindings checks a dry run, the erasure and two repetitions, and returns their findings.
func (s *shop) wantLastingFindings(r firn.EraseRequest, want ...string) []firn.ErasureFinding {
	s.t.Helper()
	plan, err := s.Plan(s.t.Context(), r)
	if err != nil {
		s.t.Fatal(err)
	}
	s.wantFindings(plan, want...)
	for i := range 3 {
		if got := s.mustErase(r).Findings; !slices.EqualFunc(got, plan.Findings, firn.ErasureFinding.Equal) {
			s.t.Errorf("request %d finds %v, and the dry run %v", i, got, plan.Findings)
		}
	}
	for e, err := range s.Read(s.t.Context(), firn.Query{Stream: firn.ErasuresStream}) {
		if text := strings.ToLower(string(e.Data)); err != nil || strings.Contains(text, "vale") || strings.Contains(text, "example") {
			s.t.Errorf("the record has %s, %v", e.Data, err)
		}
	}
	return plan.Findings
}

func TestFindingsInActors(t *testing.T) {
	for name, c := range map[string]struct {
		value, actor string
		want         []string
	}{
		"another case":             {"Ada.Vale@example.com", "customer::ada.vale@EXAMPLE.com", []string{valueInActor}},
		"a part":                   {"Vale", "customer:acme:samlp|corp:ada.vale", []string{valueInActor}},
		"encoded by Firn":          {"corp/vale%41", "customer::corp%2Fvale%2541", []string{valueInActor}},
		"encoded by the provider":  {"Ada Vale", "customer::%25|ada%2520vale%25", []string{valueInActor}},
		"an address":               {"A. V.", "customer::vale@example.com", []string{addressInActor}},
		"an encoded address":       {"A. V.", "customer::vale%2540example.com", []string{addressInActor}},
		"an opaque id":             {"Ada", "customer::00u1ada7Xk", nil},
		"a short number in a UUID": {"4111", "customer::5c1d07e2-90ab-4111-8e55-0c6b1f3a9d42", nil},
		"a service":                {"Ada", "worker::Xk3f9@clients", nil},
		"a user's name":            {"Ada", "ada", nil},
		"a user and a tenant":      {"Ada", "ada:ada:", nil},
	} {
		t.Run(name, func(t *testing.T) {
			for _, w := range []firn.Write{adasOrder(c.value), firn.ScheduleIn("later", time.Hour, adasOrder(c.value))} {
				s := newShop(t)
				s.define(nameRule)
				s.writeAs(c.actor, w)
				s.writeAs("customer::bo@example.com", firn.To("order-acme-1", firn.Any, placed(`{"name":"Bo"}`)))
				s.wantLastingFindings(ada, c.want...)
			}
		})
	}
}

func TestARepetitionTellsActorsApartBeyondTheListedPositions(t *testing.T) {
	s := newShop(t)
	s.define(nameRule)
	for range 12 {
		for _, actor := range []string{"customer::vale", "staff::bo@example.com", "worker::00u1"} {
			s.writeAs(actor, adasOrder("Vale"))
		}
	}
	for _, f := range s.wantLastingFindings(ada, valueInActor, addressInActor) {
		if f.Events != 12 {
			t.Errorf("want 12 events: %v", f)
		}
	}
}

func TestAValueInAnActorOutlastsTheErasureOfItsStream(t *testing.T) {
	s := newShop(t)
	s.define(nameRule)
	s.writeAs("customer::vale", adasOrder("Vale"))
	s.mustErase(ada)
	s.mustErase(firn.EraseRequest{Stream: "order-acme-1"})
	s.wantLastingFindings(ada, valueInActor)
}

func TestAddressesInTheActorsOfWholeStreams(t *testing.T) {
	for _, r := range wholeStreams {
		s := newShop(t)
		r.Force = true // the schedule also has another stream's event
		other := firn.To("order-beta-1", firn.Any, placed(`{}`))
		s.writeAs("customer::vale@example.com", adasOrder("Ada"), other, firn.ScheduleIn("later", time.Hour, adasOrder("Ada"), other, unlessTagged("paid:1")))
		s.writeAs("customer::00u1", adasOrder("Ada"))
		for _, f := range s.wantLastingFindings(r, addressInActor) {
			if f.Events != 2 || len(f.Positions) != 1 {
				t.Errorf("%s: want a stored and a scheduled event: %v", r.Target(), f)
			}
		}
	}
}

func TestAUserThatIsNamedByAnAddress(t *testing.T) {
	s := newShop(t)
	s.define(nameRule)
	s.writeAs("vale@example.com", adasOrder("Vale@example.com"))
	s.writeAs("clerk@example.com", adasOrder("Ada"))
	for _, f := range s.wantLastingFindings(ada, valueInActor) {
		if !strings.Contains(f.Detail, "a user whose name") {
			t.Errorf("the issuers file is no remedy here: %v", f)
		}
	}
}

func TestAScavengeRemovesTheActorsOfErasedStreams(t *testing.T) {
	for _, r := range wholeStreams {
		s := newShop(t)
		s.writeAs("customer::vale@example.com", adasOrder("Ada"))
		s.wantRemedy(s.wantLastingFindings(r, addressInActor), "firn scavenge --purge", "$schedules", "allow-email")
		s.scavengeAndSweep()
		s.wantLastingFindings(r)
	}
}

func TestActorsInLifecyclesOutlastAScavenge(t *testing.T) {
	for _, r := range append([]firn.EraseRequest{ada, {Subject: ada.Subject, Prefix: "order-acme-"}}, wholeStreams...) {
		s := newShop(t)
		s.define(nameRule)
		s.writeAs("worker", adasOrder("Vale"), firn.To("order-beta-1", firn.Any, placed(`{}`)))
		s.deleteAs("customer::vale@example.com", "order-acme-1")
		s.deleteAs("customer::bo@example.com", "order-beta-1")
		want := "address_in_actor $deleted actor"
		if r.Subject != "" {
			want = "value_in_actor $deleted actor"
		}
		s.wantRemedy(s.wantLastingFindings(r, want), "nothing removes")
		s.scavengeAndSweep()
		for _, f := range s.wantLastingFindings(r, want) {
			if f.Events != 1 {
				t.Errorf("%s: want 1 event: %v", r.Target(), f)
			}
		}
	}
}

func TestTheTombstoneHasTheActorOfTheRequest(t *testing.T) {
	for _, r := range wholeStreams {
		s := newShop(t)
		s.writeAs("worker", adasOrder("Ada"))
		r.ID = firn.NewID()
		if _, _, err := s.Eraser.Erase(t.Context(), "customer::vale@example.com", r); err != nil {
			t.Fatal(err)
		}
		e, err := s.Find(t.Context(), r.ID, nil)
		if err != nil {
			t.Fatal(err)
		}
		s.wantFindings(e, "address_in_actor $erased actor", "address_in_actor $tombstoned actor")
	}
}

func TestAReplacedIDInAnActor(t *testing.T) {
	s := newShop(t)
	s.define(nameRule)
	s.writeAs("customer::00u1ada7Xk", adasOrder("00u1ada7Xk"))
	s.wantRemedy(s.wantLastingFindings(ada, valueInActor), "a claim whose value no rule replaces")
}
