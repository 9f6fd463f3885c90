//go:build integration

package servertest_test

import (
	"cmp"
	"fmt"
	"maps"
	"slices"
	"strings"
	"time"

	"github.com/firndb/firn"
)

// The model of TestCrossings. It calls no code of the product, and answers each question by
// looking at every event.

var (
	crossingTeams = []string{"shop", "bank"} // each is a category, and a user with rights on it
	crossingUsers = []string{"admin", "clerk", "shop", "bank"}
	crossingTypes = []string{"Placed", "Remitted", "Paid", "Settled"}
	crossingTags  = []string{"room:0", "room:1", "room:2"}

	// Upcasters rename each of these to the next.
	crossingRenames = []string{"Remitted", "Paid", "Settled"}
	// The rule for tags applies to events that are stored with one of these types.
	crossingTaggedTypes = []string{"Placed", "Remitted"}
)

// instantAge is the only limit of age that expires, so that no step has to wait: an event is
// visible at the moment of its append, and never again.
const instantAge = time.Microsecond

type storeModel struct {
	events         []modelEvent // in the order of the log
	clock          int          // advances after each append
	scavengedAfter int          // the number of events before the last scavenge
	streams        map[string]modelStream
	categoryLimits map[string]firn.Limits
	renames        int    // how many steps of crossingRenames are in force
	tagRule        string // the member of the data from which room:… derives; "": none
	users          map[string]modelUser
	groups         []*modelGroup
	schedules      []*modelSchedule // the pending ones
	marks          []modelMark      // places that a condition can be after
	outlooks       []*outlook       // of subscribers
}

type modelEvent struct {
	number     int // in its data; no other event of the run has it
	stream     string
	typ, tag   string // as stored; "": no tag
	room, desk int    // in its data

	index, revision, time int // set when it is appended
}

func (e modelEvent) String() string {
	return strings.TrimSpace(fmt.Sprintf("#%d %s %s room=%d desk=%d %s", e.number, e.stream, e.typ, e.room, e.desk, e.tag))
}

type modelStream struct {
	next       int // the revision of the next event
	floor      int // events before this revision are hidden for good
	truncated  int // those before it by a truncation
	scavenged  int // those before it were hidden at a scavenge
	deleted    bool
	tombstoned bool
	limits     firn.Limits
}

// modelMark is a position, and the number of events up to it.
type modelMark struct {
	position firn.Position
	events   int
}

func newStoreModel() *storeModel {
	m := &storeModel{
		streams: map[string]modelStream{}, categoryLimits: map[string]firn.Limits{},
		users: map[string]modelUser{"admin": {}, "clerk": {}, "shop": {allowed: "shop-"}, "bank": {allowed: "bank-"}},
		marks: []modelMark{{}},
	}
	for _, team := range crossingTeams {
		m.addStream(team)
		m.addStream(team)
	}
	return m
}

// clone returns what a backup holds. Subscribers are not part of it.
func (m *storeModel) clone() *storeModel {
	c := *m
	c.events, c.marks = slices.Clone(m.events), slices.Clone(m.marks)
	c.streams, c.categoryLimits, c.users = maps.Clone(m.streams), maps.Clone(m.categoryLimits), maps.Clone(m.users)
	c.groups, c.schedules, c.outlooks = nil, nil, nil
	for _, g := range m.groups {
		c.groups = append(c.groups, g.clone())
	}
	for _, s := range m.schedules {
		c.schedules = append(c.schedules, new(*s))
	}
	return &c
}

func (m *storeModel) addStream(team string) {
	m.streams[fmt.Sprintf("%s-%d", team, len(m.streams))] = modelStream{}
}

func teamOf(stream string) string {
	team, _, _ := strings.Cut(stream, "-")
	return team
}

// streamsWhere returns names of streams, sorted and without those for sentinels.
func (m *storeModel) streamsWhere(wanted func(modelStream) bool) []string {
	return slices.DeleteFunc(slices.Sorted(maps.Keys(m.streams)), func(name string) bool {
		return name == sentinelStream(teamOf(name)) || !wanted(m.streams[name])
	})
}

func (m *storeModel) append(events ...modelEvent) {
	for _, e := range events {
		s := m.streams[e.stream]
		e.index, e.revision, e.time = len(m.events), s.next, m.clock
		s.next, s.deleted = s.next+1, false
		m.streams[e.stream], m.events = s, append(m.events, e)
		m.observe()
	}
	m.clock++
	m.observe()
}

func (m *storeModel) change(stream string, change firn.Life) {
	s := m.streams[stream]
	switch change := change.(type) {
	case firn.Delete:
		s.floor, s.deleted = s.next, true
		for _, schedule := range m.schedules {
			schedule.noteDelete(stream)
		}
	case firn.Tombstone:
		s.floor, s.tombstoned = s.next, true
		m.addStream(teamOf(stream))
	case firn.Truncate:
		s.floor, s.truncated = max(s.floor, int(change.Before)), max(s.truncated, int(change.Before))
	case firn.Limits:
		if change.Category != "" {
			m.categoryLimits[change.Category] = change
			return
		}
		s.limits = change
	}
	m.streams[stream] = s
}

