//go:build integration

package servertest_test

import (
	"errors"
	"fmt"
	"slices"
	"strings"
	"time"

	"github.com/firndb/firn"
)

// The steps of TestCrossings that append, hide events, or change definitions.

func (x *crossing) newEvent(stream string) modelEvent {
	x.serial++
	e := modelEvent{number: x.serial, stream: stream, typ: oneOf(x, crossingTypes...)}
	e.room, e.desk = x.random.IntN(len(crossingTags)), x.random.IntN(len(crossingTags))
	if x.oneIn(3) {
		e.tag = oneOf(x, crossingTags...)
	}
	return e
}

// writeOf returns the write for events of one stream.
func writeOf(events ...modelEvent) firn.Write {
	w := firn.Write{Stream: events[0].stream, Expect: firn.Any}
	for _, e := range events {
		data := fmt.Appendf(nil, `{"number":%d,"room":%d,"desk":%d}`, e.number, e.room, e.desk)
		w.Drafts = append(w.Drafts, firn.Draft{ID: firn.NewID(), Type: e.typ, Data: data, Tags: listOf(e.tag)})
	}
	return w
}

func (x *crossing) write(r crossingRoute, writes ...firn.Write) error {
	return x.call(r, func(d crossingDoor) error { return d.append(x.ctx, writes) })
}

func (x *crossing) appendEvents() {
	stream := x.anyStream()
	r := x.route(x.userFor(stream))
	var events []modelEvent
	for range 1 + x.random.IntN(3) {
		events = append(events, x.newEvent(stream))
	}
	x.say("%v appends %v", r, events)
	user := x.model.users[r.user]
	refusals := user.refusals(user.covers(stream))
	if refusals == nil && x.model.streams[stream].tombstoned {
		refusals = []firn.Kind{firn.ErrTombstoned}
	}
	if x.expect(x.write(r, writeOf(events...)), refusals...) {
		x.model.append(events...)
	}
}

// modelCondition fails if a selected event comes after a mark.
type modelCondition struct {
	unless eventSelection
	after  modelMark
}

func (c modelCondition) String() string {
	return fmt.Sprintf("unless %v after the first %d events", c.unless, c.after.events)
}

func (c modelCondition) write() firn.Write {
	s := c.unless
	return firn.Write{Condition: &firn.Condition{
		FailIfEventsMatch: s.match(), After: c.after.position, Stream: s.stream, Category: s.category, Prefix: s.prefix,
	}}
}

// condition chooses a condition for a write to a stream, and a user who mostly may use it.
func (x *crossing) condition(stream string) (c modelCondition, user string) {
	marks := append(x.model.marks, modelMark{x.head(), len(x.model.events)})
	x.model.marks = marks
	c.after = oneOf(x, marks[0], oneOf(x, marks...), marks[len(marks)-2], marks[len(marks)-1])
	c.unless.typ, c.unless.tag = oneOf(x, crossingTypes...), oneOf(x, crossingTags...)
	switch x.random.IntN(4) {
	case 0:
		c.unless.typ = ""
	case 1:
		c.unless.tag = ""
	}
	switch x.random.IntN(8) {
	case 0, 1:
		c.unless.stream, c.unless.tag = stream, ""
		c.unless.typ = oneOf(x, crossingTypes...)
	case 2:
		c.unless.stream = x.anyStream()
	case 3, 4:
		c.unless.category = teamOf(stream)
	case 5:
		c.unless.prefix = oneOf(x, stream[:2], teamOf(stream)+"-")
	}
	return c, x.userFor(c.unless.scope())
}

func (x *crossing) appendOnCondition() {
	e := x.newEvent(x.stream())
	c, name := x.condition(e.stream)
	r := x.route(name, byTCP, byHTTP)
	x.say("%v appends %v %v", r, e, c)
	err := x.write(r, writeOf(e), c.write())

	user := x.model.users[name]
	if refusals := slices.Concat(user.refusals(user.covers(e.stream)), user.refusalsForWhole(c.unless)); refusals != nil {
		x.expect(err, refusals...)
		return
	}
	match, found := x.model.firstMatch(c)
	if !found {
		x.expect(err)
		x.model.append(e)
		return
	}
	conflict, _ := errors.AsType[*firn.Error](err)
	if conflict == nil || conflict.Condition == nil || conflict.Condition.Stream != match.stream || int(conflict.Condition.Revision) != match.revision {
		x.fail("the condition must fail for %v at revision %d, but the error is: %v", match, match.revision, err)
	}
}

