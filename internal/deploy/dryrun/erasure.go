package dryrun

import (
	"cmp"
	"context"
	"fmt"
	"maps"
	"slices"
	"strings"

	"github.com/firndb/firn"
	"github.com/firndb/firn/upcaster"
)

// ErasureReport says what erasing would break. A fault that the stored event has too is not in it.
type ErasureReport struct {
	Erasable uint64 // events that an erasure would change
	Failed   uint64
	Failures []ErasureFailure // those with the lowest positions
	Notes    []string         // likely mistakes
	Remarks  []string         // what else a reader should know
}

// ErasureFailure is an event that cannot be erased, or at which something fails after an erasure.
type ErasureFailure struct {
	Event firn.Event // as stored, without data and metadata
	Rule  string     // such as "rule 2 of order-personal"
	Cause string
	Row   string // the key of the fold's or view's row that fails, if one does
}

// Reason says it in one line.
func (f *ErasureFailure) Reason() string { return fmt.Sprintf("erasing by %s: %s", f.Rule, f.Cause) }

// erasureRun tries the rules for personal fields. For each key of subjects, it erases all of them at once.
type erasureRun struct {
	Options
	*shapes
	store    Events
	rules    []*personalRule
	subjects []string                      // their keys
	personal map[string]*upcaster.Personal // by key
	schemas  []Schema
	progress func(done, total uint64) // may be nil
	events   uint64                   // read so far

	triesSteps bool // the failures of the upcasters themselves count

	reached    map[string]map[string]bool       // by subject, the categories in which events would change
	unfollowed map[string][]upcaster.Unfollowed // by key
	unruled    map[keyedForm]uint64             // events with a subject that no rule fits
	report     ErasureReport
}

// keyedForm is a stored type and version, with a key of subjects.
type keyedForm struct {
	key, typ string
	schema   uint32
}

// newErasureRun returns nil if no upcaster has rules for personal fields.
func newErasureRun(store Events, upcasters []*upcaster.Definition, o Options) (_ *erasureRun, err error) {
	r := &erasureRun{
		Options: o, store: store, personal: map[string]*upcaster.Personal{}, reached: map[string]map[string]bool{},
		unfollowed: map[string][]upcaster.Unfollowed{}, unruled: map[keyedForm]uint64{},
	}
	for _, u := range upcasters {
		for i := range u.Personal {
			name := fmt.Sprintf("rule %d of %s", i+1, u.Name)
			r.rules = append(r.rules, &personalRule{PersonalRule: &u.Personal[i], upcaster: u.Name, name: name, category: u.Category, matched: map[string]map[string]bool{}})
			r.reached[u.Personal[i].Subject] = map[string]bool{}
		}
	}
	if len(r.rules) == 0 {
		return nil, nil
	}
	r.subjects = slices.Sorted(maps.Keys(r.reached))
	for _, key := range r.subjects {
		r.personal[key] = upcaster.PersonalRules(key, upcasters)
		r.unfollowed[key] = r.personal[key].AllUnfollowed()
	}
	for _, rule := range r.rules {
		rule.followed = r.personal[rule.Subject].Only(rule.PersonalRule)
	}
	r.shapes, err = newShapes(upcasters)
	return r, err
}

// tryAll tries the erased events of some categories on the steps, schemas and followers.
func (r *erasureRun) tryAll(ctx context.Context, categories []string, followers []*Follower) error {
	for _, category := range categories {
		if err := r.tryStored(ctx, category); err != nil {
			return err
		}
	}
	for _, f := range followers {
		if err := r.tryFollower(ctx, f); err != nil {
			return err
		}
	}
	return nil
}

// tryStored tries each event of the rules' types, once for each key of subjects.
func (r *erasureRun) tryStored(ctx context.Context, category string) error {
	if r.Head == 0 {
		return nil
	}
	var types []string
	for _, rule := range r.rules {
		types = append(types, rule.followed.Types()...)
	}
	slices.Sort(types)
	for e, err := range r.store.Read(ctx, r.query(firn.Query{All: category == "", Category: category, Types: slices.Compact(types), Raw: true})) {
		if err := cmp.Or(err, ctx.Err()); err != nil {
			return err
		}
		erasable := false
		for _, subject := range r.subjects {
			c := r.erase(&e, subject, true)
			if c.rules != "" {
				erasable, r.reached[subject][firn.Category(e.Stream)] = true, true
			}
			if err := r.tryEvent(ctx, &e, &c); err != nil {
				return err
			}
		}
		if erasable {
			r.report.Erasable++
		}
		r.count(&e)
	}
	return nil
}

