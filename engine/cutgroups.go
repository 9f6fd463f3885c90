package engine

import (
	"errors"

	"github.com/cockroachdb/pebble/v2"
	"github.com/cockroachdb/pebble/v2/vfs"

	"github.com/firndb/firn"
	"github.com/firndb/firn/engine/command"
	"github.com/firndb/firn/engine/internal/groups"
	"github.com/firndb/firn/engine/internal/keys"
	"github.com/firndb/firn/engine/internal/lookup"
	"github.com/firndb/firn/engine/internal/pebbledb"
	"github.com/firndb/firn/engine/record"
)

// Groups is the progress of all consumer groups of a store at one time. [Cut]
// needs it from a copy that is older than the position, because no key records
// what the progress was in between. A group continues from its progress in the
// older copy, and events that it settled later are delivered again. A group
// that was created later starts at its beginning. So no group skips an event
// that it has not settled.
//
// Without Groups (nil), a group keeps its progress in the store that is cut,
// limited to the position. That progress may include events that were settled
// only after the position.
type Groups = groups.Saved

// ReadGroups reads the groups from the files of a checkpoint, without changing
// the files.
func ReadGroups(fs vfs.FS, dir string) (*Groups, error) {
	db, err := pebbledb.OpenCopy(fs, dir)
	if err != nil {
		return nil, pebbledb.WrapDamage(err)
	}
	g, err := groups.Save(db)
	if closing := db.Close(); err == nil {
		err = closing
	}
	return g, pebbledb.WrapDamage(err)
}

// ForgetErasedReasons takes from the groups of an older copy what consumers said about events that
// this store has erased or removed since. [Cut] would bring that back, and no purge would find it.
func (e *Engine) ForgetErasedReasons(g *Groups) error {
	var decoder record.Decoder
	return g.ForgetReasons(func(p firn.Position) (bool, error) {
		stored, err := e.RecordAt(p)
		if errors.Is(err, firn.ErrNotFound) {
			return true, nil
		} else if err != nil {
			return false, err
		}
		event, err := decoder.Stored(&stored)
		return event.Erased, err
	})
}

// groups writes the progress of the groups that are defined at the position,
// and removes all others.
func (c *cutter) groups(saved *Groups) error {
	it, err := c.db.NewIter(nil)
	if err != nil {
		return err
	}
	defer it.Close()
	var defined []string
	err = lookup.EachDefinition(it, command.ClassGroup, c.to, func(v Definition) {
		if len(v.Body) > 0 {
			defined = append(defined, v.Name)
		}
	})
	if err != nil {
		return err
	}
	created := make([]Definition, len(defined))
	for i, name := range defined {
		if created[i], err = c.creation(it, name); err != nil {
			return err
		}
	}
	return groups.Cut(c.db, c.applier.batch, c.to, created, saved)
}

// creation returns the definition that last created a group up to the position.
func (c *cutter) creation(it *pebble.Iterator, name string) (created Definition, err error) {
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
