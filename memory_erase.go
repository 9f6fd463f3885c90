package firn

import (
	"cmp"
	"context"
	"encoding/json"
	"iter"
	"maps"
	"slices"
	"strings"
	"time"
)

// PersonalFields says which events belong to a subject, and what an erasure replaces in them.
// The result of upcaster.PersonalRules is one.
type PersonalFields interface {
	// Concerns reports whether an event has the subject's tag.
	Concerns(e *Event, subject string) bool

	// Erase replaces fields of the event without changing their bytes, and names those that
	// differ afterwards. ruled is false if no rule fits the event.
	Erase(e *Event) (changed []string, ruled bool)
}

// checkedFields is what the result of upcaster.PersonalRules can do besides.
type checkedFields interface {
	EraseSubject(e *Event, subject string) (changed []string, ruled bool)
	OtherSubjects(e *Event, subject string) bool
	ChangesOthers(e *Event, subject string) bool
	Findings(ctx context.Context, subject string, events []Event, earlier []Erasure) ([]ErasureFinding, error)
}

var _ Eraser = (*memory)(nil)

// erasing is an erasure, and what it would change.
type erasing struct {
	Erasure
	rules     PersonalFields // nil for a stream
	events    []Event        // the replacements, in order of position
	tags      erasedTags     // of the stored events
	schedules []scheduleErasing
	found     bool    // an event belongs to the subject
	seen      []Event // all stored and scheduled events within the prefix, as they were
}

type scheduleErasing struct {
	op     *ScheduleOp // the setting
	info   *ScheduleInfo
	writes []Write
	erased []draftName
	cancel bool
	blind  bool // a condition loses a tag
}

// draftName identifies a scheduled event.
type draftName struct {
	stream string
	id     ID
}

// Erase checks in this order: is the request valid, is its id known, is there a rule, is there
// something to do, does it need Force. A memory has no files, so each erasure counts as purged.
func (m *memory) Erase(ctx context.Context, r EraseRequest) (Erasure, error) {
	if err := r.Check(); err != nil {
		return Erasure{}, err
	}
	if r.StreamPrefixes != nil {
		return Erasure{}, Errorf(ErrUnsupported, "the in-memory store cannot erase by stream prefix; erase each stream, or use an embedded store")
	}
	if err := m.lock(ctx, Consistency{}); err != nil {
		return Erasure{}, err
	}
	defer m.mu.Unlock()

	var earlier Erasure
	var history []Erasure // of the same stream or subject
	for _, e := range m.erasures {
		e.Repeated = true
		same := e.Stream == r.Stream && e.Subject == r.Subject
		overlaps := strings.HasPrefix(e.Prefix, r.Prefix) || strings.HasPrefix(r.Prefix, e.Prefix)
		if same && overlaps {
			history = append(history, e)
		}
		same = same && e.Prefix == r.Prefix
		if same {
			earlier = e
		}
		if e.ID != r.ID || r.DryRun {
			continue
		}
		if !same {
			return Erasure{}, Errorf(ErrIDReused, "the erasure id %s was already used for another stream, subject or prefix; use a new id", r.ID)
		}
		if e.Err() == nil {
			return e, nil
		}
		r.ID = DeriveID(r.ID, int(m.head()))
	}
	x, err := m.planErasure(r)
	if err != nil {
		return Erasure{}, err
	}
	if err := x.check(ctx, history); err != nil {
		return Erasure{}, err
	}
	changes := x.Events+x.Schedules > 0
	sameFindings := slices.EqualFunc(earlier.Findings, x.Findings, ErasureFinding.Equal)
	x.Accepted = r.AcceptFindings || !changes && earlier.Accepted && sameFindings
	if err := x.Refusal(&r); err != nil {
		return *err.(*Error).Erasure, err
	}
	erasedUnderOtherPrefix := x.found && len(history) > 0
	hasWork := changes || erasedUnderOtherPrefix
	switch {
	case !changes && earlier.Repeated && r.DryRun:
		x.ID, x.Repeated = earlier.ID, true
		return x.Erasure, x.Err()
	case !changes && earlier.Repeated:
		if !sameFindings || earlier.Accepted != x.Accepted {
			m.renewFindings(earlier.ID, &x.Erasure)
		}
		earlier.Findings, earlier.Accepted = x.Findings, x.Accepted
		return earlier, earlier.Err()
	case !hasWork && len(x.Unruled) == 0:
		return Erasure{}, Errorf(ErrNotFound, "%q has no events or schedules with personal data, so nothing was erased; check the name", r.Stream+r.Subject)
	case r.DryRun:
		return x.Erasure, x.Err()
	case !hasWork:
		return Erasure{}, Errorf(ErrInvalid, "no rule matches the events with the tag %q, so nothing was erased; declare the personal fields of %q", r.Subject, x.Unruled[0].Type)
	}
	x.ID, x.NeedsForce = cmp.Or(r.ID, NewID()), nil
	x.Streams, x.StreamCount, x.SharedEvents = nil, 0, 0
	m.erase(x, m.nextTime())
	m.erasures = append(m.erasures, x.Erasure)
	return x.Erasure, x.Err()
}

