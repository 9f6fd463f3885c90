package dryrun

import (
	"bytes"
	"cmp"
	"context"
	"fmt"
	"iter"
	"maps"
	"slices"
	"strings"

	"github.com/firndb/firn"
	"github.com/firndb/firn/internal/encoding/strictyaml"
	"github.com/firndb/firn/upcaster"
)

// Change is a change of any number of folds, views, upcasters and schemas.
type Change struct {
	Succession Succession

	InForce []firn.Definition
	Next    []firn.Definition // an empty source deletes

	All   bool // read every event, not a sample
	Check bool // find the notes and totals of Next, even where it is in force, and fill the Report

	Upcasts int  // the samples of each type and version in the report on an upcaster
	isBrief bool // see [Check]

	// Needed yields the snapshots that cover hidden events. Their State is not used.
	Needed func(context.Context) iter.Seq2[firn.Snapshot, error]

	// Load is [firn.Snapshots.Load]. Only truncated streams and folds with constraints need it.
	Load func(context.Context, firn.LoadQuery) (firn.Loaded, error)

	// Working is told what is read next, and gets the progress of that. It may be nil.
	Working func(subject string) (progress func(done, total uint64))
}

// Effects is what a [Change] does to the answers.
type Effects struct {
	Rebuilt  []string // the views that every node builds again, or for the first time
	Refolded []string // the folds whose states are computed again
	Schemas  []Schema // that are new or changed
	Findings []Finding
	Notes    []string // remarks, which stop nothing
	Warnings []string // likely mistakes
	Sampled  bool     // some findings are about a sample

	Report   Report
	Evidence map[string]*Evidence // by name, for the folds with constraints that are computed again
}

// side is all definitions before or after a change.
type side struct {
	*shapes
	*readers
}

// comparison is one call of [Compare].
type comparison struct {
	Options
	*Change
	Effects
	before, after side

	categories []string // whose upcasters change; only "" if those of all do
	store      Events
	events     Events
	sample     *sample // nil: events is the store
	observed   []*observed
	foldSums   map[string]*foldSums // by fold, once all of its streams are read

	uniques     map[string][]*newUnique // by fold
	claimsTimes map[string]bool         // by fold: some unique value has a timestamp

	hiddenBefore map[string]firn.Revision // by stream: the events that only the side before has
}

// Compare computes what the definitions answer before and after a change. Options.Samples is the most
// examples of a finding; with none, no finding has a value of an event.
func Compare(ctx context.Context, store Events, change *Change, o Options) (*Effects, error) {
	c, err := newComparison(change, o)
	if err != nil {
		return nil, err
	}
	if change.Check {
		if err := c.beginReport(); err != nil {
			return nil, err
		}
	}
	c.store, c.events = store, store
	c.compareDefaultFolds()
	followers := c.checkable(c.affected())
	if !change.All {
		if c.sample, err = takeSample(ctx, store, c.prefixes(followers), c.types(followers), &c.Options); err != nil {
			return nil, err
		}
		c.events, c.Sampled = c.sample, len(c.sample.partial) > 0
	}
	if err := c.observeUpcasters(ctx); err != nil {
		return nil, err
	}
	for _, f := range followers {
		if isAffected := c.recomputes(f) && !c.isBrief; isAffected || c.changes(f.Class, f.Name) {
			if err := c.compareRows(ctx, c.before.follower(f), f); err != nil {
				return nil, err
			}
			if err := c.findBrokenStreams(ctx, f); err != nil {
				return nil, err
			}
		}
	}
	steps := []func(context.Context) error{c.compareEvents, c.compareTags, c.compareSchemas, c.comparePersonal, c.findLostSnapshots, c.findTotals, c.noteIndexBuilds, c.noteWeakUniques, c.notePauses}
	if change.isBrief {
		steps = []func(context.Context) error{c.compareSchemas}
	}
	for _, step := range steps {
		if err := step(ctx); err != nil {
			return nil, err
		}
	}
	if err := c.gatherWarnings(ctx, store); err != nil {
		return nil, err
	}
	return &c.Effects, c.compareErasures(ctx, followers)
}

func newComparison(change *Change, o Options) (c *comparison, err error) {
	c = &comparison{Options: o, Change: change, foldSums: map[string]*foldSums{}, uniques: map[string][]*newUnique{}, claimsTimes: map[string]bool{}}
	if c.before, err = newSide(change.InForce, o); err != nil {
		return nil, err
	}
	if c.after, err = newSide(change.After(), o); err != nil {
		return nil, err
	}
	c.Notes = c.after.notes
	c.findChanged()
	return c, nil
}

// After returns the definitions that are in force after the change.
func (c *Change) After() []firn.Definition {
	all := slices.Clone(c.InForce)
	for _, next := range c.Next {
		i := slices.IndexFunc(all, func(d firn.Definition) bool { return d.Class == next.Class && d.Name == next.Name })
		next.Numbers = cmp.Or(next.Numbers, numbersOf(all[max(i, 0):i+1], next.Name))
		c.Succession.Complete(&next, all[max(i, 0):i+1]...)
		if i >= 0 {
			all = slices.Delete(all, i, i+1)
		}
		if len(next.Source) > 0 {
			all = append(all, next)
		}
	}
	return all
}

