package views

import (
	"slices"

	"github.com/firndb/firn/engine"
)

// A changed view is built beside its old build, which answers meanwhile with the old upcasters and
// the old rules. Two things keep these answers right:
//
//   - The views that one change rebuilds switch in one transaction, so no join mixes old and new.
//   - An old build ends at the first event in a shape that only the new rules know.

// successorOf returns the plan that will replace a serving build, if that has other rules; else nil.
func (w *writer) successorOf(b *build) *plan {
	l := (&catalog{views: w.wanted}).find(b.Name)
	if !b.serving || l == nil || l.wanted == nil || l.wanted.rulesID == b.rulesID {
		return nil
	}
	return l.wanted
}

// isTooNew reports whether an event is stored in a shape that a new step leads to. The rules have
// changed with that step, so the old ones would take a renamed field for missing.
func (b *build) isTooNew(e *entry) bool {
	return !e.change && !e.gone && b.successor.shapes.LeadsTo(&e.Event) && !b.shapes.LeadsTo(&e.Event)
}

// serving returns the build that answers for a view, or nil.
func (w *writer) serving(view string) *build {
	if i := slices.IndexFunc(w.builds, func(b *build) bool { return b.Name == view && b.serving }); i >= 0 {
		return w.builds[i]
	}
	return nil
}

func (b *build) hasCaughtUp(s engine.Sight) bool {
	return b.position >= s.Head() && !b.refolds && !b.overdue(s.Now())
}

// isHeld reports whether a build must wait for a replacement that began with it, or is one that lacks
// derived tags. A build without room on the disk holds up no other.
func (w *writer) isHeld(b *build, s engine.Sight) bool {
	return slices.ContainsFunc(w.builds, func(other *build) bool {
		if other.serving || other.began != b.began || w.serving(other.Name) == nil || w.isPaused(other) {
			return false
		}
		return !other.hasCaughtUp(s) || other.usesTags && other.shapes.TagsPending()
	})
}

// promote lets those of some builds that are ready replace the ones that served.
func (w *writer) promote(builds []*build, s engine.Sight) error {
	ready := slices.DeleteFunc(slices.Clone(builds), func(b *build) bool { return b.serving || !b.hasCaughtUp(s) || w.isHeld(b, s) })
	for _, b := range ready {
		if old := w.serving(b.Name); old != nil {
			if err := w.drop(old); err != nil {
				return err
			}
		}
		b.serving = true
		w.Logger.Info("view built", "view", b.Name, "version", b.version, "rows", b.rows, "failed", b.failed)
		if err := b.logChange(nil); err != nil {
			return err
		}
	}
	return nil
}

// dropOvertaken ends those of some builds that have met an event which is too new for them.
func (w *writer) dropOvertaken(builds []*build) error {
	for _, b := range builds {
		if !b.overtaken {
			continue
		}
		w.Logger.Warn("a view answers no queries until its new version is built, because events are appended in the new shape", "view", b.Name)
		if err := w.drop(b); err != nil {
			return err
		}
	}
	return nil
}
