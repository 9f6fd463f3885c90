package service

import (
	"maps"
	"slices"
	"strings"

	"github.com/firndb/firn"
	"github.com/firndb/firn/snapshot"
)

// fold returns the fold with this name or, for "", the one that applies to the
// stream.
func (sh *shapes) fold(stream, name string) (*snapshot.Declared, error) {
	switch name {
	case firn.MergeFold:
		return snapshot.Merge, nil
	case "":
		return sh.foldOfCategory(stream)
	}
	f, defined := sh.folds[name]
	switch {
	case !defined:
		return nil, sh.noFold(name, func(string) bool { return true })
	case f == nil:
		return nil, sh.unmade[slices.IndexFunc(sh.unmade, func(u *unread) bool { return u.name == name })].err()
	case f.Category() != firn.Category(stream):
		return nil, firn.Errorf(firn.ErrInvalid, "the fold %s applies to the category %s, which does not include %q; use %s, or define a fold for that stream's category", name, f.Category(), stream, firn.MergeFold)
	}
	return f, nil
}

// noFold returns the error for an unknown fold. It names the folds of the
// categories that the caller may see.
func (sh *shapes) noFold(name string, sees func(category string) bool) error {
	var names []string
	for _, other := range slices.Sorted(maps.Keys(sh.folds)) {
		if f := sh.folds[other]; f == nil && sees("") || f != nil && sees(f.Category()) {
			names = append(names, other)
		}
	}
	return firn.Errorf(firn.ErrNotFound, "there is no fold %q; available: %s", name, strings.Join(append(names, firn.MergeFold), ", "))
}

func (sh *shapes) foldOfCategory(stream string) (*snapshot.Declared, error) {
	category := firn.Category(stream)
	if u := touching(sh.unmade, category); u != nil { // another fold must not answer in its place
		return nil, u.err()
	}
	found := sh.foldsFor(category)
	if fold := snapshot.Default(found); fold != nil {
		return fold, nil
	}
	names := []string{firn.MergeFold}
	for _, f := range found {
		names = append(names, f.Name())
	}
	return nil, firn.Errorf(firn.ErrInvalid, "several folds apply to the stream %q; specify one of %s", stream, strings.Join(names, ", "))
}

// foldsFor returns the folds that are declared for a category, sorted by name.
func (sh *shapes) foldsFor(category string) []*snapshot.Declared {
	return slices.Clone(sh.byCategory[category])
}
