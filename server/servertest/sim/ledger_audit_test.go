//go:build integration

package sim

import (
	"bytes"
	"encoding/json"
	"errors"
	"fmt"
	"regexp"
	"slices"
	"sort"
	"strconv"
	"strings"

	"github.com/anishathalye/porcupine"

	"github.com/firndb/firn"
	"github.com/firndb/firn/internal/testing/check"
)

// The checks of a ledger, beside those of package check.
const (
	overdrawn  = "overdrawn"  // no event breaks the constraint that is in force at its position
	money      = "money"      // no append changes the total of the conserved quantity, and each hold is released once
	duplicated = "duplicated" // no append gives a stream a unique value that another holds
	deadline   = "deadline"   // a schedule ends once, and fails only if a constraint refuses it
	unexpected = "unexpected" // a call gets no final error but a conflict or a constraint's refusal
)

func broken(name, format string, args ...any) error {
	return &check.Fault{Check: name, Text: fmt.Sprintf(format, args...)}
}

// auditor replays a log in steps. A step is an append, a delete, a change of the terms, or the end of a schedule.
type auditor struct {
	*bank
	byID      map[firn.ID]*booking // by the id of the first draft
	schedules map[string]*booking  // that sets it, by key

	books    books
	steps    []ledgerStep
	storedAt map[*booking]int // the step
	endedAt  map[string]int   // the step, by a schedule's key
	freed    string           // by the last delete, unless it was claimed since
}

type ledgerStep struct {
	before           books
	position         firn.Position // of its last event
	called, answered int64         // between which it has happened, by bank.clock
}

// audit returns the first fault that it finds. It is called when the bubble is over.
func (b *bank) audit(log []firn.Event) error {
	a := &auditor{bank: b, byID: map[firn.ID]*booking{}, schedules: map[string]*booking{}, storedAt: map[*booking]int{}, endedAt: map[string]int{}}
	for _, booked := range b.bookings {
		a.byID[booked.writes[0].Drafts[0].ID] = booked
		if op := booked.schedule(); op != nil && op.Action == firn.ScheduleSet {
			a.schedules[op.Key] = booked
		}
	}
	for len(log) > 0 {
		n := 1 + slices.IndexFunc(log, func(e firn.Event) bool { return e.AppendEnd() })
		if n == 0 {
			return broken(check.Torn, "the append at position %d has no end", log[0].Position)
		}
		if err := a.replay(log[:n]); err != nil {
			return err
		}
		log = log[n:]
	}
	for key, set := range a.schedules {
		_, wasSet := a.storedAt[set]
		if _, ended := a.endedAt[key]; ended != wasSet {
			return broken(deadline, "%s is stored: %t, and its schedule has ended: %t", describeWrites(set.writes), wasSet, ended)
		}
	}
	if a.books.held != [ledgerAccounts]int{} {
		return broken(money, "all holds have ended, and the accounts hold %v", a.books.held)
	}
	for _, booked := range b.bookings {
		if err := a.checkAnswers(booked); err != nil {
			return err
		}
	}
	return a.checkLinearizable()
}

// schedule returns the booking's operation on a schedule, or nil.
func (b *booking) schedule() *firn.ScheduleOp { return b.writes[len(b.writes)-1].Schedule }

func (a *auditor) addStep(last *firn.Event, called, answered int64) {
	a.steps = append(a.steps, ledgerStep{before: a.books, position: last.Position, called: called, answered: answered})
}

// replay takes the events of one append.
func (a *auditor) replay(events []firn.Event) error {
	first := &events[0]
	switch {
	case first.Stream == firn.DefinitionsStream:
		a.replayDefinitions(events)
	case first.Type == firn.TypeScheduleFailed || first.Type == firn.TypeScheduleSkipped:
		return a.replayUnfired(first)
	case first.Type == firn.TypeDeleted:
		return a.replayDeletion(first)
	case firn.IsSystem(first.Stream):
	case a.byID[first.ID] != nil:
		return a.replayBooking(a.byID[first.ID], events)
	case a.schedules[first.CausationID] != nil:
		return a.replayFiring(a.schedules[first.CausationID], events)
	default:
		return broken(check.Unasked, "nobody has appended %+v", first)
	}
	return nil
}

var changeNumber = regexp.MustCompile(`# change (\d+) of (\w+)`)

