package main

import (
	"errors"
	"slices"
	"time"

	"github.com/firndb/firn"
	"github.com/firndb/firn/internal/sleep"
	"github.com/firndb/firn/server"
	"github.com/firndb/firn/server/wire"
)

const (
	leaderChecksFrom = 8               // the cluster version from which every leader checks the first user
	downNoticedAfter = 2 * time.Second // members ask each other every second
)

// checkFirstUser refuses the first user while a member is down, if the leader may be of release 0.6.
// A later leader does that itself.
func (s *session) checkFirstUser() error {
	users, err := s.db.Definitions(s.ctx, firn.UserDefinition, firn.Point{})
	if len(users) > 0 || errors.Is(err, firn.ErrUnauthenticated) || errors.Is(err, firn.ErrForbidden) {
		return nil // the change reports a refusal in its own words
	}
	if err != nil {
		return err
	}
	status, err := s.db.Status(s.ctx, "")
	isCurrentLeader := func(n wire.NodeStatus) bool { return n.ID == status.Leader && n.Version == server.Version() }
	if err != nil || status.Version >= leaderChecksFrom || len(status.Nodes) <= 1 || slices.ContainsFunc(status.Nodes, isCurrentLeader) {
		return err
	}
	s.patience.Rest()
	if err := sleep.For(s.ctx, downNoticedAfter); err != nil {
		return err
	}
	s.patience.Moved()
	status, err = s.db.Status(s.ctx, "")
	for _, n := range status.Nodes {
		if !n.Up {
			return firn.Errorf(firn.ErrUnavailable, "the first user was not created, because node %s is down, so it would miss it and serve local reads to anyone; start that node, or if it is lost, run firn cluster remove %[1]s", n.ID)
		}
	}
	return err
}
