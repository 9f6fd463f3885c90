package rewrite

import (
	"github.com/firndb/firn"
	"github.com/firndb/firn/engine/internal/archive"
	"github.com/firndb/firn/engine/internal/keys"
	"github.com/firndb/firn/engine/internal/lookup"
)

// archive checks that the archived layers can stay as they are. Their objects may have the effect of
// erasures after the position, but must not claim those of the positions that are used again.
func (c *cutter) archive() error {
	state := c.before.Archive
	if state.Boundary == 0 {
		return nil
	}
	if c.before.Settings.InWindow(&c.before.Sealed[state.Boundary-1], c.to) {
		return firn.Errorf(firn.ErrInvalid, "position %d is in the archive or just after it, which ends at %d; the layers must be brought back from the bucket first", c.to, c.before.ArchivedThrough())
	}
	for layer, o := range state.Objects {
		if o.Through < c.to {
			continue
		}
		o.Through = 0 // erased.Cut lowers steps, so nothing can be said
		if err := c.set(keys.ObjectKey(uint32(layer)), keys.ObjectValue(&o)); err != nil {
			return err
		}
	}
	state.Purged = min(state.Purged, c.to)
	return c.set(keys.Meta(keys.MetaArchive), state.Archive.Append(nil))
}

// checkArchivedGone refuses the cut if a later scavenge has made archived events gone. An object
// may lack them although this node has not swept.
func (c *cutter) checkArchivedGone(before, atCut *lookup.Reader) error {
	for layer := uint32(0); layer < c.before.Archive.Boundary && c.before.ScavengedAt() > c.to; layer++ {
		outline, dropped, err := archive.ReadOutline(c.db, layer)
		if err != nil {
			return err
		}
		if outline.Removed == 0 && c.before.Archive.Objects[layer].Removed == 0 {
			continue
		}
		if !dropped {
			return firn.Errorf(firn.ErrInvalid, "the object of layer %d may lack events that were scavenged after position %d; use a backup from before that, or a later position", layer, c.to)
		}
		err = archive.EachRun(c.db, layer, func(stream string, run *keys.OutlinedRun) error {
			later, err := before.FirstKept(stream)
			if err != nil {
				return err
			}
			gone, err := atCut.FirstKept(stream)
			if first := max(gone, run.First); err == nil && first < min(later, run.End()) {
				p := c.before.Sealed[layer].First + firn.Position(run.Places[first-run.First])
				return c.removedSince(stream, &keys.Removed{Events: []keys.RemovedEvent{{Position: p}}})
			}
			return err
		})
		if err != nil {
			return err
		}
	}
	return nil
}