// scavenge keeps hidden events from coming back when a limit is raised.
func (m *storeModel) scavenge() {
	m.scavengedAfter = len(m.events)
	for _, e := range m.events {
		if s := m.streams[e.stream]; !m.visible(e) {
			s.floor, s.scavenged = max(s.floor, e.revision+1), max(s.scavenged, e.revision+1)
			m.streams[e.stream] = s
		}
	}
}

// observe is called in every state that the store goes through.
func (m *storeModel) observe() {
	for _, o := range m.outlooks {
		o.observe(m)
	}
	for _, g := range m.groups {
		g.outlook.observe(m)
	}
	for _, s := range m.schedules {
		s.observe(m)
	}
}

func (m *storeModel) visible(e modelEvent) bool {
	s, shared := m.streams[e.stream], m.categoryLimits[teamOf(e.stream)]
	count := int(cmp.Or(s.limits.MaxCount, shared.MaxCount))
	beyondCount := count > 0 && e.revision < s.next-count
	expired := cmp.Or(s.limits.MaxAge, shared.MaxAge) == instantAge && e.time < m.clock
	return e.revision >= s.floor && !beyondCount && !expired
}

// typesOf returns the names of an event's type, from the stored one to today's.
func (m *storeModel) typesOf(e modelEvent) []string {
	if i := slices.Index(crossingRenames, e.typ); i >= 0 && i < m.renames {
		return crossingRenames[i : m.renames+1]
	}
	return []string{e.typ}
}

func (m *storeModel) hasTag(e modelEvent, tag string) bool {
	value, hasRule := map[string]int{"room": e.room, "desk": e.desk}[m.tagRule]
	derived := hasRule && slices.Contains(crossingTaggedTypes, e.typ) && tag == crossingTags[value]
	return derived || tag == e.tag
}

// eventSelection is what a read, a subscription, a group or a condition is about.
type eventSelection struct {
	stream, category, prefix string // at most one of them
	typ, tag                 string // "": any
	typeFilter               kurrentTypeFilter
}

// scope returns the prefix of all streams that are selected.
func (s eventSelection) scope() string {
	if s.category != "" {
		return s.category + "-"
	}
	return s.stream + s.prefix
}

func (s eventSelection) String() string {
	return "[" + strings.Join(strings.Fields(fmt.Sprintln(cmp.Or(s.stream, s.scope()+"*"), s.typ, s.tag, s.typeFilter)), " ") + "]"
}

func (m *storeModel) matches(s eventSelection, e modelEvent) bool {
	inScope := e.stream == s.stream || s.stream == "" && strings.HasPrefix(e.stream, s.scope())
	hasType := s.typ == "" || slices.Contains(m.typesOf(e), s.typ)
	if s.typeFilter == typeExcluded {
		hasType = !hasType
	}
	hasTag := s.tag == "" || m.hasTag(e, s.tag)
	return inScope && hasType && hasTag
}

// firstMatch returns the event for which a condition fails.
func (m *storeModel) firstMatch(c modelCondition) (first modelEvent, found bool) {
	for _, e := range m.events[c.after.events:] {
		if m.visible(e) && m.matches(c.unless, e) {
			return e, true
		}
	}
	return first, false
}

// modelUser has all rights on the streams with one prefix, except on those with another.
type modelUser struct {
	allowed   string
	denied    string // "": none
	suspended bool
}

func (u modelUser) covers(stream string) bool {
	denied := u.denied != "" && strings.HasPrefix(stream, u.denied)
	return !u.suspended && strings.HasPrefix(stream, u.allowed) && !denied
}

// refusals returns the error that the user gets unless it has a right. nil: none.
func (u modelUser) refusals(hasRight bool) []firn.Kind {
	switch {
	case u.suspended:
		return []firn.Kind{firn.ErrUnauthenticated}
	case !hasRight:
		return []firn.Kind{firn.ErrForbidden}
	}
	return nil
}

// refusalsForAll is for a call that needs rights on all streams with a prefix.
func (u modelUser) refusalsForAll(prefix string) []firn.Kind {
	hasException := u.denied != "" && strings.HasPrefix(u.denied, prefix)
	return u.refusals(u.covers(prefix) && !hasException)
}

// refusalsForWhole is for groups and conditions, which cannot leave out a part of a selection.
func (u modelUser) refusalsForWhole(s eventSelection) []firn.Kind {
	if s.stream != "" {
		return u.refusals(u.covers(s.stream))
	}
	return u.refusalsForAll(s.scope())
}

// refusalsForPart is for reads and subscriptions, which leave out what the user may not read.
func (u modelUser) refusalsForPart(s eventSelection) []firn.Kind {
	coversSome := s.stream == "" && strings.HasPrefix(u.allowed, s.scope())
	return u.refusals(u.covers(s.scope()) || coversSome)
}
