package kurrent

import (
	"context"
	"errors"

	"google.golang.org/grpc/codes"

	"github.com/firndb/firn"
	"github.com/firndb/firn/internal/connect/kurrentdb"
	"github.com/firndb/firn/internal/connect/kurrentdb/pb"
)

// reader is a call of Read: a read or a subscription.
type reader struct {
	presenter
	call    pb.Streams_ReadServer
	options *pb.ReadReq_Options

	fromStart bool
	from      uint64 // a revision, or a position as it is shown; at most kurrentdb.End
}

func (s streams) Read(m *pb.ReadReq, call pb.Streams_ReadServer) error {
	ctx, o := call.Context(), m.Options
	r := &reader{presenter: presenter{door: s.Door}, call: call, options: o}
	if err := r.open(ctx); err != nil {
		return err
	}
	if o.Subscription != nil {
		return r.subscribe(ctx)
	}
	read := r.read
	if r.kind == parkedView {
		read = r.readParked
	}
	err := read(ctx)
	if errors.Is(err, firn.ErrOtherHistory) && o.Filter != nil {
		return &exception{code: codes.Unknown, message: "Unexpected FilteredReadAllResult: InvalidPosition: " + err.Error()} // for Python
	}
	if r.kind == plainStream && errors.Is(err, firn.ErrDeleted) {
		if empty, err := r.door.emptyStream(ctx, r.name); err != nil {
			return err
		} else if empty != nil {
			return r.sendEnd(ctx, 0)
		}
	}
	if isMissing(err) {
		return call.Send(&pb.ReadResp{StreamNotFound: &pb.ReadResp_StreamNotFound{StreamIdentifier: o.Stream.GetStreamIdentifier()}})
	}
	return err
}

// open checks the request, and waits until this node has every acknowledged append.
func (r *reader) open(ctx context.Context) (err error) {
	o := r.options
	switch {
	case (o.GetStream() == nil) == (o.GetAll() == nil):
		return invalid("a read must specify either a stream or $all")
	case (o.Count == nil) == (o.Subscription == nil):
		return invalid("a read must either have a count or be a subscription")
	case o.Stream != nil && o.Filter != nil:
		return invalid("filters are supported only on $all, not on a single stream")
	case o.Subscription != nil && r.backwards():
		return invalid("a subscription cannot run backwards; use a read instead")
	}
	if r.head, _, err = r.door.guard.Head(ctx, firn.Consistency{}); err != nil {
		return err
	}
	if r.positions, err = r.door.positions(ctx); err != nil {
		return err
	}
	r.resolveLinks, r.stringIDs = o.ResolveLinks, o.UuidOption.GetString_() != nil
	r.from = startOf(o.Stream, o.All.GetPosition(), o.All.GetEnd())
	r.fromStart = r.from == 0 && (o.Stream == nil || o.Stream.Revision == nil)
	if o.Stream != nil {
		if r.source, err = streamSource(string(o.Stream.StreamIdentifier.GetStreamName())); err != nil {
			return err
		}
		return r.checkMetadataStream(ctx)
	}
	caller, err := r.door.guard.WhoAmI(ctx)
	if err != nil {
		return err
	}
	if r.source, err = allSource(parseFilter(o.Filter), caller.Admin); err != nil {
		return err
	}
	return r.checkReserved()
}

// startOf returns the place that the options for a stream, or those for $all, name.
func startOf(stream *pb.StreamOptions, all *pb.Position, allEnd *pb.Empty) uint64 {
	if stream.GetEnd() != nil || allEnd != nil {
		return kurrentdb.End
	}
	return min(max(stream.GetRevision(), all.GetCommitPosition()), kurrentdb.End)
}

// checkMetadataStream refuses the metadata of a tombstoned stream.
func (r *reader) checkMetadataStream(ctx context.Context) error {
	stream, ok := describedBy(r.name)
	if !ok {
		return nil
	}
	_, err := r.door.first(ctx, firn.Query{Stream: stream})
	if errors.Is(err, firn.ErrTombstoned) {
		return gone(firn.ErrTombstoned, r.name)
	}
	return err
}

func (r *reader) showsDeleted() bool { return r.kind == allStream && r.door.o.ShowDeleted }

