package main

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"slices"
	"strings"
	"sync"
	"time"

	"github.com/firndb/firn"
	"github.com/firndb/firn/cmd/firn/internal/escape"
	"github.com/firndb/firn/internal/sleep"
	"github.com/firndb/firn/server/wire"
)

const (
	firstUserPoll = 20 * time.Millisecond
	membersWait   = 2 * time.Second // members tell each other their addresses every second
	downNodeWait  = time.Second     // for a node that the cluster does not reach
)

var errStillOpen = errors.New("the node has no users")

// watchFirstUser is called before an admin is created. If that is the first user, the function that it
// returns names the nodes that have not heard of it. The members are listed beforehand, and then
// asked one by one, because the first user may lock this caller out of the cluster's status.
func (s *session) watchFirstUser() (tell func(), _ error) {
	s.patience.Rest()
	defer s.patience.Moved()
	users, err := s.db.Definitions(s.ctx, firn.UserDefinition, firn.Point{})
	if len(users) > 0 || errors.Is(err, firn.ErrUnauthenticated) || errors.Is(err, firn.ErrForbidden) {
		return func() {}, nil // the change reports a refusal in its own words
	}
	if err != nil {
		return nil, err
	}
	members, unlisted := s.listMembers()
	if len(members) == 1 && unlisted == nil {
		return func() {}, nil
	}
	refusals := s.earlierRefusals(members)
	return func() {
		s.patience.Rest()
		defer s.patience.Moved()
		var warnings []string
		if unlisted != nil {
			warnings = append(warnings, fmt.Sprintf("could not check whether all nodes have replicated the first user: %v", unlisted))
		}
		for i, err := range s.askMembers(members, s.awaitUsers) {
			switch err := cmp.Or(err, refusals[i]); {
			case errors.Is(err, errStillOpen):
				warnings = append(warnings, fmt.Sprintf("node %s has not replicated the first user", members[i].ID))
			case err != nil:
				warnings = append(warnings, fmt.Sprintf("could not check whether node %s has replicated the first user: %v", members[i].ID, err))
			}
		}
		for _, warning := range warnings {
			s.warn(escape.Line(warning))
		}
		if warnings != nil {
			s.warn("a node that has not replicated the first user serves --local reads and backups to anyone who can connect, unless it was started with --require-users")
		}
	}, nil
}

// listMembers prefers the answer of a node that has a leader and knows all addresses. With an error,
// the list may be incomplete.
func (s *session) listMembers() (members []wire.NodeStatus, err error) {
	ctx, cancel := context.WithTimeout(s.ctx, s.timeout)
	defer cancel()
	status, err := s.db.Status(ctx, "")
	if err != nil {
		return nil, err
	}
	ctx, cancel = context.WithTimeout(s.ctx, membersWait)
	defer cancel()
	isUnknown := func(n wire.NodeStatus) bool { return n.Address == "" }
	addresses := strings.Split(s.addr, ",")
	for i := 0; status.Leader == "" || slices.ContainsFunc(status.Nodes, isUnknown); i++ {
		if sleep.For(ctx, firstUserPoll) != nil {
			break
		}
		if next, err := s.db.Status(ctx, strings.TrimSpace(addresses[i%len(addresses)])); err == nil && next.Leader != "" {
			status = next
		}
	}
	if status.Leader == "" {
		return status.Nodes, errors.New("the node that listed the members has no leader")
	}
	return status.Nodes, nil
}

// earlierRefusals returns an error for each member that refuses the caller while there are no users.
// With TLS, the cause may be an untrusted certificate, so that member's later refusal proves nothing.
func (s *session) earlierRefusals(members []wire.NodeStatus) []error {
	if s.tls.Authorities == "" {
		return make([]error, len(members))
	}
	return s.askMembers(members, func(ctx context.Context, address string) error {
		if _, err := s.db.Status(ctx, address); errors.Is(err, firn.ErrUnauthenticated) {
			return err
		}
		return nil
	})
}

// askMembers asks all members at once, and returns an error or nil for each.
func (s *session) askMembers(members []wire.NodeStatus, ask func(ctx context.Context, address string) error) []error {
	errs := make([]error, len(members))
	var asking sync.WaitGroup
	for i, m := range members {
		if m.Address == "" {
			errs[i] = errors.New("it is down, and its address is unknown")
			continue
		}
		wait := s.timeout / 2
		if !m.Up {
			wait = min(wait, downNodeWait)
		}
		asking.Go(func() {
			ctx, cancel := context.WithTimeout(s.ctx, wait)
			defer cancel()
			errs[i] = ask(ctx, m.Address)
		})
	}
	asking.Wait()
	return errs
}

// awaitUsers returns nil once a node admits only users.
func (s *session) awaitUsers(ctx context.Context, address string) error {
	outcome := fmt.Errorf("it is unavailable at %s", address)
	for {
		switch status, err := s.db.Status(ctx, address); {
		case errors.Is(err, firn.ErrUnauthenticated), err == nil && status.Access == "users":
			return nil
		case err == nil:
			outcome = errStillOpen
		case ctx.Err() == nil:
			return err
		}
		if sleep.For(ctx, firstUserPoll) != nil {
			return outcome
		}
	}
}
