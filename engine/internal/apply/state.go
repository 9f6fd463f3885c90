package apply

import (
	"github.com/firndb/firn"
	"github.com/firndb/firn/engine/internal/keys"
	"github.com/firndb/firn/engine/internal/layers"
	"github.com/firndb/firn/engine/internal/lookup"
	"github.com/firndb/firn/engine/internal/pebbledb"
	"github.com/firndb/firn/engine/record"
)

// state returns the state of a stream. The caller has checked the name.
func (a *Applier) state(name []byte) (*streamState, error) {
	a.step()
	if s := a.states.get(name); s != nil {
		return s, nil
	}
	a.states.miss++
	s, err := a.loadState(string(name))
	if err != nil {
		return nil, err
	}
	a.states.put(s)
	return s, nil
}

// peek is state for a caller that does not change the stream. One item may look at every stream of
// the store, and must not keep them all in memory.
func (a *Applier) peek(name string) (*streamState, error) {
	if !a.states.isFull() {
		return a.state([]byte(name))
	}
	a.step()
	if s := a.states.peek(name); s != nil {
		return s, nil
	}
	a.states.miss++
	s, err := a.loadState(name)
	if err != nil {
		return nil, err
	}
	a.states.putPassing(s)
	return s, nil
}

// loadState reads a stream's state from the store. The current batch has not
// changed the stream, or its state would be cached.
func (a *Applier) loadState(name string) (*streamState, error) {
	s := &streamState{name: name}
	it, err := a.iterator()
	if err != nil {
		return nil, err
	}
	if err := a.loadLast(s, it); err != nil {
		return nil, err
	}
	if a.progress.Totals.Changes > 0 && a.lives.MayHave(name) {
		a.key = keys.AppendLifePrefix(a.key[:0], name)
		if it.SeekPrefixGE(a.key) {
			if s.life, err = lookup.LifeAt(it, a.key, name, keys.MaxPosition); err != nil {
				return nil, err
			}
		}
		if err := it.Error(); err != nil {
			return nil, err
		}
	}
	return s, nil
}

// loadLast finds the stream's last event, if there is one, in the newest layer
// that holds the stream.
func (a *Applier) loadLast(s *streamState, it pebbledb.Iterator) error {
	newest, err := lookup.FindRun(it, a.key, s.name, keys.MaxRevision)
	if err != nil || newest == lookup.NoRun {
		return err
	}
	if newest.Layer < a.archive.Boundary {
		l := a.reader()
		defer l.Close()
		s.lastID = unknownID
		s.next, err = l.NextAt(s.name, a.progress.Head)
		return err
	}
	var stored []byte
	var revision uint64
	if v := a.inMemory(newest.Layer); v != nil {
		places, first := v.Places(s.name)
		revision = first + uint64(len(places)) - 1
		stored = v.Find(s.name, revision)
	} else if revision, stored, err = lookup.LastFrom(it, a.key, newest.Layer, s.name, newest.First, keys.MaxRevision); err != nil {
		return err
	}
	if stored == nil {
		r, err := layers.ReadRemoved(a.store.ApplyDB(), newest.Layer, s.name)
		if err == nil && !r.Has(newest.First) {
			err = firn.Errorf(firn.ErrDamaged, "stream %q should continue in layer %d from revision %d, but nothing is there; restore this node from another replica or a backup", s.name, newest.Layer, newest.First)
		}
		if err == nil {
			s.next = r.End() // the last event was removed and cannot be found by its id, so lastID stays 0
		}
		return err
	}
	n, draft, err := record.ParseNode(s.name, stored)
	if err != nil {
		return err
	}
	d, err := record.ParseDraft(draft)
	if err != nil {
		return firn.Errorf(firn.ErrDamaged, "event at position %d (stream %q, revision %d): %v", n.Position, s.name, n.Revision, err)
	}
	s.next = revision + 1
	s.lastID, a.hashBuf = keys.HashInStream(a.hashBuf, s.name, d.ID)
	return nil
}
