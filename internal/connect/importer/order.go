package importer

import (
	"bytes"
	"cmp"
	"errors"
	"fmt"
	"slices"
	"strings"
	"time"

	"golang.org/x/sync/errgroup"

	"github.com/firndb/firn"
	"github.com/firndb/firn/internal/connect/cloudevents"
	"github.com/firndb/firn/internal/encoding/jsonline"
)

// order keeps an import from putting an event after a newer one of its stream. The newer one can
// be in the store, or earlier in the input. An event that is stored already moves nowhere, so it is
// never out of order.
//
// Where the source has an order of its own, as versions and Firn's revisions are, that order wins
// over the clock: times go back where transactions overlap.
type order struct {
	im        *importer
	streams   map[string]*streamEnd
	hasEvents bool // the store had some before this run
}

// streamEnd is how a stream ends, in the store and in the input so far.
type streamEnd struct {
	stored storedEnd

	latest   time.Time // of the input's events
	exported int64     // of the input's last event; see [cloudevents.Revision]
}

// storedEnd describes the last event that a stream had before this run.
type storedEnd struct {
	id         firn.ID // zero: there is none, or the user may not read it
	time       time.Time
	next       int64 // the revision after it
	exported   int64 // see [cloudevents.Revision]
	isImported bool
	number     int // of its record in the input; 0: it was not seen there
}

// suspect is an event that is out of order unless it is stored, or repeats an earlier record.
type suspect struct {
	*Event
	why      string // "": it is in order, but probably stored
	inInput  bool   // the newer event is in the input
	isStored bool
	isSame   bool // the stored event has its content too
}

// newOrder returns nil if any order is allowed.
func (im *importer) newOrder() (*order, error) {
	if im.AllowOlder {
		return nil, nil
	}
	found, err := im.readEvents(firn.Query{All: true, Limit: 1})
	o := &order{im: im, streams: map[string]*streamEnd{}, hasEvents: len(found) > 0}
	if errors.Is(err, firn.ErrForbidden) { // the user may be allowed to read single streams
		o.hasEvents, err = true, nil
	}
	return o, err
}

// suspects takes the input's next events, and returns those that have to be looked up.
func (o *order) suspects(events []*Event) (all []suspect, _ error) {
	var group errgroup.Group
	group.SetLimit(lookUpsMax)
	ends := make([]*streamEnd, len(events))
	for i, e := range events {
		if ends[i] = o.streams[e.Stream]; ends[i] != nil {
			continue
		}
		ends[i] = &streamEnd{}
		if o.streams[strings.Clone(e.Stream)] = ends[i]; o.hasEvents {
			group.Go(func() error { return o.readEnd(e.Stream, &ends[i].stored) })
		}
	}
	if err := group.Wait(); err != nil {
		return nil, fmt.Errorf("reading the last events of the streams: %w", err)
	}
	for i, e := range events {
		if stored := &ends[i].stored; stored.number == 0 && stored.id == e.Draft.ID {
			stored.number = e.Number
		}
	}
	for i, e := range events {
		end := ends[i]
		s := suspect{Event: e, why: o.afterStored(e, &end.stored)}
		if s.why == "" && o.goesBack(e, end) {
			s.why, s.inInput = describeOlder(e, end.latest, "an earlier "+o.im.unit), true
		}
		if end.exported = cloudevents.Revision(e.Draft.Metadata); !e.UnsureTime && e.Time.After(end.latest) {
			end.latest = e.Time
		}
		if (s.why != "" || e.Number <= end.stored.number) && !e.Identity.Stored {
			all = append(all, s)
		}
	}
	return all, nil
}

func (o *order) readEnd(stream string, end *storedEnd) error {
	last, err := o.im.readEvents(firn.Query{Stream: stream, Backwards: true, Limit: 1})
	if errors.Is(err, firn.ErrForbidden) { // a user may append without reading
		return nil
	}
	for _, e := range last {
		*end = storedEnd{id: e.ID, time: e.Occurred, next: int64(e.Revision) + 1, exported: cloudevents.Revision(e.Metadata), isImported: isImported(&e)}
		if !end.isImported { // the time of an import says nothing about its events
			end.time = cmp.Or(e.Occurred, e.Time)
		}
	}
	return err
}

// afterStored says why an event belongs before its stream's last stored event; "": it does not.
func (o *order) afterStored(e *Event, end *storedEnd) (why string) {
	im, v := o.im, &e.Version
	isCounted := im.isOrdered(e) && !v.Sparse && !im.AllowGaps && !im.IgnoreVersions
	isChecked := im.revisionOf(e) >= 0 && (im.isLive || e.Identity.Unique) // by checkPlaces
	switch {
	case end.id.IsZero(), end.number > 0 && e.Number >= end.number:
		return ""
	case isCounted && (isChecked || v.Number-v.First >= end.next), v.Compacted, im.isLive && end.isImported:
		return ""
	case end.exported >= 0 && cloudevents.Revision(e.Draft.Metadata) > end.exported:
		return ""
	case isOlder(e, end.time):
		return describeOlder(e, end.time, "the last stored event")
	case im.Similar == AppendSimilar: // the user says that its rows belong after the stored ones
		return ""
	case e.Number < end.number && !im.isOrdered(e) && !e.Identity.Redelivered && !e.Time.After(end.time):
		return fmt.Sprintf("this event of stream %q comes before %s %d, which is already stored, so it would be stored after that one", e.Stream, im.unit, end.number)
	}
	return ""
}

// goesBack reports whether an event is older than an earlier one of the input.
func (o *order) goesBack(e *Event, end *streamEnd) bool {
	if !isOlder(e, end.latest) || o.im.isLive || o.im.KeepOrder || o.im.isOrdered(e) {
		return false
	}
	return end.exported < 0 || cloudevents.Revision(e.Draft.Metadata) <= end.exported
}

func isOlder(e *Event, than time.Time) bool {
	return !e.Time.IsZero() && !e.UnsureTime && e.Time.Truncate(time.Microsecond).Before(than)
}

func describeOlder(e *Event, newer time.Time, which string) string {
	return fmt.Sprintf("this event of stream %q is from %s, but would be stored after %s, which is from %s",
		e.Stream, jsonline.FormatTime(e.Time), which, jsonline.FormatTime(newer))
}

// lookUp finds out which suspects the store has.
func (o *order) lookUp(all []suspect) error {
	var group errgroup.Group
	group.SetLimit(lookUpsMax)
	for i := range all {
		s, d := &all[i], &all[i].Draft
		group.Go(func() error {
			found, err := o.im.readEvents(firn.Query{ID: d.ID})
			for _, e := range found {
				if e.Stream == s.Stream {
					s.isStored = true
					s.isSame = e.Type == d.Type && bytes.Equal(e.Data, d.Data) && bytes.Equal(e.Metadata, d.Metadata) && slices.Equal(e.Tags, d.Tags)
				}
			}
			if errors.Is(err, firn.ErrForbidden) {
				return nil
			}
			return err
		})
	}
	return group.Wait()
}

// refusal returns the error for a suspect that is out of order. outcome says what was stored.
func (s *suspect) refusal(outcome string) error {
	remedy := "Import the oldest events first, into a store or a stream that does not have the newer ones"
	if s.inInput {
		remedy = "Sort the file by time, or name the column that numbers each stream's events with --version"
	}
	return DeadEnd{firn.Errorf(firn.ErrConflict, "%s: %s: %s. %s; or use --allow-older if this order is meant", s.Place, outcome, s.why, remedy)}
}
