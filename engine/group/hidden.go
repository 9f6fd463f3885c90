package group

import (
	"slices"
	"time"

	"github.com/firndb/firn"
	"github.com/firndb/firn/engine"
	"github.com/firndb/firn/engine/command"
)

// A group is owed every event that was not hidden when it was created, and scavenges leave those that it
// has not settled; see hold.go. In this package, an event is hidden if it is not owed: it was hidden that
// early, or is tombstoned, or was scavenged after all. For a group that skips hidden events, it is hidden
// once readers cannot see it.
//
// Such an event is never delivered. The group passes and counts it when it finds it
// hidden: as it reads it, as it hands it out, after an attempt has failed, or in a
// review of what waits in memory. The count is stored with the step that passes the
// event, so each event is counted once, whichever leader finds it.
//
// The hidden events of a stream are always its oldest.

// hidden reports for each event whether the group's consumers may no longer see it. It
// is the only place that decides this.
func (rd *reader) hidden(events []engine.Place) ([]bool, error) {
	if rd.withDeleted {
		return rd.engine.HiddenWithDeleted(events)
	}
	owed, err := rd.owedAfter()
	if err != nil {
		return nil, err
	}
	if owed.Position == 0 {
		return rd.engine.Hidden(events, rd.now())
	}
	return rd.engine.NotOwed(events, owed, rd.now())
}

// owedAfter returns zero if the group gets just the visible events.
func (rd *reader) owedAfter() (command.Cutoff, error) {
	if rd.skipsHidden.Load() || !rd.engine.MayHide() {
		return command.Cutoff{}, nil
	}
	if known := rd.owed.Load(); known != nil {
		return *known, nil
	}
	progress, found := rd.engine.GroupProgress(rd.group)
	if !found {
		return command.Cutoff{}, nil
	}
	owed, err := rd.engine.OwedAfter(progress.Created)
	if err == nil && owed.Position > 0 {
		rd.owed.Store(&owed)
	}
	return owed, err
}

// hidesReason reports for each event whether the reason of its failure is withheld, because that may
// quote it. Those who may inspect a group can read what was deleted or has expired, as of the past.
func (rd *reader) hidesReason(events []engine.Place) ([]bool, error) {
	if rd.skipsHidden.Load() {
		return rd.engine.Hidden(events, rd.now())
	}
	return rd.engine.HiddenWithDeleted(events)
}

// WithDeleted returns [Options.WithDeleted].
func (c *Coordinator) WithDeleted() bool { return c.o.WithDeleted }

func (rd *reader) hiddenItems(items []*item) ([]bool, error) { return rd.hidden(placesOf(items)) }

func placesOf(items []*item) []engine.Place {
	places := make([]engine.Place, len(items))
	for i, it := range items {
		places[i] = engine.Place{Stream: it.stream, Revision: it.revision, Position: it.position}
	}
	return places
}

func (rd *reader) hiddenFollowed(events []engine.Followed) ([]bool, error) {
	return rd.hidden(placesOfFollowed(events))
}

func placesOfFollowed(events []engine.Followed) []engine.Place {
	places := make([]engine.Place, len(events))
	for i := range events {
		places[i] = engine.Place{Stream: events[i].Stream, Revision: events[i].Revision, Position: events[i].Position}
	}
	return places
}

// weight returns what a hidden event adds to the count: nothing if the group had
// reached it before a rewind, because it was handled or counted then.
func (c *Coordinator) weight(p firn.Position) uint64 {
	if p <= c.progress.Reached {
		return 0
	}
	return 1
}

// passUnread passes a hidden event of the flow without keeping its record.
func (c *Coordinator) passUnread(e *engine.Followed) {
	l := c.lanes[e.Stream]
	if l == nil || len(l.items) == 0 {
		c.missed += c.weight(e.Position)
		c.reach = max(c.reach, e.Position)
		return
	}
	// It is counted only after the earlier events. A looser limit may reveal one of these to the
	// next leader, and if that sets the stream aside, this event is read again.
	c.markLaneHidden(l)
	it := &item{stream: e.Stream, revision: e.Revision, position: e.Position, time: l.items[0].time, weight: c.weight(e.Position), hidden: true}
	c.flow = append(c.flow, it)
	c.line(it, l)
}

func (c *Coordinator) markLaneHidden(l *lane) {
	c.mu.Lock()
	defer c.mu.Unlock()
	for _, it := range slices.Backward(l.items) {
		if it.hidden {
			break
		}
		c.markHidden(it)
	}
}