// ByClass returns [Options.Definitions] for a list.
func ByClass(all []firn.Definition) func(firn.DefinitionClass) ([]firn.Definition, error) {
	return func(class firn.DefinitionClass) ([]firn.Definition, error) {
		of := slices.DeleteFunc(slices.Clone(all), func(d firn.Definition) bool { return d.Class != class })
		slices.SortFunc(of, func(a, b firn.Definition) int { return strings.Compare(a.Name, b.Name) })
		return of, nil
	}
}

func newSide(all []firn.Definition, o Options) (s side, err error) {
	o.Definitions = ByClass(all)
	upcasters, err := o.readUpcasters()
	if err != nil {
		return s, err
	}
	if s.shapes, err = newShapes(upcasters); err != nil {
		return s, err
	}
	s.readers, err = o.readReaders(readerClasses...)
	return s, err
}

// changes reports whether the text or the meaning of a definition changes. Comments and layout do not count.
func (c *comparison) changes(class firn.DefinitionClass, name string) bool {
	return slices.ContainsFunc(c.Next, func(next firn.Definition) bool {
		return next.Class == class && next.Name == name && !slices.ContainsFunc(c.InForce, func(d firn.Definition) bool {
			if c.Check || d.Class != class || d.Name != name {
				return false
			}
			isMoved := d.Lenient && !c.Succession.BeforeVersion8 && (c.Succession.Moves || !bytes.Equal(d.Source, next.Source))
			return !isMoved && saysTheSame(d.Source, next.Source) && (next.Numbers == "" || next.Numbers == d.Numbers)
		})
	})
}

// changesAny reports whether some definition of a class changes.
func (c *comparison) changesAny(class firn.DefinitionClass) bool {
	return slices.ContainsFunc(c.Next, func(d firn.Definition) bool { return d.Class == class && c.changes(class, d.Name) })
}

func saysTheSame(a, b []byte) bool {
	if bytes.Equal(a, b) {
		return true
	}
	x, errX := strictyaml.Document(a, "definition")
	y, errY := strictyaml.Document(b, "definition")
	return errX == nil && errY == nil && sameNode(x, y)
}

func sameNode(x, y *strictyaml.Node) bool {
	return x.Kind == y.Kind && x.Tag == y.Tag && x.Value == y.Value && slices.EqualFunc(x.Content, y.Content, sameNode)
}

func (c *comparison) findChanged() {
	for _, u := range slices.Concat(c.before.upcasters, c.after.upcasters) {
		if c.changes(firn.UpcasterDefinition, u.Name) {
			c.categories = append(c.categories, u.Category)
		}
	}
	c.categories = widestCategories(c.categories)
	for _, s := range c.after.schemas {
		if c.changes(firn.SchemaDefinition, s.Name) || s.closes() && c.undeclaresWithin(&s) {
			c.Schemas = append(c.Schemas, s)
		}
	}
	for _, f := range c.after.followers {
		c.noteLostAnswers(c.before.follower(f), f)
		switch {
		case !c.recomputes(f):
		case f.Class == firn.ViewDefinition:
			c.Rebuilt = append(c.Rebuilt, f.Name)
		default:
			c.Refolded = append(c.Refolded, f.Name)
		}
	}
}

// undeclaresWithin reports whether the change takes its schema from a type in a closed category.
func (c *comparison) undeclaresWithin(closing *Schema) bool {
	return slices.ContainsFunc(c.before.schemas, func(was Schema) bool {
		stays := func(is Schema) bool {
			return is.Category == was.Category && is.Type == was.Type && is.Version == was.Version
		}
		overlap := closing.Category == "" || was.Category == "" || was.Category == closing.Category
		return overlap && !slices.ContainsFunc(c.after.schemas, stays)
	})
}

// widest sorts names, and drops each that an earlier one includes.
func widest(names []string, includes func(a, b string) bool) (kept []string) {
	for _, name := range slices.Sorted(slices.Values(names)) {
		if len(kept) == 0 || !includes(kept[len(kept)-1], name) {
			kept = append(kept, name)
		}
	}
	return kept
}

func widestCategories(categories []string) []string {
	return widest(categories, func(a, b string) bool { return a == "" || a == b })
}

func widestPrefixes(prefixes []string) []string {
	return widest(prefixes, func(a, b string) bool { return strings.HasPrefix(b, a) })
}

// prefixOf returns how the streams of a category begin; "" is for all.
func prefixOf(category string) string {
	if category == "" {
		return ""
	}
	return category + "-"
}

// stepsChange reports whether the events of a category are upcast in another way.
func (c *comparison) stepsChange(category string) bool {
	return c.before.registry.For(category).Hash() != c.after.registry.For(category).Hash()
}

// recomputes reports whether a follower's rows are computed again.
func (c *comparison) recomputes(f *Follower) bool {
	before := c.before.follower(f)
	if before == nil || before.Version != f.Version || f.UsesTags && c.tagsChange() {
		return true
	}
	return slices.ContainsFunc(f.Prefixes, func(prefix string) bool { return c.stepsChange(firn.Category(prefix)) })
}

