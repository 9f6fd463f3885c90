//go:build integration

package servertest_test

import (
	"context"
	"errors"
	"iter"
	"slices"
	"strings"
	"time"

	"github.com/firndb/firn"
)

// The steps of TestCrossings that read and subscribe.

func (x *crossing) read() {
	r := x.route(oneOf(x, crossingUsers...))
	s := x.selection(r.door)
	x.say("%v reads %v", r, s)
	var got []givenEvent
	err := x.call(r, func(d crossingDoor) (err error) {
		got, err = d.read(x.ctx, s)
		return err
	})
	if isOneOf(err, firn.ErrNotFound, firn.ErrDeleted, firn.ErrTombstoned) {
		err = nil // right if no event is owed
	}
	if !x.expect(err, x.model.users[r.user].refusalsForPart(s)...) {
		return
	}
	now := newOutlook(x.model, s, r.user)
	for _, e := range got {
		x.checkPresent(now, e)
	}
	x.checkNoneOwed(now, x.model.events[x.checkSequence(now, 0, got):]...)
}

// modelSubscriber follows a selection, and resumes from its checkpoint after an interruption.
type modelSubscriber struct {
	route         crossingRoute
	selection     eventSelection
	checkpoint    doorCheckpoint // of the last event that it was given
	next          int            // the index after that event
	hiddenAtStart map[int]bool   // by number; nil at KurrentDB's door
	restored      bool           // the checkpoint must be refused, because the store was restored

	// Set while it is connected.
	outlook       *outlook
	receive       func() (givenEvent, error, bool)
	hangUp        func() // makes receive return
	stop          func() // ends the goroutine behind receive
	rightsChanged bool
}

// advanceSubscriber lets a subscriber take all that there is for it.
func (x *crossing) advanceSubscriber() {
	slot := x.random.IntN(len(x.subscribers))
	s := x.subscribers[slot]
	if s != nil && s.outlook != nil {
		x.say("subscriber %d, %v, receives more of %v", slot, s.route, s.selection)
		x.receiveLive(s)
		if x.oneIn(2) {
			x.disconnect(s)
		}
		return
	}
	if s == nil || x.oneIn(3) {
		r := x.route(oneOf(x, crossingUsers...))
		s = &modelSubscriber{route: r, selection: x.selection(r.door)}
		x.subscribers[slot] = s
	}
	s.route = x.route(s.route.user, s.route.door)
	x.say("subscriber %d, %v, subscribes to %v after the first %d events", slot, s.route, s.selection, s.next)
	if !x.catchUp(s) {
		x.subscribers[slot] = nil
	}
}

// catchUp connects a subscriber, and reports whether it was accepted.
func (x *crossing) catchUp(s *modelSubscriber) bool {
	refusals := x.model.users[s.route.user].refusalsForPart(s.selection)
	if x.model.streams[s.selection.stream].tombstoned {
		refusals = append(refusals, firn.ErrTombstoned)
	}
	if s.restored {
		refusals = append(refusals, firn.ErrOtherHistory)
	}
	receive := func(d crossingDoor) error {
		x.connect(s, d)
		return x.receiveUntil(s, func(e givenEvent) bool { return e.caughtUp })
	}
	err := x.call(s.route, receive)
	if errors.Is(err, firn.ErrMissed) {
		s.checkpoint.acceptMissed = true
		err = x.call(s.route, receive)
		s.checkpoint.acceptMissed = false
	}
	if !x.expect(err, refusals...) {
		return false
	}
	x.checkNoneOwed(s.outlook, x.model.events[s.next:]...)
	if s.selection.stream != "" {
		x.disconnect(s) // the stream's limits could hide a sentinel
	}
	return true
}

// A sentinel is an event that a connected subscriber must get. When it comes, all that is owed
// must have come. Sentinels have streams of their own, in which nothing is ever hidden.
func sentinelStream(team string) string { return team + "-sentinels" }

func (x *crossing) protectSentinels() {
	for _, team := range crossingTeams {
		x.change(x.route("admin", byTCP), sentinelStream(team), firn.Limits{MaxCount: 1 << 20, MaxAge: 1000 * time.Hour}, nil)
	}
}

