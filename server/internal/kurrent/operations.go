package kurrent

import (
	"context"
	"errors"
	"fmt"
	"sync/atomic"

	"google.golang.org/grpc/codes"

	"github.com/firndb/firn"
	"github.com/firndb/firn/internal/connect/kurrentdb/pb"
)

// operations is the service Operations.
type operations struct {
	*Door
	lastScavenge atomic.Pointer[firn.ID] // that was started here
}

func (s *operations) StartScavenge(ctx context.Context, _ *pb.Empty) (*pb.ScavengeResp, error) {
	id := firn.NewID()
	if _, err := s.scavenge(ctx, id); err != nil {
		return nil, err
	}
	s.lastScavenge.Store(&id)
	return &pb.ScavengeResp{ScavengeId: id.String(), ScavengeResult: pb.ScavengeResp_Started}, nil
}

// StopScavenge only says whether the scavenge has ended. It is an entry of the log,
// which every node carries out to the end.
func (s *operations) StopScavenge(ctx context.Context, m *pb.StopScavengeReq) (*pb.ScavengeResp, error) {
	name, id := fmt.Sprintf("%.64s", m.Options.GetScavengeId()), s.lastScavenge.Load()
	if id == nil || id.String() != name {
		return nil, &exception{codes.NotFound, "scavenge-not-found",
			fmt.Sprintf("%q is not the last scavenge that this node has started", name), []string{"scavenge-id", name}}
	}
	result, err := s.scavenge(ctx, *id)
	return &pb.ScavengeResp{ScavengeId: name, ScavengeResult: result}, err
}

// scavenge returns once the scavenge is in the log. With a known id it starts no other.
func (s *operations) scavenge(ctx context.Context, id firn.ID) (pb.ScavengeResp_ScavengeResult, error) {
	ctx, cancel := context.WithCancel(ctx)
	defer cancel()
	running := false
	_, err := s.guard.Scavenge(ctx, id, false, func(_, _ uint64) {
		running = true
		cancel()
	})
	if running {
		return pb.ScavengeResp_InProgress, nil
	}
	return pb.ScavengeResp_Stopped, err
}

func (s *operations) ResignNode(ctx context.Context, _ *pb.Empty) (*pb.Empty, error) {
	return &pb.Empty{}, s.resign(ctx)
}

// resign hands leadership on, unless this node does not lead or is the only voter.
func (d *Door) resign(ctx context.Context) error {
	err := d.guard.Transfer(ctx, "")
	if errors.Is(err, firn.ErrNotLeader) || errors.Is(err, firn.ErrInvalid) {
		return nil
	}
	return err
}

// MergeIndexes has nothing to do: the engine compacts by itself.
func (*operations) MergeIndexes(context.Context, *pb.Empty) (*pb.Empty, error) {
	return &pb.Empty{}, nil
}

// RestartPersistentSubscriptions has nothing to restart.
func (*operations) RestartPersistentSubscriptions(context.Context, *pb.Empty) (*pb.Empty, error) {
	return &pb.Empty{}, nil
}
