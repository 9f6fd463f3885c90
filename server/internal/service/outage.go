package service

import (
	"cmp"
	"context"
	"errors"
	"time"

	"github.com/firndb/firn"
	"github.com/firndb/firn/internal/sleep"
)

// Calls that wait for new events end when the node has an outage, unless they are local.
// Package replication decides what an outage is.

// currentFor returns the context that ends a subscription with this consistency.
func (r *Replica) currentFor(c firn.Consistency) context.Context {
	if c.Local || c.AtLeast > 0 {
		return context.Background()
	}
	return r.Log.Current()
}

// checkCurrent refuses a new subscription during an outage, before it waits for its consistency.
func (s *Service) checkCurrent(c firn.Consistency) error {
	r, err := s.opened()
	if err != nil {
		return err
	}
	if err := context.Cause(r.currentFor(c)); err != nil {
		return cmp.Or(s.checkMembership(), err)
	}
	return nil
}

const readmitPause = 50 * time.Millisecond

// readmit is admit for a watch that runs on r. It outlasts a failover.
func (c viewCalls) readmit(ctx context.Context, r *Replica, consistency firn.Consistency) (sqlCaller, error) {
	for began := time.Now(); ; {
		if err := c.s.checkCurrent(consistency); err != nil {
			return sqlCaller{}, err
		}
		who, err := c.admit(ctx, consistency)
		mayPass := errors.Is(err, firn.ErrUnavailable) && c.s.replica.Load() == r && c.s.checkMembership() == nil
		if !mayPass || time.Since(began) > r.Log.OutageAfter() {
			return who, err
		}
		if err := sleep.For(ctx, readmitPause); err != nil {
			return who, err
		}
	}
}
