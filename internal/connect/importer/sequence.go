package importer

import (
	"maps"
	"slices"
	"strings"
)

// An input's order can differ from a stream's own. Then an event is held back until its
// predecessors have come. There are two ways to know that one is still to come: a survey, which
// reads ahead and announces the late records, and in a running source a gap in the versions.
//
// The queues do not outlive a run. The progress says how many events were held, and the next run
// finds them again: in a file by repeating the same steps, in a source by a comparison.

// isOrdered reports whether the event's version decides its place in its stream.
func (im *importer) isOrdered(e *Event) bool {
	isIgnored := im.IgnoreVersions && e.Version.Guessed
	return e.Version.Column != "" && e.Stream != "" && e.Skip == "" && !isIgnored
}

// isSettled reports whether an earlier run has dealt with a file's record, and all before it.
func (im *importer) isSettled(e *Event) bool {
	return !im.isLive && e.Number <= im.first.Line && im.first.Held == 0
}

// arrive takes the record after the mark im.read, which then becomes the given one.
func (im *importer) arrive(at mark, e *Event) error {
	before := im.read
	at.Held = im.queues.held + im.lost
	isQueued := im.isOrdered(e) && im.queues.streams[e.Stream] != nil && !im.isSettled(e)
	if !isQueued {
		var err error
		if isQueued, err = im.mustWait(e); err != nil {
			return err
		}
	}
	stopsImport := e.Err != nil && !im.DryRun
	if im.read = at; !isQueued || stopsImport {
		return im.takeUnlessTaken(before, e)
	}
	isFirst, err := im.queues.hold(e)
	im.read.Held++
	if err != nil || !isFirst {
		return err
	}
	return im.release(e.Stream, e)
}

// release takes the events of a stream that need not wait any longer. arrived is the one that
// has just come, if any.
func (im *importer) release(stream string, arrived *Event) error {
	return im.queues.release(stream, im.mustWait, func(e *Event) error {
		before := im.read
		im.read.Held--
		if arrived == nil || e.Number != arrived.Number {
			im.heldBack++
		}
		return im.takeUnlessTaken(before, e)
	})
}

// takeUnlessTaken takes an event, unless an earlier run has come past it in the same file.
func (im *importer) takeUnlessTaken(before mark, e *Event) error {
	first := &im.first
	wasTaken := im.read.Line < first.Line || im.read.Line == first.Line && im.read.Held >= first.Held
	if wasTaken && !im.isLive {
		im.rememberVersion(e)
		return nil
	}
	return im.take(before, e)
}

// mustWait reports whether a running source can still bring a version before the event's.
func (im *importer) mustWait(e *Event) (bool, error) {
	if !im.isLive || !im.isOrdered(e) || e.Err != nil {
		return false, nil
	}
	gap, err := im.gapBefore(e)
	return gap != nil, err
}

// heldStreams returns the streams that have a queue, sorted.
func (im *importer) heldStreams() []string { return slices.Sorted(maps.Keys(im.queues.streams)) }

// survey finds the records that come after a higher version of their stream.
type survey struct {
	queues  *queues
	streams map[string]versionsSeen
}

// versionsSeen describes a stream's versions so far. All from first to unbroken were among them.
type versionsSeen struct{ first, unbroken, highest int64 }

func (im *importer) newSurvey() *survey { return &survey{&im.queues, map[string]versionsSeen{}} }

// see announces an event if it is late. A version that comes a second time is not late.
func (s *survey) see(e *Event) error {
	v := e.Version.Number
	seen, ok := s.streams[e.Stream]
	if !ok {
		seen = versionsSeen{first: v, unbroken: v - 1, highest: v}
		if q := s.queues.streams[e.Stream]; q != nil {
			seen.highest = q.highest
		}
	}
	isRepeated := seen.first <= v && v <= seen.unbroken
	isLate := v < seen.highest && !isRepeated
	if v == seen.unbroken+1 {
		seen.unbroken = v
	}
	seen.highest = max(seen.highest, v)
	s.streams[strings.Clone(e.Stream)] = seen
	if !isLate {
		return nil
	}
	return s.queues.announce(e.Stream, v, e.Number)
}

// surveyFile reads a file once before anything of it is stored.
func (im *importer) surveyFile(f *File) error {
	im.queues.clear()
	if f.Once || !f.Versioned {
		return nil
	}
	if err := im.findOverlap(); err != nil {
		return err
	}
	s := im.newSurvey()
	for e, err := range f.Events {
		if im.ctx.Err() != nil {
			return im.ctx.Err()
		}
		if err != nil { // the import gets as far, and reports it
			break
		}
		im.clock.see(e)
		if im.isSettled(e) || !im.isOrdered(e) {
			continue
		}
		if err := s.see(e); err != nil {
			return err
		}
	}
	return nil
}
