package proof

import (
	"context"
	"fmt"
	"maps"
	"slices"
	"time"

	"github.com/firndb/firn"
)

// explanation is the second pass of a check. It gives each observed event its verdict.
type explanation struct {
	*checker
	now          time.Time
	sharedLimits map[firn.Position]*Finding // by record

	// Of the stream at hand. Its events come by revision, so what has ended is dropped from the front.
	ownLimits  map[firn.Position]*Finding
	removals   []removal
	upcoming   []*erasure
	current    []*erasure
	resumed    erasure
	lastChange firn.Position // of its last removal, or of a later scavenge
	pending    *observation  // an absent event, whose revision the store may have at another position
}

func (c *checker) explain(ctx context.Context) error {
	x := &explanation{checker: c, now: c.options.Now(), sharedLimits: map[firn.Position]*Finding{}, ownLimits: map[firn.Position]*Finding{}}
	table := []byte{observationsTable}
	for from := table; ; {
		var stream string
		var more bool
		err := c.scratch.Each(table, from, func(key, _ []byte) (bool, error) {
			stream, more = streamOfKey(key), true
			return false, ctx.Err()
		})
		if err != nil {
			return err
		}
		if !more {
			return x.addAll("", append(x.sharedLimitResults(), x.records.resumed...))
		}
		if err := x.explainStream(ctx, stream); err != nil {
			return err
		}
		from = append(streamKey(observationsTable, stream), 1)
	}
}

func (x *explanation) explainStream(ctx context.Context, stream string) error {
	records, knowsLimits, err := x.recordsOf(ctx, stream)
	if err != nil {
		return err
	}
	clear(x.ownLimits)
	removals, err := x.removalsOf(stream, records, knowsLimits)
	if err != nil {
		return err
	}
	erasures, err := x.erasuresOf(ctx, records)
	if err != nil {
		return err
	}
	x.removals, x.upcoming, x.current, x.resumed = removals, erasures, nil, x.records.anyResumed
	if x.lastChange = x.records.lastScavengeBefore(endOfLog).Position; len(removals) > 0 {
		x.lastChange = max(x.lastChange, removals[len(removals)-1].at)
	}
	if err := x.eachObservation(stream, x.take); err != nil {
		return err
	}
	if err := x.settlePending(); err != nil {
		return err
	}

	var findings []*Finding
	for _, r := range removals {
		if r.maxCount == 0 && r.maxAge == 0 {
			findings = append(findings, r.finding)
		}
	}
	for i := range records {
		if r := &records[i]; r.setsLimits() && r.Limits.Category == "" {
			findings = append(findings, x.limitResult(r))
		}
	}
	for _, e := range append(erasures, &x.resumed) {
		if e.changed.Events > 0 || e.Erased.Subject != "" {
			findings = append(findings, e.result())
		}
	}
	return x.addAll(stream, findings)
}

func (x *explanation) sharedLimitResults() (findings []*Finding) {
	for _, category := range slices.Sorted(maps.Keys(x.records.categories)) {
		for _, r := range x.records.categories[category] {
			if r.setsLimits() {
				findings = append(findings, x.limitResult(&r))
			}
		}
	}
	return findings
}

// addAll lists the findings that have events, and those of the records that were asked for.
func (x *explanation) addAll(stream string, findings []*Finding) error {
	for _, f := range findings {
		if f.Stream = stream; f.Events == 0 && !x.isAskedFor(f.Record) {
			continue
		}
		if err := x.add(f); err != nil {
			return err
		}
	}
	return nil
}

// take gives an event its verdict, except for an absent one, which waits for the next.
func (x *explanation) take(o *observation) error {
	if was := x.pending; was != nil && !o.isSealed() && was.place().sameRevision(o.place()) {
		x.pending = nil
		return x.moved(was, o)
	}
	if err := x.settlePending(); err != nil {
		return err
	}
	switch o.kind {
	case absent:
		waiting := *o
		x.pending = &waiting
	case unexpected:
		return x.fail(Inserted, o, "it was not in the store when its position was sealed")
	case found:
		return x.explainFound(o)
	}
	return nil
}

