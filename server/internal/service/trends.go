package service

import (
	"context"
	"time"

	"github.com/firndb/firn"
	"github.com/firndb/firn/engine/command"
	"github.com/firndb/firn/engine/group"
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

// Trends returns this node's samples, with the groups and views that the caller may look at. It
// needs no leader.
func (g Guard) Trends(ctx context.Context) ([]trends.Sample, error) {
	if err := g.SeeFigures(ctx); err != nil {
		return nil, err
	}
	who, err := g.identify(ctx)
	if err != nil {
		return nil, err
	}
	r, err := g.s.current()
	if err != nil {
		return nil, err
	}
	samples := g.s.options.Node.Trends()
	if who.Admin() {
		return samples, nil // also what was deleted since, and so has no rights to check
	}
	groups, views := who.visibleGroups(r), who.wholeViews(g.s.ViewStatus())
	for i := range samples {
		s := &samples[i]
		s.Groups = s.Groups.Only(func(name string) bool { return groups[name] })
		s.Views = s.Views.Only(func(name string) bool { return views[name] })
	}
	return samples, nil
}

func (who principal) visibleGroups(r *Replica) map[string]bool {
	visible := map[string]bool{}
	definitions, _ := r.Engine.Definitions(command.ClassGroup)
	for i := range definitions {
		settings, _, err := group.Decode(definitions[i].Name, definitions[i].Body)
		visible[definitions[i].Name] = err == nil && who.seesGroup(&settings)
	}
	return visible
}

// wholeViews returns the views of which the caller may read all that they follow.
func (who principal) wholeViews(all []firn.View) map[string]bool {
	visible := map[string]bool{}
	for i := range all {
		visible[all[i].Name] = len(all[i].Follows) > 0 && sqlCaller{who: &who}.MayRead(all[i].Follows)
	}
	return visible
}
