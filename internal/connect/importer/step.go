package importer

import (
	"errors"

	"github.com/firndb/firn"
)

// step is what becomes of a run of entries.
type step struct {
	entries []entry  // to append
	known   int      // events that the store has already
	leftOut int      // events that are wrong, or follow a wrong one
	streams []string // whose events are left out from here on
	sound   *mark    // before the first event that is left out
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
	s := im.sift(entries)
	err := im.commit(s, upTo, done)
	if len(s.entries) == 0 || !blamesEvents(err) && !errors.Is(err, errSplitByTime) {
		return err
	}
	if errors.Is(err, firn.ErrPartialRepeat) {
		// The store has some of the events, so this appends nothing. It succeeds if it has all.
		writes, _ := writesOf(s.entries, false)
		known, err := im.append(nil, writes)
		if err == nil {
			im.order.known(known.Writes)
			s.known, s.entries = s.known+s.events(), nil
			return im.commit(s, upTo, done)
		}
		if !blamesEvents(err) {
			return err
		}
	}
	if len(entries) == 1 {
		if im.markRedelivery(&entries[0], err) {
			return im.commit(im.sift(entries), upTo, done)
		}
		if err := im.refuse(entries[0].mark.Line, entries[0].place, err); err != nil {
			return err
		}
		entries[0].wrong = true
		return im.commit(im.sift(entries), upTo, done)
	}
	half := len(entries) / 2
	if err := im.store(entries[:half], entries[half-1].mark, false); err != nil {
		return err
	}
	return im.store(entries[half:], upTo, done)
}

// sift leaves out wrong entries, and those that follow them in the same stream.
func (im *importer) sift(entries []entry) step {
	s := step{entries: make([]entry, 0, len(entries))}
	before := mark{Line: im.progress.Line, Sum: im.progress.Sum, Held: im.progress.Held}
	blocked := map[string]bool{}
	for _, e := range entries {
		stream := firn.TrimBlanks(e.stream) // if it has blanks, this stream is probably meant
		if e.wrong && !im.blocked[stream] && !blocked[stream] {
			blocked[stream] = true
			s.streams = append(s.streams, stream)
		}
		switch {
		case blocked[stream] || im.blocked[stream]:
			if s.leftOut++; s.leftOut == 1 {
				before.Events = im.progress.Events + s.events() + s.known
				if before.Held > 0 { // a correction can change what was held
					before = mark{}
				}
				s.sound = &before
			}
		case e.old && e.standIn:
		case e.old:
			s.known++
		default:
			s.entries = append(s.entries, e)
		}
		if s.leftOut == 0 {
			before = e.mark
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
	next.Refused += s.leftOut
	next.LeftOut = append(im.unsaved, s.streams...)
	if next.Sound == nil {
		next.Sound = s.sound
	}
	if im.clock.waitsForFirst() && len(s.entries) == 0 && (!done || next.Refused > 0) {
		im.unsaved = next.LeftOut // progress under today's time would leave no room for the past
	} else {
		if err := im.appendWithProgress(s.entries, next); err != nil {
			return im.explainConflict(err)
		}
		im.unsaved, next.Anew = nil, false
	}
	im.progress = next
	for _, stream := range s.streams {
		im.blocked[stream] = true
	}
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
