package deploy

import (
	"slices"

	"github.com/firndb/firn"
	"github.com/firndb/firn/internal/encoding/strictyaml"
	"github.com/firndb/firn/upcaster"
)

// CheckAlone returns an error unless the definitions fit each other in an empty store.
func (s *Set) CheckAlone() error { return checkFit(s.Items, nil) }

// checkFit returns an error unless the items of some files fit each other, and the store's other ones.
// The store checks the same, but cannot name files and lines. Both lists are sorted.
func checkFit(items, stored []*Item) error {
	after := itemsAfter(items, stored)
	return refused(slices.Concat(checkViews(items, after), checkSchemas(after), checkUpcasters(items, after), checkProtections(items, stored, after)))
}

// itemsAfter returns what a store has once the items of some files are applied, sorted.
func itemsAfter(items, stored []*Item) []*Item {
	after := slices.DeleteFunc(slices.Clone(stored), func(s *Item) bool { return find(items, s) != nil })
	after = slices.DeleteFunc(append(after, items...), (*Item).absent)
	slices.SortFunc(after, compareItems)
	return after
}

func checkViews(items, after []*Item) (faults []error) {
	for _, view := range after {
		if view.Kind != View {
			continue
		}
		fold := &Item{Kind: Fold, Name: foldOf(view.source)}
		switch deleted := find(items, fold); {
		case fold.Name == "" || find(after, fold) != nil:
		case deleted != nil:
			faults = append(faults, deleted.fault("the %s is marked as absent, but the %s uses it; change the view, or mark it too", fold, view))
		case view.document != nil:
			place := view.document.Place(view.document.Get(string(Fold)))
			faults = append(faults, firn.Errorf(firn.ErrInvalid, "%s: there is no %s; add a file that defines it", place, fold))
		}
	}
	return faults
}

func checkSchemas(after []*Item) (faults []error) {
	byTarget := map[schemaTarget]*Item{}
	for _, schema := range after {
		if schema.Kind != Schema {
			continue
		}
		other := byTarget[schema.target]
		if byTarget[schema.target] = schema; other == nil {
			continue
		}
		if schema.document == nil {
			schema, other = other, schema
		}
		if schema.document != nil {
			faults = append(faults, schema.fault("the %s covers the same events; keep only one, or omit name", other))
		}
	}
	return faults
}

func checkUpcasters(items, after []*Item) (faults []error) {
	first := slices.IndexFunc(items, func(i *Item) bool { return i.Kind == Upcaster })
	if first < 0 {
		return nil
	}
	var all []*upcaster.Definition
	for _, item := range after {
		if item.Kind != Upcaster {
			continue
		}
		if u, err := upcaster.ParseOutline(item.source); err == nil { // else it is the store's, which says so
			all = append(all, u)
		}
	}
	for _, misfit := range upcaster.Misfits(all...) {
		if item := find(items, &Item{Kind: Upcaster, Name: misfit.Upcaster}); item != nil {
			place := item.document.Place(&strictyaml.Node{Line: misfit.Line})
			faults = append(faults, firn.Errorf(firn.ErrInvalid, "%s: %s", place, misfit.Why))
		} else {
			faults = append(faults, items[first].fault("the upcaster %s, which exists only in the store, conflicts with the files: %s", misfit.Upcaster, misfit.Why))
		}
	}
	return faults
}
