package dryrun

import (
	"context"
	"slices"

	"github.com/firndb/firn"
	"github.com/firndb/firn/internal/spelling"
)

// observed is a definition on which a comparison has notes.
type observed struct {
	*observer
	subject string
	more    []string // notes that the observer cannot have
}

// observe returns the observer of a subject, and makes it at the first call.
func (c *comparison) observe(subject string, create func() *observer) *observed {
	if i := slices.IndexFunc(c.observed, func(w *observed) bool { return w.subject == subject }); i >= 0 {
		return c.observed[i]
	}
	w := &observed{observer: create(), subject: subject}
	if c.locate != nil {
		w.locate = func(at []string) string { return c.locate(subject, at) }
	}
	c.observed = append(c.observed, w)
	return w
}

func (c *comparison) observeFollower(f *Follower) *observed {
	return c.observe(f.String(), func() *observer { return f.observer(&c.Options) })
}

// observeUpcasters shows each new or changed upcaster the events of its category.
func (c *comparison) observeUpcasters(ctx context.Context) error {
	for _, u := range c.after.upcasters {
		prefix := prefixOf(u.Category)
		if !c.changes(firn.UpcasterDefinition, u.Name) || !c.mayRead(prefix) && !c.Check {
			continue
		}
		w := c.observe("upcaster "+u.Name, func() *observer { return upcasterObserver(u, &c.Options) })
		for _, before := range c.before.upcasters {
			if before.Name == u.Name && before.Category == u.Category {
				w.deployed = upcasterObserver(before, &c.Options)
			} else if before.Name == u.Name && c.Check { // the events of its old category lose it
				prefix = ""
			}
		}
		c.remarkOnPrograms(firn.UpcasterDefinition, u.Name, u.Numbers, u.Programs())
		err := c.eachEvent(ctx, w.subject, prefixQuery(prefix), func(stored *firn.Event) error {
			w.watch(stored)
			w.deployed.watch(stored)
			if c.Check {
				return c.Report.Upcast.Add(ctx, c.after.registry, stored)
			}
			return nil
		})
		if err != nil {
			return err
		}
	}
	return nil
}

// namesAfter returns the names that a store has under the definitions after the change.
func (c *comparison) namesAfter(store Events) *Names {
	names := c.namesWith(store, c.after.registry)
	names.declared, names.before = new(c.after.declared()), new(c.before.declared())
	return names
}

// gatherWarnings collects the notes on all that was observed, and on the schemas. store has all events.
func (c *comparison) gatherWarnings(ctx context.Context, store Events) error {
	names, namesBefore := c.namesAfter(store), c.namesWith(store, c.before.registry)
	namesBefore.declared = names.before
	for _, w := range c.observed {
		var known []string
		notes, err := w.notes(ctx, names)
		if err == nil && notes != nil && w.deployed != nil {
			known, err = w.deployed.notes(ctx, namesBefore)
		}
		if err != nil {
			return err
		}
		c.AddNotes(w.subject, slices.Concat(w.more, notes), known)
		c.findIneffective(w, names)
	}
	if err := c.noteLostFields(ctx, names); err != nil {
		return err
	}
	for _, s := range c.Schemas {
		isDeployed := slices.ContainsFunc(c.before.schemas, func(was Schema) bool { return was.Category == s.Category && was.Type == s.Type })
		if onlyDeclares := string(s.text) == "true" || string(s.text) == "{}"; onlyDeclares || isDeployed {
			continue
		}
		filter := s.Filter()
		if c.isMisspeltInRule(&s) {
			filter.Types = nil
		}
		notes, err := names.Unmatched(ctx, filter)
		if err != nil {
			return err
		}
		c.Warnings = append(c.Warnings, About("schema "+s.Name, notes)...)
	}
	return nil
}

// isMisspeltInRule reports whether a rule has a note on a type like that of a schema. A note on the schema
// would then advise the opposite.
func (c *comparison) isMisspeltInRule(s *Schema) bool {
	return slices.ContainsFunc(c.observed, func(w *observed) bool {
		if spelling.Nearest(s.Type, w.notedTypes) == "" {
			return false
		}
		categories := w.filter.categories()
		return s.Category == "" || categories[0] == "" || slices.Contains(categories, s.Category)
	})
}
