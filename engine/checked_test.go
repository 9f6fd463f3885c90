//go:build integration

package engine_test

import (
	"fmt"
	"strings"
	"testing"
	"time"

	"github.com/firndb/firn"
	"github.com/firndb/firn/engine"
	"github.com/firndb/firn/engine/command"
	"github.com/firndb/firn/engine/enginetest"
	"github.com/firndb/firn/engine/record"
)

// constrained is a store whose category "account" has constraints. The tests play its leader.
type constrained struct {
	*enginetest.Store
	t *testing.T
}

func newConstrained(t *testing.T) constrained {
	t.Parallel()
	s := constrained{enginetest.Open(t, enginetest.Options{}), t}
	s.Apply(&command.Version{To: command.VersionNow}, constrainedFold())
	return s
}

func constrainedFold() *command.Define {
	return &command.Define{ID: firn.NewID(), Class: command.ClassFold, Name: []byte("account"), Body: []byte(`{"category":"account","constrained":true}`)}
}

func accountWrite() command.Write {
	draft := record.AppendDraft(nil, &firn.Draft{ID: firn.NewID(), Type: "Booked"})
	return command.Write{Stream: []byte("account-1"), Records: [][]byte{draft}}
}

// checked returns an append to account-1 that is accepted for a base.
func (s constrained) checked(ticket uint64, base command.Base) *command.Checked {
	_, defined := s.Engine().Protections()
	return &command.Checked{
		Item: &command.Append{Writes: []command.Write{accountWrite()}}, Defined: defined,
		Verdicts: []command.Verdict{{Ticket: ticket, Bases: []command.Base{base}}},
	}
}

func (s constrained) want(results []command.Result, want ...string) {
	s.t.Helper()
	var got []string
	for _, r := range results {
		switch {
		case r.Err == nil && r.Appended.Repeated:
			got = append(got, "repeated")
		case r.Err == nil:
			got = append(got, "ok")
		case command.IsUnchecked(r.Err):
			got = append(got, "again")
		default:
			s.t.Log(r.Err)
			got = append(got, r.Err.Kind.String())
		}
	}
	if fmt.Sprint(got) != fmt.Sprint(want) {
		s.t.Errorf("verdicts: the results are %v, want %v", got, want)
	}
}

// TestVerdictNeedsTheAppendItWasMadeAfter: a new leader proposes a credit and a debit, and the old
// leader's debit lands first. The revision fits the new debit, but the credit was not stored.
func TestVerdictNeedsTheAppendItWasMadeAfter(t *testing.T) {
	s := newConstrained(t)
	s.want(s.Apply(s.checked(7, command.Base{})), "ok")
	results := s.Apply(s.checked(1, command.Base{}), s.checked(2, command.Base{Next: 1, After: 1}))
	s.want(results, "again", "again")
	if moved := fmt.Sprint(results[0].Outcomes[0].Moved, results[1].Outcomes[0].Moved); moved != "[0] []" {
		t.Errorf("the committed bases that have moved are %s", moved)
	}
	s.want(s.Apply(s.checked(3, command.Base{Next: 1}), s.checked(4, command.Base{Next: 2, After: 3})), "ok", "ok")

	// Tickets end with their entry, however entries are grouped.
	s.want(s.ApplyEach(s.checked(5, command.Base{Next: 3}), s.checked(6, command.Base{Next: 4, After: 5})), "ok", "again")
}

func TestVerdictEndsWithItsDefinitionsAndLife(t *testing.T) {
	s := newConstrained(t)
	s.want(s.Apply(&command.Append{Writes: []command.Write{accountWrite()}}), "again")
	s.want(s.Apply(constrainedFold(), s.checked(1, command.Base{})), "ok", "again")
	s.want(s.Apply(s.checked(2, command.Base{})), "ok")
	results := s.Apply(&command.Change{ID: firn.NewID(), Stream: []byte("account-1"), Life: firn.Delete{}}, s.checked(3, command.Base{Next: 1}))
	s.want(results, "ok", "again")
	s.want(s.Apply(s.checked(4, command.Base{Next: 1, Life: results[0].Appended.Position})), "ok")

	withoutBase := s.checked(5, command.Base{})
	withoutBase.Verdicts[0].Bases = nil
	s.want(s.Apply(withoutBase), "invalid")
}

