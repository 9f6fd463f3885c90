package views

import (
	"slices"
	"strings"

	"github.com/firndb/firn"
	"github.com/firndb/firn/engine"
)

// A changed view is built beside its old build, which answers meanwhile with the old upcasters and
// the old rules. Three things keep these answers right:
//
//   - The views that one change rebuilds switch in one transaction, so no join mixes old and new.
//   - An old build ends at the first event in a shape that only the new upcasters know.
//   - A query that joins an old build with the table events, which has the new upcasters, waits.

// switching is what a build needs for that. It is not stored.
type switching struct {
	cohort firn.Position // the builds that have the same one switch together; 0: it was there at the start

	folds     map[shape]bool // which it has folded while its upcasters were the current ones
	successor *plan          // nil: its upcasters are the current ones
	overtaken bool           // it has met an event that only the successor can fold
}

// shape is that of stored events.
type shape struct {
	category, typ string
	schema        uint32
}

const shapesMax = 4096

// successor returns the plan that will replace a serving one, if that has other upcasters; else nil.
func (l *listed) successor(serving *plan) *plan {
	if l == nil || l.wanted == nil || l.wanted.upcasters == serving.upcasters {
		return nil
	}
	return l.wanted
}

// meetsNewShape reports whether an event is stored in a shape that a new step leads to, and that the build
// has never folded. Its rules might take a renamed field for missing, or cents for euros.
func (b *build) meetsNewShape(entries []*entry) bool {
	for _, e := range entries {
		s := shape{firn.Category(e.Stream), e.Type, e.Schema}
		switch {
		case e.change || e.gone || b.folds[s]:
		case b.successor != nil && b.successor.shapes.LeadsTo(&e.Event) && !b.shapes.LeadsTo(&e.Event):
			return true
		case b.successor == nil && len(b.folds) < shapesMax:
			if b.folds == nil {
				b.folds = map[shape]bool{}
			}
			b.folds[shape{strings.Clone(s.category), strings.Clone(s.typ), s.schema}] = true
		}
	}
	return false
}

// usesOldUpcasters reports whether a view of the statement may have other upcasters than the table events.
func (r *run) usesOldUpcasters() bool {
	return slices.ContainsFunc(r.tables, func(t *table) bool {
		return t.used && (r.store.DefinedAt() > r.catalog.definedAt || r.catalog.find(t.Name).successor(t.plan) != nil)
	})
}

// joinCohort lets the builds that waited for an abandoned one wait for those that begin now.
func (w *writer) joinCohort(abandoned *build, next firn.Position) {
	for _, b := range w.builds {
		if b != abandoned && b.cohort == abandoned.cohort {
			b.cohort = next
		}
	}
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

// isHeld reports whether a build must wait for a replacement of its cohort, or is one that lacks
// derived tags. A build without room on the disk holds up no other.
func (w *writer) isHeld(b *build, s engine.Sight) bool {
	return slices.ContainsFunc(w.builds, func(other *build) bool {
		if other.serving || other.cohort != b.cohort || w.serving(other.Name) == nil || w.isPaused(other) {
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
