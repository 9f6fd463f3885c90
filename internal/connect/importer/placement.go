package importer

import (
	"bytes"
	"context"
	"errors"
	"fmt"

	"golang.org/x/sync/errgroup"

	"github.com/firndb/firn"
)

// lookUpsMax is how many entries are looked up in the store at once.
const lookUpsMax = 32

// placement is what the store says about an entry before it is appended.
type placement struct {
	stream    streamInfo
	isStored  bool   // in its own stream
	elsewhere string // the other stream that has it
	refusal   error
}

// findOverlap decides, when an import begins or starts again, whether it has to look for its events
// in the store.
func (im *importer) findOverlap() error {
	p := &im.progress
	if p.Line > 0 && !p.Anew {
		return nil
	}
	found, err := im.readEvents(firn.Query{All: true, Limit: 1})
	if p.Overlaps = len(found) > 0; errors.Is(err, firn.ErrForbidden) { // a user may append without reading
		p.Overlaps, err = im.isLive && im.Again, nil
	}
	return err
}

// mayCollide reports whether the store can have an event, or another at its revision, without
// refusing it.
func (im *importer) mayCollide(e *Event, isFirstOfStream bool) bool {
	if e.Version.Compacted || e.StandsFor != "" {
		return true
	}
	isTraceable := im.isLive || e.Identity.Unique && im.Similar != AppendSimilar
	return isTraceable && (im.progress.Overlaps || isFirstOfStream && im.headBefore > 0)
}

// checkPlaces marks the entries that the store has already, under whatever name, and refuses
// those whose revision belongs to another event. The store itself recognises a repetition only
// within a stream, and a stream's name can change from one import to the next. With an error,
// it returns how many entries may still be appended.
func (im *importer) checkPlaces(entries []entry) (int, error) {
	places := make([]placement, len(entries))
	var group errgroup.Group
	group.SetLimit(lookUpsMax)
	for i := range entries {
		if e := &entries[i]; e.mayCollide {
			group.Go(func() (err error) {
				if places[i], err = im.placeOf(e); errors.Is(err, firn.ErrForbidden) && !(im.isLive && im.Again) {
					return nil // a user may append without reading
				}
				return err
			})
		}
	}
	if err := group.Wait(); err != nil {
		return 0, fmt.Errorf("looking for already stored events: %w", err)
	}
	for i := range entries {
		e, p := &entries[i], &places[i]
		e.old = e.old || p.isStored || p.elsewhere != ""
		if p.elsewhere != "" && !im.isLive { // the comparison says so for a source
			im.warnings.add("the event is already stored, under the stream name from an earlier import", e.place)
		}
		if p.elsewhere != "" && e.revision >= 0 {
			im.renamed[e.stream] = p.elsewhere
		}
		if split := im.wouldSplit(e.stream); split != nil && !e.old {
			p.refusal = split
		}
		if e.wrong = p.refusal != nil; e.wrong {
			if err := im.refuse(e.place, p.refusal); err != nil {
				return i, err
			}
		}
		e.skipsAhead = e.compacted && e.revision > p.stream.next
	}
	return len(entries), nil
}

// wouldSplit refuses new events for a stream that Firn has under another name.
func (im *importer) wouldSplit(stream string) error {
	before := im.renamed[stream]
	if before == "" {
		return nil
	}
	return fmt.Errorf("the earlier events of stream %q are in Firn as %q, and streams cannot be renamed; use the earlier name or flags, or import into a new store", stream, before)
}

func (im *importer) placeOf(e *entry) (p placement, err error) {
	if im.progress.Overlaps || e.compacted || e.standIn {
		if p, err = im.findByID(e); err != nil || p.isStored || p.elsewhere != "" || p.refusal != nil {
			return p, err
		}
	}
	if e.revision < 0 {
		return p, nil
	}
	stream, err := im.streamInfo(e.stream)
	if err == nil && e.compacted && e.revision > stream.next && stream.next > stream.hidden {
		p.refusal, err = im.checkTruncation(e.stream)
	}
	switch {
	case err != nil, e.revision >= stream.next:
		return placement{stream: stream, refusal: p.refusal}, err
	case e.compacted, e.revision < stream.hidden: // Firn has the events that it replaces, or has removed it
		return placement{isStored: true}, nil
	}
	if p, err = im.findByID(e); err != nil || p.isStored {
		return p, err
	}
	cause := "the stream was also written in Firn, or the source reused its name or was restored"
	if e.standIn {
		cause = "the source marked it as skipped after it was imported"
	}
	return placement{refusal: fmt.Errorf("stream %q has a different event at revision %d: %s; import into a new store", e.stream, e.revision, cause)}, nil
}

// checkTruncation refuses a compacted event that would hide an event written in Firn.
func (im *importer) checkTruncation(stream string) (refusal, err error) {
	err = im.retry(func(ctx context.Context) error {
		for last, err := range im.db.Read(ctx, firn.Query{Stream: stream, Backwards: true, Limit: 1, Raw: true}) {
			if err != nil {
				return err
			}
			if !isImported(&last) {
				refusal = fmt.Errorf("stream %q was compacted at the source, but also written in Firn; import into a new store", stream)
			}
		}
		return nil
	})
	return refusal, err
}

// findByID looks for an entry among the events that the store had before this run.
func (im *importer) findByID(e *entry) (p placement, err error) {
	err = im.retry(func(ctx context.Context) error {
		for stored, err := range im.db.Read(ctx, firn.Query{ID: e.draft.ID, Raw: true}) {
			switch {
			case err != nil:
				return err
			case stored.Stream == e.stream:
				p = placement{isStored: true}
				return nil
			case stored.Position > im.headBefore, !im.progress.Overlaps:
			case stored.Type == e.draft.Type && bytes.Equal(stored.Data, e.draft.Data):
				p = placement{elsewhere: stored.Stream}
			case p.elsewhere == "":
				p.refusal = fmt.Errorf("its id %s is already in Firn's stream %q, with different content; use the same flags as that import, or import into a new store", stored.ID, stored.Stream)
			}
		}
		return nil
	})
	if errors.Is(err, firn.ErrNotFound) {
		err = nil
	}
	return p, err
}
