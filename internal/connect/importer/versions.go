package importer

import (
	"context"
	"errors"
	"fmt"
	"strings"

	"github.com/firndb/firn"
)

// lastVersion describes the last event that was taken of a stream.
type lastVersion struct {
	number   int64
	id       firn.ID
	broken   bool // it was wrong, so the versions after it say nothing
	wasLate  bool // some event of the stream went through a queue
	isStored bool // none was new yet; the number is that of the store's last event
}

// checkVersion sets e.Err if the event is not the next one of its stream.
func (im *importer) checkVersion(e *Event) (err error) {
	v := &e.Version
	last, seen := im.versions[e.Stream]
	seen = seen && !last.isStored
	switch {
	case last.broken:
		return nil
	case e.Err != nil, v.Column == "", im.IgnoreVersions:
	case seen && v.Number == last.number && e.Draft.ID == last.id: // the same event twice
	case seen && v.Number <= last.number:
		advice := "two streams may have been mapped to the same name"
		if v.Guessed && !last.wasLate && im.queues.streams[e.Stream] == nil {
			advice = "use --ignore-versions if the column does not number a stream's events"
		}
		e.Err = fmt.Errorf("%s: version %d of stream %q comes after version %d; %s", v.Column, v.Number, e.Stream, last.number, advice)
	default:
		if e.Err, err = im.gapBefore(e); err != nil {
			return err
		}
	}
	im.rememberVersion(e)
	return nil
}

// gapBefore describes the version that is missing before an event; nil: none is, or it may be.
func (im *importer) gapBefore(e *Event) (gap, err error) {
	v := &e.Version
	last, seen := im.versions[e.Stream]
	mayHaveGaps := im.AllowGaps || im.IgnoreVersions || v.Sparse || v.Compacted
	if mayHaveGaps || last.broken || v.Number <= v.First {
		return nil, nil
	}
	if !seen {
		info, err := im.streamInfo(e.Stream)
		if errors.Is(err, firn.ErrForbidden) { // a user may append without reading
			return nil, nil
		} else if err != nil {
			return nil, err
		}
		last = lastVersion{number: v.First + info.next - 1, isStored: true}
		im.versions[strings.Clone(e.Stream)] = last
	}
	const advice = "import that version first, or use --allow-gaps if it was removed on purpose"
	switch {
	case v.Number <= last.number+1:
		return nil, nil
	case last.isStored:
		return fmt.Errorf("%s: stream %q begins with version %d here, and version %d is missing; %s", v.Column, e.Stream, v.Number, last.number+1, advice), nil
	}
	return fmt.Errorf("%s: version %d of stream %q comes after version %d, so %d is missing; %s", v.Column, v.Number, e.Stream, last.number, last.number+1, advice), nil
}

func (im *importer) rememberVersion(e *Event) {
	last := im.versions[e.Stream]
	if im.isLive && last.isStored && e.Err == nil && e.Version.Number <= last.number {
		return // checkPlaces finds it stored, or refuses it
	}
	if e.Version.Column != "" || e.Err != nil {
		wasLate := last.wasLate || im.queues.streams[e.Stream] != nil
		// The name can be a part of the whole row, which the map must not keep alive.
		im.versions[strings.Clone(e.Stream)] = lastVersion{number: e.Version.Number, id: e.Draft.ID, broken: e.Err != nil, wasLate: wasLate}
	}
}

// revisionOf returns the revision that an event has in Firn if its whole stream is imported, or -1
// if its version does not tell.
func (im *importer) revisionOf(e *Event) int64 {
	if v := &e.Version; v.Column != "" && !v.Sparse && !v.Guessed && !im.IgnoreVersions {
		return v.Number - v.First
	}
	return -1
}

// streamInfo says how far a stream has come in the store.
type streamInfo struct {
	next   int64 // the revision of its next event
	hidden int64 // the revisions before this one are deleted, truncated or expired
}

func (im *importer) streamInfo(stream string) (s streamInfo, err error) {
	err = im.retry(func(ctx context.Context) error {
		info, err := im.db.Stream(ctx, stream, firn.Point{})
		s.next = int64(info.Revision) + 1
		s.hidden = s.next - int64(info.Events)
		return err
	})
	if errors.Is(err, firn.ErrNotFound) || errors.Is(err, firn.ErrInvalid) {
		return streamInfo{}, nil
	}
	return s, err
}
