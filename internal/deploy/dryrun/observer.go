package dryrun

import (
	"context"
	"fmt"
	"slices"
	"sync"

	"github.com/firndb/firn"
	"github.com/firndb/firn/internal/jq"
	"github.com/firndb/firn/internal/namecheck"
)

// Rule is a jq expression of a definition.
type Rule struct {
	*jq.Program
	Role Role
}

// Role says what a [Rule] is for. It begins the rule's name in notes.
type Role string

// The roles.
const (
	OnRule       Role = "the rule"
	RememberRule Role = "the rule under remember"
	KeyRule      Role = "the key"
	ListRule     Role = "the list"
	StepRule     Role = "the step"
)

// RulesOf gives some programs their role.
func RulesOf(role Role, programs ...*jq.Program) (rules []Rule) {
	for _, p := range programs {
		if p != nil {
			rules = append(rules, Rule{p, role})
		}
	}
	return rules
}

// observer watches a fold, a view or an upcaster at work, and has all notes on it. The checks, the plan
// and the tests differ only in the events that they show it.
type observer struct {
	options *Options
	class   firn.DefinitionClass
	numbers firn.Numbers
	filter  Filter
	roles   map[*jq.Program]Role
	hasRule func(*firn.Event) bool
	fixed   []string // notes that need no events
	doubts  Doubts
	rows    rowNotes
	locate  func(at []string) string // see [Locator]; may be nil

	mu          sync.Mutex
	events      uint64
	operands    map[operandKey]*operandCount
	paths       map[string][]*pathCount // by type
	overwritten map[string]*overwrites  // by type
	addedLists  uint64                  // events with items for which replace does not hold
	replaced    bool                    // it holds for some event
	rounded     string                  // a computed number that is not exact
	roundedIn   string                  // the first stream by name that has one
	marked      string                  // the first state or row by name that is marked as rounded
	isMarked    bool
	names       *namecheck.Checker

	// Set by notes.
	slips         []namecheck.Slip
	notedOperands map[operandKey]bool
	notedTypes    []string
}

// newObserver must be called before the rules are run.
func newObserver(o *Options, class firn.DefinitionClass, numbers firn.Numbers, rules []Rule, fixed []string, filter Filter) *observer {
	filter.met = map[string]bool{}
	w := &observer{
		options: o, class: class, numbers: numbers, filter: filter, fixed: slices.Clone(fixed),
		roles: map[*jq.Program]Role{}, operands: map[operandKey]*operandCount{}, overwritten: map[string]*overwrites{},
		names: namecheck.NewChecker(), notedOperands: map[operandKey]bool{},
	}
	for _, r := range rules {
		w.roles[r.Program] = r.Role
		how := jq.Tracing{
			Variables: []string{"$event", "$item", "$remembered"},
			Input:     r.Role == StepRule, State: r.Role == OnRule || r.Role == RememberRule, IsKey: r.Role == KeyRule,
		}
		if !r.Trace(how) {
			w.fixed = append(w.fixed, fmt.Sprintf("%s `%.40s…` is too large to be checked for missing fields", r.Role, r.Program))
		}
	}
	return w
}

func (f *Follower) observer(o *Options) *observer {
	filter := Filter{Categories: f.categories(), Types: slices.Concat(f.Types, f.RememberedTypes), fold: f.Fold}
	for _, prefix := range f.Prefixes {
		if prefix != prefixOf(firn.Category(prefix)) {
			filter.Prefixes = append(filter.Prefixes, prefix)
		}
	}
	w := newObserver(o, f.Class, f.Numbers, f.Rules, slices.Concat(f.Notes, namecheck.MissedFields(f.Fold)), filter)
	w.hasRule, w.names = f.HasRule, namecheck.NewChecker(f.expressions()...)
	return w
}

// probe shows an observer one event after another. Only one goroutine may use it.
type probe struct {
	*observer
	event   *firn.Event
	counted []*operandCount // in which the event is
	lacked  []*operandCount
}

// watch returns a context under which rules report to the observer, about the probe's current event.
func (w *observer) watch(ctx context.Context) (context.Context, *probe) {
	p := &probe{observer: w}
	return jq.WithOperands(jq.WithRounded(w.doubts.Watch(ctx), p.addRounded), p.addOperands), p
}

