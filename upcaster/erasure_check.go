package upcaster

import (
	"context"
	"fmt"
	"regexp"
	"slices"
	"strings"

	"github.com/firndb/firn"
	"github.com/firndb/firn/internal/spelling"
)

// ErasureCheckOptions say which erasure an [ErasureCheck] is for.
type ErasureCheckOptions struct {
	Subject   string
	Prefix    string
	Rules     *Personal      // by which it erases
	Today     *Personal      // from [PersonalRules], which knows the steps; may be nil
	Upcasters *Registry      // nil: they cannot be read
	Earlier   []firn.Erasure // of the subject, the oldest first

	// AllowsEmail reports whether a user's callers are meant to be named by email addresses. It may be nil.
	AllowsEmail func(user string) bool

	// Resumed says that an earlier attempt has replaced values. Attempt is its check, if that is at hand.
	Resumed bool
	Attempt *ErasureCheck
}

// ErasureCheck finds what the erasure of a subject leaves. Give it all events that have one of its
// Tags or Positions twice: first each to Before, and then each to After. It ignores other events. A
// scheduled event has the position 0, and the actor of its schedule.
//
// It holds the replaced values in memory. No finding has one.
type ErasureCheck struct {
	o        ErasureCheckOptions
	similar  []string        // other spellings of the subject
	harmless map[string]bool // the replacements and the subject's own value, folded
	declared map[string]bool // the keys in the rules' paths, which are no values
	earlier  earlierErasures
	reported reportedActors
	doubts   []Unfollowed // the steps with jq that may move the subject's id

	values   *valueSet
	streams  map[string]bool
	untagged map[eventName]bool // events of the subject that may have lost its tag
	repaired map[repair]bool
	findings findingSet

	// schedules has the ids of those whose values were collected. They may fire during the erasure.
	schedules map[string]bool
}

// eventName is the position of a stored event, or the id of a scheduled one.
type eventName struct {
	position firn.Position
	id       firn.ID
}

func nameOfEvent(e *firn.Event) eventName {
	if e.Position > 0 {
		return eventName{position: e.Position}
	}
	return eventName{id: e.ID}
}

// repair says that this erasure replaces a value that an earlier one has left.
type repair struct {
	event eventName
	path  string
}

// NewErasureCheck returns a check that has seen no event.
func NewErasureCheck(o ErasureCheckOptions) *ErasureCheck {
	_, id, _ := strings.Cut(o.Subject, ":")
	c := &ErasureCheck{
		o: o, similar: similarSubjects(o.Subject), harmless: map[string]bool{"": true, folded(id): true}, earlier: newEarlierErasures(o.Earlier),
		declared: map[string]bool{}, values: newValueSet(), untagged: map[eventName]bool{}, repaired: map[repair]bool{}, findings: findingSet{},
		schedules: map[string]bool{}, streams: map[string]bool{},
	}
	c.reported = newReportedActors(c.earlier.findings)
	for rule := range o.Rules.rules {
		for _, f := range slices.Concat(rule.data, rule.metadata) {
			for key := range strings.SplitSeq(f.text, "/") {
				c.declared[key] = true
			}
			for t := range textsOf(&firn.Event{Data: f.value}) {
				c.harmless[folded(t.text)] = true
			}
		}
	}
	if o.Attempt != nil && !o.Attempt.values.partial {
		c.values, c.untagged, c.repaired = o.Attempt.values, o.Attempt.untagged, o.Attempt.repaired
	} else if o.Resumed {
		c.lackValues(uncheckedInterrupted)
	}
	for _, f := range c.earlier.findings {
		if slices.Contains(uncheckedForGood, f.Detail) {
			c.findings.note(findingKey{kind: f.Kind, detail: f.Detail})
		}
		if f.Kind == firn.FindingSimilarSubject {
			continue
		}
		for _, p := range f.Positions {
			c.untagged[eventName{position: p}] = true
		}
	}
	if slices.ContainsFunc(o.Earlier, func(e firn.Erasure) bool { return !e.Checked && e.Events > 0 }) {
		c.findings.note(unchecked(uncheckedReplaced))
	}
	c.doubts = o.Today.mayBeUntagged(o.Prefix)
	for _, u := range slices.Concat(o.Today.Untagged(o.Prefix), c.doubts) {
		c.findings.note(unfollowedStep(u))
	}
	return c
}

