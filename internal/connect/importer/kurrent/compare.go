package kurrent

import (
	"bytes"
	"context"
	"errors"
	"fmt"
	"iter"
	"time"

	"github.com/firndb/firn"
	"github.com/firndb/firn/engine/command"
	"github.com/firndb/firn/internal/connect/kurrentdb"
	"github.com/firndb/firn/internal/noevents"
	"github.com/firndb/firn/server/wire"
)

const (
	expiryMargin = time.Minute // an event so close to its max age may be hidden on one side only
	caughtUpWait = 5 * time.Second
)

// verdict is the result of comparing one stream.
type verdict struct {
	difference string          // "": none
	from       firn.Revision   // both sides are the same before it
	certain    bool            // no later event or metadata at the source can explain the difference
	repairs    []wire.CopyPart // what $all did not tell; valid if the source has not changed since the last copy
}

func differs(at firn.Revision, format string) verdict {
	return verdict{difference: fmt.Sprintf(format, at), from: at}
}

// comparison reads a stream on both sides.
type comparison struct {
	storedStream
	pull   func() (firn.Event, error, bool)
	now    time.Time
	ending error // ErrTombstoned, ErrDeleted or ErrNotFound, if the store's read has ended so

	// Events below this revision have expired by their own time, but were recorded later.
	expired firn.Revision
}

// compare compares what a reader gets of a stream, from a revision on.
func (r *run) compare(ctx context.Context, stream string, from firn.Revision) (v verdict, err error) {
	c := comparison{now: r.Now()}
	if r.metadata[stream] != nil {
		if c.storedStream, err = r.streamInfo(ctx, stream); err != nil {
			return v, err
		}
	}
	pull, stop := iter.Pull2(r.db.Read(ctx, firn.Query{Stream: stream, From: firn.RevisionPoint(from), Raw: true}))
	defer stop()
	c.pull = pull
	var next firn.Revision // at the source; 0: not known
	tombstoned := false
	for m, err := range r.source.read(ctx, streamFrom(stream, from)) {
		switch {
		case errors.Is(err, firn.ErrTombstoned):
			tombstoned = true
		case err != nil:
			return v, err
		case m.LastStreamPosition != nil:
			next = firn.Revision(*m.LastStreamPosition + 1)
		case m.Event.GetEvent() != nil:
			if v, err = c.match(eventOf(m.Event.Event)); err != nil || v.difference != "" {
				return v, err
			}
		}
	}
	switch extra, err := c.nextStored(); {
	case err != nil:
		return v, err
	case tombstoned != errors.Is(c.ending, firn.ErrTombstoned):
		return verdict{difference: "it is tombstoned on one side only"}, nil
	case extra != nil:
		return differs(extra.Revision, "only Firn shows revision %d"), nil
	case !tombstoned && r.metadata[stream] != nil:
		if c.Events == 0 {
			if v, err = r.compareTruncation(ctx, stream, max(next, c.next)); err != nil || v.difference != "" {
				return v, err
			}
		}
		v.repairs, err = r.repairs(ctx, stream, &c, next)
		return v, err
	}
	return v, nil
}

// compareTruncation finds a $tb beyond a stream's end that the source has lowered since it was
// copied. No read shows that difference, but Firn would hide the next appends.
func (r *run) compareTruncation(ctx context.Context, stream string, next firn.Revision) (verdict, error) {
	shownFrom := next
	if before := r.metadata[stream].truncateBefore; before != kurrentdb.SoftDeleted {
		shownFrom = max(next, before)
	}
	for e, err := range r.db.Read(ctx, firn.Query{Stream: firn.LifeStream(stream), Types: []string{firn.TypeTruncated}, Raw: true}) {
		if noevents.Is(err) {
			break
		} else if err != nil {
			return verdict{}, err
		}
		_, life, _ := firn.LifeOf(&e)
		if t, _ := life.(firn.Truncate); t.Before > shownFrom {
			return verdict{difference: fmt.Sprintf("only Firn hides future events before revision %d", t.Before)}, nil
		}
	}
	return verdict{}, nil
}

func (c *comparison) isOld(created time.Time, margin time.Duration) bool {
	return c.MaxAge > 0 && !created.IsZero() && c.now.Add(margin).Sub(created) >= c.MaxAge
}

// nextStored returns the store's next event that is not about to expire, or nil.
func (c *comparison) nextStored() (*firn.Event, error) {
	for {
		switch e, err, ok := c.pull(); {
		case noevents.Is(err):
			c.ending = err
			return nil, nil
		case !ok || err != nil:
			return nil, err
		case !c.isOld(e.Occurred, expiryMargin):
			return &e, nil
		case c.isOld(e.Occurred, 0) && e.Time.After(e.Occurred) && e.Revision == max(c.expired, c.FirstRevision):
			c.expired = e.Revision + 1
		}
	}
}

func (c *comparison) match(theirs *event) (verdict, error) {
	if c.isOld(theirs.Occurred, expiryMargin) {
		return verdict{}, nil
	}
	switch ours, err := c.nextStored(); {
	case ours == nil || ours.Revision > theirs.revision:
		return differs(theirs.revision, "only the source shows revision %d"), err
	case ours.Revision < theirs.revision:
		return differs(ours.Revision, "only Firn shows revision %d"), nil
	case ours.ID != theirs.ID || ours.Type != theirs.Type || !bytes.Equal(ours.Data, theirs.Data) || !bytes.Equal(ours.Metadata, theirs.Metadata):
		v := differs(ours.Revision, "revision %d is a different event")
		v.certain = true
		return v, nil
	}
	return verdict{}, nil
}

// repairs moves a stream on whose last events were gone before they were copied, and hides
// events that a later recorded time has brought back.
func (r *run) repairs(ctx context.Context, stream string, c *comparison, next firn.Revision) (parts []wire.CopyPart, err error) {
	change := func(life firn.Life) {
		parts = append(parts, wire.CopyPart{Stream: stream, Steps: []wire.CopyStep{{ID: firn.NewID(), Life: life, Metadata: []byte(command.GapNote)}}})
	}
	deleted := next == 0 && c.Events == 0 && r.metadata[stream].truncateBefore == kurrentdb.SoftDeleted
	if deleted {
		next, err = r.nextOfDeleted(ctx, stream)
	}
	switch {
	case next > c.next && next < kurrentdb.End:
		if parts = append(parts, wire.CopyPart{Stream: stream, Revision: next}); deleted {
			change(firn.Delete{})
		}
	case c.expired > 0:
		change(firn.Truncate{Before: c.expired})
	}
	return parts, err
}

// nextOfDeleted returns the next revision of a soft-deleted stream at the source, or 0. A
// read does not tell it.
func (r *run) nextOfDeleted(ctx context.Context, stream string) (firn.Revision, error) {
	if r.noCaughtUp.Load() {
		return 0, nil
	}
	waiting, cancel := context.WithTimeout(ctx, min(caughtUpWait, r.Timeout/2))
	defer cancel()
	for m, err := range r.source.read(waiting, subscriptionAtEnd(stream)) {
		if errors.Is(err, firn.ErrTombstoned) || m.GetEvent() != nil { // it has changed, and is compared again
			return 0, nil
		} else if errors.Is(err, errRequestRefused) {
			break
		} else if err != nil && waiting.Err() == nil {
			return 0, err
		} else if c := m.GetCaughtUp(); c != nil && c.StreamRevision != nil {
			return firn.Revision(*c.StreamRevision + 1), nil
		} else if c != nil {
			return 0, nil
		}
	}
	r.noCaughtUp.Store(true)
	return 0, ctx.Err()
}
