package dryrun

import (
	"bytes"
	"context"
	"fmt"
	"maps"
	"slices"
	"sync"

	"github.com/firndb/firn"
	"github.com/firndb/firn/internal/jq"
	"github.com/firndb/firn/internal/noevents"
)

// compareRows computes a follower's rows before and after the change. before is nil for a new one.
func (c *comparison) compareRows(ctx context.Context, before, after *Follower) error {
	isInForce := c.Check && !c.recomputes(after)
	if isInForce { // a check reports the failures that it has already
		before = nil
	}
	prefixes, t := c.followed(after), c.newTally(before, after)
	if c.recomputes(after) { // else only its text changes
		t.past, t.evidence = c.newPastTally(before, after), newEvidence(before, after)
	}
	if c.Check && after.Class == firn.FoldDefinition && c.changes(after.Class, after.Name) {
		t.report = &foldReport{report: &c.Report, most: c.Failures}
	}
	if before != nil {
		t.observer.deployed = before.observer(&c.Options)
	}
	c.remarkOnPrograms(after.Class, after.Name, after.Numbers, append([]*jq.Program{after.Key, after.Each, after.Replace}, after.Fold.Programs()...))
	err := c.replayInto(ctx, t, prefixes)
	if err != nil {
		return err
	}
	sampled := c.sample.lacks(prefixes)
	if c.recomputes(after) || isInForce {
		c.Findings = append(c.Findings, t.findings(sampled)...)
	}
	if t.evidence != nil {
		return c.finishEvidence(ctx, t, sampled)
	}
	if w := c.observeFollower(after); after.Class == firn.ViewDefinition && !c.isBrief { // a trial build has its own statistics
		if t.firstTruncated, err = c.firstTruncated(ctx, after); err != nil {
			return err
		}
		if c.NoValues && t.firstTruncated != "" {
			t.firstTruncated = "in the category " + firn.Category(t.firstTruncated)
		}
		c.Notes = append(c.Notes, About(w.subject, t.sizeRemarks(c.NoValues))...)
		if hadGaps := before != nil && !before.AcceptsPartial && slices.Equal(before.Prefixes, after.Prefixes); hadGaps {
			c.Notes = append(c.Notes, About(w.subject, t.gapNotes())...)
		} else {
			w.more = t.gapNotes()
		}
	}
	return nil
}

// replayRows computes the rows of the streams with some prefixes, and shows after's observer their events.
func (c *comparison) replayRows(ctx context.Context, before, after *Follower, prefixes []string) (*tally, error) {
	t := c.newTally(before, after)
	return t, c.replayInto(ctx, t, prefixes)
}

func (c *comparison) replayInto(ctx context.Context, t *tally, prefixes []string) error {
	if t.after.Route != nil || t.before != nil && t.before.Route != nil {
		return c.replayTogether(ctx, t, prefixes)
	}
	return c.replayByStream(ctx, t, prefixes)
}

func (c *comparison) newTally(before, after *Follower) *tally {
	w := c.observeFollower(after).observer
	return &tally{
		before: before, after: after, observer: w, fields: map[changeKind]map[string]bool{},
		examples: exampleList{most: c.Samples}, firstGain: exampleList{most: min(c.Samples, 1)},
	}
}

// noteLostAnswers notes the kinds of queries that a view refuses only after the change. before may be nil.
func (c *comparison) noteLostAnswers(before, after *Follower) {
	for i := 0; before != nil && i < len(before.Answers); i++ {
		if !slices.Contains(after.Answers, before.Answers[i]) {
			c.Notes = append(c.Notes, fmt.Sprintf("the %s will refuse %s", after, before.Answers[i]))
		}
	}
}

// replay has the rows that some events leave on both sides.
type replay struct {
	*comparison
	rows  [2]rows // before and after
	tally *tally
	pasts map[string]*rowPast // by key; a row of a view has none while its sides are the same
}

func (c *comparison) newReplay(t *tally, part *partition) *replay {
	r := &replay{c, [2]rows{newRows(t.before, part), newRows(t.after, part)}, t, map[string]*rowPast{}}
	r.rows[1].failures = &t.failures
	r.rows[0].observer, r.rows[1].observer = t.observer.deployed, t.observer
	return r
}