// moved reports an event whose revision the store has at another position.
func (x *explanation) moved(was, is *observation) error {
	detail := fmt.Sprintf("it is at position %d now", is.place().position)
	if differs := was.sealed.compare(&is.stored) &^ otherPlace; differs != 0 && is.kind == unexpected {
		detail += "; " + differs.String()
	}
	return x.fail(Changed, was, detail)
}

func (x *explanation) settlePending() error {
	o := x.pending
	if o == nil {
		return nil
	}
	x.pending = nil
	if r := x.removalOf(o); r != nil {
		r.finding.add(o.place())
		x.summary.Counts[r.finding.Verdict]++
		return nil
	}
	if o.place().position > x.head {
		return x.fail(Missing, o, fmt.Sprintf("the store ends at position %d", x.head))
	}
	return x.fail(Missing, o, "no record says that it was removed")
}

// removalOf returns the first removal that covers an event, or nil.
func (x *explanation) removalOf(o *observation) *removal {
	for len(x.removals) > 0 && !x.removals[0].covers(o, x.now) {
		x.removals = x.removals[1:]
	}
	if len(x.removals) == 0 {
		return nil
	}
	return &x.removals[0]
}

// explainFound is for an event that the store has in its place.
func (x *explanation) explainFound(o *observation) error {
	// An erasure or a sealer that runs beside the check leaves an event that cannot be compared.
	isUncomparable := o.differs == unknownContent || o.differs == otherContent && o.stored.erased
	if o.differs == otherContent && !o.stored.erased && o.sealed.kind == kindReplacement {
		return x.fail(Unverifiable, o, "it is sealed as erased, and the store has it unerased, as an older backup would; the salt of that content is destroyed")
	}
	if o.differs != 0 && !isUncomparable {
		return x.fail(Changed, o, o.differs.String())
	}
	removal := x.removalOf(o)
	if o.hidden && removal == nil {
		return x.fail(Missing, o, "only a read of the past shows it, and no record says that it was removed")
	}
	isListed, isAccountedFor := x.listErasures(o)
	removedMeanwhile := isUncomparable && removal != nil && x.lastChange > x.head
	if !isAccountedFor && !removedMeanwhile {
		if o.differs == unknownContent {
			return x.fail(Unverifiable, o, o.differs.String())
		}
		return x.fail(Changed, o, "its content differs, and no record of an erasure accounts for that")
	}
	verdict := Same
	if o.hidden || !isAccountedFor {
		removal.finding.add(o.place())
		verdict = removal.finding.Verdict
	}
	if isListed {
		verdict = Erased
	}
	x.summary.Counts[verdict]++
	return nil
}

// listErasures adds an event to the findings of all erasures that can have changed it. isAccountedFor says
// that its content is as first sealed, or that one of them came after the content was last sealed.
func (x *explanation) listErasures(o *observation) (isListed, isAccountedFor bool) {
	revision := o.place().revision
	for len(x.upcoming) > 0 && x.upcoming[0].Erased.First <= revision {
		x.current, x.upcoming = append(x.current, x.upcoming[0]), x.upcoming[1:]
	}
	x.current = slices.DeleteFunc(x.current, func(e *erasure) bool { return e.Erased.Last < revision })

	sealedAt := o.sealed.through
	if o.differs != 0 {
		sealedAt = x.through // a sealer has applied all records up to there
	}
	isAccountedFor = o.differs == 0 && o.sealed.kind == kindEvent
	if !o.stored.erased && o.differs != unknownContent {
		return false, isAccountedFor
	}
	var previous *erasure
	for _, e := range x.current {
		if !e.add(o) {
			continue
		}
		if previous != nil {
			previous.overlaps, e.overlaps = true, true
		}
		previous, isAccountedFor = e, isAccountedFor || e.isAfter(sealedAt)
	}
	// Erasures that may not name their events are the last resort.
	if !isAccountedFor && x.resumed.Position > 0 && x.resumed.isAfter(sealedAt) && x.resumed.add(o) {
		return true, true
	}
	return previous != nil, isAccountedFor
}

func (x *explanation) fail(verdict Verdict, o *observation, detail string) error {
	f := &Finding{Verdict: verdict, Detail: detail, Stream: o.place().stream}
	f.add(o.place())
	x.summary.Counts[verdict]++
	return x.add(f)
}