// check sets the findings. A memory does not upcast, so its events are read as they are stored.
func (x *erasing) check(ctx context.Context, history []Erasure) (err error) {
	x.Checked = true
	if rules, ok := x.rules.(checkedFields); ok {
		x.Findings, err = rules.Findings(ctx, x.Subject, x.seen, history)
	} else if x.Subject != "" {
		x.Findings = []ErasureFinding{{Kind: FindingUnchecked, Detail: "the rules are not those of upcaster.PersonalRules"}}
	}
	return err
}

func (m *memory) renewFindings(id ID, plan *Erasure) {
	i := slices.IndexFunc(m.erasures, func(e Erasure) bool { return e.ID == id })
	m.erasures = slices.Clone(m.erasures) // Erasures may be reading it
	m.erasures[i].Findings, m.erasures[i].Accepted = plan.Findings, plan.Accepted
	data := []byte(`{"erasure":"` + id.String() + `"}`)
	m.accept(Event{Stream: ErasuresStream, Time: m.nextTime(), Count: 1, ID: NewID(), Type: "$erasure-repeated", ContentType: JSON, Data: data})
}

// planErasure looks at all schedules and all events, hidden ones included.
func (m *memory) planErasure(r EraseRequest) (*erasing, error) {
	key, _, _ := strings.Cut(r.Subject, ":")
	x := &erasing{Erasure: Erasure{Stream: r.Stream, Subject: r.Subject, Prefix: r.Prefix, Through: m.head()}, tags: newErasedTags()}
	if r.Subject != "" {
		if x.rules = m.personal[key]; x.rules == nil {
			return nil, Errorf(ErrInvalid, "no personal fields are declared for the subject %q, so nothing was erased; declare them in MemoryOptions.Personal", key)
		}
	}
	for _, e := range m.log {
		if x.isOutside(e.Stream) {
			continue
		}
		tags := e.Tags
		fields, changed := x.replace(&e)
		if x.tags.add(tags, e.Tags); !changed {
			continue
		}
		x.events, x.Types = append(x.events, e), countType(x.Types, e.Type, fields)
		if x.Stream == "" && !slices.Contains(x.NeedsForce, e.Stream) && m.inNeededSnapshot(&e) {
			x.NeedsForce = append(x.NeedsForce, e.Stream)
		}
	}
	for _, made := range m.schedules.receipts {
		if made.op.Action == ScheduleSet {
			x.addSchedule(made.op, made.schedule, m.erasedDrafts)
		}
	}
	slices.SortFunc(x.schedules, func(a, b scheduleErasing) int { return cmp.Compare(a.info.Key, b.info.Key) })
	x.Events, x.Schedules = uint64(len(x.events)), uint64(len(x.schedules))
	slices.Sort(x.Streams)
	streams := slices.Compact(x.Streams)
	x.Streams, x.StreamCount = streams[:min(len(streams), 100)], uint64(len(streams))
	return x, nil
}