func (c *ErasureCheck) lackValues(why string) {
	c.values.partial = true
	c.findings.note(unchecked(why))
}

func unfollowedStep(u Unfollowed) findingKey {
	return findingKey{kind: firn.FindingUnfollowedStep, typ: u.Type, detail: u.String()}
}

var wholeNumber = regexp.MustCompile(`^(-?\d+)(\.0+)?$`)

// similarSubjects returns the tags that an import or another program may have given the same person.
// They are not erased, because they may be somebody else's.
func similarSubjects(subject string) (tags []string) {
	key, id, _ := strings.Cut(subject, ":")
	spellings := []string{strings.ToLower(id), strings.ToUpper(id)}
	if m := wholeNumber.FindStringSubmatch(id); m != nil {
		spellings = []string{m[1], m[1] + ".0", m[1] + ".00"}
	}
	for _, other := range spellings {
		if tag := key + ":" + other; tag != subject && firn.CheckTags([]string{tag}) == nil {
			tags = append(tags, tag)
		}
	}
	return tags
}

// Tags returns the subject, and its other spellings.
func (c *ErasureCheck) Tags() []string { return append([]string{c.o.Subject}, c.similar...) }

// Positions returns those of the subject's events that may have lost its tag, sorted. Before adds to them.
func (c *ErasureCheck) Positions() (all []firn.Position) {
	for name := range c.untagged {
		if name.position > 0 {
			all = append(all, name.position)
		}
	}
	slices.Sort(all)
	return all
}

// Before takes an event as it is stored before the erasure.
func (c *ErasureCheck) Before(e *firn.Event) {
	tagged := c.o.Rules.Concerns(e, c.o.Subject)
	if !tagged && !c.untagged[nameOfEvent(e)] {
		c.checkSimilar(e)
		return
	}
	c.streams[strings.TrimPrefix(e.Stream, firn.LifeStream(""))] = true
	if isLifecycle(e) {
		return
	}
	c.reported.observe(e)
	if isBlank(e) {
		return
	}
	erased := *e
	outcome := c.o.Rules.Apply(&erased, c.o.Subject)
	c.checkRules(e, &outcome)
	alreadyReplaced := e.Erased && outcome.erasedBefore && len(outcome.Changed) == 0
	if alreadyReplaced && len(c.o.Earlier) == 0 && !c.schedules[e.CausationID] { // for another subject, or in a history that a restore has left
		c.findings.note(unchecked(uncheckedReplaced))
	}
	if !tagged || len(outcome.Changed) == 0 {
		return
	}
	if e.Position == 0 && !e.Erased && e.CausationID != "" {
		c.schedules[e.CausationID] = true
	}
	left := c.earlier.leftIn(e)
	for t := range removedTexts(e, &erased) {
		if c.harmless[folded(t.text)] {
			continue
		}
		if added := c.values.add(&t); !added {
			c.lackValues(uncheckedValues)
		}
		if len(left) > 0 && len(c.repaired) < valuesMax {
			c.repaired[repair{nameOfEvent(e), t.path(func(string) bool { return false })}] = true
		}
	}
	switch {
	case c.o.Rules.Concerns(&erased, c.o.Subject):
	case len(c.untagged) < valuesMax:
		c.untagged[nameOfEvent(e)] = true
	default:
		c.lackValues(uncheckedValues)
	}
}

// isBlank reports whether an event is as the erasure of its whole stream leaves it.
func isBlank(e *firn.Event) bool {
	return e.Erased && string(e.Data) == "null" && len(e.Metadata)+len(e.Tags)+len(e.CorrelationID)+len(e.CausationID) == 0
}

func (c *ErasureCheck) checkSimilar(e *firn.Event) {
	for _, tag := range c.similar {
		if !c.o.Rules.Concerns(e, tag) {
			continue
		}
		erased := *e
		if outcome := c.o.Rules.Apply(&erased, tag); len(outcome.Changed) > 0 {
			c.findings.count(findingKey{kind: firn.FindingSimilarSubject, typ: e.Type, detail: tag}, e)
		}
	}
}

