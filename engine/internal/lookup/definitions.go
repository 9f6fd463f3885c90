package lookup

import (
	"cmp"
	"maps"
	"slices"
	"sync"

	"github.com/firndb/firn"
	"github.com/firndb/firn/engine/command"
	"github.com/firndb/firn/engine/internal/keys"
	"github.com/firndb/firn/engine/internal/match"
	"github.com/firndb/firn/engine/internal/pebbledb"
)

// Definitions are all definitions in force. Readers share them, so they are
// never changed: each change creates a new value.
type Definitions struct {
	At    firn.Position     // position of the newest change
	Bytes int               // size of the names and bodies
	List  []keys.Definition // sorted by class and name

	Rules   func() *match.Rules // made at the first call
	RulesAt firn.Position       // position of the newest change of what Rules are made of

	outlines match.Outlines // of the upcasters in List

	ModelAt firn.Position // position of the newest change, except for those of users and roles

	Protections func() Protections // made at the first call
	StatesAt    firn.Position      // position of the newest change of what states are computed with
}

func makesStates(class command.Class) bool { return class == command.ClassFold || makesRules(class) }

func makesRules(class command.Class) bool {
	return class == command.ClassUpcaster || class == command.ClassTags
}

// DecidesAccess reports whether definitions of a class say who may do what.
func DecidesAccess(class command.Class) bool {
	return class == command.ClassUser || class == command.ClassRole
}

// ReadDefinitions reads the definitions that are in force.
func ReadDefinitions(db pebbledb.Reader) (*Definitions, error) {
	it, err := pebbledb.PrefixIter(db, keys.PrefixDefined)
	if err != nil {
		return nil, err
	}
	defer it.Close()
	d := &Definitions{outlines: match.Outlines{}}
	d.Rules, d.Protections = sync.OnceValue(d.newRules), sync.OnceValue(d.newProtections)
	return d, EachDefinition(it, 0, keys.MaxPosition, func(v keys.Definition) {
		d.At = max(d.At, v.Position)
		if !DecidesAccess(v.Class) {
			d.ModelAt = max(d.ModelAt, v.Position)
		}
		if makesRules(v.Class) {
			d.RulesAt = max(d.RulesAt, v.Position)
		}
		if makesStates(v.Class) {
			d.StatesAt = max(d.StatesAt, v.Position)
		}
		if v.Class == command.ClassUpcaster {
			d.outlines.Set(v)
		}
		if len(v.Body) > 0 {
			d.Bytes += v.Size()
			d.List = append(d.List, v)
		}
	})
}

func (d *Definitions) newRules() *match.Rules {
	return d.outlines.Rules(d.At, d.Of(command.ClassUpcaster), d.Of(command.ClassTags))
}

func (d *Definitions) Find(class command.Class, name string) (int, bool) {
	return slices.BinarySearchFunc(d.List, name, func(current keys.Definition, name string) int {
		return cmp.Or(cmp.Compare(current.Class, class), cmp.Compare(current.Name, name))
	})
}

// Of returns the definitions of a class.
func (d *Definitions) Of(class command.Class) []keys.Definition {
	from, _ := d.Find(class, "")
	to, _ := d.Find(class+1, "")
	return d.List[from:to:to]
}

// With returns the definitions after a change.
func (d *Definitions) With(v keys.Definition) *Definitions {
	list := append(make([]keys.Definition, 0, len(d.List)+1), d.List...)
	next := new(*d)
	next.At, next.List = v.Position, list
	if makesStates(v.Class) {
		next.Protections, next.StatesAt = sync.OnceValue(next.newProtections), v.Position
	}
	if !DecidesAccess(v.Class) {
		next.ModelAt = v.Position
	}
	if makesRules(v.Class) {
		next.Rules, next.RulesAt = sync.OnceValue(next.newRules), v.Position
	}
	if v.Class == command.ClassUpcaster {
		next.outlines = match.Outlines{}
		maps.Copy(next.outlines, d.outlines)
		next.outlines.Set(v)
	}
	i, found := d.Find(v.Class, v.Name)
	if found {
		next.Bytes -= d.List[i].Size()
		next.List = slices.Delete(next.List, i, i+1)
	}
	if len(v.Body) > 0 {
		next.Bytes += v.Size()
		next.List = slices.Insert(next.List, i, v)
	}
	return next
}

// DefinitionAt returns a definition as of a position. Its version is 0 if there
// was none. The iterator must have no bounds.
func DefinitionAt(it pebbledb.Iterator, class command.Class, name string, p firn.Position) (keys.Definition, error) {
	key := keys.AppendDefinedKey(nil, class, name, p)
	prefix := len(key) - 8
	if !it.SeekLT(append(key, 0)) || len(it.Key()) != len(key) || string(it.Key()[:prefix]) != string(key[:prefix]) {
		return keys.Definition{}, it.Error()
	}
	value, err := it.ValueAndErr()
	if err != nil {
		return keys.Definition{}, err
	}
	return keys.ParseDefinition(it.Key(), value)
}

// EachDefinition visits the definitions of a class, or of all classes if class
// is 0, sorted by name. For each it visits the version in force at a position,
// even if this version deleted the definition. It reads only one version of
// each.
func EachDefinition(it pebbledb.Iterator, class command.Class, p firn.Position, visit func(keys.Definition)) error {
	for ok := it.SeekGE([]byte{keys.PrefixDefined, byte(class)}); ok && it.Key()[0] == keys.PrefixDefined; {
		of, name, first, isKey := keys.ParseDefinedKey(it.Key())
		if class > 0 && of != class {
			break
		}
		if !isKey {
			return keys.DamagedValue(it.Key(), nil)
		}
		if first <= p {
			v, err := DefinitionAt(it, of, name, p)
			if err != nil {
				return err
			}
			visit(v)
		}
		after := keys.AppendDefinedPrefix(nil, of, name)
		after[len(after)-1]++
		ok = it.SeekGE(after)
	}
	return it.Error()
}

// ChangesRules reports whether definitions of a class decide which types and tags events have.
func ChangesRules(class command.Class) bool {
	return class == command.ClassUpcaster || class == command.ClassTags
}
