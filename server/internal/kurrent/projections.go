package kurrent

import (
	"context"
	"slices"
	"strings"

	"google.golang.org/protobuf/types/known/structpb"

	"github.com/firndb/firn"
	"github.com/firndb/firn/internal/connect/kurrentdb/pb"
	"github.com/firndb/firn/internal/connect/kurrentdb/pb/projectionspb"
)

// projections is the service Projections. Views take the place of the system
// projections, so these are always running and never behind.
type projections struct{ *Door }

var systemProjections = []string{"$streams", "$stream_by_category", "$by_category", "$by_event_type", "$by_correlation_id"}

func checkProjection(name string) error {
	if slices.Contains(systemProjections, name) {
		return nil
	}
	return firn.Errorf(firn.ErrNotFound, "there is no projection %.64q; Firn has %s", name, strings.Join(systemProjections, ", "))
}

func (s projections) Statistics(m *projectionspb.StatisticsReq, call projectionspb.Projections_StatisticsServer) error {
	names := systemProjections
	switch o := m.Options; {
	case o.GetTransient() != nil || o.GetOneTime() != nil:
		return nil
	case o != nil && o.Name != nil:
		if err := checkProjection(*o.Name); err != nil {
			return err
		}
		names = []string{*o.Name}
	}
	head, _, err := s.guard.Head(call.Context(), firn.Consistency{})
	if err != nil {
		return err
	}
	positions, err := s.positions(call.Context())
	at := positionText(int64(positions.Shown(head)))
	for i := 0; i < len(names) && err == nil; i++ {
		err = call.Send(&projectionspb.StatisticsResp{Details: &projectionspb.StatisticsResp_Details{
			Name: names[i], EffectiveName: names[i], Status: "Running", Mode: "Continuous", Progress: 100, Position: at, LastCheckpoint: at,
		}})
	}
	return err
}

func (projections) Enable(_ context.Context, m *projectionspb.ProjectionReq) (*pb.Empty, error) {
	return &pb.Empty{}, checkProjection(m.Options.GetName())
}

func (s projections) Reset(ctx context.Context, m *projectionspb.ProjectionReq) (*pb.Empty, error) {
	return s.Enable(ctx, m)
}

func (projections) State(_ context.Context, m *projectionspb.ProjectionReq) (*projectionspb.StateResp, error) {
	return &projectionspb.StateResp{State: structpb.NewStructValue(&structpb.Struct{})}, checkProjection(m.Options.GetName())
}

func (s projections) Result(ctx context.Context, m *projectionspb.ProjectionReq) (*projectionspb.StateResp, error) {
	return s.State(ctx, m)
}

func (projections) RestartSubsystem(context.Context, *pb.Empty) (*pb.Empty, error) {
	return &pb.Empty{}, nil
}
