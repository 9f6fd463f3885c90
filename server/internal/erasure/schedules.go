package erasure

import (
	"context"
	"iter"
	"maps"
	"slices"
	"strings"

	"github.com/firndb/firn"
	"github.com/firndb/firn/engine"
	"github.com/firndb/firn/engine/command"
	"github.com/firndb/firn/engine/record"
)

// scheduleChange is a schedule as an erasure leaves it.
type scheduleChange struct {
	command.ScheduleReplacement
	losesGuard bool // it is cancelled because a condition loses a tag, and has had no match so far

	// eventsOfOthers would have fired, but are cancelled. They are for streams that stay, or of another
	// subject with the same key.
	eventsOfOthers uint64
}

// schedules yields the schedules that have events or tags of the target, with these erased.
func (t *target) schedules(ctx context.Context) iter.Seq2[scheduleChange, error] {
	return func(yield func(scheduleChange, error) bool) {
		search, err := t.scheduleSearch(ctx)
		if err != nil {
			yield(scheduleChange{}, err)
			return
		}
		for s, err := range t.searchSchedules(ctx, search) {
			var c scheduleChange
			changed := false
			if err == nil {
				c, changed, err = t.eraseSchedule(ctx, &s)
			}
			if err != nil {
				yield(scheduleChange{}, err)
				return
			}
			if changed && !yield(c, nil) {
				return
			}
		}
	}
}

// scheduleSearch selects the schedules that eraseSchedule may change.
func (t *target) scheduleSearch(ctx context.Context) (engine.ScheduleSearch, error) {
	search := engine.ScheduleSearch{Stream: t.stream}
	if t.subject != "" {
		search.EventTags, search.ConditionTags = []string{t.subject}, []string{t.subject}
	}
	if namesTag, err := t.engine.IndexSchedules(ctx); err != nil || !namesTag {
		return search, err
	}
	err := t.findLostTags(ctx)
	search.ConditionTags = slices.AppendSeq(search.ConditionTags, maps.Keys(t.lostTags))
	return search, err
}

// searchSchedules yields at least the selected schedules. The index knows neither tenants nor the tags
// of earlier rules.
func (t *target) searchSchedules(ctx context.Context, search engine.ScheduleSearch) iter.Seq2[engine.KeptSchedule, error] {
	isIndexed := t.indexed || t.stream != ""
	if !isIndexed || t.allSchedules {
		return t.engine.KeptSchedules(ctx)
	}
	search.Rules = t.tags
	return t.engine.SearchSchedules(ctx, search)
}

// scheduledTags is what the events of one schedule say about tags.
type scheduledTags struct {
	own        bool // one of the events belongs to the target
	lost, kept tagSet
}

func (t *target) eraseSchedule(ctx context.Context, s *engine.KeptSchedule) (c scheduleChange, changed bool, err error) {
	tags, conditions := scheduledTags{lost: tagSet{}, kept: tagSet{}}, command.Conditions(s.Writes)
	for _, w := range s.Writes {
		for i, draft := range w.Records {
			e, err := t.decoder.Join(string(w.Stream), new(record.Node), draft)
			if err != nil {
				return c, false, err
			}
			t.checkActor(&e, s.Actor)
			erased, differs := t.erase(&e)
			if differs && s.Open && t.balances != nil {
				t.balances.note(ctx, &erased, true)
			}
			if differs {
				w.Records[i], changed = record.EncodeDraft(&erased.Event), true
			} else {
				erased.Event = e
			}
			if t.owns(&e) {
				tags.own = true
			} else if t.subject == "" || t.rules.OtherSubjects(&e, t.subject) {
				c.eventsOfOthers++
			}
			if len(conditions) > 0 {
				tags.lost.add(erased.lostTags)
				tags.kept.add(t.tagsOf(&erased.Event))
			}
		}
	}
	if slices.ContainsFunc(s.Writes, t.appendsOutside) {
		conditions = nil // changing one would cancel those events too
	}
	var watched []*firn.Condition // as they are before their tags are erased
	for _, condition := range command.Conditions(s.Writes) {
		watched = append(watched, condition.Clone())
	}
	blind := false
	for _, condition := range conditions {
		for i := range condition.FailIfEventsMatch {
			erased, err := t.eraseTags(ctx, &condition.FailIfEventsMatch[i], &tags)
			if err != nil {
				return c, false, err
			}
			blind = blind || erased
		}
	}
	// A condition that cannot see its tag would let the schedule fire in spite of a later match.
	c.losesGuard = s.Open && blind && !s.Stopped
	c.ScheduleReplacement = command.ScheduleReplacement{Key: s.Key, Set: s.Set, Writes: s.Writes}
	c.Cancel = c.losesGuard || s.Open && t.subject == "" && tags.own
	if !c.Cancel || s.Stopped || c.eventsOfOthers > 0 && t.hasMatched(ctx, watched, s.Set) {
		c.eventsOfOthers = 0
	}
	return c, changed || blind || c.Cancel, nil
}