func (c *comparison) tagsChange() bool {
	texts := func(rules []upcaster.TagRule) map[string]bool {
		all := map[string]bool{}
		for i := range rules {
			all[rules[i].String()] = true
		}
		return all
	}
	return !maps.Equal(texts(c.before.tags), texts(c.after.tags))
}

// affected returns the followers that change or are computed again, or whose events may be erased in another way.
func (c *comparison) affected() []*Follower {
	return slices.DeleteFunc(slices.Clone(c.after.followers), func(f *Follower) bool {
		return !c.recomputes(f) && !c.changes(f.Class, f.Name) && !slices.ContainsFunc(c.categories, func(category string) bool { return overlaps(f.Prefixes, prefixOf(category)) })
	})
}

// followed returns the prefixes that a follower has before or after the change.
func (c *comparison) followed(f *Follower) []string {
	if before := c.before.follower(f); before != nil {
		return widestPrefixes(slices.Concat(before.Prefixes, f.Prefixes))
	}
	return f.Prefixes
}

// checkable drops what the caller may not read, and reports it as unchecked. A check tries it
// on the events that the caller sees.
func (c *comparison) checkable(followers []*Follower) []*Follower {
	unreadable := func(subject string, prefixes ...string) bool {
		i := slices.IndexFunc(prefixes, func(prefix string) bool { return !c.mayRead(prefix) })
		if i >= 0 {
			text := "the effect is unknown, because this user may not read " + streamsWith(prefixes[i])
			c.Findings = append(c.Findings, Finding{Kind: Unchecked, Subject: subject, Harmful: true, Text: text})
		}
		return i >= 0 && !c.Check
	}
	c.categories = slices.DeleteFunc(c.categories, func(category string) bool { return unreadable(eventsOf(category), prefixOf(category)) })
	c.Schemas = slices.DeleteFunc(c.Schemas, func(s Schema) bool { return unreadable("schema "+s.Name, prefixOf(s.Category)) })
	return slices.DeleteFunc(followers, func(f *Follower) bool { return unreadable(f.String(), c.followed(f)...) })
}

func streamsWith(prefix string) string {
	if prefix == "" {
		return "all streams"
	}
	return "all streams that begin with " + prefix
}

func eventsOf(category string) string {
	if category == "" {
		return "all events"
	}
	return "category " + category
}

// prefixes returns those of all streams that the comparison reads.
func (c *comparison) prefixes(followers []*Follower) (all []string) {
	for _, category := range c.categories {
		all = append(all, prefixOf(category))
	}
	for _, s := range c.Schemas {
		all = append(all, prefixOf(s.Category))
	}
	for _, f := range followers {
		all = append(all, c.followed(f)...)
	}
	slices.Sort(all)
	return slices.Compact(all)
}

// types returns those that a sample should have, however rare they are.
func (c *comparison) types(followers []*Follower) (all []string) {
	for _, u := range slices.Concat(c.before.upcasters, c.after.upcasters) {
		if c.changes(firn.UpcasterDefinition, u.Name) {
			all = append(all, u.Types()...)
			for i := range u.Personal {
				all = append(all, u.Personal[i].Type)
			}
		}
	}
	for _, s := range c.Schemas {
		all = append(all, s.Types()...)
		for i := 0; s.closes() && i < len(c.before.schemas); i++ {
			all = append(all, c.before.schemas[i].Types()...)
		}
	}
	for _, f := range followers {
		if before := c.before.follower(f); before != nil {
			all = append(all, before.Types...)
		}
		all = append(all, f.Types...)
	}
	slices.Sort(all)
	return slices.Compact(all)
}

// progressEvery is in events. A small change shows no progress.
const progressEvery = 1024

// progress returns the function that shows how far the reads for a subject have come.
func (c *comparison) progress(subject string) func(done, total uint64) {
	if c.Working == nil || c.sample != nil {
		return func(_, _ uint64) {}
	}
	return c.Working(subject)
}

// eachEvent calls do for the stored events of a query.
func (c *comparison) eachEvent(ctx context.Context, subject string, q firn.Query, do func(*firn.Event) error) error {
	if c.Head == 0 {
		return nil
	}
	progress, n := c.progress(subject), 0
	q.Raw = true
	for e, err := range c.events.Read(ctx, c.query(q)) {
		if err == nil {
			err = do(&e)
		}
		if err != nil {
			return err
		}
		if n++; n%progressEvery == 0 {
			progress(uint64(e.Position), uint64(c.Head))
		}
	}
	return nil
}

// example adds one to a finding, if it has room.
func (c *comparison) example(f *Finding, format string, args ...any) {
	if len(f.Examples) < c.Samples {
		f.Examples = append(f.Examples, fmt.Sprintf(format, args...))
	}
}

func nameOf(e *firn.Event) string {
	return fmt.Sprintf("%s/%d @%d %s", e.Stream, e.Revision, e.Position, e.Type)
}
