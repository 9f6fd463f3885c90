package dryrun

import (
	"context"
	"slices"

	"github.com/firndb/firn"
)

// ErasedView tries a view on the events as the rules in force would erase them. If the context
// ends, the report has what was found until then.
func ErasedView(ctx context.Context, store Store, source []byte, o Options) (ErasureReport, error) {
	r, err := runInForce(store, o)
	if r == nil || err != nil {
		return ErasureReport{}, err
	}
	defined, err := o.readReaders(firn.FoldDefinition)
	if err != nil {
		return ErasureReport{}, err
	}
	view, err := o.ParseView(&firn.Definition{Source: source}, defined.folds)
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