func (x *erasing) isOutside(stream string) bool { return !strings.HasPrefix(stream, x.Prefix) }

func (x *erasing) addSchedule(op *ScheduleOp, info *ScheduleInfo, erased map[draftName]bool) {
	s := scheduleErasing{op: op, info: info, writes: slices.Clone(op.Writes)}
	tags, own, others := newErasedTags(), false, uint64(0)
	for i := range s.writes {
		w := &s.writes[i]
		if x.isOutside(w.Stream) {
			continue
		}
		w.Drafts = slices.Clone(w.Drafts)
		for j, d := range w.Drafts {
			e, name := eventOf(d), draftName{w.Stream, d.ID}
			e.Stream, e.Erased = w.Stream, erased[name]
			if e.Stream == x.Stream || x.Stream == "" && x.rules.Concerns(&e, x.Subject) {
				own = true
			} else if rules, ok := x.rules.(checkedFields); x.Stream != "" || ok && rules.OtherSubjects(&e, x.Subject) {
				others++
			}
			if _, changed := x.replace(&e); changed {
				w.Drafts[j], s.erased = draftOf(e), append(s.erased, name)
			}
			tags.add(d.Tags, e.Tags)
		}
	}
	for i, w := range s.writes {
		if w.Condition != nil && !slices.ContainsFunc(info.Streams, x.isOutside) {
			c, changed := x.eraseCondition(w.Condition, tags, own)
			s.writes[i].Condition, s.blind = c, s.blind || changed
		}
	}
	open := info.State == SchedulePending || info.State == ScheduleFailed
	if s.cancel = slices.Contains(info.Streams, x.Stream) && open; s.cancel || open && s.blind {
		x.SharedEvents += others
	}
	if len(s.erased) > 0 || s.cancel || s.blind {
		x.schedules = append(x.schedules, s)
	}
}

// replace erases an event if it belongs to the stream or the subject.
func (x *erasing) replace(e *Event) (fields []string, changed bool) {
	before := *e
	x.seen = append(x.seen, before)
	if fields, changed = x.replaceFields(e); !changed {
		return nil, false
	}
	x.Streams = append(x.Streams, e.Stream)
	if rules, ok := x.rules.(checkedFields); ok && rules.ChangesOthers(&before, x.Subject) {
		x.SharedEvents++
	}
	return fields, true
}

func (x *erasing) replaceFields(e *Event) (fields []string, changed bool) {
	before := *e
	switch {
	case x.Stream == e.Stream:
		e.Blank()
		return nil, !before.Erased || !sameContent(before, draftOf(*e))
	case x.Stream != "" || !x.rules.Concerns(e, x.Subject):
		return nil, false
	}
	x.found = true
	var ruled bool
	if rules, ok := x.rules.(checkedFields); ok {
		fields, ruled = rules.EraseSubject(e, x.Subject)
	} else {
		fields, ruled = x.rules.Erase(e)
	}
	if !ruled {
		x.Unruled = countType(x.Unruled, e.Type, nil)
	}
	if len(e.Tags) == 0 {
		e.Tags = nil
	}
	e.Erased = true
	return fields, len(fields) > 0
}

// draftOf is the inverse of eventOf.
func draftOf(e Event) Draft {
	return Draft{
		ID: e.ID, Type: e.Type, Schema: e.Schema, ContentType: e.ContentType,
		Data: e.Data, Metadata: e.Metadata, Tags: e.Tags,
		CorrelationID: e.CorrelationID, CausationID: e.CausationID, Occurred: e.Occurred,
	}
}

