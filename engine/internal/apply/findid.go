package apply

import (
	"github.com/firndb/firn"
	"github.com/firndb/firn/engine/internal/keys"
	"github.com/firndb/firn/engine/internal/layers"
	"github.com/firndb/firn/engine/internal/lookup"
)

// beforeWindow finds the event with an id in a stream among the positions before the
// window, unless it is gone.
func (a *Applier) beforeWindow(s *streamState, id firn.ID) (*storedEvent, error) {
	if s.next == 0 || uint64(a.progress.Head) <= a.settings.Window {
		return nil, nil
	}
	l := a.reader()
	defer l.Close()
	first, end := a.store.TagIndex.FirstLayerFor(id, a.sealed), l.State.LayerAt(a.progress.Head-firn.Position(a.settings.Window))+1
	if first >= end {
		return nil, nil
	}
	it, err := a.iterator()
	if err != nil {
		return nil, err
	}
	if began, err := lookup.FindRun(it, a.key, s.name, 0); err != nil {
		return nil, err
	} else if began != lookup.NoRun {
		first = max(first, began.Layer)
		if first >= end {
			return nil, nil
		}
	}
	hash := keys.HashID(keys.IDAlone, id[:])
	for _, layer := range a.store.IDIndex.Candidates(hash, first, end) {
		a.step()
		positions, err := a.positionsOfID(layer, hash)
		if err != nil {
			return nil, err
		}
		for _, p := range positions {
			revision, own, err := revisionAt(l, s.name, p)
			if err != nil {
				return nil, err
			}
			if !own {
				continue
			}
			if h, err := a.storedWithID(s, revision, id); h != nil || err != nil {
				return h, err
			}
		}
	}
	return nil, nil
}

// revisionAt returns the revision of the event at a position, and whether it is of a stream.
func revisionAt(l *lookup.Reader, stream string, p firn.Position) (revision uint64, own bool, err error) {
	if p <= l.State.ArchivedThrough() {
		return l.RevisionAt(stream, p)
	}
	found, err := l.At(p)
	return uint64(found.Node.Revision), found.Stream == stream, err
}

// positionsOfID returns where a layer may have an event's id, in ascending order.
func (a *Applier) positionsOfID(layer uint32, hash uint64) (positions []firn.Position, err error) {
	first, entries := a.tail.First, a.tail.IDs
	if i := int(layer) - (len(a.sealed) - len(a.pending)); i < 0 {
		var buf [layers.IDsPartRoom]keys.IDEntry
		first = a.sealed[layer].First
		entries, err = layers.ReadIDs(buf[:0], a.store.ApplyDB(), layer, keys.IDPart(hash, a.sealed[layer].Parts))
	} else if i < len(a.pending) {
		first, entries = a.pending[i].First, a.pending[i].IDs
	}
	for _, entry := range entries {
		if entry.Hash == hash && entry.Kind() == keys.IDAlone {
			positions = append(positions, first+firn.Position(entry.Place()))
		}
	}
	return positions, err
}