// count shows the progress from time to time.
func (r *erasureRun) count(e *firn.Event) {
	if r.events++; r.progress != nil && r.events%progressEvery == 0 {
		r.progress(uint64(e.Position), uint64(r.Head))
	}
}

// change is an event as an erasure leaves it.
type change struct {
	firn.Event
	rules string // that have changed it; "": none

	refusedRule, refusal string // why a rule cannot be applied
}

// erase does what an erasure does to a stored event, for every subject with the key.
func (r *erasureRun) erase(e *firn.Event, subject string, count bool) change {
	c := change{Event: *e}
	derived := r.derivedTags(e)
	subjects := subjectsAmong(slices.Concat(e.Tags, derived), subject)
	if count && len(subjects) > 0 {
		r.countMisses(e, subject)
	}
	var names []string
	for _, rule := range r.rules {
		if rule.Subject != subject || !rule.followed.Fits(e) {
			continue
		}
		_, outcome := eraseAll(rule.followed, *e, subjects)
		if count {
			rule.count(e, len(subjects), &outcome)
		}
		if len(subjects) > 0 && !outcome.Ruled {
			c.refusedRule, c.refusal = rule.name, "the event would not be erased, because its data or metadata is not JSON; use data: all for such events"
		} else if len(outcome.Changed) > 0 {
			names = append(names, rule.name)
		}
	}
	if c.rules = strings.Join(names, " and "); c.rules == "" {
		return c
	}
	c.Event, _ = eraseAll(r.personal[subject], *e, subjects)
	c.Erased = true
	for _, tag := range r.derivedTags(&c.Event) {
		if !slices.Contains(derived, tag) {
			return change{Event: *e, refusedRule: c.rules, refusal: fmt.Sprintf(`the event would not be erased, because the replacement would derive the new tag %q; replace that value with "" or null`, tag)}
		}
	}
	return c
}

// subjectsAmong returns the tags that have a key, sorted. It reorders tags.
func subjectsAmong(tags []string, key string) []string {
	tags = slices.DeleteFunc(tags, func(tag string) bool { return !strings.HasPrefix(tag, key+":") })
	slices.Sort(tags)
	return slices.Compact(tags)
}

// eraseAll erases several subjects from an event, one after the other.
func eraseAll(rules *upcaster.Personal, e firn.Event, subjects []string) (_ firn.Event, all upcaster.Outcome) {
	if len(subjects) > 1 && !rules.ChoosesItems() {
		subjects = subjects[:1] // the others would change the same
	}
	for _, subject := range subjects {
		o := rules.Apply(&e, subject)
		all.Ruled, all.Changed, all.Paths = o.Ruled, append(all.Changed, o.Changed...), append(all.Paths, o.Paths...)
	}
	return e, all
}

// tryEvent tries one erased event on the steps, and on the schemas of its stored and of today's shape.
func (r *erasureRun) tryEvent(ctx context.Context, stored *firn.Event, c *change) error {
	if c.refusal != "" && r.triesSteps {
		r.fail(stored, c.refusedRule, c.refusal)
	}
	if c.rules == "" {
		return nil
	}
	before, err := r.shown(ctx, *stored)
	if err != nil {
		return err
	}
	after, err := r.shown(ctx, c.Event)
	if err != nil {
		return err
	}
	if after.Fault != nil && before.Fault == nil && r.triesSteps {
		r.fail(stored, c.rules, after.Fault.Error())
	}
	for i := range r.schemas {
		s := &r.schemas[i]
		why := s.newFault(stored, &c.Event)
		if why == nil && after.Fault == nil && before.Fault == nil {
			why = s.newFault(&before.Event, &after.Event)
		}
		if why != nil {
			r.fail(stored, c.rules, fmt.Sprintf("schema %s: %v", s.Name, why))
		}
	}
	return nil
}

func (r *erasureRun) fail(e *firn.Event, rule, cause string) {
	r.add(ErasureFailure{Event: *e, Rule: rule, Cause: cause})
}

func (r *erasureRun) add(f ErasureFailure) {
	f.Event.Data, f.Event.Metadata = nil, nil
	r.report.Failed++
	if r.report.Failures = append(r.report.Failures, f); len(r.report.Failures) >= 2*r.Failures {
		r.finish()
	}
}

// finish keeps the failures that will be listed.
func (r *erasureRun) finish() ErasureReport {
	all := r.report.Failures
	slices.SortStableFunc(all, func(a, b ErasureFailure) int { return cmp.Compare(a.Event.Position, b.Event.Position) })
	r.report.Failures = all[:min(len(all), r.Failures)]
	return r.report
}