func (x *crossing) newSentinel(s *modelSubscriber) modelEvent {
	for _, team := range crossingTeams {
		e := x.newEvent(sentinelStream(team))
		e.tag = s.selection.tag
		for _, e.typ = range crossingTypes {
			if x.model.matches(s.selection, e) && strings.HasPrefix(e.stream, x.model.users[s.route.user].allowed) {
				return e
			}
		}
	}
	x.fail("the test has no sentinel for this subscriber")
	return modelEvent{}
}

// receiveLive takes what a subscriber was sent while other steps were taken.
func (x *crossing) receiveLive(s *modelSubscriber) {
	sentinel := x.newSentinel(s)
	x.expect(x.write(x.route("admin"), writeOf(sentinel)))
	x.model.append(sentinel)

	err := x.receiveUntil(s, func(e givenEvent) bool { return e.number == sentinel.number })
	cutOff := s.rightsChanged && isOneOf(err, firn.ErrForbidden, firn.ErrUnauthenticated)
	if !cutOff && !isPassing(err) && !errors.Is(err, firn.ErrMissed) {
		x.expect(err)
	}
}

// receiveUntil checks what a subscriber gets, up to a message. After an error it is disconnected.
func (x *crossing) receiveUntil(s *modelSubscriber, isLast func(givenEvent) bool) error {
	defer context.AfterFunc(x.ctx, s.hangUp)()
	for {
		e, err, _ := s.receive()
		if x.ctx.Err() != nil {
			x.checkNoneOwed(s.outlook, x.model.events[s.next:]...)
			x.fail("the subscription neither catches up nor ends")
		}
		if errors.Is(err, firn.ErrMissed) {
			x.checkMiss(s, err)
		}
		if err != nil {
			x.disconnect(s)
			return err
		}
		if !e.caughtUp {
			s.next, s.checkpoint.at = x.checkSequence(s.outlook, s.next, []givenEvent{e}), e.checkpoint.at
			s.checkpoint.began = e.checkpoint.began
		}
		if !e.checkpoint.history.IsZero() {
			s.checkpoint.history = e.checkpoint.history
		}
		if isLast(e) {
			return nil
		}
	}
}

// checkMiss fails unless a subscriber has come to an event that it is owed, and that may be removed.
func (x *crossing) checkMiss(s *modelSubscriber, err error) {
	o := s.outlook
	for _, e := range x.model.events[s.next:] {
		stream, selection := x.model.streams[e.stream], s.selection
		if e.revision < stream.scavenged {
			selection.tag = "" // a node no longer knows it
		}
		isSelected := o.readable[e.number] && (o.matched[e.number] || x.model.matches(selection, e))
		if isSelected && !o.acceptsMissed && !s.hiddenAtStart[e.number] && e.revision < max(stream.truncated, stream.scavenged) {
			return
		}
		x.checkNoneOwed(o, e)
	}
	x.fail("has missed nothing, but ended with: %v", err)
}

func (x *crossing) connect(s *modelSubscriber, d crossingDoor) {
	ctx, cancel := context.WithCancel(x.t.Context())
	from := s.checkpoint
	receive, stop := iter.Pull2(func(yield func(givenEvent, error) bool) {
		wanted := true
		err := d.subscribe(ctx, s.selection, from, func(e givenEvent) bool {
			wanted = yield(e, nil)
			return wanted
		})
		if wanted {
			yield(givenEvent{}, err)
		}
	})
	s.receive, s.hangUp, s.stop, s.rightsChanged = receive, cancel, stop, false
	if s.route.door != byKurrent && from.at == nil {
		s.hiddenAtStart = map[int]bool{}
		for _, e := range x.model.events {
			s.hiddenAtStart[e.number] = !x.model.visible(e)
		}
	}
	s.outlook = newOutlook(&storeModel{}, s.selection, s.route.user)
	s.outlook.hiddenAtStart, s.outlook.acceptsMissed = s.hiddenAtStart, from.acceptMissed
	s.outlook.observe(x.model)
	x.model.outlooks = append(x.model.outlooks, s.outlook)
}

func (x *crossing) disconnect(s *modelSubscriber) {
	if s == nil || s.outlook == nil {
		return
	}
	s.hangUp()
	s.stop()
	x.model.outlooks = slices.DeleteFunc(x.model.outlooks, func(o *outlook) bool { return o == s.outlook })
	s.outlook = nil
}

func (x *crossing) closeSubscribers() {
	for _, s := range x.subscribers {
		x.disconnect(s)
	}
}
