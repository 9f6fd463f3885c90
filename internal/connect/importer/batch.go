package importer

import (
	"cmp"
	"time"

	"github.com/firndb/firn"
	"github.com/firndb/firn/internal/sleep"
)

// BatchMax is the most events in one append. The progress is an event too.
const BatchMax = firn.AppendEventsMax - 1

const (
	batchBytesMax      = 448 << 10 // keeps an append small enough to share a Raft entry
	draftOverheadBytes = 64
)

// entry is an event that waits to be appended.
type entry struct {
	mark   mark // after it
	place  string
	stream string
	draft  firn.Draft
	event  *Event    // for checkBatchOrder
	wrong  bool      // a dry run has reported it
	old    bool      // the store has it, see markOld
	time   time.Time // under which it is recorded if times are kept
	late   bool      // that is the time of the event before it, because its own does not fit

	redelivered bool // see Identity

	revision   int64 // that it is to get; -1: not known
	compacted  bool  // see Version
	standIn    bool  // it is not counted; see Event.StandsFor
	mayCollide bool  // with a stored event; see checkPlaces
	skipsAhead bool  // its revision is beyond the end of its stream
}

func (e *entry) bytes() int {
	d := &e.draft
	tags := 0
	for _, tag := range d.Tags {
		tags += 2 + len(tag)
	}
	return draftOverheadBytes + tags + len(d.Type) + len(d.ContentType) + len(d.Data) + len(d.Metadata) + len(d.CorrelationID) + len(d.CausationID)
}

// batch is a run of entries that one append can hold.
type batch struct {
	entries []entry
	bytes   int
}

func (b *batch) fits(e *entry, eventsMax int) bool {
	if len(b.entries) == 0 {
		return true
	}
	mustBeAlone := e.compacted || b.entries[0].compacted // see appendAhead
	return !mustBeAlone && len(b.entries) < eventsMax && b.bytes+e.bytes() <= batchBytesMax
}

func (b *batch) add(e entry) {
	b.entries = append(b.entries, e)
	b.bytes += e.bytes()
}

// batchEvents is how many events one append may hold. A rate makes appends small enough for the
// events to come evenly.
func (im *importer) batchEvents() int {
	if im.Rate > 0 {
		return int(min(uint64(im.Batch), max(1, im.Rate/10)))
	}
	return im.Batch
}

// flush appends the batch with a progress that covers all records up to the mark.
func (im *importer) flush(upTo mark, done bool) error {
	entries := im.batch.entries
	im.batch = batch{entries: entries[:0]}
	if im.Rate > 0 && len(entries) > 0 {
		seconds := float64(im.result.Appended+im.result.AlreadyStored) / float64(im.Rate)
		due := im.began.Add(time.Duration(seconds * float64(time.Second)))
		if sleep.For(im.ctx, due.Sub(im.Now())) != nil {
			return im.ctx.Err()
		}
	}
	if err := im.markOld(entries); err != nil {
		return err
	}
	checked, err := im.checkPlaces(entries)
	if inOrder, refusal := im.checkBatchOrder(entries[:checked]); refusal != nil {
		checked, err = inOrder, refusal
	}
	if err == nil {
		return im.store(entries, upTo, done)
	}
	if checked > 0 {
		return cmp.Or(im.store(entries[:checked], entries[checked-1].mark, false), err)
	}
	return err
}

// flushPending appends the batch, if there is one.
func (im *importer) flushPending() error {
	if n := len(im.batch.entries); n > 0 {
		return im.flush(im.batch.entries[n-1].mark, false)
	}
	return nil
}
