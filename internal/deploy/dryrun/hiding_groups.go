package dryrun

import (
	"context"
	"fmt"
	"slices"
	"strings"

	"github.com/firndb/firn"
	"github.com/firndb/firn/engine/command"
	"github.com/firndb/firn/internal/shell"
)

// findUnhandled counts the hidden events that groups have yet to handle, and would not get.
func (c *hidingComparison) findUnhandled(ctx context.Context) error {
	groups, err := c.db.Groups(ctx)
	if err != nil || len(groups) == 0 {
		return err
	}
	status, err := c.db.Status(ctx, "")
	if err != nil {
		return err
	}
	allLose := status.Version < command.VersionHolds || c.hiding.Life == firn.Tombstone{}
	for _, g := range groups {
		if follows := func(stream string) bool { return followsStream(&g, stream) }; (allLose || g.SkipHidden) && c.touches(follows) {
			c.try("group "+g.Name, c.countUnhandled(ctx, g.Name, follows))
		}
	}
	return nil
}

func followsStream(g *firn.Group, stream string) bool {
	switch {
	case g.Stream != "" && g.Stream != stream, g.Category != "" && g.Category != firn.Category(stream):
		return false
	}
	return len(g.StreamPrefixes) == 0 || slices.ContainsFunc(g.StreamPrefixes, func(p string) bool { return strings.HasPrefix(stream, p) })
}

func (c *hidingComparison) countUnhandled(ctx context.Context, group string, follows func(string) bool) error {
	info, err := c.db.GroupInfo(ctx, group)
	if err != nil || info.LagExact && info.Lag+info.Parked+info.InFlight+info.Retrying == 0 {
		return err
	}
	parked, waiting := map[string][]firn.Position{}, map[string]uint64{}
	for p, err := range c.db.Parked(ctx, group) {
		if err != nil {
			return err
		}
		parked[p.Stream] = append(parked[p.Stream], p.Position)
		waiting[p.Stream] += p.Behind
	}
	f := Finding{Kind: Progress, Subject: "group " + group}
	f.Sampled, err = c.eachHidden(follows, func(h HiddenEvents) error {
		n, err := c.unhandledIn(ctx, h, &info, parked[h.Stream], waiting[h.Stream])
		f.Changed += n
		return err
	})
	if err != nil || f.Changed == 0 && !f.Sampled {
		return err
	}
	f.Harmful, f.Text = f.Changed > 0, "it loses "
	if info.InFlight+info.Retrying > 0 || info.Checkpoint > 0 { // events after these may be settled
		f.Text += "up to "
	}
	f.Text += Count(f.Changed, "event") + " that it has yet to handle"
	c.Findings = append(c.Findings, f)
	if _, isLimit := c.hiding.Life.(firn.Limits); isLimit && f.Harmful {
		rewind := shell.Command([]string{"group", "rewind", group, "--to", fmt.Sprintf("@%d", info.Passed)})
		c.Notes = append(c.Notes, "an undo delivers the events that the group has skipped only after: "+rewind)
	}
	return nil
}

// unhandledIn counts those of one stream. parked is sorted, and waiting counts the events behind them.
// It goes by what the API shows of a group, so it may count more than package group would.
func (c *hidingComparison) unhandledIn(ctx context.Context, h HiddenEvents, info *firn.GroupInfo, parked []firn.Position, waiting uint64) (n uint64, _ error) {
	g, from := &info.Group, info.Passed+1
	if len(parked) > 0 {
		from = min(from, parked[0])
	}
	filter := firn.Query{Types: g.Types, TypePrefixes: g.TypePrefixes, Match: g.Match}
	for e, err := range c.db.Read(ctx, firn.Query{Stream: h.Stream, From: firn.PositionPoint(from)}) {
		if err != nil || e.Revision >= h.Before {
			return n, err
		}
		_, isParked := slices.BinarySearch(parked, e.Position)
		switch {
		case !isParked && !filter.WantsEvent(&e): // a replay also delivers what was parked under an earlier filter
		case e.Position > info.Passed || isParked:
			n++
		case waiting > 0: // the others have bypassed the parked event
			n, waiting = n+1, waiting-1
		}
	}
	return n, nil
}
