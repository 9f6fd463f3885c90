package dryrun

import (
	"context"
	"fmt"
	"time"

	"github.com/firndb/firn"
)

// findLostSnapshots finds the states that would lose hidden events: only a snapshot has them, and the
// change makes it unusable.
func (c *comparison) findLostSnapshots(caller context.Context) error {
	if len(c.Refolded)+len(c.categories) == 0 {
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
		f.Text = fmt.Sprintf("the states of %s would lose truncated or expired events, which only a snapshot of today's definitions has", Count(f.Changed, "stream"))
		c.Findings = append(c.Findings, f)
	}
	return nil
}

// outdates reports whether a snapshot is used before the change, and not afterwards.
func (c *comparison) outdates(s *firn.Snapshot) bool {
	category := firn.Category(s.Stream)
	was, is := c.before.folds[s.Fold], c.after.folds[s.Fold]
	if was == nil { // only a client knows the version of its own fold
		return c.stepsChange(category)
	}
	isUsed := s.Version == c.before.registry.For(category).FoldVersion(was.Version(nil))
	return isUsed && is != nil && s.Version != c.after.registry.For(category).FoldVersion(is.Version(nil))
}
