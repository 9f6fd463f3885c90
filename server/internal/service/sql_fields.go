package service

import (
	"slices"
	"sync"

	"github.com/firndb/firn"
	"github.com/firndb/firn/engine"
	"github.com/firndb/firn/internal/namecheck"
)

// fieldCache keeps what the latest definitions say about the fields of events.
type fieldCache struct {
	mu         sync.Mutex
	shapes     *shapes
	schemas    *schemas
	index      *namecheck.Schemas
	categories []string // that have definitions; "" stands for all others
}

// Absence uses only the definitions of categories in which the caller may read.
func (c sqlCaller) Absence(e *engine.Engine, categories []string, typ string, path []string) *namecheck.Absence {
	f, sh, all := &c.s.shapes.fields, c.s.shapes.of(e), c.s.shapes.schemas.of(e)
	if !sh.any && len(all.byEvent) == 0 {
		return nil
	}
	f.mu.Lock()
	defer f.mu.Unlock()
	if f.shapes != sh || f.schemas != all {
		f.shapes, f.schemas, f.index, f.categories = sh, all, namecheck.NewSchemas(sh.upcasters), append(sh.upcasters.Categories(), "")
		for of, schema := range all.byEvent {
			f.index.Add(of.category, of.typ, of.version, schema.text)
			f.categories = append(f.categories, of.category)
		}
		f.categories = slices.Compact(slices.Sorted(slices.Values(f.categories)))
	}
	hasOwn := func(category string) bool { return slices.Contains(f.categories, category) }
	wanted := slices.DeleteFunc(slices.Clone(f.categories), func(category string) bool {
		if category == "" { // the index would remember any other name
			return categories != nil && !slices.ContainsFunc(categories, func(named string) bool { return !hasOwn(named) })
		}
		isOther := categories != nil && !slices.Contains(categories, category)
		return isOther || c.who != nil && !c.who.CoversSome(firn.RightRead, category+"-")
	})
	return f.index.Absence(wanted, typ, path)
}