// checkRules notes how the rules fit an event. A path has to match in some version of its type, and
// each version has to match some path.
func (c *ErasureCheck) checkRules(e *firn.Event, outcome *Outcome) {
	for _, u := range c.o.Today.Unfollowed(e) {
		c.findings.count(unfollowedStep(u), e)
	}
	if !outcome.Ruled {
		c.findings.count(findingKey{kind: firn.FindingNoRule, typ: e.Type}, e)
		return
	}
	fits := len(outcome.Paths) == 0 // the type has no personal fields
	for _, m := range outcome.Paths {
		removed := false
		if !c.earlier.foundUnmatched(m) {
			removed = c.earlier.removed(m)
		} else if strings.HasPrefix(m.Path, partTag) { // which counts as matched in any erased event
			m.Matched = slices.Contains(outcome.Changed, m.Path)
		}
		key := findingKey{kind: firn.FindingUnmatchedPath, typ: m.Type, path: m.Path}
		c.findings.countUnless(m.Matched || removed, key, e)
		if f := c.findings.note(key); !f.refuted && f.Detail == "" && c.hasSimilarField(e, m.Path) {
			f.Detail = "a field there has almost the same name"
		}
		fits = fits || m.Matched || removed && e.Erased
	}
	c.findings.countUnless(fits, findingKey{kind: firn.FindingUnchangedType, typ: e.Type, detail: fmt.Sprint("version ", version(e.Schema))}, e)

	// No optional field explains these, so they count even if the path matches in other events.
	for _, part := range outcome.unparsed {
		c.findings.count(findingKey{kind: firn.FindingUnmatchedPath, typ: e.Type, path: part, detail: "the event is not JSON"}, e)
	}
	if !fits && outcome.unchosen != "" {
		c.findings.count(findingKey{kind: firn.FindingUnmatchedPath, typ: e.Type, path: outcome.unchosen, detail: "no item is the subject's"}, e)
	}
}

// hasSimilarField tells a misspelled path from that of an optional field.
func (c *ErasureCheck) hasSimilarField(e *firn.Event, path string) bool {
	for t := range textsOf(e) {
		if !t.isKey || c.declared[t.text] {
			continue
		}
		parent := eventText{part: t.part, keys: t.keys}
		rest, within := strings.CutPrefix(path, parent.pathWith(func(int, string) bool { return false })+"/")
		if key, _, _ := strings.Cut(rest, "/"); within && spelling.Mistyped(key, []string{t.text}) != "" {
			return true
		}
	}
	return false
}

// After takes an event as it is stored after the erasure. It fails only if ctx has ended.
func (c *ErasureCheck) After(ctx context.Context, e *firn.Event) error {
	isSubjects := c.untagged[nameOfEvent(e)] || c.o.Rules.Concerns(e, c.o.Subject)
	if !isSubjects || isLifecycle(e) {
		return nil
	}
	c.checkActor(e)
	if isBlank(e) {
		return nil
	}
	read, upcast := c.upcast(ctx, e)
	left := slices.DeleteFunc(c.earlier.leftIn(e), func(path string) bool { return c.repaired[repair{nameOfEvent(e), path}] })
	paths, stored := map[string]bool{}, map[string]bool{}
	namesakes := c.namesakes(e)
	for t := range textsOf(e) {
		stored[t.text] = true
		if at := t.placed(); !t.isKey && namesakes[at] > 0 {
			namesakes[at]--
			continue
		}
		c.search(&t, left, paths)
	}
	if upcast {
		c.settleDoubts(*e, read)
		for t := range textsOf(&read) {
			if !stored[t.text] { // otherwise it is named where it is stored, as a rule needs it
				c.search(&t, left, paths)
			}
		}
	}
	for kind, found := range map[firn.FindingKind]map[string]bool{firn.FindingValueRemains: paths, firn.FindingStillRead: c.stillRead(&read, stored)} {
		for path := range found {
			f := c.findings.count(findingKey{kind: kind, typ: e.Type, path: path}, e)
			f.Untagged = f.Untagged || !c.o.Rules.Concerns(e, c.o.Subject)
		}
	}
	return ctx.Err()
}

// namesakes counts the replaced values that other subjects have in the same field of their own items,
// such as a family's surname. These are theirs.
func (c *ErasureCheck) namesakes(e *firn.Event) map[placedText]int {
	if !c.o.Rules.ChoosesItems() {
		return nil
	}
	without, counts := *e, map[placedText]int{}
	others := c.o.Rules.otherSubjects(e, c.o.Subject)
	for _, other := range others[:min(len(others), namesakesMax)] {
		if !slices.Contains(c.similar, other) {
			c.o.Rules.Apply(&without, other)
		}
	}
	for t := range removedTexts(e, &without) {
		if c.values.inSameField(&t) {
			counts[t.placed()]++
		}
	}
	return counts
}

