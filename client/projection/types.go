package projection

import (
	"cmp"
	"context"
	"fmt"
	"maps"
	"slices"

	"github.com/firndb/firn"
)

var errMisspelt = firn.Errorf(firn.ErrInvalid, "it names a type that matches nothing")

// typeChecker is a [Source] that can tell which types look misspelt, as a client can.
type typeChecker interface {
	MisspeltTypes(ctx context.Context, category string, types []string) (notes []string, _ error)
}

// checkTypes refuses a misspelt type, because the tables would lack the events that were meant.
// The node need not answer: the user may be unable to read the whole category.
func (r *Runner) checkTypes(ctx context.Context) error {
	types := slices.AppendSeq(slices.Clone(r.p.Query.Types), maps.Keys(r.p.On))
	for _, item := range r.p.Query.Match {
		types = append(types, item.Types...)
	}
	slices.Sort(types)
	checker, ok := r.source.(typeChecker)
	if !ok || len(types) == 0 {
		return nil
	}
	category := cmp.Or(r.p.Query.Category, firn.Category(r.p.Query.Stream))
	notes, _ := checker.MisspeltTypes(ctx, category, slices.Compact(types))
	if len(notes) == 0 {
		return nil
	}
	return fmt.Errorf("projection %s: %w: %s (if the name is right, declare a schema for that type, such as {type: NAME, version: 1, schema: {}})", r.p.Name, errMisspelt, notes[0])
}

// maySelect reports whether a query selects events of a type, if they have the right tags.
func maySelect(q *firn.Query, typ string) bool {
	allows := func(item firn.MatchItem) bool { return len(item.Types) == 0 || slices.Contains(item.Types, typ) }
	return q.WantsType(typ) && (q.Match == nil || slices.ContainsFunc(q.Match, allows))
}
