package rewrite

import (
	"github.com/firndb/firn"
	"github.com/firndb/firn/engine/internal/archive"
	"github.com/firndb/firn/engine/internal/keys"
	"github.com/firndb/firn/engine/internal/layers"
	"github.com/firndb/firn/engine/internal/lookup"
)

// CheckCut returns the time of the event at a position, or the reason why Cut would refuse that. It
// changes nothing, and assumes that BringBack comes before the cut.
func (rw *Rewriter) CheckCut(l *lookup.Reader, to firn.Position) (micros int64, _ error) {
	before := l.State
	if err := checkInStore(to, before.Progress.Head); err != nil || to == before.Progress.Head {
		return before.Progress.Time, err
	}
	c := &cutter{rw: rw, db: rw.DB, before: before, to: to, progress: before.Progress}
	if s, isSealed := layers.Find(before.Sealed, to+1); isSealed {
		c.progress.Layer, c.progress.First = s.Number, s.First
		if s.First <= to { // it would be opened again, and an open layer has no gaps
			if err := c.eachRemoved(s.Number, c.removedSince); err != nil {
				return 0, err
			}
		}
	}
	last, err := endOfAppend(l, to)
	if err != nil || len(before.Scavenges) == 0 {
		return last.Node.Time, err
	}
	c.progress.Head, c.progress.Time = to, last.Node.Time
	all, err := c.scavengesAsOf(l)
	if err != nil {
		return 0, err
	}
	atCut := c.readerAtCut(all)
	defer atCut.Close()
	return last.Node.Time, c.checkRemoved(atCut)
}

func checkInStore(to, head firn.Position) error {
	if to == 0 || to > head {
		return firn.Errorf(firn.ErrInvalid, "a store of positions 1 to %d cannot be cut at position %d", head, to)
	}
	return nil
}

// endOfAppend returns the event at a position, which must be the last of its append.
func endOfAppend(l *lookup.Reader, to firn.Position) (lookup.Event, error) {
	event, err := l.At(to)
	if err != nil || event.Node.Index+1 >= event.Node.Count {
		return event, err
	}
	first := to - firn.Position(event.Node.Index)
	last := first + firn.Position(event.Node.Count) - 1
	return event, firn.Errorf(firn.ErrInvalid, "position %d is inside an atomic append (positions %d to %d); use %d or %d", to, first, last, first-1, last)
}

// readerAtCut reads the store as of the position, at which it had some scavenges.
func (c *cutter) readerAtCut(scavenges []keys.Scavenge) *lookup.Reader {
	state := *c.before
	state.Scavenges, state.Progress = scavenges, c.progress
	return c.rw.LocalReader(&state)
}

// checkRemoved refuses the cut if it needs events that were removed.
func (c *cutter) checkRemoved(atCut *lookup.Reader) error {
	remaining := c.progress.Layer
	if c.progress.First <= c.to { // otherwise the open layer is empty, and the cut removes its r keys
		remaining++
	}
	for layer := range remaining {
		err := c.eachRemoved(layer, func(stream string, r *keys.Removed) error {
			_, newest, err := atCut.Life(stream, c.to)
			if err != nil {
				return err
			}
			gone, err := atCut.Gone(stream, newest)
			// The window now reaches back to these events again, but without their
			// hashes a repeated append could not be recognised.
			forgotten := r.Hashes == nil && uint64(c.before.Sealed[layer].Last)+c.before.Settings.Window > uint64(c.to)
			if err == nil && (r.End() > gone || forgotten) {
				err = c.removedSince(stream, r)
			}
			return err
		})
		if err != nil {
			return err
		}
	}
	return nil
}

// eachRemoved visits the removed events of a layer. For a dropped layer it gives only their positions,
// and only if they can stop the cut.
func (c *cutter) eachRemoved(layer uint32, visit func(stream string, r *keys.Removed) error) error {
	if layer >= c.rw.Dropped() {
		return layers.EachRemoved(c.db, layer, visit)
	}
	s := &c.before.Sealed[layer]
	if c.before.ScavengedAt() <= c.to && !c.before.Settings.InWindow(s, c.to) {
		return nil
	}
	if outline, _, err := archive.ReadOutline(c.db, layer); err != nil || outline.Removed == 0 {
		return err
	}
	return archive.EachRun(c.db, layer, func(stream string, run *keys.OutlinedRun) error {
		if run.Removed == 0 {
			return nil
		}
		r := &keys.Removed{First: run.First}
		for _, place := range run.Places[:run.Removed] {
			r.Events = append(r.Events, keys.RemovedEvent{Position: s.First + firn.Position(place)})
		}
		return visit(stream, r)
	})
}
