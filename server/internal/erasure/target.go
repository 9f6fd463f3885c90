package erasure

import (
	"bytes"
	"context"
	"encoding/json"
	"iter"
	"slices"
	"strings"
	"time"

	"github.com/firndb/firn"
	"github.com/firndb/firn/engine"
	"github.com/firndb/firn/engine/command"
	"github.com/firndb/firn/engine/record"
	"github.com/firndb/firn/upcaster"
)

// target finds what one erasure changes, and computes the replacements.
type target struct {
	engine  *engine.Engine
	stream  string
	tenant  *tenant // or nil
	subject string
	prefix  string
	rules   *upcaster.Personal // for the subject
	defined firn.Position      // the newest definition that it takes into account
	tags    *engine.TagRules
	indexed bool // the index finds the subject's events by the same rules for tags

	allSchedules bool // see [Ledger]

	earlier  map[firn.ID]firn.Position // the finished erasures of the subject by the same rules, and up to where they hold
	finished *index

	// For the check.
	upcasters []engine.Definition
	today     *upcaster.Personal // nil if no upcaster has rules for the subject
	history   []firn.Erasure     // the finished erasures of the subject in any of the streams
	planned   firn.Erasure       // this one so far, with the findings that its plan has predicted

	actors      *upcaster.StreamErasureCheck // nil for a subject
	allowsEmail func(user string) bool       // see [Ledger]

	found        bool      // an event belongs to the target
	reach        *reach    // nil outside a plan
	balances     *balances // nil outside the plan for a subject, and if nobody asks what force would accept
	decoder      record.Decoder
	unruled      []firn.ErasureType
	unattributed []string

	// Found when they are first needed, which is before events change.
	streams  map[string]bool // that are tied to the subject
	lostTags tagSet          // of stored events
	lostKeys map[string]bool // of these
	keptTags map[string]bool // the answers of isKept
}

// newTarget returns the target of an erasure. If that has no rules yet, it gets today's.
func newTarget(e *engine.Engine, of *firn.Erasure) (*target, error) {
	defined, at := e.Definitions(command.ClassUpcaster)
	t := &target{engine: e, stream: of.Stream, subject: of.Subject, prefix: of.Prefix, defined: at, tags: e.TagRules()}
	if len(of.StreamPrefixes) > 0 {
		var err error
		t.tenant = &tenant{engine: e, prefixes: of.StreamPrefixes}
		of.Rules, err = json.Marshal(tenantRules{of.StreamPrefixes})
		return t, err
	}
	if t.subject == "" {
		return t, nil
	}
	upcasters, err := parseUpcasters(defined, func(text []byte, _ firn.Numbers) (*upcaster.Definition, error) { return upcaster.ParseOutline(text) })
	if err != nil {
		return nil, err
	}
	key := keyOf(t.subject)
	t.upcasters, t.today = defined, upcaster.PersonalRules(key, upcasters)
	if of.Rules == nil {
		if t.rules = t.today; t.rules == nil {
			return nil, firn.Errorf(firn.ErrInvalid, "no upcaster declares personal fields for the subject %q, so nothing was erased; add a rule such as  personal: [{type: TYPE, subject: %s, replace: {/name: \"\"}}]  to one, or erase a whole stream", key, key)
		}
		of.Rules, err = encodeRules(t.rules, t.prefix)
	} else {
		t.rules, err = ParseRules(of)
	}
	if err != nil {
		return nil, err
	}
	_, notInForce := t.tags.Compile(t.match())
	t.indexed = notInForce == nil && t.rules.DerivesAs(upcasters)
	return t, nil
}

// target is newTarget with what the ledger knows.
func (l *Ledger) target(ctx context.Context, of *firn.Erasure) (*target, error) {
	t, err := newTarget(l.Engine, of)
	if err != nil {
		return nil, err
	}
	t.allSchedules, t.allowsEmail = l.allSchedules, l.AllowsEmail
	if t.subject == "" {
		return t, nil
	}
	t.earlier, t.finished = map[firn.ID]firn.Position{}, &l.finished
	return t, l.look(ctx, func() {
		for _, n := range l.entries {
			if n.Subject != of.Subject || !overlap(n.Prefix, of.Prefix) {
				continue
			}
			if n.finishedAt > 0 {
				t.history = append(t.history, n.Erasure)
			} else if n.ID == of.ID {
				t.planned = firn.Erasure{Prefix: n.Prefix, Types: n.Types, Findings: n.predicted, Checked: n.predicted != nil}
			}
			if bytes.Equal(splitRules(n.Rules).Upcasters, splitRules(of.Rules).Upcasters) {
				t.earlier[n.ID] = n.Through
			}
		}
	})
}

