package groups

import (
	"slices"
	"strings"

	"github.com/firndb/firn"
	"github.com/firndb/firn/engine/internal/keys"
	"github.com/firndb/firn/engine/internal/pebbledb"
)

// List is the progress of all groups, sorted by name. Readers share it, so it
// is never changed, only replaced.
type List []*Progress

func (g List) Find(name string) (int, bool) {
	return slices.BinarySearchFunc(g, name, func(p *Progress, name string) int { return strings.Compare(p.Name, name) })
}

// With returns the groups after one was changed or created.
func (g List) With(moved *Progress) List {
	next := slices.Clone(g)
	i, found := g.Find(moved.Name)
	if found {
		next[i] = moved
		return next
	}
	return slices.Insert(next, i, moved)
}

func (g List) Without(name string) List {
	i, found := g.Find(name)
	if !found {
		return g
	}
	return slices.Delete(slices.Clone(g), i, i+1)
}

// Load reads the progress of the defined groups, which must be sorted by name.
func Load(db pebbledb.Reader, defined []keys.Definition) (all List, err error) {
	for _, d := range defined {
		key := ProgressKey(d.Name)
		value, err := pebbledb.Get(db, key)
		if err == nil && value == nil {
			err = firn.Errorf(firn.ErrDamaged, "the progress record of the group %s is missing; restore this node from another replica or a backup", d.Name)
		}
		if err != nil {
			return nil, err
		}
		g, err := ParseProgress(key, value)
		if err != nil {
			return nil, err
		}
		all = append(all, g)
	}
	return all, nil
}
