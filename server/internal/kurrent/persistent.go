package kurrent

import (
	"context"
	"errors"
	"fmt"

	"google.golang.org/grpc/codes"

	"github.com/firndb/firn"
	"github.com/firndb/firn/internal/connect/kurrentdb/pb"
	"github.com/firndb/firn/internal/connect/kurrentdb/pb/persistentpb"
)

// persistent is the service PersistentSubscriptions. Only the leader answers it.
type persistent struct{ *Door }

func (s persistent) Create(ctx context.Context, m *persistentpb.CreateReq) (*pb.Empty, error) {
	def, err := parseDefinition(m.Options)
	if err != nil {
		return nil, err
	}
	source, err := def.source()
	if err != nil {
		return nil, err
	}
	if err := source.checkReserved(); err != nil {
		return nil, err
	}
	q := source.followQuery()
	g := firn.Group{
		Name: def.groupName(), Stream: q.Stream, Category: q.Category, All: q.All,
		Types: q.Types, TypePrefixes: q.TypePrefixes, StreamPrefixes: q.StreamPrefixes,
	}
	if g.From, err = s.beginning(ctx, &def, &source); err != nil {
		return nil, err
	}
	def.configure(&g)
	_, err = s.guard.CreateGroup(ctx, firn.NewID(), g)
	if errors.Is(err, firn.ErrOtherHistory) && source.kind == plainStream { // the revision is still to come
		g.From = firn.StartPoint()
		_, err = s.guard.CreateGroup(ctx, firn.NewID(), g)
	}
	return &pb.Empty{}, def.translate(err)
}

// beginning returns the point of a new subscription's first event, and sets its Floor.
func (s persistent) beginning(ctx context.Context, def *definition, source *source) (firn.Point, error) {
	switch {
	case def.Start == startAtEnd:
		return firn.EndPoint(), nil
	case source.byPosition():
		positions, err := s.positions(ctx)
		if err != nil {
			return firn.Point{}, err
		}
		p, err := positions.storedFrom(uint64(def.Start))
		return firn.PositionPoint(p), err
	}
	if def.Floor = firn.Revision(def.Start); source.kind == metadataStream {
		return firn.StartPoint(), nil
	}
	return firn.RevisionPoint(def.Floor), nil
}

// Update changes the settings and keeps the progress.
func (s persistent) Update(ctx context.Context, m *persistentpb.CreateReq) (*pb.Empty, error) {
	def, err := parseDefinition(m.Options)
	if err != nil {
		return nil, err
	}
	before, info, err := s.find(ctx, def.subscriptionID)
	if err != nil {
		return nil, err
	}
	def.Filter, def.Floor = before.Filter, before.Floor
	def.configure(&info.Group)
	if _, err := s.guard.UpdateGroup(ctx, firn.NewID(), info.Group); err != nil {
		return nil, def.translate(err)
	}
	for _, c := range s.consumers.of(def.subscriptionID) {
		c.end(def.dropped("was updated; connect again"))
	}
	return &pb.Empty{}, nil
}

func (s persistent) Delete(ctx context.Context, m *persistentpb.DeleteReq) (*pb.Empty, error) {
	id := subscriptionOf(m.Options)
	_, err := s.guard.DeleteGroup(ctx, firn.NewID(), id.groupName())
	return &pb.Empty{}, id.translate(err)
}

// ReplayParked takes stop_at as a number of events, the oldest first.
func (s persistent) ReplayParked(ctx context.Context, m *persistentpb.ReplayParkedReq) (*pb.Empty, error) {
	id := subscriptionOf(m.Options)
	_, info, err := s.find(ctx, id)
	if err != nil {
		return nil, err
	}
	name, left := info.Group.Name, m.Options.GetStopAt()
	if left < 0 {
		return nil, invalid("cannot stop at %d; use the number of parked events to replay", left)
	}
	if m.Options.StopAt == nil || uint64(left) >= info.Parked {
		_, err := s.guard.Replay(ctx, name, firn.ParkedSelection{All: true})
		return &pb.Empty{}, id.translate(err)
	}
	for parked, err := range s.guard.Parked(ctx, name) {
		if left--; left < 0 || err != nil {
			return &pb.Empty{}, id.translate(err)
		}
		if parked.ID.IsZero() { // scavenged
			continue
		}
		if _, err := s.guard.Replay(ctx, name, firn.ParkedSelection{ID: parked.ID}); err != nil && !errors.Is(err, firn.ErrNotFound) {
			return nil, err
		}
	}
	return &pb.Empty{}, nil
}

// RestartSubsystem has nothing to restart.
func (s persistent) RestartSubsystem(context.Context, *pb.Empty) (*pb.Empty, error) {
	return &pb.Empty{}, nil
}

// find returns a subscription and its group. Acks and nacks get no reply that a client
// could wait for, so find waits for those that have arrived.
func (s persistent) find(ctx context.Context, id subscriptionID) (definition, firn.GroupInfo, error) {
	for _, c := range s.consumers.of(id) {
		c.awaitSettled(ctx)
	}
	info, err := s.guard.GroupInfo(ctx, id.groupName())
	def, ok := definitionOf(&info.Group)
	if err == nil && !ok {
		err = firn.ErrNotFound
	}
	return def, info, id.translate(err)
}

func (id subscriptionID) translate(err error) error {
	switch {
	case errors.Is(err, firn.ErrNotFound):
		return id.exception(codes.NotFound, "persistent-subscription-does-not-exist", "does not exist")
	case errors.Is(err, firn.ErrAlreadyExists):
		return id.exception(codes.AlreadyExists, "persistent-subscription-exists", "exists already")
	}
	return err
}

func (id subscriptionID) dropped(why string) error {
	return id.exception(codes.Canceled, "persistent-subscription-dropped", why)
}

func (id subscriptionID) exception(code codes.Code, name, predicate string) *exception {
	stream, group := fmt.Sprintf("%.512s", id.Stream), fmt.Sprintf("%.512s", id.Group)
	return &exception{code, name, fmt.Sprintf("Subscription group %s on stream %s %s.", group, stream, predicate),
		[]string{"stream-name", stream, "group-name", group}}
}
