package proof

import (
	"cmp"
	"fmt"
	"math"
	"slices"
	"strings"
	"time"

	"github.com/firndb/firn"
)

// clockTolerance is how far a store's clock may be ahead of the auditor's. By setting it further ahead,
// an operator could destroy events early, under a limit that looks harmless.
const clockTolerance = time.Hour

const endOfLog = firn.Position(math.MaxUint64)

// removal is a reason why a stream's oldest events are hidden: those up to a position that are below a
// revision, or have expired. So if it covers an event, it covers all earlier ones.
type removal struct {
	at    firn.Position
	below firn.Revision

	maxCount uint64        // below is the stream's length as of at, less this
	maxAge   time.Duration // as of time
	time     time.Time

	finding *Finding
}

// covers goes by the auditor's clock too, unless the store still has the event.
func (r *removal) covers(o *observation, now time.Time) bool {
	p := o.place()
	if p.position > r.at || r.maxAge == 0 {
		return p.position <= r.at && p.revision < r.below
	}
	expiry := time.UnixMicro(p.micros).Add(r.maxAge)
	isEarly := o.kind == absent && expiry.After(now.Add(clockTolerance))
	return !expiry.After(r.time) && !isEarly
}

// removalsOf returns the removals that a stream's records justify, by position.
func (x *explanation) removalsOf(stream string, records []record, withLimits bool) ([]removal, error) {
	all, err := x.wholeErasure(records)
	if err != nil {
		return nil, err
	}
	isErased := len(all) > 0
	var limits []*record
	for i := range records {
		r := &records[i]
		if r.Type == firn.TypeLimits && withLimits {
			limits = append(limits, r)
		} else if r.Before > 0 && (r.Type != firn.TypeTombstoned || !isErased) {
			all = append(all, removal{at: r.Position, below: r.Before, finding: deletion(r)})
		}
	}
	own, shared := new(record), new(record)
	for i, change := range limits {
		if change.Limits.Category == "" {
			own = change
		} else {
			shared = change
		}
		end := endOfLog
		if i+1 < len(limits) {
			end = limits[i+1].Position
		}
		for _, moment := range x.momentsBetween(change.Position, end) {
			all = append(all, x.limitsAt(moment, own, shared)...)
		}
	}
	if isErased { // that is the verdict of all its events, and the others are only listed
		return all, nil
	}
	slices.SortStableFunc(all, func(a, b removal) int { return cmp.Compare(a.at, b.at) })
	return all, x.applyCounts(stream, all, records)
}

// deletion returns the finding for a delete, a tombstone or a truncation.
func deletion(r *record) *Finding {
	detail := fmt.Sprintf("the stream was truncated before revision %d", r.Before)
	if r.Type != firn.TypeTruncated {
		detail = "the stream was " + strings.TrimPrefix(r.Type, "$")
	}
	return Finding{}.explainedBy(Removed, r, detail)
}

// wholeErasure returns the removal for the erasure of a whole stream, or none.
func (x *explanation) wholeErasure(records []record) ([]removal, error) {
	erased := slices.IndexFunc(records, func(r record) bool { return r.Type == firn.TypeErased && !r.replacesEvents() })
	if erased < 0 {
		return nil, nil
	}
	r := &records[erased]
	steps, err := x.records.erasure(r.Erased.Erasure)
	whole := removal{at: r.Position, below: allRevisions, finding: Finding{}.explainedBy(Erased, r, "the whole stream was erased"+repetition(steps.Requested))}
	return []removal{whole}, err
}

// momentsBetween returns the positions and times at which limits that were in force from one position
// up to another can hide events from this check: their last scavenge, and the head.
func (x *explanation) momentsBetween(first, end firn.Position) (moments []record) {
	if scavenge := x.records.lastScavengeBefore(end); scavenge.Position > first {
		moments = append(moments, scavenge)
	}
	if first <= x.head && x.head < end {
		moments = append(moments, record{Position: x.head, Time: x.records.latest})
	}
	return moments
}

// limitsAt returns what a stream's own limits hide, and those of its category where it has none.
func (x *explanation) limitsAt(moment record, own, shared *record) (all []removal) {
	byAge, byCount := own, own
	if own.Limits.MaxAge == 0 {
		byAge = shared
	}
	if own.Limits.MaxCount == 0 {
		byCount = shared
	}
	if age := byAge.Limits.MaxAge; age > 0 {
		all = append(all, removal{at: moment.Position, maxAge: age, time: moment.Time, finding: x.limitFinding(byAge)})
	}
	if count := byCount.Limits.MaxCount; count > 0 {
		all = append(all, removal{at: moment.Position, maxCount: count, finding: x.limitFinding(byCount)})
	}
	return all
}

// limitFinding returns the one finding for a record of limits. That of a category sums up its streams.
func (x *explanation) limitFinding(r *record) *Finding {
	findings := x.ownLimits
	if r.Limits.Category != "" {
		findings = x.sharedLimits
	}
	if findings[r.Position] == nil {
		detail := "the limit"
		if r.Limits.MaxAge > 0 {
			detail += " max-age " + r.Limits.MaxAge.String()
		}
		if r.Limits.MaxCount > 0 {
			detail += fmt.Sprint(" max-count ", r.Limits.MaxCount)
		}
		findings[r.Position] = Finding{}.explainedBy(Removed, r, detail)
		findings[r.Position].Category = r.Limits.Category
	}
	return findings[r.Position]
}

// limitResult returns the finding for a record of limits. If they hide nothing that was compared, it is a note.
func (x *explanation) limitResult(r *record) *Finding {
	f := x.limitFinding(r)
	if f.Events == 0 {
		f.Verdict, f.Detail = Note, f.Detail+" was set"
	}
	return f
}

// applyCounts turns each maxCount into a revision. A stream's length as of a position is the revision of
// its first later event, or else one more than its last. A forged revision must not make it longer. So it
// skips no more revisions than there are positions whose events are unknown. The exception is a copy of a
// KurrentDB stream that began at revision 100: it has a truncation before 100.
func (x *explanation) applyCounts(stream string, all []removal, records []record) error {
	if !slices.ContainsFunc(all, func(r removal) bool { return r.maxCount > 0 }) {
		return nil
	}
	var length, truncated firn.Revision
	for _, r := range records {
		if r.Type == firn.TypeTruncated {
			truncated = max(truncated, r.Before)
		}
	}
	applyBefore := func(p firn.Position) {
		for ; len(all) > 0 && all[0].at < p; all = all[1:] {
			if r := &all[0]; r.maxCount > 0 {
				r.below = length - min(length, firn.Revision(r.maxCount))
			}
		}
	}
	var previous firn.Position
	err := x.eachObservation(stream, func(o *observation) error {
		p := o.place()
		if o.kind == unexpected || p.position <= previous {
			return nil
		}
		missed := uint64(p.position - previous - 1)
		if o.kind != later && previous > 0 {
			missed = min(missed, x.unseenPositions)
		}
		length, previous = min(p.revision, max(length, truncated)+firn.Revision(missed)), p.position
		applyBefore(p.position)
		length++
		return nil
	})
	applyBefore(endOfLog)
	return err
}