// countType counts an event in a list that is sorted by type.
func countType(all []ErasureType, typ string, fields []string) []ErasureType {
	i, found := slices.BinarySearchFunc(all, typ, func(t ErasureType, typ string) int { return cmp.Compare(t.Type, typ) })
	if !found {
		all = slices.Insert(all, i, ErasureType{Type: typ})
	}
	all[i].Events++
	all[i].Fields = slices.Compact(slices.Sorted(slices.Values(slices.Concat(all[i].Fields, fields))))
	return all
}

// inNeededSnapshot reports whether a fold would lose hidden events with the snapshots that
// contain an event: it has no earlier one that covers them all.
func (m *memory) inNeededSnapshot(e *Event) bool {
	now, begun := m.status(e.Stream, m.present()), m.begun(e.Stream, m.head())
	if now.state != Live || now.first <= begun {
		return false
	}
	return slices.ContainsFunc(m.snapshots, func(lost Snapshot) bool {
		replaces := func(s Snapshot) bool {
			return s.Stream == e.Stream && s.Version == lost.Version && !s.Partial && s.Revision+1 >= now.first && s.Revision < e.Revision
		}
		return lost.Stream == e.Stream && lost.Revision >= max(e.Revision, begun) && !slices.ContainsFunc(m.snapshots, replaces)
	})
}

// erase makes the changes, in the steps that a node takes for a small erasure.
func (m *memory) erase(x *erasing, now time.Time) {
	write := func(stream, typ string, data []byte) Position {
		return m.accept(Event{Stream: stream, Time: now, Count: 1, ID: NewID(), Type: typ, ContentType: JSON, Data: data}).Position
	}
	step := func(typ string) { write(ErasuresStream, typ, []byte(`{"erasure":"`+x.ID.String()+`"}`)) }
	tell := func(stream string, what Erased) {
		data, _ := json.Marshal(what) // cannot fail: an id, a string and two numbers
		m.erasedAt[stream] = write(LifeStream(stream), TypeErased, data)
	}
	isTombstoned := func(stream string) bool { return m.status(stream, m.present()).state == Tombstoned }

	if x.Stream != "" {
		if tell(x.Stream, Erased{Erasure: x.ID}); !isTombstoned(x.Stream) {
			next := Revision(len(m.streams[x.Stream]))
			typ, data := record(Tombstone{}, next)
			m.changes[x.Stream] = append(m.changes[x.Stream], change{write(LifeStream(x.Stream), typ, data), next, Tombstone{}})
		}
	}
	step("$erasure-requested")
	m.noteAllMatches() // before conditions and events lose tags
	for _, s := range x.schedules {
		m.replaceSchedule(s)
	}
	if len(x.schedules) > 0 {
		step("$erasure-applied")
	}

	x.Through = m.head()
	changed := map[string]Erased{}
	for _, e := range x.events {
		m.log[e.Position-1], m.streams[e.Stream][e.Revision] = e, e
		what, known := changed[e.Stream]
		if !known {
			what = Erased{Erasure: x.ID, Subject: x.Subject, First: e.Revision}
		}
		what.Last = e.Revision
		changed[e.Stream] = what
		m.snapshots = slices.DeleteFunc(m.snapshots, func(s Snapshot) bool { return s.Stream == e.Stream && s.Revision >= e.Revision })
	}
	for _, stream := range slices.Sorted(maps.Keys(changed)) {
		if !isTombstoned(stream) {
			tell(stream, changed[stream])
		}
	}
	if len(x.events) > 0 {
		step("$erasure-applied")
	}
	if changed := m.eraseScheduleTraces(x.Stream); changed {
		step("$schedules-erased")
	}
	step("$erasure-finished")
	x.Requested, x.Finished = now, now
}