// liveStream chooses a stream that was written and is not deleted.
func (x *crossing) liveStream() (stream string, found bool) {
	live := x.model.streamsWhere(func(s modelStream) bool { return s.next > 0 && !s.deleted && !s.tombstoned })
	if len(live) == 0 {
		return "", false
	}
	return oneOf(x, live...), true
}

func (x *crossing) change(r crossingRoute, stream string, change firn.Life, refusals []firn.Kind) {
	x.say("%v changes %s: %T%+[3]v", r, stream, change)
	id := firn.NewID()
	err := x.call(r, func(d crossingDoor) error { return d.change(x.ctx, id, stream, change) }, firn.ErrDeleted, firn.ErrTombstoned)
	if x.expect(err, refusals...) {
		x.model.change(stream, change)
	}
}

// changeAsAnybody changes a stream as a user who mostly may do so.
func (x *crossing) changeAsAnybody(stream string, change firn.Life, doors ...doorKind) {
	r := x.route(x.userFor(stream), doors...)
	user := x.model.users[r.user]
	x.change(r, stream, change, user.refusals(user.covers(stream)))
}

func (x *crossing) deleteStream() {
	if stream, found := x.liveStream(); found {
		x.changeAsAnybody(stream, firn.Delete{})
	}
}

func (x *crossing) tombstoneStream() {
	if stream, found := x.liveStream(); found {
		x.changeAsAnybody(stream, firn.Tombstone{})
	}
}

// eraseStream erases a stream. To the model that is a tombstone that cancels the stream's schedules.
func (x *crossing) eraseStream() {
	stream, found := x.liveStream()
	if !found {
		return
	}
	var own []*modelSchedule
	for _, s := range slices.Clone(x.model.schedules) {
		hasTag := func(e modelEvent) bool {
			return e.stream != stream && x.model.visible(e) && x.model.hasTag(e, s.condition.unless.tag)
		}
		switch {
		case s.event.stream == stream:
			own = append(own, s)
		case s.condition != nil && s.condition.unless.tag != "" && !slices.ContainsFunc(x.model.events, hasTag):
			x.say("the schedule %v is cancelled, because the model does not know whether it would lose its tag", s)
			x.changeSchedule(x.route("admin", byTCP), firn.CancelSchedule(s.nameFor("admin")))
			x.forgetSchedule(s)
		}
	}
	r := x.route(oneOf(x, "admin", "admin", "admin", teamOf(stream)), byTCP)
	x.say("%v erases %s", r, stream)
	request := firn.EraseRequest{ID: firn.NewID(), Stream: stream}
	err := x.call(r, func(d crossingDoor) error {
		_, err := d.(tcpDoor).db.Erase(x.ctx, request)
		return err
	})
	if x.expect(err, x.model.users[r.user].refusals(r.user == "admin")...) {
		x.model.change(stream, firn.Tombstone{})
		for _, s := range own {
			x.checkScheduleEnds(s, firn.ScheduleCancelled, "its stream was erased")
		}
	}
}

func (x *crossing) truncateStream() {
	if stream, found := x.liveStream(); found {
		before := max(x.model.streams[stream].next-x.random.IntN(3), 1)
		x.changeAsAnybody(stream, firn.Truncate{Before: firn.Revision(before)}, byTCP, byHTTP)
	}
}

func (x *crossing) setLimits() {
	limits := oneOf(x, firn.Limits{}, firn.Limits{}, firn.Limits{MaxCount: 1}, firn.Limits{MaxCount: 4}, firn.Limits{MaxAge: instantAge})
	if x.oneIn(4) {
		limits.Category = oneOf(x, crossingTeams...)
		r := x.route(x.userFor(limits.Category+"-"), byTCP, byHTTP)
		x.change(r, firn.CategoriesStream, limits, x.model.users[r.user].refusalsForAll(limits.Category+"-"))
	} else if stream, found := x.liveStream(); found {
		x.changeAsAnybody(stream, limits, byTCP, byHTTP)
	}
}

// setKurrentMetadata truncates a stream and replaces its limits, as KurrentDB's clients do.
func (x *crossing) setKurrentMetadata() {
	stream, found := x.liveStream()
	if !found {
		return
	}
	before, count := x.random.IntN(x.model.streams[stream].next), oneOf(x, 2, 1000)
	data := fmt.Appendf(nil, `{"$tb":%d,"$maxCount":%d}`, before, count)
	r := x.route("admin", byKurrent)
	x.say("%v sets the metadata of %s to %s", r, stream, data)
	x.expect(x.write(r, firn.To("$$"+stream, firn.Any, firn.Draft{ID: firn.NewID(), Type: "$metadata", Data: data})))
	x.model.change(stream, firn.Truncate{Before: firn.Revision(before)})
	x.model.change(stream, firn.Limits{MaxCount: uint64(count)})
}