// markHidden makes sure that an item is not delivered again. The caller holds mu.
func (c *Coordinator) markHidden(it *item) {
	it.hidden = true
	c.drop(it)
}

// answerHidden answers a hidden item in the place of a consumer. The caller holds mu.
func (c *Coordinator) answerHidden(it *item) {
	c.markHidden(it)
	it.answer = answer{outcome: firn.Ack, at: c.o.Now(), hidden: true}
	c.answered = append(c.answered, it)
	c.poke()
}

// isMissed reports whether an answered item is hidden and was not handled. After an
// error of the engine it counts as visible, and is judged again before its next attempt.
func (c *Coordinator) isMissed(it *item) bool {
	if it.answer.outcome == firn.Ack {
		return it.answer.hidden
	}
	if marked := c.isMarked(it); marked || it.answer.outcome == firn.Skip {
		return marked
	}
	hidden, err := c.reader.hiddenItems([]*item{it})
	return err == nil && hidden[0]
}

func (c *Coordinator) isMarked(it *item) bool {
	c.mu.Lock()
	defer c.mu.Unlock()
	return it.hidden
}

// The pause between two reviews. It grows with the number of items, so that many
// groups without consumers take little of the processor.
const (
	reviewPauseMin     = time.Second
	reviewPausePerItem = 2 * time.Millisecond
)

// review passes the hidden events that wait in memory, also while nobody consumes.
func (c *Coordinator) review() error {
	if len(c.flow)+len(c.alone)+len(c.active) == 0 || !c.o.Engine.MayHide() {
		c.reviewAt = time.Time{}
		return nil
	}
	now := c.o.Now()
	pause := max(reviewPauseMin, time.Duration(len(c.flow))*reviewPausePerItem)
	if wait := c.reviewAt.Sub(now); c.reviewAt.IsZero() || wait > pause { // longer if the clock was set back
		c.reviewAt = now.Add(pause)
	}
	if now.Before(c.reviewAt) {
		return nil
	}
	c.reviewAt = now.Add(pause)
	items := slices.Clone(c.flow)
	for _, it := range c.alone {
		items = append(items, it)
	}
	for l := range c.active {
		items = append(items, l.items...)
	}
	hidden, err := c.reader.hiddenItems(items)
	if err != nil {
		return err
	}
	c.mu.Lock()
	defer c.mu.Unlock()
	for i, it := range items {
		if hidden[i] {
			c.markHidden(it)
		}
	}
	taken := c.ready.takeHidden()
	for u := range c.consumers {
		taken = append(taken, u.pinned.takeHidden()...)
	}
	for _, it := range taken {
		c.answerHidden(it)
	}
	return nil
}

// StillDue returns the tokens of the consumer's deliveries that it may still start:
// their lease runs, and their event is visible and was not erased meanwhile. If it skips
// one of the others, the group counts it as hidden, or delivers its replacement.
func (u *Consumer) StillDue() ([]firn.Token, error) {
	c, now := u.c, u.c.clock.machineNow()
	var items []*item
	var tokens []firn.Token
	c.mu.Lock()
	for _, it := range c.delivered {
		if it.consumer == u && now.Before(it.deadline) {
			items, tokens = append(items, it), append(tokens, firn.Token{Epoch: c.o.Epoch, Number: it.number})
		}
	}
	c.mu.Unlock()
	return c.dueAmong(items, tokens)
}

// dueAmong returns the tokens of the delivered items that are visible and were not erased.
func (c *Coordinator) dueAmong(items []*item, tokens []firn.Token) ([]firn.Token, error) {
	hidden, err := c.reader.hiddenItems(items)
	if err != nil {
		return nil, err
	}
	outdated := make([]bool, len(items))
	for i, it := range items {
		outdated[i] = !hidden[i] && c.isOutdated(c.ctx, it)
	}
	c.mu.Lock()
	defer c.mu.Unlock()
	due := make([]firn.Token, 0, len(tokens))
	for i, it := range items {
		if hidden[i] && it.number == tokens[i].Number {
			c.markHidden(it)
		}
		if outdated[i] && it.number == tokens[i].Number {
			it.outdated = true
		}
		if !it.hidden && !outdated[i] {
			due = append(due, tokens[i])
		}
	}
	return due, nil
}