// watchEvent is like watch, for one event. A nil observer watches nothing.
func (w *observer) watchEvent(ctx context.Context, e *firn.Event) context.Context {
	if w == nil {
		return ctx
	}
	ctx, p := w.watch(ctx)
	p.begin(e)
	return ctx
}

// metTypesMax limits the types that are kept only as near names.
const metTypesMax = 1000

func (p *probe) begin(e *firn.Event) {
	p.event, p.counted, p.lacked = e, p.counted[:0], p.lacked[:0]
	p.mu.Lock()
	defer p.mu.Unlock()
	p.events++
	p.addPaths(e)
	p.names.Watch(e)
	for typ := range e.Types() {
		if !p.filter.met[typ] && (len(p.filter.met) < metTypesMax || slices.Contains(p.filter.Types, typ)) {
			p.filter.met[typ] = true
		}
	}
}

func (p *probe) addRounded(number string) {
	p.mu.Lock()
	defer p.mu.Unlock()
	if p.roundedIn == "" || p.event.Stream < p.roundedIn {
		p.rounded, p.roundedIn = number, p.event.Stream
	}
}

// markRounded is for a state that has lost digits, perhaps only on the way to its values.
func (w *observer) markRounded(key string) {
	w.mu.Lock()
	defer w.mu.Unlock()
	if !w.isMarked || key < w.marked {
		w.marked, w.isMarked = key, true
	}
}

// notes returns what looks like a mistake, once all events have been watched.
func (w *observer) notes(ctx context.Context, names *Names) ([]string, error) {
	u, err := names.unmatched(ctx, &w.filter)
	if err == nil {
		w.slips, err = w.findSlips(ctx, names)
	}
	w.notedTypes = u.types
	operands, rows := w.operandNotes(), w.rows.notes(w.options)
	doubts := w.doubts.Notes()
	if w.options.NoValues && doubts != nil {
		doubts = []string{doubtNote}
	}
	return slices.Concat(u.notes, operands, w.slipNotes(), w.pathNotes(), w.overwriteNotes(), w.replaceNotes(), rows, w.roundedNotes(), doubts, w.fixed), err
}

func (w *observer) roundedNotes() []string {
	if w.rounded == "" && !w.isMarked {
		return nil
	}
	note := fmt.Sprintf("the %s computes a number that is not exact", w.class)
	switch {
	case w.options.NoValues:
	case w.rounded != "":
		note += fmt.Sprintf(": %s has %s", w.roundedIn, w.rounded)
	default:
		note += fmt.Sprintf(": %s is marked as rounded", clip(w.marked))
	}
	if w.numbers == firn.DecimalNumbers {
		note += ". If it is an amount, round it in the rule, as in (.total / 3 | round(2))"
	}
	return []string{note}
}

// instance is the event that a note gives as its example: the first in the log.
type instance struct {
	position firn.Position // 0: there is none yet
	name     string        // "": it must not be shown
}

func (i *instance) precedes(e *firn.Event) bool { return i.position != 0 && i.position <= e.Position }

// take reports whether an event has become the example.
func (i *instance) take(e *firn.Event, o *Options) bool {
	if i.precedes(e) {
		return false
	}
	switch i.position = e.Position; {
	case o.place != nil:
		i.name = o.place(e.Position)
	case !o.NoValues:
		i.name = fmt.Sprintf("%s/%d @%d", e.Stream, e.Revision, e.Position)
	}
	return true
}

func (i *instance) String() string {
	if i.name == "" {
		return ""
	}
	return ", first in " + i.name
}

// capped keeps a definition's notes of one kind few enough to read.
func capped(notes []string) []string {
	const most = 10
	if slices.Sort(notes); len(notes) > most {
		notes = append(notes[:most], fmt.Sprintf("there are %d more notes of this kind", len(notes)-most))
	}
	return notes
}

// About begins notes with what they are about, such as "view pay".
func About(subject string, notes []string) (all []string) {
	for _, note := range notes {
		all = append(all, subject+": "+note)
	}
	return all
}
