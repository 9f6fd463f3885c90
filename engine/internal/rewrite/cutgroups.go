package rewrite

import (
	"github.com/firndb/firn/engine/command"
	"github.com/firndb/firn/engine/internal/groups"
	"github.com/firndb/firn/engine/internal/keys"
	"github.com/firndb/firn/engine/internal/lookup"
	"github.com/firndb/firn/engine/internal/pebbledb"
)

// groups writes the progress of the groups that are defined at the position,
// and removes all others.
func (c *cutter) groups(saved *groups.Saved) error {
	it, err := c.db.NewIter(nil)
	if err != nil {
		return err
	}
	defer it.Close()
	var defined []string
	err = lookup.EachDefinition(it, command.ClassGroup, c.to, func(v keys.Definition) {
		if len(v.Body) > 0 {
			defined = append(defined, v.Name)
		}
	})
	if err != nil {
		return err
	}
	created := make([]keys.Definition, len(defined))
	for i, name := range defined {
		if created[i], err = c.creation(it, name); err != nil {
			return err
		}
	}
	return groups.Cut(c.db, c.batch, c.to, created, saved)
}

// creation returns the definition that last created a group up to the position.
func (c *cutter) creation(it pebbledb.Iterator, name string) (created keys.Definition, err error) {
	prefix := keys.AppendDefinedPrefix(nil, command.ClassGroup, name)
	ended := true
	for ok := it.SeekGE(prefix); ok && len(it.Key()) == len(prefix)+8 && string(it.Key()[:len(prefix)]) == string(prefix); ok = it.Next() {
		value, err := it.ValueAndErr()
		if err != nil {
			return created, err
		}
		v, err := keys.ParseDefinition(it.Key(), value)
		if err != nil {
			return created, err
		}
		if v.Position > c.to {
			break
		}
		if ended && len(v.Body) > 0 {
			created = v
		}
		ended = len(v.Body) == 0
	}
	return created, it.Error()
}