// hasMatched reports whether an event has stopped a schedule since it was set, which the schedule shows
// only after a review. A search that fails proves nothing.
func (t *target) hasMatched(ctx context.Context, conditions []*firn.Condition, set firn.Position) bool {
	for _, c := range conditions {
		q := firn.Query{Stream: c.Stream, Category: c.Category, All: c.Stream+c.Category == "", Match: c.FailIfEventsMatch, From: firn.PositionPoint(max(set, c.After) + 1)}
		for stored, err := range t.engine.RecordsWithHidden(ctx, q) {
			if err != nil {
				break
			}
			if c.Covers(stored.Stream) {
				return true
			}
		}
	}
	return false
}

func (t *target) appendsOutside(w command.Write) bool {
	return len(w.Records) > 0 && !t.covers(string(w.Stream))
}

// eraseTags replaces the tags of an item that are the target's, and that no event keeps. A tag that
// other events have, such as that of a course, is nobody's personal value.
func (t *target) eraseTags(ctx context.Context, item *firn.MatchItem, scheduled *scheduledTags) (changed bool, err error) {
	if len(item.Tags) == 0 {
		return false, nil
	}
	if err := t.findLostTags(ctx); err != nil {
		return false, err
	}
	own := scheduled.own || slices.Contains(item.Tags, t.subject)
	var left []string
	for _, tag := range item.Tags {
		key := keyOf(tag)
		personalKey := t.subject == "" || key != keyOf(t.subject) && (t.lostKeys[key] || scheduled.lost.keys()[key])
		erase := t.lostTags[tag] || scheduled.lost[tag] || own && personalKey
		if erase = erase && tag != t.subject && tag != firn.TagErased && !scheduled.kept[tag]; erase {
			kept, err := t.isKept(ctx, tag)
			if err != nil {
				return false, err
			}
			erase = !kept
		}
		if erase {
			tag, changed = firn.TagErased, true
		}
		if !slices.Contains(left, tag) {
			left = append(left, tag)
		}
	}
	item.Tags = left
	return changed, nil
}

// findLostTags collects the tags that the stored events will lose, once.
func (t *target) findLostTags(ctx context.Context) error {
	if t.lostTags != nil {
		return nil
	}
	lost := tagSet{}
	head, _ := t.engine.Head()
	for c, err := range t.uncounted().changes(ctx, head) {
		if err != nil {
			return err
		}
		lost.add(c.lostTags)
	}
	t.lostTags, t.lostKeys, t.keptTags = lost, lost.keys(), map[string]bool{}
	return nil
}

// isKept reports whether a stored event within the prefix will have a tag after the erasure.
func (t *target) isKept(ctx context.Context, tag string) (bool, error) {
	if kept, known := t.keptTags[tag]; known {
		return kept, nil
	}
	q, probe, kept := firn.Query{All: true, Match: firn.Match{{Tags: []string{tag}}}}, t.uncounted(), false
	_, notInForce := t.tags.Compile(q.Match)
	q.Raw = notInForce != nil
	for stored, err := range t.engine.RecordsWithHidden(ctx, q) {
		var e firn.Event
		if err == nil {
			e, err = probe.decoder.Stored(&stored)
		}
		if err != nil {
			return false, err
		}
		if !t.covers(e.Stream) {
			continue
		}
		c, changed := probe.erase(&e)
		if kept = !changed || slices.ContainsFunc(t.tagsOf(&c.Event), func(has string) bool { return plainTag(has) == tag }); kept {
			break
		}
	}
	t.keptTags[tag] = kept
	return kept, nil
}

// uncounted returns a copy whose searches count no events.
func (t *target) uncounted() *target {
	probe := *t
	probe.decoder, probe.unruled, probe.reach, probe.actors = record.Decoder{}, nil, nil, nil
	return &probe
}

// tagSet has tags as conditions name them, whether they are stored or derived.
type tagSet map[string]bool

func (s tagSet) add(tags []string) {
	for _, tag := range tags {
		s[plainTag(tag)] = true
	}
}

func (s tagSet) keys() map[string]bool {
	keys := map[string]bool{}
	for tag := range s {
		keys[keyOf(tag)] = true
	}
	return keys
}

func keyOf(tag string) string {
	key, _, _ := strings.Cut(tag, ":")
	return key
}

func plainTag(tag string) string { return strings.TrimPrefix(tag, derivedMark) }
