package writer

import (
	"slices"
	"strings"

	"github.com/firndb/firn"
	"github.com/firndb/firn/engine"
	"github.com/firndb/firn/server/internal/views/definition"
	"github.com/firndb/firn/server/internal/views/schema"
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
	successor *schema.Layout // nil: its upcasters are the current ones
	overtaken bool           // it has met an event that only the successor can fold
}

// shape is that of stored events.
type shape struct {
	category, typ string
	schema        uint32
}

const shapesMax = 4096

// meetsNewShape reports whether an event is stored in a shape that a new step leads to, and that the build
// has never folded. Its rules might take a renamed field for missing, or cents for euros.
func (b *build) meetsNewShape(entries []*definition.Entry) bool {
	for _, e := range entries {
		s := shape{firn.Category(e.Stream), e.Type, e.Schema}
		switch {
		case e.Change || e.Gone || b.folds[s]:
		case b.successor != nil && b.successor.Shapes.LeadsTo(&e.Event) && !b.Shapes.LeadsTo(&e.Event):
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

// joinCohort lets the builds that waited for an abandoned one wait for those that begin now.
func (w *Writer) joinCohort(abandoned *build, next firn.Position) {
	for _, b := range w.builds {
		if b != abandoned && b.cohort == abandoned.cohort {
			b.cohort = next
		}
	}
}

// serving returns the build that answers for a view, or nil.
func (w *Writer) serving(view string) *build {
	if i := slices.IndexFunc(w.builds, func(b *build) bool { return b.Name == view && b.Serving }); i >= 0 {
		return w.builds[i]
	}
	return nil
}

func (b *build) hasCaughtUp(s engine.Sight) bool {
	return b.Position >= s.Head() && !b.Refolds && !b.Overdue(s.Now())
}

// isHeld reports whether a build must wait for a replacement of its cohort, or is one that lacks
// derived tags. A build without room on the disk holds up no other.
func (w *Writer) isHeld(b *build, s engine.Sight) bool {
	return slices.ContainsFunc(w.builds, func(other *build) bool {
		if other.Serving || other.cohort != b.cohort || w.serving(other.Name) == nil || w.isPaused(other) {
			return false
		}
		return !other.hasCaughtUp(s) || other.UsesTags && other.Shapes.TagsPending()
	})
}

// promote lets those of some builds that are ready replace the ones that served.
func (w *Writer) promote(builds []*build, s engine.Sight) error {
	ready := slices.DeleteFunc(slices.Clone(builds), func(b *build) bool { return b.Serving || !b.hasCaughtUp(s) || w.isHeld(b, s) })
	for _, b := range ready {
		if old := w.serving(b.Name); old != nil {
			if err := w.drop(old); err != nil {
				return err
			}
		}
		b.Serving = true
		w.logger.Info("view built", "view", b.Name, "version", b.Version, "rows", b.Rows, "failed", b.Failed)
		if err := b.logChange(nil); err != nil {
			return err
		}
	}
	return nil
}

// dropOvertaken ends those of some builds that have met an event which is too new for them.
func (w *Writer) dropOvertaken(builds []*build) error {
	for _, b := range builds {
		if !b.overtaken {
			continue
		}
		w.logger.Warn("a view cannot be queried until its new version is built, because events are being appended in the new shape", "view", b.Name)
		if err := w.drop(b); err != nil {
			return err
		}
	}
	return nil
}
