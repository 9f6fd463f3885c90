package dryrun

import (
	"context"
	"slices"

	"github.com/firndb/firn"
	"github.com/firndb/firn/snapshot"
)

// ErasedView tries a view on the events as the rules in force would erase them. If the context
// ends, the report has what was found until then.
func ErasedView(ctx context.Context, store Store, source []byte, o Options) (ErasureReport, error) {
	r, err := runInForce(store, o)
	if r == nil || err != nil {
		return ErasureReport{}, err
	}
	defined, err := o.definitions(firn.FoldDefinition)
	if err != nil {
		return ErasureReport{}, err
	}
	folds := map[string]*snapshot.Declared{}
	for _, d := range defined {
		if fold, err := snapshot.ParseWith(d.Source, d.Numbers); err == nil { // otherwise a view of it is refused
			folds[d.Name] = fold
		}
	}
	view, err := o.ParseView(source, folds)
	if err != nil {
		return ErasureReport{}, err
	}
	// A search for the categories that have such events could take all the time that a check has.
	for _, rule := range r.rules {
		for _, prefix := range view.Prefixes {
			if category := firn.Category(prefix); slices.Contains([]string{"", category}, rule.category) {
				r.reached[rule.Subject][category] = true
			}
		}
	}
	err = r.tryFollower(ctx, view)
	return r.finish(), err
}