func parseUpcasters(defined []engine.Definition, parse func([]byte, firn.Numbers) (*upcaster.Definition, error)) (all []*upcaster.Definition, err error) {
	for _, v := range defined {
		var body struct {
			Source  string
			Numbers firn.Numbers
		}
		var d *upcaster.Definition
		if err = json.Unmarshal(v.Body, &body); err == nil {
			d, err = parse([]byte(body.Source), body.Numbers)
		}
		if err != nil {
			return nil, firn.Errorf(firn.ErrProgram, "the upcaster %s cannot be read, and may declare personal fields; define it again, or delete it: %v", v.Name, err)
		}
		all = append(all, d)
	}
	return all, nil
}

func (t *target) match() firn.Match { return firn.Match{{Tags: []string{t.subject}}} }

// candidates yields the stored events up to a position that may belong to the target. Hidden
// ones are among them: they can be read in the past, or come back.
func (t *target) candidates(ctx context.Context, through firn.Position) iter.Seq2[record.Stored, error] {
	if t.tenant != nil {
		return t.tenant.records(ctx, through)
	}
	if t.stream != "" {
		return t.engine.Sight(time.Time{}).Kept(ctx, t.stream, 0, ^firn.Revision(0), through)
	}
	q := firn.Query{All: true, Bound: firn.PositionPoint(through)}
	if t.indexed {
		q.Match = t.match()
	} else {
		q.Types = t.rules.Types()
	}
	return t.engine.RecordsWithHidden(ctx, q)
}

// change is an event as an erasure leaves it.
type change struct {
	firn.Event
	fields   []string
	lostTags []string
	original *firn.Event
}

// changes yields the events up to a position that are not erased yet.
func (t *target) changes(ctx context.Context, through firn.Position) iter.Seq2[change, error] {
	return func(yield func(change, error) bool) {
		if through == 0 {
			return
		}
		for stored, err := range t.candidates(ctx, through) {
			var e firn.Event
			if err == nil {
				e, err = t.decoder.Stored(&stored)
			}
			if err != nil {
				yield(change{}, err)
				return
			}
			t.checkActor(&e, e.Actor)
			if c, changed := t.erase(&e); changed && !yield(c, nil) {
				return
			}
		}
	}
}

// owns reports whether an event belongs to the target.
func (t *target) owns(e *firn.Event) bool {
	if t.subject == "" {
		return t.erasesWhole(e.Stream)
	}
	return t.covers(e.Stream) && t.rules.Concerns(e, t.subject)
}

// erasesWhole reports whether a stream loses all its content.
func (t *target) erasesWhole(stream string) bool {
	if t.tenant != nil {
		return t.tenant.has(stream)
	}
	return stream == t.stream
}

// covers reports whether a stream is within the prefix.
func (t *target) covers(stream string) bool { return strings.HasPrefix(stream, t.prefix) }

// appliesTo reports whether the subject's erasure can change events of a stream.
func (t *target) appliesTo(stream string) bool { return t.covers(stream) && t.rules.AppliesTo(stream) }

// erase returns what becomes of an event, and whether that differs from it.
func (t *target) erase(e *firn.Event) (c change, changed bool) {
	c.Event, c.original = *e, e
	ruled := true
	switch {
	case !t.owns(e):
		return c, false
	case t.subject == "":
		c.Blank()
	default:
		c.fields, ruled = t.rules.EraseSubject(&c.Event, t.subject)
		t.found = true
		if t.reach != nil {
			t.reach.noteCategory(e)
		}
		c.Erased = c.Erased || len(c.fields) > 0
	}
	before, after := t.tagsOf(e), t.tagsOf(&c.Event)
	// The index of tags is not told of a replacement, so an event must not gain a tag by it.
	gains := slices.ContainsFunc(after, func(tag string) bool { return !slices.Contains(before, tag) })
	if !ruled || gains && t.subject != "" {
		t.unruled = tally(t.unruled, firn.ErasureType{Type: e.Type, Events: 1})
		return c, false
	}
	c.lostTags = slices.DeleteFunc(before, func(tag string) bool { return slices.Contains(after, tag) })
	changed = !bytes.Equal(record.EncodeDraft(e), record.EncodeDraft(&c.Event))
	if changed && t.reach != nil {
		t.reach.add(e.Stream, t.subject != "" && t.rules.ChangesOthers(e, t.subject))
	}
	return c, changed
}

// derivedMark sets derived tags apart from stored ones, as the index does.
const derivedMark = "\x00"

// tagsOf returns an event's stored tags, and those of all rules, whether or not these are in force.
func (t *target) tagsOf(e *firn.Event) []string {
	tags := slices.Clone(e.Tags)
	d := record.Draft{Type: []byte(e.Type), Schema: e.Schema, ContentType: []byte(e.ContentType), Data: e.Data}
	for _, derivation := range t.tags.Derivations {
		for _, tag := range derivation.Tags(e.Stream, &d) {
			tags = append(tags, derivedMark+tag)
		}
	}
	return tags
}
