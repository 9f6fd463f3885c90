package writer

import (
	"slices"
	"time"

	"github.com/firndb/firn"
	"github.com/firndb/firn/engine"
	"github.com/firndb/firn/server/internal/views/definition"
	"github.com/firndb/firn/server/internal/views/schema"
)

// readDefinitions returns the views as they are defined at a position.
func (w *Writer) readDefinitions(at firn.Position) (all []schema.View, err error) {
	sources, shapes, err := w.definitions(at)
	for _, source := range sources {
		l := schema.View{Name: source.Name}
		d, err := source.Parse()
		var p *definition.Plan
		if err == nil {
			p, err = definition.NewPlan(d, shapes, source.Rebuild)
		}
		if err != nil {
			l.Trouble = "this node cannot use its definition: " + err.Error()
		} else {
			l.Wanted = schema.NewLayout(p, source.Version, at)
		}
		all = append(all, l)
	}
	return all, err
}

// reconcile drops the builds that no definition needs, and begins the missing ones.
func (w *Writer) reconcile(s engine.Sight) error {
	for _, b := range slices.Clone(w.builds) {
		l := (&schema.Catalog{Views: w.wanted}).Find(b.Name)
		wanted := l != nil && l.Wanted != nil && l.Wanted.ID == b.ID
		switch {
		case wanted && !b.Outdated:
			b.Layout = l.Wanted
		case l == nil || !b.Serving || wanted: // an outdated build cannot stay beside one with its id
			if !b.Serving {
				w.joinCohort(b, s.Head())
			}
			if err := w.drop(b); err != nil {
				return err
			}
		}
	}
	for _, l := range w.wanted {
		if l.Wanted == nil || slices.ContainsFunc(w.builds, func(b *build) bool { return b.ID == l.Wanted.ID }) {
			continue
		}
		if err := w.createTables(l.Wanted); err != nil {
			return err
		}
		b := w.newBuild(l.Wanted)
		b.Began, b.cohort = s.Head(), s.Head()
		w.builds = append(w.builds, b)
	}
	w.reconciled, w.restUntil = true, time.Time{}
	return nil
}

func (w *Writer) createTables(p *schema.Layout) error {
	if err := w.dropTables(p.ID); err != nil { // of a view that was deleted and is defined again
		return err
	}
	w.sizes.bytes[p.ID] = 0
	_, err := w.charge(p.ID, func() error { return p.CreateTables(w.db) })
	return err
}

func (w *Writer) newBuild(p *schema.Layout) *build {
	b := w.newBuildIn(w.db, p)
	b.cold.wake = w.catalogs.Nudge
	return b
}

func (w *Writer) drop(b *build) error {
	b.close()
	w.builds = slices.DeleteFunc(w.builds, func(other *build) bool { return other == b })
	return w.dropStored(b.ID)
}

// dropStored removes a build from the file, in a transaction.
func (w *Writer) dropStored(id string) error {
	w.db.CloseStatements()
	if err := w.db.NoteResidue(); err != nil {
		return err
	}
	if err := w.retireTables(id); err != nil {
		return err
	}
	return w.db.Run(schema.Statement{SQL: "DELETE FROM _firn_builds WHERE id = ?"}, id)
}
