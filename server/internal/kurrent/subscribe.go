package kurrent

import (
	"cmp"
	"context"

	"google.golang.org/protobuf/types/known/timestamppb"

	"github.com/firndb/firn"
	"github.com/firndb/firn/engine/record"
	"github.com/firndb/firn/internal/connect/kurrentdb"
	"github.com/firndb/firn/internal/connect/kurrentdb/pb"
	"github.com/firndb/firn/server/internal/service"
)

const searchWindowDefault = 32

// subscriber is a catch-up subscription. It begins after the place that the client
// has named.
type subscriber struct {
	*reader
	last       *int64        // the revision that the client has reached; nil: none
	checkpoint firn.Position // the last one sent, or where the subscription began
	interval   uint64        // positions between checkpoints; 0: none are sent
}

func (r *reader) subscribe(ctx context.Context) error {
	if r.kind == parkedView {
		return errParkedFollowed
	}
	ctx, cancel := r.door.untilStopping(ctx)
	defer cancel()
	s := subscriber{reader: r}
	if f := r.options.Filter; f != nil {
		s.interval = uint64(cmp.Or(f.GetMax(), searchWindowDefault)) * uint64(max(f.CheckpointIntervalMultiplier, 1))
	}
	from, err := s.begin(ctx)
	if err != nil {
		return err
	}
	q := s.followQuery()
	q.From, q.Consistency = from, firn.Consistency{} // a local one would wait in silence on a node that is cut off
	if s.correlation != "" {
		q.From = firn.PositionPoint(s.head + 1) // see sendCorrelated
	}
	follow := s.door.guard.FollowVisible
	if s.showsDeleted() {
		follow = s.door.guard.FollowWithDeleted
	}
	following, err := follow(ctx, q)
	if err != nil {
		return err
	}
	defer following.Close()
	err = s.call.Send(&pb.ReadResp{Confirmation: &pb.ReadResp_SubscriptionConfirmation{SubscriptionId: firn.NewID().String()}})
	if err == nil && s.correlation != "" {
		err = s.sendCorrelated(ctx, from)
	}
	for err == nil {
		err = s.step(ctx, following)
	}
	return err
}

// begin returns the point of the first event.
func (s *subscriber) begin(ctx context.Context) (_ firn.Point, err error) {
	atEnd, afterHead := s.from == kurrentdb.End, firn.PositionPoint(s.head+1)
	if !s.fromStart && !atEnd {
		s.last = new(int64(s.from))
		if err := s.checkRevision(ctx); err != nil {
			return firn.Point{}, err
		}
	}
	switch {
	case s.fromStart || s.kind == metadataStream && !atEnd:
		return firn.StartPoint(), nil
	case s.kind == plainStream:
		state, err := s.door.stateOf(ctx, s.name, firn.PositionPoint(s.head))
		last, written := state.last.Exact()
		if written && s.from < uint64(last) {
			return firn.RevisionPoint(firn.Revision(s.from + 1)), err
		}
		if written && atEnd {
			s.last = new(int64(last))
		}
		return afterHead, err // a revision that is still to come is waited for
	case atEnd:
		s.checkpoint = s.head
		return afterHead, nil
	}
	if s.checkpoint, err = s.positions.Stored(s.from); s.checkpoint > s.head {
		err = s.errAfterHead()
	}
	return firn.PositionPoint(s.checkpoint + 1), err
}

// checkRevision refuses a revision beyond the stream's end in a restored store, where it
// is most likely the checkpoint of a lost event. Other stores wait for it, as KurrentDB does.
func (s *subscriber) checkRevision(ctx context.Context) error {
	if s.byPosition() || !s.positions.restored() {
		return nil
	}
	var next firn.Revision
	if s.kind == metadataStream {
		_, state, err := s.door.metastreamAt(ctx, s.name, s.head)
		if err != nil {
			return err
		}
		next = state.Next
	} else if state, err := s.door.stateOf(ctx, s.name, firn.PositionPoint(s.head)); err != nil || state.life == firn.Tombstoned {
		return err
	} else if last, written := state.last.Exact(); written {
		next = last + 1
	}
	if s.from < uint64(next) {
		return nil
	}
	return firn.Errorf(firn.ErrOtherHistory, "the stream %.64q has no revision %d (its next one is %d), and this store was restored; rebuild anything derived from the lost events",
		s.name, s.from, next)
}

// sendCorrelated sends the past of a view $bc-…. A read finds it by the index, while
// a subscription would look at every event.
func (s *subscriber) sendCorrelated(ctx context.Context, from firn.Point) error {
	for record, err := range s.door.guard.Records(ctx, firn.Query{Correlation: s.correlation, From: from, Consistency: local}) {
		if err != nil || record.Position > s.head {
			return err
		}
		if err := s.take(ctx, &record); err != nil {
			return err
		}
	}
	return nil
}

func (s *subscriber) step(ctx context.Context, following service.Subscription) error {
	step, err := following.Next(ctx)
	for i := 0; i < len(step.Events) && err == nil; i++ {
		err = s.take(ctx, &step.Events[i])
	}
	switch {
	case err != nil || step.Mark == nil:
		return err
	case step.Mark.Kind == firn.CaughtUp:
		return s.sendCaughtUp(step.Mark.At)
	}
	return s.passed(step.Mark.At, s.interval)
}

func (s *subscriber) take(ctx context.Context, r *record.Stored) error {
	ok, err := s.load(ctx, r)
	lacksLink := s.isView() && r.Fault != nil // send refuses it
	if ok && (s.kind == allStream || lacksLink || s.last == nil || int64(s.shown.Revision) > *s.last) {
		s.last = new(int64(s.shown.Revision))
		err = s.send(ctx)
	}
	if err != nil {
		return err
	}
	return s.passed(r.Position, s.interval)
}

// passed sends a checkpoint if the last one is at least distance back. Clients often
// store checkpoints as events, so one for each position would never come to rest.
func (s *subscriber) passed(p firn.Position, distance uint64) error {
	if s.interval == 0 || p < s.checkpoint || uint64(p-s.checkpoint) < distance {
		return nil
	}
	s.checkpoint = p
	shown := s.positions.Shown(p)
	return s.call.Send(&pb.ReadResp{Checkpoint: &pb.ReadResp_Checkpoint{CommitPosition: shown, PreparePosition: shown, Timestamp: timestamppb.Now()}})
}

func (s *subscriber) sendCaughtUp(at firn.Position) error {
	if err := s.passed(at, 1); err != nil {
		return err
	}
	m := &pb.ReadResp_CaughtUp{Timestamp: timestamppb.Now()}
	if s.kind == allStream {
		m.Position = allPosition(s.positions.Shown(at))
	} else {
		m.StreamRevision = s.last
	}
	return s.call.Send(&pb.ReadResp{CaughtUp: m})
}
