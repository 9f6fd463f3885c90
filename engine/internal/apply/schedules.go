package apply

import (
	"github.com/firndb/firn"
	"github.com/firndb/firn/engine/command"
	"github.com/firndb/firn/engine/internal/lookup"
	"github.com/firndb/firn/engine/internal/schedules"
)

// applySchedules applies an item that concerns schedules. own is as in append.
func (a *Applier) applySchedules(micros int64, own []int64, actor []byte, item command.Item) (command.Result, error) {
	if err := a.needVersion3("a schedule"); err != nil {
		return command.Result{}, err
	}
	if err := checkActor(actor); err != nil {
		return command.Result{}, err
	}
	if own != nil {
		return command.Result{}, firn.Errorf(firn.ErrInvalid, "an append with an explicit time cannot change schedules; change them in a separate append")
	}
	_, a.firing = item.(*command.Fire)
	defer func() { a.firing = false }()
	done, err := a.schedules.Apply(scheduleLog{a, micros}, a.batch, item)
	return command.Result{Appended: done}, err
}

// beginReview has the conditions of all open schedules evaluated; see package schedules.
func (a *Applier) beginReview(micros int64, scavenge firn.Position) error {
	if a.version < command.VersionDeadlines {
		return nil
	}
	return a.schedules.BeginReview(scheduleLog{a, micros}, a.batch, scavenge)
}

// reviewRevealed begins a review if the last item may have made old events match or
// visible, since they could be hidden again before a schedule fires.
func (a *Applier) reviewRevealed(micros int64) error {
	if !a.revealed {
		return nil
	}
	a.revealed = false
	return a.beginReview(micros, a.scavengedAt())
}

// reviewBeforeRules is called before other rules for types and tags come into force.
func (a *Applier) reviewBeforeRules(micros int64, next *lookup.Definitions) error {
	if a.version < command.VersionDeadlines {
		return nil
	}
	before, after := a.definitions.Rules(), next.Rules()
	a.revealed = !after.KeptBy(before)
	if before.KeptBy(after) {
		return nil
	}
	a.onlyMatchesFound = true
	defer func() { a.onlyMatchesFound = false }()
	return a.schedules.ReviewAtOnce(scheduleLog{a, micros}, a.batch, func(c *firn.Condition) bool {
		return before.Concern(c.FailIfEventsMatch) || after.Concern(c.FailIfEventsMatch)
	})
}

func (a *Applier) scavengedAt() firn.Position {
	return (&lookup.State{Scavenges: a.scavenges}).ScavengedAt()
}

// scheduleLog is the [schedules.Log] of an item whose events get the time micros.
type scheduleLog struct {
	a      *Applier
	micros int64
}

func (l scheduleLog) Head() firn.Position      { return l.a.progress.Head }
func (l scheduleLog) Clock() int64             { return l.a.proposed }
func (l scheduleLog) Time() int64              { return l.micros }
func (l scheduleLog) Version() uint64          { return l.a.version }
func (l scheduleLog) Scavenged() firn.Position { return l.a.scavengedAt() }
func (l scheduleLog) Defined() uint64          { return schedules.Fingerprint(l.a.definitions) }

func (l scheduleLog) BeginFiring(i int) { l.a.checking.current = i }

func (l scheduleLog) Check(item *command.Append) error {
	_, item = l.a.takeConditions(nil, item)
	return l.a.check(item)
}

func (l scheduleLog) CheckCondition(c *firn.Condition) error {
	if err := c.CheckAfter(l.Head(), l.a.identity.History); err != nil {
		return err
	}
	if _, err := l.a.definitions.Rules().Compile(c.FailIfEventsMatch); err != nil {
		return err
	}
	cond := lookup.ScheduleCondition(l.a.definitions.Rules(), c)
	_, err := l.a.archivedMatch(&cond, l.micros) // while the item can still be refused
	return err
}

// changed returns the state of a stream, or nil if its life has never changed.
func (l scheduleLog) changed(stream string) (*streamState, error) {
	if l.a.progress.Totals.Changes == 0 {
		return nil, nil
	}
	s, err := l.a.peek(stream)
	if err != nil || s.life == nil {
		return nil, err
	}
	return s, nil
}

func (l scheduleLog) CheckOpen(stream string) error {
	s, err := l.changed(stream)
	if s != nil && s.tombstoned() {
		return lookup.TombstonedError(stream, s.life.Tombstoned)
	}
	return err
}

func (l scheduleLog) DeletedAt(stream string) (firn.Position, error) {
	s, err := l.changed(stream)
	if s == nil {
		return 0, err
	}
	if s.tombstoned() && s.next > s.life.Deleted {
		return s.life.Tombstoned, nil
	}
	return s.life.DeletedAt, nil
}

func (l scheduleLog) EndedSince(stream string, p firn.Position) (bool, error) {
	s, err := l.changed(stream)
	return s != nil && (s.tombstoned() || s.life.DeletedAt > p), err
}

func (l scheduleLog) MayBeErased(stream string) (bool, error) {
	if s, err := l.changed(stream); err != nil || s != nil && s.tombstoned() {
		return true, err
	}
	gone, err := l.a.gone(stream)
	return gone > 0, err
}

func (l scheduleLog) FirstVisibleMatch(c *firn.Condition) (firn.Position, error) {
	return l.firstMatch(lookup.ScheduleCondition(l.a.definitions.Rules(), c))
}

func (l scheduleLog) FirstAppendedMatch(c *firn.Condition, after firn.Position) (firn.Position, error) {
	return l.firstMatch(lookup.ScheduleConditionAfter(l.a.definitions.Rules(), c, after))
}

func (l scheduleLog) FirstMatchAmong(c *firn.Condition, appended []command.Write) firn.Position {
	if len(appended) == 0 {
		return 0
	}
	query, drafts := l.a.definitions.Rules().CompileInForce(c.FailIfEventsMatch), l.a.drafts
	for _, w := range appended {
		stream := string(w.Stream)
		for range w.Records {
			if c.Covers(stream) && query.Matches(stream, &drafts[0].Draft) {
				return l.Head() - firn.Position(len(drafts)-1)
			}
			drafts = drafts[1:]
		}
	}
	return 0
}

func (l scheduleLog) HasPassed(stream []byte, expect firn.Expectation) (bool, error) {
	if expect == firn.Any || expect == firn.Exists {
		return false, nil
	}
	s, err := l.a.peek(string(stream))
	if err != nil {
		return false, err
	}
	if revision, exact := expect.Exact(); exact {
		return s.next > uint64(revision)+1, nil
	}
	return !s.tombstoned() && s.meets(expect) != nil, nil
}

func (l scheduleLog) firstMatch(cond lookup.Condition) (firn.Position, error) {
	found, err := l.a.firstMatch(cond, l.micros)
	if found == nil {
		return 0, err
	}
	return found.Position, err
}

func (l scheduleLog) Append(item *command.Append, accepted func() error) (firn.Appended, error) {
	result, err := l.a.appendEvents(l.micros, nil, item, accepted)
	return result.Appended, err
}

func (l scheduleLog) Record(actor []byte, own firn.Draft) error {
	system, err := l.a.state([]byte(firn.SchedulesStream))
	if err != nil {
		return err
	}
	return l.a.systemEvent(system, l.micros, actor, own)
}
