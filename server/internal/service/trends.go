package service

import (
	"context"
	"time"

	"github.com/firndb/firn/server/internal/trends"
)

// upToDateWait limits how long a reading waits for the proof that this node is up to date.
const upToDateWait = time.Second

// Reading returns what the service knows of a [trends.Reading]: all but the appends. It reads
// nothing from the disk, and wakes no group and no view.
func (s *Service) Reading(ctx context.Context) trends.Reading {
	reading := trends.Reading{Reads: s.reads.Load()}
	b := s.background.Load()
	if b == nil {
		return reading
	}
	reading.Leads, reading.Groups = b.leads(), b.groups.lags()
	for _, view := range s.ViewStatus() {
		if view.Version > 0 {
			reading.Views.Add(view.Name, view.Lag)
		}
	}
	status := b.replica.Log.Status()
	if status.Leader == "" {
		return reading // what this node has heard of the others may be old
	}
	for _, member := range status.Nodes {
		if member.Up {
			reading.Nodes.Add(member.ID, member.Lag)
		}
	}
	ctx, cancel := context.WithTimeout(ctx, upToDateWait)
	defer cancel()
	if b.replica.Log.ReadIndex(ctx) == nil {
		reading.Events = new(b.replica.Engine.Events())
	}
	return reading
}

// lags returns the groups that are furthest behind, while this node leads.
func (c *coordinators) lags() (lags trends.Lags) {
	for _, g := range c.all() {
		if name, lag, known := g.Lag(); known {
			lags.Add(name, lag)
		}
	}
	return lags
}

// Trends returns this node's samples. Like /metrics, they name groups and views whatever the caller
// may read. It needs no leader.
func (g Guard) Trends(ctx context.Context) ([]trends.Sample, error) {
	if err := g.SeeFigures(ctx); err != nil {
		return nil, err
	}
	return g.s.options.Node.Trends(), nil
}
