package groups

import (
	"slices"

	"github.com/firndb/firn"
	"github.com/firndb/firn/engine/command"
	"github.com/firndb/firn/engine/internal/keys"
	"github.com/firndb/firn/engine/internal/pebbledb"
)

// Saved is the progress and the asides of all groups of a store at one time.
type Saved struct {
	at     firn.Position // the head at that time
	groups map[string]savedGroup
}

type savedGroup struct {
	progress *Progress
	asides   []command.Aside
}

// Save reads the groups of a store.
func Save(db pebbledb.Reader) (*Saved, error) {
	found := &Saved{groups: map[string]savedGroup{}}
	value, err := pebbledb.Get(db, keys.Meta(keys.MetaApplied))
	if err != nil || value == nil {
		return found, err
	}
	p, err := keys.ParseProgress(value)
	if err != nil {
		return nil, err
	}
	found.at = p.Head
	it, err := pebbledb.PrefixIter(db, keys.PrefixGroup)
	if err != nil {
		return nil, err
	}
	defer it.Close()
	for it.First(); it.Valid(); it.Next() {
		value, err := it.ValueAndErr()
		if err != nil {
			return nil, err
		}
		name, rest, ok := parseKey(it.Key())
		if !ok {
			return nil, keys.DamagedValue(it.Key(), value)
		}
		g := found.groups[name]
		switch rest[0] {
		case kindProgress:
			g.progress, err = ParseProgress(it.Key(), value)
		case kindAside:
			var a command.Aside
			a, err = ParseAside(it.Key(), value)
			g.asides = append(g.asides, a)
		}
		if err != nil {
			return nil, err
		}
		found.groups[name] = g
	}
	return found, it.Error()
}

// ForgetReasons removes the reasons that consumers gave for the events that are lost.
func (s *Saved) ForgetReasons(lost func(firn.Position) (bool, error)) error {
	for _, g := range s.groups {
		for i := range g.asides {
			if isLost, err := lost(g.asides[i].Position); err != nil {
				return err
			} else if isLost {
				g.asides[i].Reason = nil
			}
		}
	}
	return nil
}

// Cut replaces the keys of all groups by those of the groups that exist at a position.
// created has the definition that created each of them. A group gets its progress in
// saved, or without saved its progress in db, limited to the position.
func Cut(db pebbledb.Reader, b pebbledb.Batch, to firn.Position, created []keys.Definition, saved *Saved) error {
	bounded := saved == nil
	if bounded {
		var err error
		if saved, err = Save(db); err != nil {
			return err
		}
	} else if saved.at > to {
		return firn.Errorf(firn.ErrInvalid, "the groups' state is from position %d, which is after %d", saved.at, to)
	}
	if err := b.DeleteRange([]byte{keys.PrefixGroup}, []byte{keys.PrefixGroup + 1}); err != nil {
		return err
	}
	var a Applier
	for i := range created {
		first, err := initial(&created[i])
		if err != nil {
			return err
		}
		g := saved.groups[first.Name]
		if g.progress == nil || g.progress.Created != first.Created {
			g = savedGroup{progress: first}
		}
		if bounded {
			g.bound(to)
		}
		if err := a.restore(b, &g); err != nil {
			return err
		}
	}
	return nil
}

// bound limits a group's progress to a position.
func (g *savedGroup) bound(to firn.Position) {
	p := *g.progress
	p.Through, p.Reached, p.Since = min(p.Through, to), min(p.Reached, to), min(p.Since, to+1)
	p.Open = slices.DeleteFunc(slices.Clone(p.Open), func(open firn.Position) bool { return open > to })
	g.progress = &p
	g.asides = slices.DeleteFunc(slices.Clone(g.asides), func(a command.Aside) bool { return a.Position > to })
}

// restore writes a group, and counts its asides again.
func (a *Applier) restore(b pebbledb.Batch, g *savedGroup) error {
	p := *g.progress
	p.Counts = command.Counts{}
	for i := range g.asides {
		p.Counts.Add(&g.asides[i])
		if err := a.addAside(b, p.Name, &g.asides[i]); err != nil {
			return err
		}
	}
	return a.putProgress(b, &p)
}