func (r *reader) backwards() bool { return r.options.ReadDirection == pb.ReadReq_Backwards }

func (r *reader) read(ctx context.Context) (err error) {
	q, count := r.query, *r.options.Count
	q.Backwards, q.Consistency = r.backwards(), local
	if q.From, err = r.firstPoint(); err != nil || count == 0 {
		return err
	}
	if r.kind == plainStream {
		q.Limit = min(count, kurrentdb.End)
	}
	sent := uint64(0)
	records := r.door.guard.Records
	if r.showsDeleted() {
		records = r.door.guard.RecordsWithDeleted
	}
	for record, err := range records(ctx, q) {
		if err != nil {
			return err
		}
		if ok, err := r.load(ctx, &record); err != nil {
			return err
		} else if !ok || r.kind == metadataStream && !r.reached() {
			continue
		}
		if sent == 0 {
			if err := r.sendFirstRevision(r.stored.Revision); err != nil {
				return err
			}
		}
		if err := r.send(ctx); err != nil {
			return err
		}
		if sent++; sent == count {
			return nil
		}
	}
	return r.sendEnd(ctx, sent)
}

// firstPoint returns where a read begins. It includes the event that the client has
// named, except backwards in $all.
func (r *reader) firstPoint() (firn.Point, error) {
	switch {
	case r.from == kurrentdb.End:
		return firn.EndPoint(), nil
	case r.kind == metadataStream: // its records have other revisions; see reached
		return firn.Point{}, nil
	case r.kind == plainStream:
		return firn.RevisionPoint(firn.Revision(r.from)), nil
	}
	p, err := r.positions.storedFrom(r.from)
	if r.kind == allStream && p > r.head+1 {
		return firn.Point{}, r.errAfterHead()
	}
	if r.kind == allStream && r.backwards() && p > 0 {
		p--
	}
	return firn.PositionPoint(p), err
}

func (r *reader) errAfterHead() error {
	return firn.Errorf(firn.ErrOtherHistory, "the position %d is not in this store, which ends at %d; rebuild anything that was derived from another store, or before a restore",
		r.from, r.positions.Shown(r.head))
}

// reached reports whether the loaded event is at or past the revision to read from.
func (r *reader) reached() bool {
	if r.backwards() {
		return uint64(r.shown.Revision) <= r.from
	}
	return uint64(r.shown.Revision) >= r.from
}

func (r *reader) send(ctx context.Context) error {
	m, err := r.message(ctx, noRetryCount)
	if err != nil {
		return err
	}
	return r.call.SendMsg(m)
}

// wantsRevisions reports whether the client asks for the first and the last revision of a stream.
// The Go client does not, and panics if one comes.
func (r *reader) wantsRevisions() bool {
	return r.kind == plainStream && r.options.ControlOption.GetCompatibility() > 0
}

// sendFirstRevision says where a stream begins, if the client has asked for earlier events.
func (r *reader) sendFirstRevision(first firn.Revision) error {
	if !r.wantsRevisions() || r.backwards() || uint64(first) <= r.from {
		return nil
	}
	return r.call.Send(&pb.ReadResp{FirstStreamPosition: new(uint64(first))})
}

// sendEnd ends a read that has found fewer events than it asked for.
func (r *reader) sendEnd(ctx context.Context, sent uint64) error {
	if sent == 0 && r.kind == metadataStream { // its only records may be of erasures
		_, state, err := r.door.metastreamAt(ctx, r.name, r.head)
		if err == nil && state.Next == 0 {
			return firn.ErrNotFound
		}
		return err
	}
	if sent == 0 && r.isView() {
		q := r.query
		q.Backwards = true
		e, err := r.door.first(ctx, q)
		if e == nil && err == nil {
			return firn.ErrNotFound
		}
		return err
	}
	if !r.wantsRevisions() {
		return nil
	}
	last := r.stored.Revision
	if sent == 0 || r.backwards() {
		info, err := r.door.guard.Stream(ctx, r.name, firn.Point{}, local)
		if err != nil {
			return err
		}
		if last = info.Revision; sent == 0 && info.Events == 0 {
			if err := r.sendFirstRevision(last + 1); err != nil {
				return err
			}
		}
	}
	return r.call.Send(&pb.ReadResp{LastStreamPosition: new(uint64(last))})
}
