package service

import (
	"slices"
	"sync"

	"github.com/firndb/firn"
	"github.com/firndb/firn/engine"
	"github.com/firndb/firn/engine/command"
	"github.com/firndb/firn/snapshot"
	"github.com/firndb/firn/upcaster"
)

// model has the definitions that states are computed with: upcasters, rules for tags and folds. It makes
// their shapes on demand, so that an append under constraints compiles no fold but its own.
type model struct {
	// Set before the model is shared.
	tags        *engine.TagRules
	protections engine.Protections
	statesAt    firn.Position // see [engine.Engine.Protections]

	upcasters []*compiled[readUpcaster]
	folds     []*compiled[readFold]
	joined    func() joinedUpcasters
	all       func() *shapes
	byFold    map[string]func() *shapes // with only that fold
}

// readFold is a fold, or the reason why it cannot be read.
type readFold struct {
	fold    *snapshot.Declared
	version firn.FoldVersion
	unread  *unread
}

func parseFold(d *engine.Definition) (f readFold) {
	text, err := sourceOf(d)
	if err == nil {
		f.fold, err = snapshot.ParseStored(rulesOf(d))
	}
	if err != nil {
		return readFold{unread: newUnread(d, text, err)}
	}
	f.version = f.fold.Version(nil)
	return f
}

// next returns a model of other definitions, which shares the unchanged ones with m.
func (m *model) next(upcasters, folds []engine.Definition) *model {
	steps := recompile(m.upcasters, upcasters, parseUpcaster)
	next := &model{tags: new(engine.TagRules), upcasters: steps, folds: recompile(m.folds, folds, parseFold), joined: m.joined}
	if m.joined == nil || !slices.Equal(steps, m.upcasters) {
		next.joined = sync.OnceValue(func() joinedUpcasters { return joinUpcasters(steps) })
	}
	next.all = sync.OnceValue(func() *shapes { return next.newShapes(next.folds...) })
	next.byFold = make(map[string]func() *shapes, len(folds))
	for _, f := range next.folds {
		next.byFold[f.name] = sync.OnceValue(func() *shapes { return next.newShapes(f).withConstraintIDs(f.get().fold) })
	}
	return next
}

// only returns shapes that know no other fold.
func (m *model) only(fold string) *shapes {
	if get := m.byFold[fold]; get != nil {
		return get()
	}
	return m.newShapes()
}

func (m *model) newShapes(folds ...*compiled[readFold]) *shapes {
	joined := m.joined()
	sh := &shapes{
		model: m, upcasters: joined.registry, unread: joined.unread, any: len(m.upcasters) > 0, tags: m.tags, protections: m.protections,
		folds: map[string]*snapshot.Declared{}, byCategory: map[string][]*snapshot.Declared{},
		versions: map[*snapshot.Declared]firn.FoldVersion{}, foldMarks: map[*snapshot.Declared]command.SnapshotMarks{},
	}
	if joined.err != nil { // each upcaster was checked together with the others
		sh.upcasters, _ = upcaster.NewRegistry()
		sh.unread = append(slices.Clip(sh.unread), &unread{class: firn.UpcasterDefinition, name: "set", why: joined.err})
	}
	for _, c := range folds {
		f := c.get()
		if sh.folds[c.name] = f.fold; f.fold == nil {
			sh.unmade = append(sh.unmade, f.unread)
			continue
		}
		sh.versions[f.fold] = f.version
		sh.byCategory[f.fold.Category()] = append(sh.byCategory[f.fold.Category()], f.fold)
		sh.foldMarks[f.fold] = marksOf(f.fold)
	}
	return sh
}
