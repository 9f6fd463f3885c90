package engine

import (
	"github.com/firndb/firn/engine/command"
	"github.com/firndb/firn/engine/internal/apply"
	"github.com/firndb/firn/engine/internal/keys"
	"github.com/firndb/firn/engine/internal/lookup"
	"github.com/firndb/firn/engine/internal/pebbledb"
)

// Access is the last version of each user and role of a store. It can follow the log after that store.
type Access = apply.Access

// ReadAccess reads the users and roles of a store, including the deleted ones.
func ReadAccess(e *Engine) (*Access, error) {
	var latest []Definition
	for _, class := range []command.Class{command.ClassUser, command.ClassRole} {
		err := e.withIterator(keys.PrefixDefined, func(it pebbledb.Iterator) error {
			return lookup.EachDefinition(it, class, keys.MaxPosition, func(v Definition) { latest = append(latest, v) })
		})
		if err != nil {
			return nil, err
		}
	}
	_, last := e.Head()
	return apply.NewAccess(latest, last), nil
}