func (r *replay) apply(ctx context.Context, stored *firn.Event) error {
	var shown [2]firn.Event // without a stream on a side that does not get it
	var unkeyed [2]*row     // the failure of its keys
	for i, s := range []side{r.before, r.after} {
		r.rows[i].targets = nil
		if f := r.rows[i].Follower; f == nil || !f.follows(stored.Stream) {
			continue
		}
		from := [2]firn.Revision{0, r.hiddenBefore[stored.Stream]}[i]
		if stored.Revision < from {
			continue
		}
		if err := r.rows[i].recall(ctx, stored, from, s.shown); err != nil {
			return err
		}
		e, err := s.shown(ctx, *stored)
		if err != nil {
			return err
		}
		_, failed, err := r.rows[i].apply(ctx, &e, "")
		if err != nil {
			return err
		}
		if len(failed) > 0 && failed[0].ofKeys {
			failed[0].key, unkeyed[i] = e.Stream, failed[0]
		}
		if shown[i] = e.Event; i == 1 {
			r.tally.report.add(r.rows[i].Fold, &shown[i], r.rows[i].byKey[e.Stream])
		}
	}
	if unkeyed[0] == nil && unkeyed[1] != nil { // only views with a key, which have one replay at a time
		r.tally.addFailure(unkeyed[1])
	} else if unkeyed[0] != nil && unkeyed[1] == nil {
		r.tally.repaired++
	}
	if r.tally.past == nil {
		return nil
	}
	return r.compareVersions(stored, &shown[0], &shown[1])
}

// compareVersions compares the rows that an event has gone into on either side.
func (r *replay) compareVersions(stored, was, is *firn.Event) error {
	past, before, after := r.tally.past, &r.rows[0], &r.rows[1]
	alike := before.On[before.ruleName(was)] == after.On[after.ruleName(is)] && sameShape(was, is)
	if r.tally.evidence != nil && was.Stream == is.Stream {
		r.tally.evidence.add(stored, was, is, alike)
	}
	at := Since{stored.Position, stored.Time}
	for i := range r.rows {
		for _, t := range r.rows[i].targets {
			p := r.pasts[t.Key]
			if p == nil {
				p = &rowPast{identical: true}
			}
			if p.compared == at.Position {
				continue
			}
			if err := past.compareVersion(p, before.byKey[t.Key], after.byKey[t.Key], at, alike); err != nil {
				return err
			}
			if r.pasts[t.Key] == nil && (!past.isView || p.newest.found() || p.spent != [2]int{}) {
				r.pasts[t.Key] = p
			}
		}
	}
	return nil
}

// sameShape reports whether two sets of upcasters have given a rule the same event.
func sameShape(was, is *firn.Event) bool {
	sameNames := was.Stream == is.Stream && was.Type == is.Type && was.Schema == is.Schema && was.StoredType == is.StoredType
	return sameNames && bytes.Equal(was.Data, is.Data) && slices.Equal(was.Tags, is.Tags) && was.Fault == nil && is.Fault == nil
}

func (r *replay) addTo(t *tally) error {
	t.keyless += r.rows[1].keyless - min(r.rows[0].keyless, r.rows[1].keyless)
	for i := range r.rows {
		for key := range r.rows[i].byKey {
			if i == 1 && r.rows[0].byKey[key] != nil {
				continue
			}
			if err := t.add(key, r.rows[0].byKey[key], r.rows[1].byKey[key]); err != nil {
				return err
			}
		}
	}
	for key, p := range r.pasts {
		t.past.add(key, p, r.rows[0].byKey[key], r.rows[1].byKey[key])
	}
	return nil
}

// replayTogether reads the events in the order of the log, because any event may belong to any row.
func (c *comparison) replayTogether(ctx context.Context, t *tally, prefixes []string) error {
	q := firn.Query{All: true, StreamPrefixes: prefixes}
	if len(prefixes) == 1 {
		q = prefixQuery(prefixes[0])
	}
	return c.eachPartition(c.events, func(part *partition) error {
		r, subject := c.newReplay(t, part), t.after.String()
		if !part.isFirst() {
			subject += fmt.Sprintf(" (%d%% of its rows are done)", 100*part.from/hashesEnd)
		}
		err := c.eachEvent(ctx, subject, q, func(e *firn.Event) error {
			err := r.apply(ctx, e)
			if part.fit(e, &r.rows[0], &r.rows[1]) {
				maps.DeleteFunc(r.pasts, func(key string, _ *rowPast) bool { return !part.has(key) })
			}
			return err
		})
		if err != nil {
			return err
		}
		return r.addTo(t)
	})
}

// replayByStream keeps one row in memory for each worker.
func (c *comparison) replayByStream(ctx context.Context, t *tally, prefixes []string) error {
	var mu sync.Mutex
	progress, err := c.countEvents(ctx, t.after.String(), prefixes)
	if err != nil {
		return err
	}
	replayStream := func(ctx context.Context, stream string) error {
		r := c.newReplay(t, nil)
		for e, err := range c.events.Read(ctx, c.query(firn.Query{Stream: stream, Raw: true})) {
			if noevents.Is(err) {
				return nil
			}
			if err == nil && e.Revision > 0 && len(r.rows[1].byKey) == 0 {
				err = r.startFromSnapshot(ctx, &e)
			}
			if err == nil {
				err = r.apply(ctx, &e)
			}
			if err != nil {
				return err
			}
			progress()
		}
		mu.Lock()
		defer mu.Unlock()
		return r.addTo(t)
	}
	for _, prefix := range prefixes {
		if err := c.eachStreamInParallel(ctx, c.events, prefix, replayStream); err != nil {
			return err
		}
	}
	return nil
}
