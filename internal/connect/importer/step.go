package importer

import (
	"errors"

	"github.com/firndb/firn"
)

// step is what becomes of a run of entries.
type step struct {
	entries []entry // to append
	known   int     // events that the store has already
}

// events counts the entries to append, without those that only keep a revision.
func (s *step) events() (n int) {
	for i := range s.entries {
		if !s.entries[i].standIn {
			n++
		}
	}
	return n
}

// store appends entries. If the store refuses them because of one event, it finds that event by
// halving. It also halves entries whose times cannot be kept in one append.
func (im *importer) store(entries []entry, upTo mark, done bool) error {
	s := sift(entries)
	err := im.commit(s, upTo, done)
	if len(s.entries) == 0 || !blamesEvents(err) && !errors.Is(err, errSplitByTime) {
		return err
	}
	if errors.Is(err, firn.ErrPartialRepeat) {
		// The store has some of the events, so this appends nothing. It succeeds if it has all.
		writes, _ := writesOf(s.entries, false)
		_, err := im.append(nil, writes)
		if err == nil {
			s.known, s.entries = s.known+s.events(), nil
			return im.commit(s, upTo, done)
		}
		if !blamesEvents(err) {
			return err
		}
	}
	if len(entries) == 1 {
		if im.markRedelivery(&entries[0], err) {
			return im.commit(sift(entries), upTo, done)
		}
		if err := im.refuse(entries[0].place, err); err != nil {
			return err
		}
		entries[0].wrong = true
		return im.commit(sift(entries), upTo, done)
	}
	half := len(entries) / 2
	if err := im.store(entries[:half], entries[half-1].mark, false); err != nil {
		return err
	}
	return im.store(entries[half:], upTo, done)
}

// sift separates the entries to append from the others.
func sift(entries []entry) step {
	s := step{entries: make([]entry, 0, len(entries))}
	for _, e := range entries {
		switch {
		case e.wrong, e.old && e.standIn:
		case e.old:
			s.known++
		default:
			s.entries = append(s.entries, e)
		}
	}
	return s
}

// commit appends a step's entries and the progress atomically.
func (im *importer) commit(s step, upTo mark, done bool) error {
	next := im.progress
	next.Line, next.Sum, next.Cursor, next.Done = upTo.Line, upTo.Sum, upTo.Cursor, done
	next.Held = upTo.Held
	next.Events += s.events() + s.known
	// Progress under today's time would leave no room for the past.
	if !im.clock.waitsForFirst() || len(s.entries) > 0 || done {
		if err := im.appendWithProgress(s.entries, next); err != nil {
			return im.explainConflict(err)
		}
		next.Anew = false
	}
	im.progress = next
	im.result.add(s)
	return nil
}

// blamesEvents reports whether the store refused an append for what is in it.
func blamesEvents(err error) bool {
	for _, k := range []firn.Kind{firn.ErrInvalid, firn.ErrTooLarge, firn.ErrTombstoned, firn.ErrIDReused, firn.ErrPartialRepeat} {
		if errors.Is(err, k) {
			return true
		}
	}
	return false
}
