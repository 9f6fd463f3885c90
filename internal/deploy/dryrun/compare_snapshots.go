package dryrun

import (
	"context"
	"fmt"
	"slices"
	"time"

	"github.com/firndb/firn"
	"github.com/firndb/firn/internal/noevents"
	"github.com/firndb/firn/snapshot"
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
	return slices.ContainsFunc(d.foldsOf(firn.Category(s.Stream)), func(name string) bool { return s.Version == d.versionOf(d.folds[name]) })
}

func (d side) versionOf(fold *snapshot.Declared) firn.FoldVersion {
	return d.registry.For(fold.Category()).FoldVersion(fold.Version(nil))
}

// snapshotAt returns the newest snapshot that a fold can use after the change; nil if there is none.
func (c *comparison) snapshotAt(ctx context.Context, fold *snapshot.Declared, stream string, bound firn.Point) (_ *firn.Snapshot, isPartial bool, _ error) {
	ctx, cancel := context.WithCancel(ctx) // its events are not read
	defer cancel()
	loaded, err := c.Load(ctx, firn.LoadQuery{Stream: stream, Fold: fold.Name(), Version: c.after.versionOf(fold), Bound: bound, Raw: true})
	return loaded.Snapshot, loaded.Partial, err
}

// startFromSnapshot gets the first visible event of a truncated stream. If the change keeps a fold's snapshots,
// both sides begin with the earliest one that covers the hidden events. Whether a rule fails depends on that state.
func (r *replay) startFromSnapshot(ctx context.Context, first *firn.Event) error {
	was, is := r.tally.before, r.tally.after
	if was == nil || is.Class != firn.FoldDefinition || r.Load == nil || r.before.versionOf(was.Fold) != r.after.versionOf(is.Fold) {
		return nil
	}
	for bound := firn.PositionPoint(r.Head); ; {
		from, isPartial, err := r.snapshotAt(ctx, is.Fold, first.Stream, bound)
		if noevents.Is(err) {
			return nil
		}
		if from == nil || isPartial || err != nil {
			return err
		}
		for _, side := range r.rows {
			state, err := side.Fold.StartRow(from.State)
			side.byKey[first.Stream] = &row{key: first.Stream, state: foldRow{state, from.Revision + 1}, failure: err}
		}
		if from.Revision < first.Revision {
			return nil
		}
		bound = firn.RevisionPoint(from.Revision - 1)
	}
}