// eraseScheduleTraces takes the correlation and causation ids from the events in
// [SchedulesStream] about the schedules that append to a stream. It reports whether any had one.
func (m *memory) eraseScheduleTraces(stream string) (changed bool) {
	for _, e := range m.streams[SchedulesStream] {
		var about ScheduleEvent
		_ = json.Unmarshal(e.Data, &about) // recordSchedule has written it
		hasTrace := e.CorrelationID != "" || !slices.Contains([]string{"", about.ID.String()}, e.CausationID)
		if hasTrace && slices.Contains(m.schedules.receipts[about.ID].schedule.Streams, stream) {
			e.CorrelationID, e.CausationID, e.Erased = "", "", true
			m.log[e.Position-1], m.streams[e.Stream][e.Revision], changed = e, e, true
		}
	}
	return changed
}

func (m *memory) replaceSchedule(s scheduleErasing) {
	s.op.Writes, s.info.Writes = s.writes, s.writes
	for _, name := range s.erased {
		m.erasedDrafts[name] = true
	}
	if r := s.info.Reason; r != nil { // it may quote the events
		s.info.Reason = Errorf(r.Kind, "%v; the details were removed with the events", r.Kind)
	}
	open := s.info.State == SchedulePending || s.info.State == ScheduleFailed
	if s.cancel || open && s.blind && m.schedules.watches[s.info.ID].matched == nil {
		m.applyScheduleOp(&ScheduleOp{Action: ScheduleCancel, Key: s.info.Key, ID: NewID()}, time.Time{})
	}
}

// Erasures is [Eraser].Erasures.
func (m *memory) Erasures(ctx context.Context, c Consistency) iter.Seq2[Erasure, error] {
	return func(yield func(Erasure, error) bool) {
		if err := m.lock(ctx, c); err != nil {
			yield(Erasure{}, err)
			return
		}
		all := m.erasures
		m.mu.Unlock()
		for _, e := range all {
			if !yield(e, nil) {
				return
			}
		}
	}
}

// erasedTags is what an erasure does to the tags of some events.
type erasedTags struct{ lost, lostKeys, kept map[string]bool }

func newErasedTags() erasedTags {
	return erasedTags{map[string]bool{}, map[string]bool{}, map[string]bool{}}
}

func (t erasedTags) add(before, after []string) {
	for _, tag := range before {
		if slices.Contains(after, tag) {
			t.kept[tag] = true
		} else {
			t.lost[tag], t.lostKeys[tagKey(tag)] = true, true
		}
	}
}

func tagKey(tag string) string {
	key, _, _ := strings.Cut(tag, ":")
	return key
}

// eraseCondition returns a condition without the tags that are the erased person's, and that no
// event keeps. own says that the schedule has one of the person's events.
func (x *erasing) eraseCondition(c *Condition, scheduled erasedTags, own bool) (_ *Condition, changed bool) {
	erased := *c
	erased.FailIfEventsMatch = slices.Clone(c.FailIfEventsMatch)
	for i, item := range c.FailIfEventsMatch {
		var left []string
		for _, tag := range item.Tags {
			key := tagKey(tag)
			personalKey := x.Stream != "" || key != tagKey(x.Subject) && (x.tags.lostKeys[key] || scheduled.lostKeys[key])
			personal := x.tags.lost[tag] || scheduled.lost[tag] || personalKey && (own || slices.Contains(item.Tags, x.Subject))
			if personal && tag != x.Subject && tag != TagErased && !x.tags.kept[tag] && !scheduled.kept[tag] {
				tag, changed = TagErased, true
			}
			if !slices.Contains(left, tag) {
				left = append(left, tag)
			}
		}
		erased.FailIfEventsMatch[i].Tags = left
	}
	return &erased, changed
}

// hasErasedTag reports whether an erasure has changed a condition.
func hasErasedTag(c *Condition) bool {
	return slices.ContainsFunc(c.FailIfEventsMatch, func(item MatchItem) bool { return slices.Contains(item.Tags, TagErased) })
}