// TestVerdictOnUniqueValuesEndsWithItsTerm: the bases do not show what another leader has given to
// other streams. The store applies all entries in term 1.
func TestVerdictOnUniqueValuesEndsWithItsTerm(t *testing.T) {
	s := newConstrained(t)
	inTerm := func(term uint64, refusal *firn.Error) *command.Checked {
		item := s.checked(1, command.Base{})
		item.Term, item.Verdicts[0].Refusal = term, refusal
		return item
	}
	taken := firn.Errorf(firn.ErrInvalid, "taken")
	s.want(s.ApplyEach(inTerm(2, nil), inTerm(2, taken)), "again", "again")
	stored := inTerm(1, nil)
	s.want(s.ApplyEach(inTerm(1, taken), stored), "invalid", "ok")

	stored.Term = 2
	s.want(s.Apply(stored), "repeated")
}

func TestRefusalComesAfterRepetitionAndConflict(t *testing.T) {
	s := newConstrained(t)
	refused := func(item *command.Checked, kind firn.Kind) *command.Checked {
		item.Verdicts[0].Refusal = firn.Errorf(kind, "no")
		return item
	}
	first := s.checked(1, command.Base{})
	s.want(s.Apply(first), "ok")
	conflicting := refused(s.checked(2, command.Base{Next: 1}), firn.ErrInvalid)
	command.WritesOf(conflicting)[0].Expect = firn.None
	s.want(s.Apply(
		refused(first, firn.ErrInvalid), conflicting,
		refused(s.checked(3, command.Base{}), firn.ErrInvalid),
		refused(s.checked(4, command.Base{Next: 1}), firn.ErrInvalid),
		refused(s.checked(5, command.Base{Next: 1}), firn.ErrDamaged),
	), "repeated", "conflict", "again", "invalid", "invalid")
}

func TestFiringNeedsAVerdictOnItsWrites(t *testing.T) {
	s := newConstrained(t)
	for _, key := range []string{"first", "second"} {
		writes, err := command.EncodeWrites(t.Context(), []firn.Write{firn.ScheduleAt(key, time.Unix(1, 0), firn.To("account-1", firn.Any, firn.Draft{Type: "Booked"}))})
		if err != nil {
			t.Fatal(err)
		}
		s.want(s.Apply(&command.Append{Writes: writes}), "ok")
	}
	fire, err := enginetest.Due(s.Engine(), time.Now(), func(*engine.DueSchedule) *firn.Error { return nil })
	if err != nil || len(fire.Firings) != 2 {
		t.Fatal(fire, err)
	}
	_, defined := s.Engine().Protections()
	checked := func(erasures, firstNext uint64) *command.Checked {
		return &command.Checked{Item: fire, Defined: defined, Erasures: erasures, Verdicts: []command.Verdict{
			{Ticket: 1, Bases: []command.Base{{Next: firstNext}}, Refusal: firn.Errorf(firn.ErrInvalid, "the leader's text")},
			{Ticket: 2, Bases: []command.Base{{}}},
		}}
	}
	for what, item := range map[string]command.Item{"no verdict": fire, "another erasure": checked(1, 0), "an outdated first one": checked(0, 9)} {
		if ended := s.Apply(item)[0].Appended.Schedules; len(ended) > 0 {
			t.Errorf("with %s, these have ended: %+v", what, ended)
		}
	}
	ended := s.Apply(checked(0, 0))[0].Appended.Schedules
	if len(ended) != 2 || ended[0].State != firn.ScheduleFailed || ended[1].State != firn.ScheduleFired {
		t.Fatalf("these have ended: %+v", ended)
	}
	if info, err := s.Engine().Schedule(engine.ScheduleCaller{}, "first"); err != nil || !strings.Contains(info.Reason.Message, "the leader's text") {
		t.Errorf("the failed schedule is %+v, %v", info, err)
	}
}
