package engine

import (
	"context"

	"github.com/firndb/firn"
	"github.com/firndb/firn/engine/command"
	"github.com/firndb/firn/engine/internal/keys"
	"github.com/firndb/firn/engine/internal/lookup"
	"github.com/firndb/firn/engine/internal/match"
	"github.com/firndb/firn/engine/internal/pebbledb"
)

// TagRulesAt returns the rules for tags as they were at a position.
func (e *Engine) TagRulesAt(p firn.Position) (*TagRules, error) {
	upcasters, err := e.DefinitionsAt(command.ClassUpcaster, p)
	if err != nil {
		return nil, err
	}
	inForce, err := e.DefinitionsAt(command.ClassTags, p)
	return match.NewRules(p, upcasters, inForce), err
}

// Definition is one version of a definition. The caller must not change its body.
type Definition = keys.Definition

// CheckDefinition returns what is wrong with a definition regardless of the store's
// state, or nil.
func CheckDefinition(class command.Class, name string, body []byte) error {
	return keys.CheckDefinition(class, name, body)
}

// Definition returns the definition in force with a name.
func (e *Engine) Definition(class command.Class, name string) (Definition, bool) {
	d := e.store.State().Definitions
	if i, found := d.Find(class, name); found {
		return d.List[i], true
	}
	return Definition{}, false
}

// Definitions returns the definitions of a class that are in force, sorted by
// name, and the position of the newest change of any definition. The caller
// must not change the slice. It is kept in memory, so a call costs almost
// nothing.
func (e *Engine) Definitions(class command.Class) ([]Definition, firn.Position) {
	d := e.store.State().Definitions
	return d.Of(class), d.At
}

// CheckDefinedBytes returns the error with which apply would refuse some changes, because all
// definitions together would be too large.
func (e *Engine) CheckDefinedBytes(changes []Definition) error {
	defined := e.store.State().Definitions
	bytes := defined.Bytes
	for i := range changes {
		v := &changes[i]
		if at, found := defined.Find(v.Class, v.Name); found {
			bytes -= defined.List[at].Size()
		}
		if len(v.Body) == 0 {
			continue
		}
		if bytes += v.Size(); bytes > keys.DefinedBytesMax {
			return firn.Errorf(firn.ErrTooLarge, "the %s %s would bring all definitions to %d bytes, and the limit is %d; delete unused definitions", v.Class, v.Name, bytes, keys.DefinedBytesMax)
		}
	}
	return nil
}

// DefinitionsAt returns the definitions of a class as of a position, sorted by
// name.
func (e *Engine) DefinitionsAt(class command.Class, p firn.Position) (found []Definition, err error) {
	err = e.withIterator(keys.PrefixDefined, func(it pebbledb.Iterator) error {
		return lookup.EachDefinition(it, class, p, func(v Definition) {
			if len(v.Body) > 0 {
				found = append(found, v)
			}
		})
	})
	return found, err
}

// DefinitionVersions returns all versions of a definition, the oldest first,
// including those that deleted it.
func (e *Engine) DefinitionVersions(class command.Class, name string) (found []Definition, err error) {
	if err := keys.CheckDefinition(class, name, nil); err != nil {
		return nil, err
	}
	err = e.withIterator(keys.PrefixDefined, func(it pebbledb.Iterator) error {
		prefix := keys.AppendDefinedPrefix(nil, class, name)
		for ok := it.SeekGE(prefix); ok && len(it.Key()) == len(prefix)+8 && string(it.Key()[:len(prefix)]) == string(prefix); ok = it.Next() {
			value, err := it.ValueAndErr()
			if err != nil {
				return err
			}
			v, err := keys.ParseDefinition(it.Key(), value)
			if err != nil {
				return err
			}
			found = append(found, v)
		}
		return it.Error()
	})
	if err == nil && len(found) == 0 {
		err = firn.Errorf(firn.ErrNotFound, "the %s %s has never been defined", class, name)
	}
	return found, err
}

// WaitDefined waits until a definition has changed after a position.
func (e *Engine) WaitDefined(ctx context.Context, after firn.Position) error {
	return e.store.Wait(ctx, func(s *lookup.State) bool { return s.Definitions.At > after })
}

// ModelAt returns the position of the newest change of a definition that is neither a user nor a role.
func (e *Engine) ModelAt() firn.Position { return e.store.State().Definitions.ModelAt }

// WaitModel waits until ModelAt is after a position.
func (e *Engine) WaitModel(ctx context.Context, after firn.Position) error {
	return e.store.Wait(ctx, func(s *lookup.State) bool { return s.Definitions.ModelAt > after })
}

// AccessIndex returns the index of the last entry with a change of a user or role, even a refused or
// repeated one. It is 0 if there was none since Open. The entry may still be being applied.
func (e *Engine) AccessIndex() uint64 { return e.applier.AccessIndex() }

// WaitAccess is like WaitDefined, but also returns once AccessIndex is above an index.
func (e *Engine) WaitAccess(ctx context.Context, after firn.Position, index uint64) error {
	return e.store.Wait(ctx, func(s *lookup.State) bool { return s.Definitions.At > after || e.AccessIndex() > index })
}

// withIterator calls use with an iterator over the keys of a prefix.
func (e *Engine) withIterator(prefix byte, use func(pebbledb.Iterator) error) error {
	if err := e.store.Enter(); err != nil {
		return err
	}
	defer e.store.Leave()
	it, err := pebbledb.PrefixIter(e.store.DB, prefix)
	if err != nil {
		return err
	}
	defer it.Close()
	return pebbledb.WrapDamage(use(it))
}

// TagRules are what the upcasters mean for queries by types and tags.
type TagRules = match.Rules

// TagRules returns the current rules. The caller must not change them.
func (e *Engine) TagRules() *TagRules { return e.store.State().Definitions.Rules() }