func (a *auditor) replayDefinitions(events []firn.Event) {
	for i := range events {
		e := &events[i]
		match := changeNumber.FindSubmatch(e.Data)
		if match == nil {
			continue
		}
		number, _ := strconv.Atoi(string(match[1]))
		change, part := a.changes[number], string(match[2])
		next := a.books.terms.with(part, change.terms)
		if number > 0 && next != a.books.terms {
			a.occurred(part + " changed")
		}
		if n := len(a.steps); n == 0 || a.steps[n-1].called != change.called { // a deployment is one step
			a.addStep(e, change.called, change.answered)
		}
		a.books.terms = next
	}
}

func (a *auditor) replayDeletion(e *firn.Event) error {
	d, ok := a.deletions[e.ID]
	if !ok {
		return broken(check.Unasked, "nobody has asked for %+v", e)
	}
	a.addStep(e, d.called, d.answered)
	stream := strings.TrimPrefix(e.Stream, firn.LifeStream(""))
	a.freed = a.books.value(stream)
	*a.books.names.of(stream) = ""
	return nil
}

func (a *auditor) replayBooking(b *booking, events []firn.Event) error {
	last := &events[len(events)-1]
	if _, ok := a.storedAt[b]; ok {
		return broken(check.Once, "%s is stored again at position %d", describeWrites(b.writes), last.Position)
	}
	called, answered := int64(never), int64(never)
	for _, try := range b.attempts {
		if check.OutcomeOf(try.err) != check.NotDone {
			called = min(called, try.called)
		}
		if try.err == nil {
			answered = min(answered, try.answered)
		}
	}
	if called == never {
		return broken(check.Refused, "every attempt of %s has failed for certain, and it is at position %d", describeWrites(b.writes), last.Position)
	}
	a.storedAt[b] = len(a.steps)
	if op := b.schedule(); op != nil && op.Action == firn.ScheduleCancel {
		if err := a.endSchedule(op.Key, "hold captured"); err != nil {
			return err
		}
	}
	a.addStep(last, called, answered)
	a.occurred("stored")
	return a.post(b.writes, events)
}

func (a *auditor) replayFiring(set *booking, events []firn.Event) error {
	how := "schedule fired"
	if events[0].Type == "Released" {
		how = "hold expired"
	}
	if err := a.endSchedule(set.schedule().Key, how); err != nil {
		return err
	}
	a.addStep(&events[len(events)-1], set.attempts[0].called, never)
	return a.post(set.schedule().Writes, events)
}

func (a *auditor) replayUnfired(e *firn.Event) error {
	var end firn.ScheduleEvent
	if err := json.Unmarshal(e.Data, &end); err != nil {
		return err
	}
	set, how := a.schedules[end.Key], "schedule fired"
	writes := set.schedule().Writes
	if a.books.conflicts(writes) {
		how = "schedule skipped"
	} else if refusals := a.refusalsOfSchedule(set); len(refusals) > 0 {
		how = "schedule failed"
		switch refusals[0].Type {
		case firn.ConservedConstraint:
			a.occurred("schedule unbalanced")
		case firn.UniqueConstraint:
			a.occurred("schedule found its value taken")
		}
	}
	if e.Type != "$"+strings.ReplaceAll(how, " ", "-") {
		return broken(deadline, "position %d is %s for %s, but %+v calls for %q", e.Position, e.Type, describeWrites(writes), a.books, how)
	}
	if err := a.endSchedule(end.Key, how); err != nil {
		return err
	}
	a.addStep(e, set.attempts[0].called, never)
	return nil
}

// refusalsOfSchedule returns why a schedule may fail now. The holder of a value is not among the
// bases of a verdict, so it may have freed the value between the leader's check and the failure.
func (a *auditor) refusalsOfSchedule(set *booking) []firn.ConstraintError {
	writes := set.schedule().Writes
	refusals := a.books.refusals(writes)
	if firn.Category(writes[0].Stream) != shopCategory {
		return refusals
	}
	for steps := len(a.steps) - 1; len(refusals) == 0 && steps > a.storedAt[set]; steps-- {
		if refusals = a.booksAt(steps).refusals(writes); len(refusals) > 0 {
			a.occurred("schedule failed for a value that was just freed")
		}
	}
	return refusals
}

// endSchedule is called before its step is added.
func (a *auditor) endSchedule(key, how string) error {
	if step, ok := a.endedAt[key]; ok {
		return broken(deadline, "the schedule %s has ended at position %d, and then again: %s", key, a.steps[step].position, how)
	}
	a.endedAt[key] = len(a.steps)
	a.occurred(how)
	return nil
}

