package apply

import (
	"github.com/firndb/firn"
	"github.com/firndb/firn/engine/command"
	"github.com/firndb/firn/internal/testing/planted"
)

// checking is the state of the current [command.Checked].
type checking struct {
	item     *command.Checked // nil: the current item has no verdicts
	outcomes []command.Outcome
	current  int // the verdict of the append or firing that is being applied
}

// checked applies an item with its verdicts.
func (a *Applier) checked(micros int64, item *command.Checked) (command.Result, error) {
	verdicts := 1
	fire, isFire := command.Unwrap(item).(*command.Fire)
	if isFire {
		verdicts = len(fire.Firings)
	}
	isTooEarly := a.version < command.VersionConstraints || item.Term > 0 && a.version < command.VersionInvariants
	if isTooEarly || len(item.Verdicts) != verdicts {
		return command.Result{}, errVerdictsMisfit()
	}
	if isFire { // an erasure replaces the writes of schedules
		if erasures, err := a.state([]byte(firn.ErasuresStream)); err != nil || erasures.next != item.Erasures {
			return command.Result{}, err
		}
	}
	a.checking = checking{item: item, outcomes: make([]command.Outcome, verdicts)}
	defer func() { a.checking = checking{} }()
	result, err := a.resultOf(micros, item.Item)
	result.Outcomes = a.checking.outcomes
	return result, err
}

func errVerdictsMisfit() error {
	return firn.Errorf(firn.ErrInvalid, "the verdicts on constraints do not fit their append or the cluster's version; nothing was stored, report this as a bug")
}

// isConstrained reports whether a stream's category has constraints.
func (a *Applier) isConstrained(s *streamState) bool {
	return a.definitions.Protections().Constrains(s.name)
}

// lacksVerdict reports whether the current append needs a verdict, and has none that was made for
// the events that its streams have now.
func (a *Applier) lacksVerdict(item *command.Append) (bool, error) {
	c := &a.checking
	if c.item != nil && c.item.Defined != a.definitions.StatesAt && !planted.Is(planted.VerdictOutlivesFold) {
		return true, nil
	}
	if c.item != nil && c.item.Term > 0 && c.item.Term != a.term { // another leader may have given the values away
		return true, nil
	}
	outdated, n := false, 0
	for i, s := range a.writes {
		if len(item.Writes[i].Records) == 0 || !a.isConstrained(s) {
			continue
		}
		if c.item == nil {
			return true, nil
		}
		bases := c.item.Verdicts[c.current].Bases
		if n == len(bases) {
			return false, errVerdictsMisfit()
		}
		refusalCounts := planted.Is(planted.OutdatedRefusalCounts) && !a.firing && c.item.Verdicts[c.current].Refusal != nil
		if !a.hasBase(s, bases[n]) && !refusalCounts && !planted.Is(planted.BaseIgnored) {
			if outdated = true; bases[n].After == 0 {
				c.outcomes[c.current].Moved = append(c.outcomes[c.current].Moved, n)
			}
		}
		n++
	}
	return outdated, nil
}

func (a *Applier) hasBase(s *streamState, b command.Base) bool {
	life := firn.Position(0)
	if s.life != nil {
		life = s.life.Position
	}
	followsTicket := b.After == 0 || a.tickets[s] == b.After || planted.Is(planted.RevisionsAloneChecked)
	return s.next == b.Next && life == b.Life && followsTicket
}

// askAgain returns the result of an append that lacks a verdict.
func (a *Applier) askAgain() error {
	if c := &a.checking; c.item != nil {
		c.outcomes[c.current].Outdated = true
	}
	return command.ErrUnchecked
}

// verdict returns the leader's refusal of the current append, or nil.
func (a *Applier) verdict() error {
	c := &a.checking
	if c.item == nil || c.item.Verdicts[c.current].Refusal == nil {
		return nil
	}
	refusal := *c.item.Verdicts[c.current].Refusal
	if refusal.Kind != firn.ErrProgram { // other kinds would skip a schedule, or stop the node
		refusal.Kind = firn.ErrInvalid
	}
	c.outcomes[c.current].Refused = true
	return command.RefusedByLeader{Refusal: &refusal}
}

// noteStored lets later appends of the entry build on the current one.
func (a *Applier) noteStored(item *command.Append) {
	c := &a.checking
	if c.item == nil {
		return
	}
	c.outcomes[c.current].Stored = true
	if a.tickets == nil {
		a.tickets = map[*streamState]uint64{}
	}
	for i, s := range a.writes {
		if len(item.Writes[i].Records) > 0 {
			a.tickets[s] = c.item.Verdicts[c.current].Ticket
		}
	}
}
