package proof

import (
	"cmp"
	"encoding/json"
	"slices"
	"time"

	"github.com/firndb/firn"
	"github.com/firndb/firn/internal/scratch"
)

// recordBook has the records that a check has read.
type recordBook struct {
	scratch *scratch.Map // those of streams, and the erasures

	categories  map[string][]record // their limits
	scavenges   []record            // Time is that by which they have evaluated ages
	lastRemoval firn.Position       // of the last record that removes events for good
	latest      time.Time           // of any event

	// The erasures that may lack the records that name their events: each, and all as one.
	resumed    []*Finding
	anyResumed erasure
}

// add takes any event. A disputed record fails the check by itself. It hides nothing, but it still tells
// of an erasure: a restore to an earlier point records that again, at a position that was sealed.
func (b *recordBook) add(e *firn.Event, t trust) error {
	if e.Time.After(b.latest) && t != disputedRecord {
		b.latest = e.Time
	}
	if step, ok := erasureStepOf(e); ok {
		return b.addErasureStep(e, &step, t)
	}
	stream, r, ok := recordOf(e)
	r.Trust = t
	if metadata, isWhole := r.ofMetadata(); isWhole {
		if err := setJSON(b.scratch, streamKey(recordsTable, e.Stream, uint64(r.Position)), metadata); err != nil {
			return err
		}
	}
	if !ok || t == disputedRecord && !r.replacesEvents() {
		return nil
	}
	if r.removesForGood() {
		b.lastRemoval = max(b.lastRemoval, r.Position)
	}
	switch category := r.Limits.Category; {
	case stream != "":
		return setJSON(b.scratch, streamKey(recordsTable, stream, uint64(r.Position)), r)
	case category != "":
		if b.categories == nil {
			b.categories = map[string][]record{}
		}
		b.categories[category] = append(b.categories[category], r)
	default:
		if ages, err := agesAsOf(e); err == nil && ages.Before(r.Time) { // a forged one excuses no more
			r.Time = ages
		}
		b.scavenges = append(b.scavenges, r)
	}
	return nil
}

func erasureKey(id firn.ID) []byte { return append([]byte{erasuresTable}, id[:]...) }

func (b *recordBook) erasure(id firn.ID) (steps erasureSteps, err error) {
	value, err := b.scratch.Get(erasureKey(id))
	if value == nil {
		return steps, err
	}
	return steps, json.Unmarshal(value, &steps)
}

func (b *recordBook) addErasureStep(e *firn.Event, step *erasureSteps, t trust) error {
	all, err := b.erasure(step.Erasure)
	if err != nil {
		return err
	}
	all.merge(step)
	if e.Type == typeFinished && all.mayLackRecords() {
		r := record{Type: e.Type, Position: e.Position, Time: e.Time, Actor: e.Actor, Trust: t, Erased: firn.Erased{Last: allRevisions - 1}}
		if f := (Finding{Subject: all.Subject, Fields: all.ruledFields(nil)}); f.Subject != "" { // a whole stream has its record
			detail := f.Subject + describeFields(f.Fields) + repetition(all.Requested) + "; the log may not name all of its events"
			b.resumed = append(b.resumed, f.explainedBy(Erased, &r, detail))
		}
		if r.Position > b.anyResumed.Position {
			b.anyResumed = erasure{record: r, fields: all.ruledFields(b.anyResumed.fields)}
		}
	}
	return setJSON(b.scratch, erasureKey(step.Erasure), all)
}

func byPosition(a, b record) int { return cmp.Compare(a.Position, b.Position) }

// of returns the records of a stream and the limits of its category, by position.
func (b *recordBook) of(stream string) ([]record, error) {
	all, prefix := slices.Clone(b.categories[firn.Category(stream)]), streamKey(recordsTable, stream)
	err := b.scratch.Each(prefix, prefix, func(_, value []byte) (bool, error) {
		all = append(all, record{})
		return true, json.Unmarshal(value, &all[len(all)-1])
	})
	slices.SortFunc(all, byPosition)
	return all, err
}

// lastScavengeBefore returns the last scavenge before a position, or a record with position 0.
func (b *recordBook) lastScavengeBefore(p firn.Position) record {
	i, _ := slices.BinarySearchFunc(b.scavenges, record{Position: p}, byPosition)
	if i == 0 {
		return record{}
	}
	return b.scavenges[i-1]
}
