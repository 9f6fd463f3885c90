package apply

import (
	"bytes"
	"time"

	"github.com/firndb/firn"
	"github.com/firndb/firn/engine/command"
	"github.com/firndb/firn/engine/internal/keys"
	"github.com/firndb/firn/engine/internal/lookup"
	"github.com/firndb/firn/engine/record"
)

// Access follows the users and roles of a store through its log, without the store. That is much
// faster than a replay. It refuses the changes that an [Applier] refuses.
type Access struct {
	// Latest has the last version of each user and role, also if it is a deletion. Those from the
	// log have no position.
	Latest []keys.Definition

	applier Applier // has only the definitions
	indexes map[string]int
	applied map[firn.ID]bool
	micros  int64
}

// NewAccess begins with the last versions in a store, and the time of its last event.
func NewAccess(latest []keys.Definition, last time.Time) *Access {
	a := &Access{indexes: map[string]int{}, applied: map[firn.ID]bool{}, micros: record.Micros(last)}
	a.applier.definitions = &lookup.Definitions{}
	for _, v := range latest {
		at := a.slot(&v)
		a.Latest[at] = v
		if len(v.Body) > 0 {
			a.applier.definitions.List = append(a.applier.definitions.List, v)
		}
	}
	return a
}

// slot returns the index of a definition in Latest, to which it adds a new one.
func (a *Access) slot(v *keys.Definition) int {
	key := string(keys.AppendDefinedPrefix(nil, v.Class, v.Name))
	if _, isKnown := a.indexes[key]; !isKnown {
		a.indexes[key], a.Latest = len(a.Latest), append(a.Latest, keys.Definition{})
	}
	return a.indexes[key]
}

// Follow takes the changes of an entry.
func (a *Access) Follow(entry command.Entry) {
	a.micros = max(a.micros, entry.Micros) // as in a store, time does not go back
	for _, item := range entry.Items {
		if searched, ok := item.(*command.Searched); ok {
			item = searched.Item
		}
		change, ok := item.(*command.Define)
		if !ok || !lookup.DecidesAccess(change.Class) || a.applied[change.ID] {
			continue
		}
		v := keys.Definition{
			Class: change.Class, Name: string(change.Name), Time: record.Time(a.micros),
			Actor: string(change.Actor), Body: bytes.Clone(change.Body),
		}
		if a.applier.evaluateDefine(a.applier.definitions, change.Expect, &v) != nil {
			continue
		}
		at := a.slot(&v)
		v.Version = a.Latest[at].Version + 1
		a.Latest[at], a.applied[change.ID], a.applier.definitions = v, true, a.applier.definitions.With(v)
	}
}