// defineUpcaster defines an upcaster with a list of steps or of tags. An empty list deletes it.
func (x *crossing) defineUpcaster(list string, items []string) firn.Position {
	var source []byte
	if len(items) > 0 {
		source = fmt.Appendf(nil, "{upcaster: %s, %[1]s: [%s]}", list, strings.Join(items, ", "))
	}
	x.say("the upcaster has the %s %v", list, items)
	if x.random.IntN(2) == 0 {
		return x.deploy(firn.Definition{Class: firn.UpcasterDefinition, Name: list, Source: source})
	}
	defined, err := x.nodes.admin.Define(x.ctx, firn.UpcasterDefinition, list, source, firn.Any)
	x.expect(err)
	return defined.Position
}

// deploy makes a change together with another one, which affects no stream.
func (x *crossing) deploy(change firn.Definition) firn.Position {
	head, _, err := x.nodes.admin.Head(x.ctx, firn.Consistency{})
	x.expect(err)
	unused := firn.Definition{Class: firn.FoldDefinition, Name: "unused", Source: []byte("{fold: unused, category: unused, on: {T: merge}}")}
	switched, err := x.nodes.admin.Deploy(x.ctx, firn.Deployment{Planned: head, Definitions: []firn.Definition{unused, change}})
	x.expect(err)
	return switched
}

func (x *crossing) changeRenames() {
	x.model.renames = (x.model.renames + 1 + x.random.IntN(2)) % len(crossingRenames)
	var steps []string
	for i := range x.model.renames {
		steps = append(steps, fmt.Sprintf("{type: %s, from: 1, to: 1, renameType: %s}", crossingRenames[i], crossingRenames[i+1]))
	}
	x.defineUpcaster("steps", steps)
}

func (x *crossing) changeTagRule() {
	member := oneOf(x, slices.DeleteFunc([]string{"", "room", "desk"}, func(s string) bool { return s == x.model.tagRule })...)
	var rules []string
	if member != "" {
		for _, typ := range crossingTaggedTypes {
			rules = append(rules, fmt.Sprintf("{type: %s, key: room, value: /%s}", typ, member))
		}
	}
	changed := x.defineUpcaster("tags", rules)
	x.await("the rule is in force", func() bool {
		inForce, err := x.nodes.admin.Definitions(x.ctx, firn.TagsDefinition, firn.Point{})
		x.expect(err)
		if member == "" {
			return len(inForce) == 0
		}
		return len(inForce) == 1 && inForce[0].Position > changed
	})
	x.model.tagRule = member
}

func (x *crossing) addUsers() {
	x.say("the users are added")
	for _, name := range crossingUsers[1:] {
		change := firn.UserChange{Allow: &[]firn.Rule{{Rights: firn.StreamRights, Prefix: x.model.users[name].allowed}}}
		if name != providerCrossingUser {
			change.Token = new(firn.TokenHash(x.nodes.tokens[name]))
		}
		_, err := x.nodes.admin.DefineWithOptions(x.ctx, firn.NewID(), firn.UserDefinition, name, change.Source(), firn.Any, firn.DefineOptions{Force: true})
		x.expect(err)
	}
}

// changeRights suspends a user or denies it a stream, or takes that back.
func (x *crossing) changeRights() {
	name := oneOf(x, crossingUsers[1:]...)
	before := x.model.users[name]
	user, deny := modelUser{allowed: before.allowed}, []firn.Rule{}
	switch {
	case before != user:
	case x.oneIn(3):
		user.suspended = true
	default:
		user.denied = x.stream()
		deny = append(deny, firn.Rule{Rights: firn.StreamRights, Prefix: user.denied})
	}
	x.say("the user %s becomes %+v", name, user)
	change := firn.UserChange{Deny: &deny, Suspended: &user.suspended}
	_, err := x.nodes.admin.DefineWithOptions(x.ctx, firn.NewID(), firn.UserDefinition, name, change.Source(), firn.Any, firn.DefineOptions{Force: true})
	x.expect(err)
	x.model.users[name] = user
	if before.suspended {
		time.Sleep(200 * time.Millisecond) // for so long a Go client repeats a refusal without connecting again
	}
	for _, s := range x.subscribers {
		if s != nil && s.route.user == name {
			s.rightsChanged = true
		}
	}
}