// namesakesMax bounds the work for one event. Further subjects' values are reported.
const namesakesMax = 32

// settleDoubts drops the finding about a step with jq if an event derives the subject's tag both
// before the step and as it is read.
func (c *ErasureCheck) settleDoubts(stored, read firn.Event) {
	stored.Tags, read.Tags = nil, nil
	for _, u := range c.doubts {
		takesStep := u.Type == stored.Type && u.Schema >= version(stored.Schema) && slices.Contains(c.o.Today.mayBeUntagged(stored.Stream), u)
		if takesStep && c.o.Today.Concerns(&stored, c.o.Subject) && c.o.Today.Concerns(&read, c.o.Subject) {
			c.findings.note(unfollowedStep(u)).refuted = true
		}
	}
}

// KeptConditions takes the tags that stay in the conditions of a schedule, and one of its events.
func (c *ErasureCheck) KeptConditions(scheduled *firn.Event, tags []string) {
	paths := map[string]bool{}
	for _, tag := range tags {
		value := tag[strings.Index(tag, ":")+1:]
		c.search(&eventText{text: value, part: "condition of its schedule"}, c.earlier.leftIn(scheduled), paths)
	}
	for path := range paths {
		c.findings.count(findingKey{kind: firn.FindingValueRemains, typ: scheduled.Type, path: path}, scheduled)
	}
}

// upcast returns an event as readers get it.
func (c *ErasureCheck) upcast(ctx context.Context, e *firn.Event) (read firn.Event, changed bool) {
	read = *e
	var err error
	if c.o.Upcasters != nil {
		changed, err = c.o.Upcasters.Upcast(ctx, &read)
	}
	if c.o.Upcasters == nil || err != nil { // the error may quote values
		c.findings.count(unchecked(uncheckedUpcasting), e)
	}
	return read, changed
}

// search adds the place of a text to found if it has a replaced value, or if one was left there.
func (c *ErasureCheck) search(t *eventText, left []string, found map[string]bool) {
	isFieldName := t.isKey && c.declared[t.text]
	if isFieldName || c.harmless[folded(t.text)] {
		return
	}
	known := false
	for _, path := range left {
		if t.isAt(path) {
			found[path], known = true, true
		}
	}
	if !known && c.values.occursIn(t) {
		found[t.path(func(key string) bool { return !c.declared[key] && c.values.mayBeIn(key) })] = true
	}
}

// stillRead returns the personal places at which readers get a stored value. What a step has made
// up, such as a default, does not count.
func (c *ErasureCheck) stillRead(read *firn.Event, stored map[string]bool) map[string]bool {
	erased := *read
	outcome := c.o.Rules.Apply(&erased, c.o.Subject)
	if len(outcome.Changed) == 0 {
		return nil
	}
	// Nothing says which keys are values here, so only those that a rule has are shown.
	paths := map[string]bool{}
	for t := range removedTexts(read, &erased) {
		if stored[t.text] && !c.harmless[folded(t.text)] {
			paths[t.path(func(key string) bool { return !c.declared[key] })] = true
		}
	}
	return paths
}

// Quotes reports whether a text has one of the values that Before has collected.
func (c *ErasureCheck) Quotes(text string) bool { return c.values.occursIn(&eventText{text: text}) }

// Findings returns the result, the most important first.
func (c *ErasureCheck) Findings() []firn.ErasureFinding { return c.findings.list() }

// Findings returns those of an [ErasureCheck] for erasing a subject from some events, which are read
// as they are stored. [firn.NewMemory] uses it.
func (p *Personal) Findings(ctx context.Context, subject string, events []firn.Event, earlier []firn.Erasure) ([]firn.ErasureFinding, error) {
	none, err := NewRegistry()
	if err != nil {
		return nil, err
	}
	c := NewErasureCheck(ErasureCheckOptions{Subject: subject, Rules: p, Today: p, Upcasters: none, Earlier: earlier})
	for i := range events {
		c.Before(&events[i])
	}
	for _, e := range events {
		if p.Concerns(&e, subject) {
			p.Apply(&e, subject)
		}
		if err := c.After(ctx, &e); err != nil {
			return nil, err
		}
	}
	return c.Findings(), nil
}
