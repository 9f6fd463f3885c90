package kurrent

import (
	"context"
	"time"

	"github.com/firndb/firn"
	"github.com/firndb/firn/internal/connect/kurrentdb"
	"github.com/firndb/firn/internal/connect/kurrentdb/pb"
)

// gossip is the service Gossip, by which clients choose a node.
type gossip struct{ *Door }

func (s gossip) Read(context.Context, *pb.Empty) (*pb.ClusterInfo, error) {
	members, err := s.guard.Members(DoorName)
	var r pb.ClusterInfo
	for _, m := range members {
		state := pb.MemberInfo_CatchingUp
		switch {
		case !m.Up:
			state = pb.MemberInfo_Unknown
		case m.Leader:
			state = pb.MemberInfo_Leader
		case m.Voter:
			state = pb.MemberInfo_Follower
		case m.Replica:
			state = pb.MemberInfo_ReadOnlyReplica
		}
		r.Members = append(r.Members, &pb.MemberInfo{
			InstanceId: kurrentdb.UUID(firn.NameID(firn.ID{}, m.ID)), TimeStamp: kurrentdb.Ticks(time.Now()),
			State: state, IsAlive: m.Up, HttpEndPoint: endPoint(m.Address),
		})
	}
	return &r, err
}
