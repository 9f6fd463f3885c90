//go:build integration

package servertest_test

import (
	"context"
	"fmt"
	"maps"
	"strings"

	"github.com/firndb/firn"
)

// The steps of TestCrossings with consumer groups and KurrentDB's persistent subscriptions.

const crossingGroupsMax = 4

type modelGroup struct {
	name       string // as its creator gave it
	storedName string
	doors      []doorKind // through which it can be consumed
	outlook    *outlook
	answers    map[int]firn.Outcome // Ack or Park, by the numbers of events
	rewound    bool
}

func (g *modelGroup) clone() *modelGroup {
	c := *g
	c.outlook, c.answers = g.outlook.clone(), maps.Clone(g.answers)
	return &c
}

func (g *modelGroup) String() string { return fmt.Sprint(g.name, " ", g.outlook.selection) }

// createGroup creates a group. If there are enough, it deletes the oldest.
func (x *crossing) createGroup() {
	if len(x.model.groups) == crossingGroupsMax {
		x.say("the group %v is deleted", x.model.groups[0])
		_, err := x.nodes.admin.DeleteGroup(x.ctx, x.model.groups[0].storedName)
		x.expect(err)
		x.model.groups = x.model.groups[1:]
	}
	x.serial++
	g := &modelGroup{name: fmt.Sprint("g", x.serial), answers: map[int]firn.Outcome{}}
	g.doors = oneOf(x, []doorKind{byTCP, byHTTP}, []doorKind{byKurrent})
	s := x.selection(g.doors[0])
	if x.model.streams[s.stream].tombstoned {
		s.stream = x.stream()
	}
	g.outlook = &outlook{selection: s, holds: g.doors[0] != byKurrent}
	if g.outlook.holds {
		g.outlook.hiddenAtStart = map[int]bool{}
		for _, e := range x.model.events {
			g.outlook.hiddenAtStart[e.number] = !x.model.visible(e)
		}
	}
	g.lookAgain(x.model)
	r := x.route(x.userFor(s.scope()), g.doors...)
	x.say("%v creates the group %v", r, g)
	err := x.call(r, func(d crossingDoor) error { return d.createGroup(x.ctx, g.name, s) }, firn.ErrAlreadyExists)
	if !x.expect(err, x.model.users[r.user].refusalsForWhole(s)...) {
		return
	}
	all, err := x.nodes.admin.Groups(x.ctx)
	x.expect(err)
	for _, stored := range all {
		if given, _, _ := strings.Cut(stored.Name, "."); given == g.name {
			g.storedName = stored.Name
		}
	}
	x.model.groups = append(x.model.groups, g)
}

// consume lets a consumer work until its group has passed the head. It parks some events. Some
// consumers leave at their first event, without an answer.
func (x *crossing) consume() {
	if len(x.model.groups) == 0 {
		return
	}
	g := oneOf(x, x.model.groups...)
	s := g.outlook.selection
	r := x.route(x.userFor(s.scope()), g.doors...)
	leaves, parkEvery := x.oneIn(5), 3+x.random.IntN(10)
	x.say("%v consumes %v; leaves at once: %t; parks multiples of %d", r, g, leaves, parkEvery)

	ctx, cancel := context.WithCancel(x.ctx)
	defer cancel()
	refusals, passed := x.model.users[r.user].refusalsForWhole(s), make(chan error, 1)
	if refusals == nil {
		head := x.head()
		go func() {
			_, err := x.nodes.admin.WaitGroup(ctx, g.storedName, head)
			passed <- err
			cancel()
		}()
	} else {
		refusals = append(refusals, firn.ErrNotFound) // it may not know of the group
	}

	// An election can void answers, so within one step an event may come again.
	answers, left := map[int]firn.Outcome{}, false
	answer := func(got givenEvent) firn.Outcome {
		if refusals != nil {
			x.fail("was given an event outside its rights: #%d", got.number)
		}
		e := x.checkPresent(g.outlook, got)
		switch {
		case g.answers[e.number] != 0:
			x.fail("was given an event that was settled: %v", e)
		case leaves:
			left = true
			return firn.GiveBack
		case e.number%parkEvery == 0:
			answers[e.number] = firn.Park
		default:
			answers[e.number] = firn.Ack
		}
		return answers[e.number]
	}
	err := x.call(r, func(d crossingDoor) error {
		if err := d.consume(ctx, g.name, s, answer); ctx.Err() == nil {
			return err
		}
		return nil
	})
	if !x.expect(err, refusals...) || left {
		return
	}
	x.expect(<-passed)
	maps.Copy(g.answers, answers)
	x.checkPassed(g)
}

