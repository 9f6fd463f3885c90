package kurrent

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"iter"
	"math"
	"strconv"
	"time"

	"github.com/firndb/firn"
	"github.com/firndb/firn/internal/connect/kurrentdb"
	"github.com/firndb/firn/internal/connect/kurrentdb/pb"
)

// position is a place in the source's $all. The events of an explicit transaction share
// their commit position. The first event may be at 0.
type position struct {
	Commit  uint64 `json:"commit"`
	Prepare uint64 `json:"prepare"`
}

func (p position) after(q position) bool {
	return cmp.Or(cmp.Compare(p.Commit, q.Commit), cmp.Compare(p.Prepare, q.Prepare)) > 0
}

// event is an event of the source. Occurred is when it was created there.
type event struct {
	firn.Draft
	stream   string
	revision firn.Revision
	position position
}

func eventOf(m *pb.RecordedEvent) *event {
	e := &event{
		stream: string(m.StreamIdentifier.GetStreamName()), revision: firn.Revision(m.StreamRevision),
		position: position{m.CommitPosition, m.PreparePosition},
	}
	id, err := kurrentdb.ParseID(m.Id)
	if err != nil || id.IsZero() {
		id = firn.NameID(firn.ID{}, e.String())
	}
	e.Draft = kurrentdb.Draft(id, m.Metadata[kurrentdb.KeyType], m.Metadata[kurrentdb.KeyContentType], m.CustomMetadata, m.Data)
	e.Draft.Tags, _ = kurrentdb.Tags(m.CustomMetadata)                     // what is no list of tags stays in the metadata
	ticks, _ := strconv.ParseInt(m.Metadata[kurrentdb.KeyCreated], 10, 64) // without a time, an event gets that of the one before
	if ticks > 0 {
		e.Occurred = time.UnixMicro(ticks / int64(time.Microsecond/kurrentdb.Tick))
	}
	return e
}

func (e *event) String() string { return fmt.Sprintf("%d@%s", e.revision, e.stream) }

// isTombstone allows for old logs, whose revisions had 32 bits.
func (e *event) isTombstone() bool {
	return e.Type == kurrentdb.TypeTombstone && e.revision >= math.MaxInt32
}

// events yields the events of a read, without its other messages.
func (s *source) events(ctx context.Context, o *pb.ReadReq_Options) iter.Seq2[*event, error] {
	return func(yield func(*event, error) bool) {
		for m, err := range s.read(ctx, o) {
			if err != nil {
				yield(nil, err)
				return
			}
			if recorded := m.Event.GetEvent(); recorded != nil && !yield(eventOf(recorded), nil) {
				return
			}
		}
	}
}

// first returns the first event of a read, or nil.
func (s *source) first(ctx context.Context, o *pb.ReadReq_Options) (first *event, err error) {
	o.Count = new(uint64(1))
	for first, err = range s.events(ctx, o) { // to the end: a server may punish many cancelled calls
	}
	return first, err
}

// glimpse is what a read of a stream tells from a revision on.
type glimpse struct {
	first                *event        // nil: none
	next                 firn.Revision // after the stream's last event; 0: not known
	notFound, tombstoned bool          // a soft-deleted stream is not found
}

func (g glimpse) shows(r firn.Revision) bool { return g.first != nil && g.first.revision == r }

func (s *source) look(ctx context.Context, stream string, from firn.Revision) (g glimpse, _ error) {
	o := streamFrom(stream, from)
	o.Count = new(uint64(1))
	for m, err := range s.read(ctx, o) {
		switch {
		case errors.Is(err, firn.ErrTombstoned):
			g.tombstoned = true
		case err != nil:
			return g, err
		case m.StreamNotFound != nil:
			g.notFound = true
		case m.LastStreamPosition != nil:
			g.next = firn.Revision(*m.LastStreamPosition + 1)
		case m.Event.GetEvent() != nil:
			g.first = eventOf(m.Event.Event)
		}
	}
	return g, nil
}

// allFrom includes the event at the position.
func allFrom(p position) *pb.ReadReq_Options {
	all := &pb.ReadReq_AllOptions{Start: &pb.Empty{}}
	if p != (position{}) {
		all = &pb.ReadReq_AllOptions{Position: &pb.Position{CommitPosition: p.Commit, PreparePosition: p.Prepare}}
	}
	return &pb.ReadReq_Options{All: all, Count: new(uint64(kurrentdb.End))}
}

func allFromEnd() *pb.ReadReq_Options {
	return &pb.ReadReq_Options{All: &pb.ReadReq_AllOptions{End: &pb.Empty{}}, ReadDirection: pb.ReadReq_Backwards}
}

func streamFrom(name string, r firn.Revision) *pb.ReadReq_Options {
	stream := &pb.StreamOptions{StreamIdentifier: &pb.StreamIdentifier{StreamName: []byte(name)}, Revision: new(uint64(r))}
	return &pb.ReadReq_Options{Stream: stream, Count: new(uint64(kurrentdb.End))}
}

func subscriptionAtEnd(name string) *pb.ReadReq_Options {
	stream := &pb.StreamOptions{StreamIdentifier: &pb.StreamIdentifier{StreamName: []byte(name)}, End: &pb.Empty{}}
	return &pb.ReadReq_Options{Stream: stream, Subscription: &pb.Empty{}}
}