// post enters the events that were stored for writes.
func (a *auditor) post(writes []firn.Write, events []firn.Event) error {
	asked := slices.DeleteFunc(slices.Clone(writes), func(w firn.Write) bool { return len(w.Drafts) == 0 })
	isWhole := slices.EqualFunc(asked, events, func(w firn.Write, e firn.Event) bool {
		return w.Stream == e.Stream && w.Drafts[0].Type == e.Type && bytes.Equal(w.Drafts[0].Data, e.Data)
	})
	if !isWhole {
		return broken(check.Torn, "%s is stored as %+v", describeWrites(writes), events)
	}
	if a.books.conflicts(writes) {
		return broken(check.Condition, "%s is stored at position %d, after %+v", describeWrites(writes), events[0].Position, a.books)
	}
	before := a.books
	for i := range events {
		e := &events[i]
		if a.books.post(e.Stream, e.Type, e.Data) {
			return broken(overdrawn, "position %d, %s %s of %s, leaves %+v", e.Position, e.Type, e.Data, e.Stream, a.books)
		}
		if e.Type == "Credited" && firn.Category(e.Stream) == accountCategory && a.books.isBelowLimit(streamNumber(e.Stream)) {
			a.occurred("recovered from below the limit")
		}
	}
	if !a.books.terms.limited {
		a.occurred("stored without a constraint")
	}
	if a.books.total() != before.total() || slices.Min(a.books.held[:]) < 0 {
		return broken(money, "the append at position %d turns %+v into %+v", events[0].Position, before, a.books)
	}
	if a.books.vault != before.vault && len(a.storedAt) > 1 { // not the funding
		a.occurred("balanced across folds")
	}
	for i := range events {
		e := &events[i]
		if rivals := a.books.rivals(e.Stream); len(rivals) > 0 && a.books.gains(&before, e.Stream) {
			return broken(duplicated, "position %d gives %s the value of %v, and leaves %+v", e.Position, e.Stream, rivals, a.books)
		}
		if e.Type == "Named" {
			a.countNaming(&before, e)
		}
	}
	return nil
}

// countNaming is called when the event's whole append is posted.
func (a *auditor) countNaming(before *books, e *firn.Event) {
	was, is := before.value(e.Stream), a.books.value(e.Stream)
	switch {
	case was == is:
		if len(a.books.rivals(e.Stream)) > 0 {
			a.occurred("stored duplicate kept")
		}
	case is == "":
		a.occurred("value released")
	case a.schedules[e.CausationID] != nil:
		a.occurred("value claimed by a schedule")
	case was == "":
		a.occurred("value claimed")
	default:
		a.occurred("value changed")
	}
	if was == is || is == "" {
		return
	}
	category := firn.Category(e.Stream)
	if category == memberCategory && is == a.freed {
		a.freed = ""
		a.occurred("value claimed after a delete")
	}
	for n := range streamNumber(e.Stream) { // each pair once
		if other := streamName(category, n); was != "" && before.value(other) == is && a.books.value(other) == was {
			a.occurred("values swapped")
		}
	}
}

// booksAt returns the books after a number of steps.
func (a *auditor) booksAt(steps int) *books {
	if steps == len(a.steps) {
		return &a.books
	}
	return &a.steps[steps].before
}

// checkAnswers compares a booking's acknowledgements with the log.
func (a *auditor) checkAnswers(b *booking) error {
	step, isStored := a.storedAt[b]
	var first *bookingAttempt
	for i := range b.attempts {
		try := &b.attempts[i]
		switch {
		case try.err != nil:
			if check.Settles(try.err) && !isRefusal(try.err) {
				return broken(unexpected, "%s: %v", describeWrites(b.writes), try.err)
			}
		case !isStored || try.told.Position != a.steps[step].position:
			return broken(check.Acknowledged, "%s was acknowledged at position %d, and is not there", describeWrites(b.writes), try.told.Position)
		case try.told.Repeated:
			a.occurred("repeated")
			known := sort.Search(len(a.steps), func(i int) bool { return a.steps[i].position > try.after })
			if refusals := a.booksAt(known).refusals(b.writes); known > step && len(refusals) > 0 {
				a.occurred("repeated although it would be refused")
				if refusals[0].Type == firn.UniqueConstraint {
					a.occurred("repeated although its value is taken")
				}
			}
		case first != nil:
			return broken(check.Repeat, "two attempts of %s were each told that they have stored it", describeWrites(b.writes))
		default:
			first = try
		}
	}
	overlapsFirst := func(try bookingAttempt) bool {
		return try.told.Repeated && try.called < first.answered && first.called < try.answered
	}
	if isStored && first == nil {
		a.occurred("stored by an attempt of unknown outcome")
	} else if isStored && slices.ContainsFunc(b.attempts, overlapsFirst) {
		a.occurred("stored once by concurrent attempts")
	}
	return nil
}