// checkPassed checks a group that has passed the head: each of its events was answered, or is
// counted as hidden.
func (x *crossing) checkPassed(g *modelGroup) {
	s, unanswered := g.outlook.selection, uint64(0)
	for _, e := range x.model.events {
		if g.answers[e.number] == 0 && x.model.matches(s, e) {
			x.checkNoneOwed(g.outlook, e)
			unanswered++
		}
	}
	if s.typ != "" || s.tag != "" || g.rewound {
		return // the number depends on when the group has read each event
	}
	info, err := x.nodes.admin.GroupInfo(x.ctx, g.storedName)
	if x.expect(err); info.Hidden != unanswered {
		x.fail("the group counts %d hidden events, but has passed %d without an answer", info.Hidden, unanswered)
	}
}

func (x *crossing) replayParked() {
	if len(x.model.groups) == 0 {
		return
	}
	g := oneOf(x, x.model.groups...)
	x.say("the parked events of %v are replayed", g)
	x.repeat(func() error {
		_, err := x.nodes.admin.Replay(x.ctx, g.storedName, firn.ParkedSelection{All: true})
		return err
	})
	maps.DeleteFunc(g.answers, func(_ int, answer firn.Outcome) bool { return answer == firn.Park })
}

func (x *crossing) redeliver() {
	if len(x.model.groups) == 0 {
		return
	}
	g := oneOf(x, x.model.groups...)
	x.say("the visible events of %v are redelivered", g)
	x.repeat(func() error {
		_, err := x.nodes.admin.Redeliver(x.ctx, g.storedName, firn.Redelivery{From: firn.StartPoint()})
		return err
	})
	s := g.outlook.selection
	if s.typeFilter == typeExcluded || s.typeFilter == typeByPattern {
		s.typ, s.typeFilter = "", "" // the port applies these on delivery, when the types may have other names
	}
	for _, e := range x.model.events {
		if x.model.visible(e) && x.model.matches(s, e) {
			delete(g.answers, e.number)
		}
	}
	g.rewound = true
}

func (x *crossing) rewindGroup() {
	if len(x.model.groups) == 0 {
		return
	}
	g := oneOf(x, x.model.groups...)
	x.say("the group %v is rewound to the start", g)
	x.repeat(func() error {
		_, err := x.nodes.admin.Rewind(x.ctx, g.storedName, firn.StartPoint(), false)
		return err
	})
	g.lookAgain(x.model)
	g.answers, g.rewound = map[int]firn.Outcome{}, true
}

// lookAgain begins the outlook of a group that is at the start.
func (g *modelGroup) lookAgain(m *storeModel) {
	o := newOutlook(&storeModel{}, g.outlook.selection, "admin")
	o.holds, o.hiddenAtStart = g.outlook.holds, g.outlook.hiddenAtStart
	o.observe(m)
	g.outlook = o
}

// checkKept checks the first revisions that a scavenge has kept. They include each hidden event that a
// group is sure to get, and begin with one that it may get.
func (x *crossing) checkKept(kept map[string]int) {
	for _, e := range x.model.events {
		must, may := false, false
		for _, g := range x.model.groups {
			if g.outlook.holds && !x.model.visible(e) && g.answers[e.number] != firn.Ack && g.outlook.isOwedToGroup(x.model, e) {
				must, may = must || !g.outlook.excused[e.number], true
			}
		}
		first, isHeld := kept[e.stream]
		if must && (!isHeld || e.revision < first) {
			x.fail("the scavenge has removed %v, which a group has not settled", e)
		}
		if isHeld && e.revision == first && !may {
			x.fail("the scavenge has kept %v, which no group needs", e)
		}
	}
}
