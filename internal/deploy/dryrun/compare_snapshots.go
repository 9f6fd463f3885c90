package dryrun

import (
	"context"
	"fmt"
	"slices"
	"time"

	"github.com/firndb/firn"
)

// findLostSnapshots finds the states that would lose hidden events: only a snapshot has them, and the
// change makes it unusable.
func (c *comparison) findLostSnapshots(caller context.Context) error {
	if !c.changesAny(firn.FoldDefinition) && !c.changesAny(firn.UpcasterDefinition) {
		return nil
	}
	ctx, deadline := caller, time.Now().Add(sampleLasts)
	if !c.All {
		var cancel context.CancelFunc
		ctx, cancel = context.WithDeadline(caller, deadline)
		defer cancel()
	}
	f := Finding{Kind: Snapshots, Subject: "snapshots", Harmful: true}
	last := ""
	for s, err := range c.Needed(ctx) {
		if err != nil && !c.All && caller.Err() == nil && !time.Now().Before(deadline) {
			f.Sampled, c.Sampled = true, true
			c.Notes = append(c.Notes, "not all snapshots were checked in time, so states of truncated or expired events may be lost")
			break
		}
		if err != nil {
			return err
		}
		if s.Stream != last && c.outdates(&s) {
			last = s.Stream
			f.Changed++
			c.example(&f, "%s: fold %s", s.Stream, s.Fold)
		}
	}
	if f.Changed > 0 {
		f.Text = fmt.Sprintf("the states of %s would lose truncated or expired events, which only snapshots of the current definitions preserve", Count(f.Changed, "stream"))
		c.Findings = append(c.Findings, f)
	}
	return nil
}

// outdates reports whether a snapshot is used before the change, and not afterwards.
func (c *comparison) outdates(s *firn.Snapshot) bool {
	if c.before.uses(s) {
		return !c.after.uses(s)
	}
	return c.before.folds[s.Fold] == nil && c.stepsChange(firn.Category(s.Stream)) // only a client knows the version of its own fold
}

// uses reports whether a declared fold starts from a snapshot. Its version decides that, not its name.
func (d side) uses(s *firn.Snapshot) bool {
	category := firn.Category(s.Stream)
	return slices.ContainsFunc(d.foldsOf(category), func(name string) bool {
		return s.Version == d.registry.For(category).FoldVersion(d.folds[name].Version(nil))
	})
}