func isRefusal(err error) bool {
	_, byConstraint := errors.AsType[*firn.ConstraintError](err)
	return byConstraint || errors.Is(err, firn.ErrConflict)
}

// refusedAttempt is an attempt that got a conflict, or a constraint's refusal.
type refusedAttempt struct {
	*booking
	bookingAttempt
}

// checkLinearizable asks porcupine for a moment between the call and the answer of each refused attempt
// at which the books explain it. The model's state is the number of steps, which keep the log's order.
func (a *auditor) checkLinearizable() error {
	var history []porcupine.Operation
	for i, s := range a.steps {
		history = append(history, porcupine.Operation{Input: i, Call: s.called, Return: s.answered})
	}
	for _, b := range a.bookings {
		for _, try := range b.attempts {
			if check.Settles(try.err) && try.err != nil {
				history = append(history, porcupine.Operation{Input: refusedAttempt{b, try}, Call: try.called, Return: try.answered})
				a.countRefusal(b, try.err)
			}
		}
	}
	model := porcupine.Model{
		Init: func() any { return 0 },
		Step: func(state, input, _ any) (bool, any) {
			steps, _ := state.(int)
			if r, ok := input.(refusedAttempt); ok {
				return a.explains(steps, r), steps
			}
			return input == state, steps + 1
		},
	}
	if porcupine.CheckOperations(model, history) {
		return nil
	}
	return broken(check.Linearizable, "no order of the calls explains what the clients were told%s", a.firstUnexplained(history))
}

// explains reports whether an attempt must get its error after a number of steps.
func (a *auditor) explains(steps int, r refusedAttempt) bool {
	if step, ok := a.storedAt[r.booking]; ok && step < steps {
		return false // a retry gets the first result
	}
	books := a.booksAt(steps)
	if told, ok := errors.AsType[*firn.ConstraintError](r.err); ok {
		return slices.Contains(books.refusals(r.writes), *told) && !books.conflicts(r.writes)
	}
	if op := r.schedule(); op != nil && op.RequirePending {
		return a.endedAt[op.Key] < steps
	}
	return books.conflicts(r.writes)
}

// firstUnexplained describes a refusal that no books between its call and its answer explain, if there is one.
func (a *auditor) firstUnexplained(history []porcupine.Operation) string {
	for _, op := range history[len(a.steps):] {
		r, _ := op.Input.(refusedAttempt)
		from, to := 0, len(a.steps)
		for i, s := range a.steps {
			if s.answered < r.called {
				from = i + 1
			} else if s.called > r.answered {
				to = min(to, i)
			}
		}
		steps := from
		for steps <= to && !a.explains(steps, r) {
			steps++
		}
		if steps > to {
			return fmt.Sprintf(": calls %d to %d, %s, after %+v: %v", r.called, r.answered, describeWrites(r.writes), *a.booksAt(from), r.err)
		}
	}
	return ""
}

func (a *auditor) countRefusal(b *booking, err error) {
	switch e, _ := errors.AsType[*firn.Error](err); {
	case e.Constraint != nil && e.Constraint.Type == firn.ConservedConstraint:
		a.occurred("unbalanced")
	case e.Constraint != nil && e.Constraint.Type == firn.UniqueConstraint:
		a.occurred("value taken")
		if slices.ContainsFunc(b.writes, func(w firn.Write) bool { return w.Stream == e.Constraint.Holder }) {
			a.occurred("value taken in the same append")
		}
	case e.Constraint != nil:
		a.occurred("refused")
		if e.Constraint.Index > 1 {
			a.occurred("refused at a later event")
		}
	case e.Condition != nil:
		a.occurred("failed condition")
	case e.Conflict == nil:
		a.occurred("hold captured too late")
	case e.Conflict.Stream == journalStream:
		a.occurred("conflict of the journal")
	default:
		a.occurred("conflict of an account")
	}
}
