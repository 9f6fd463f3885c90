package service

import (
	"context"
	"slices"
	"time"

	"github.com/firndb/firn"
	"github.com/firndb/firn/internal/deploy/dryrun"
	"github.com/firndb/firn/server/wire"
)

// checkTypesLasts is less than the time after which a search of names gives up with a note of its own.
const checkTypesLasts = 5 * time.Second

// CheckTypes returns a note for each type that looks misspelt, for a caller who may read the whole category.
// Clients ask on their own accord, so a refusal is not audited.
func (g Guard) CheckTypes(ctx context.Context, q wire.CheckTypes) ([]string, error) {
	who, err := g.identify(ctx)
	if err != nil {
		return nil, err
	}
	prefix := ""
	if q.Category != "" {
		if err := firn.CheckCategory(q.Category); err != nil {
			return nil, err
		}
		prefix = q.Category + "-"
	}
	if !who.CoversAll(firn.RightRead, prefix) {
		return nil, firn.Errorf(firn.ErrForbidden, "checking types needs the read permission on all streams that begin with %q", prefix)
	}
	if n := max(len(q.Types), len(q.Written)); n > wire.CheckTypesMax {
		return nil, firn.Errorf(firn.ErrInvalid, "the check names %d types; the limit is %d", n, wire.CheckTypesMax)
	}
	ctx, cancel := context.WithTimeout(ctx, checkTypesLasts)
	defer cancel()
	head, _, err := g.Head(ctx, firn.Consistency{})
	if err != nil {
		return nil, err
	}
	names, err := dryrun.NewNames(g, dryrun.Options{
		Head: head, OneNode: true, Workers: 1, Failures: 1, ParseView: ParseView,
		MayRead: func(prefix string) bool { return who.CoversAll(firn.RightRead, prefix) },
		Definitions: func(class firn.DefinitionClass) ([]firn.Definition, error) {
			return g.Definitions(ctx, class, firn.Point{}, firn.Consistency{Local: true})
		},
	})
	if err != nil {
		return nil, err
	}
	// The append may be the category's first, so what is said of the category itself is left out.
	filter := dryrun.Filter{Categories: []string{q.Category}}
	ofCategory, err := names.Unmatched(ctx, filter)
	if err != nil {
		return nil, err
	}
	filter.Types, filter.Written = q.Types, q.Written
	notes, err := names.Unmatched(ctx, filter)
	return slices.DeleteFunc(notes, func(note string) bool { return slices.Contains(ofCategory, note) }), err
}
