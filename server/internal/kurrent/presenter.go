package kurrent

import (
	"context"
	"errors"

	"github.com/firndb/firn"
	"github.com/firndb/firn/engine/record"
	"github.com/firndb/firn/internal/connect/kurrentdb"
	"github.com/firndb/firn/internal/encoding/jsonline"
)

// presenter turns the records of a source into the events that one client sees. It
// must be used by one goroutine at a time.
type presenter struct {
	source
	encoder
	door         *Door
	resolveLinks bool
	consumes     bool          // the right to consume a stream is enough to get its events
	head         firn.Position // when the call began

	decoder        record.Decoder
	metastreams    metastreams
	firstRevisions map[string]firn.Revision

	// Set by load, and valid as long as its record.
	stored firn.Event
	shown  *firn.Event // stored, or in a view the link to it
}

// load takes the next record. It returns false if the source does not have it.
func (p *presenter) load(ctx context.Context, r *record.Stored) (ok bool, err error) {
	e := &p.stored
	if *e, err = p.decoder.Event(r.Stream, r.Bytes); err != nil {
		return false, err
	}
	e.StoredType, e.TypesBetween, e.Fault, p.shown = r.StoredType, r.TypesBetween, r.Fault, e
	if r.Fault != nil {
		return p.has(ctx, r.Renamed)
	}
	if _, change := describedBy(e.Stream); change {
		if ok, err := p.showChange(ctx, e); !ok {
			return false, err
		}
	} else if p.kind == allStream && firn.IsSystem(e.Stream) {
		return false, nil // Firn's own bookkeeping
	}
	if p.kind == userView {
		return p.showUser(e)
	}
	if ok, err = p.has(ctx, e); ok && p.isView() {
		p.shown = p.linkTo(e)
	}
	return ok, err
}

func (p *presenter) has(ctx context.Context, e *firn.Event) (bool, error) {
	switch byStream := p.filter != nil && p.filter.byStream; {
	case e.Fault != nil && !byStream: // nobody knows which type it should have
		return true, nil
	case p.filter != nil:
		return p.filter.matches(ctx, e)
	case p.index != nil:
		return p.index.has(e), nil
	case p.firstOnly:
		return p.isFirst(ctx, e)
	}
	return p.correlation == "" || e.CorrelationID == p.correlation, nil
}

const firstRevisionsMax = 1 << 16

// isFirst reports whether an event stands for its stream in a list of streams. Where
// revision 0 is gone, the first event that is left does. That is not so for new events,
// or a stream that keeps only its last one would be announced with each of them.
func (p *presenter) isFirst(ctx context.Context, e *firn.Event) (bool, error) {
	if e.Position > p.head {
		return e.Revision == 0, nil
	}
	first, known := p.firstRevisions[e.Stream]
	if !known && e.Revision > 0 {
		l, allowed, err := p.lookupFor(ctx, e.Stream)
		if !allowed {
			return false, err
		}
		info, err := l.store.Stream(ctx, e.Stream, firn.Point{}, local)
		if err != nil {
			return false, err
		}
		first = info.FirstRevision
	}
	if p.firstRevisions == nil || len(p.firstRevisions) == firstRevisionsMax {
		p.firstRevisions = map[string]firn.Revision{}
	}
	p.firstRevisions[e.Stream] = first
	return e.Revision == first, nil
}

// linkTo returns the event that stands for e in a view. It is the same in each read.
func (p *presenter) linkTo(e *firn.Event) *firn.Event {
	var metadata jsonline.Object
	metadata.String("$o", e.Stream)
	metadata.String("$causedBy", e.ID.String())
	link := &firn.Event{
		Stream: p.name, Revision: firn.Revision(p.positions.Shown(e.Position)), Position: e.Position, Time: e.Time,
		ID: firn.DeriveID(e.ID, int(e.Position)), Type: firn.TypeLink, ContentType: kurrentdb.Binary,
		Data: kurrentdb.Link(e.Stream, e.Revision), Metadata: metadata.Bytes(),
	}
	if p.kind == referenceView {
		link.Type, link.Data = firn.TypeStreamLink, []byte(e.Stream)
	} else if e.Type == firn.TypeLink {
		link.Data = e.Data // clients resolve only one link
	}
	return link
}

// message returns the loaded event as a ReadResp.
func (p *presenter) message(ctx context.Context, retries int) (_ *encoded, err error) {
	e, link := &p.stored, p.shown
	if !p.resolveLinks || link.Type != firn.TypeLink {
		e, link = link, nil
	} else if e.Type == firn.TypeLink {
		e, err = p.resolve(ctx, e.Data)
	}
	if e != nil && e.Fault != nil { // the protocol has no field for it
		return nil, firn.Errorf(e.Fault.Kind, "revision %d of stream %q could not be upcast: %s; correct the upcaster", e.Revision, e.Stream, e.Fault.Message)
	}
	return p.encode(e, link, retries), err
}

// resolve returns the target of a link, or nil if it is gone or the caller may not
// get it.
func (p *presenter) resolve(ctx context.Context, link []byte) (*firn.Event, error) {
	stream, revision, ok := kurrentdb.ParseLink(link)
	if !ok || firn.IsSystem(stream) {
		return nil, nil
	}
	l, allowed, err := p.lookupFor(ctx, stream)
	if !allowed {
		return nil, err
	}
	e, err := l.first(ctx, firn.Query{Stream: stream, From: firn.RevisionPoint(revision)})
	if errors.Is(err, firn.ErrTombstoned) || errors.Is(err, firn.ErrForbidden) || e != nil && e.Revision != revision {
		return nil, nil
	}
	return e, err
}

// lookupFor returns the way to a stream that an event refers to, if the caller has one.
func (p *presenter) lookupFor(ctx context.Context, stream string) (_ lookup, allowed bool, err error) {
	switch {
	case p.door.mayRead(ctx, stream):
		return p.door.lookup, true, nil
	case p.consumes && p.door.guard.Allowed(ctx, firn.RightConsume, stream):
		store, err := p.door.guard.LookUpToConsume(ctx, stream)
		return lookup{store}, err == nil, err
	}
	return lookup{}, false, p.door.guard.Authenticate(ctx) // a caller that is no longer known gets an error
}
