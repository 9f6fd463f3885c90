package erased

import (
	"bytes"
	"slices"

	"github.com/cockroachdb/pebble/v2"

	"github.com/firndb/firn"
	"github.com/firndb/firn/engine/internal/keys"
	"github.com/firndb/firn/engine/internal/lookup"
	"github.com/firndb/firn/engine/internal/pebbledb"
	"github.com/firndb/firn/engine/internal/removal"
	"github.com/firndb/firn/engine/record"
)

// Rewrite is the change that moves replacements into one sealed layer. Making it again changes
// nothing, so it may be interrupted at any time.
type Rewrite struct {
	Keys [][]byte // the x keys that it has moved

	LostIDs bool // it takes hashes out of the layer's table of ids

	// For the index of tags: every version that the events have had, and the one that stays.
	Before, After []lookup.Event

	digests map[uint32]record.Digest // the new ones, by place
	growth  int64                    // of the records' bytes
	blank   map[uint32]bool          // places whose events have no correlation id and causation id left
}

// NewRewrite writes the change into a batch.
func NewRewrite(db *pebble.DB, b *pebble.Batch, layer *keys.Layer) (*Rewrite, error) {
	w := &Rewrite{digests: map[uint32]record.Digest{}, blank: map[uint32]bool{}}
	var newest []Replacement
	err := Each(db, layer.First, layer.Last, func(r Replacement) error {
		if n := len(newest); n > 0 && newest[n-1].Node.Position == r.Node.Position {
			newest = newest[:n-1]
		}
		newest, w.Keys = append(newest, r), append(w.Keys, r.Key())
		w.Before = append(w.Before, lookup.Event{Stream: r.Stream, Node: r.Node, Stored: r.Record})
		return nil
	})
	for i := 0; i < len(newest) && err == nil; i++ {
		err = w.replace(db, b, layer, &newest[i])
	}
	if err != nil || len(w.digests) == 0 {
		return w, err
	}
	if err := removal.ReplaceDigests(db, b, layer, w.digests, w.growth); err != nil {
		return nil, err
	}
	if err := w.removeIDs(db, b, layer); err != nil {
		return nil, err
	}
	total, err := Growth(db)
	if err != nil {
		return nil, err
	}
	return w, b.Set(keys.Meta(keys.MetaResized), keys.AppendNumber(nil, total+uint64(w.growth)), nil)
}

// Growth returns how many bytes the records have gained by this node's rewrites, modulo 2⁶⁴.
// The store's total is replicated, and so does not know of them.
func Growth(db pebble.Reader) (uint64, error) {
	key := keys.Meta(keys.MetaResized)
	value, err := pebbledb.Get(db, key)
	if err != nil || value == nil {
		return 0, err
	}
	return keys.ParseNumber(key, value)
}

func (w *Rewrite) replace(db *pebble.DB, b *pebble.Batch, layer *keys.Layer, r *Replacement) error {
	key := keys.AppendEventKey(nil, layer.Number, r.Stream, uint64(r.Node.Revision))
	stored, err := pebbledb.Get(db, key)
	if err != nil || stored == nil { // a scavenge has removed it
		return err
	}
	w.After = append(w.After, lookup.Event{Stream: r.Stream, Node: r.Node, Stored: r.Record})
	if bytes.Equal(stored, r.Record) {
		return nil
	}
	n, _, err := record.ParseNode(r.Stream, stored)
	if err != nil {
		return err
	}
	if n.Position != r.Node.Position {
		return firn.Errorf(firn.ErrDamaged, "the replacement for position %d belongs to the event at position %d; restore this node from another replica or a backup", r.Node.Position, n.Position)
	}
	d, err := record.PeekDraft(r.Record)
	if err != nil {
		return err
	}
	place := uint32(n.Position - layer.First)
	w.Before = append(w.Before, lookup.Event{Stream: r.Stream, Node: n, Stored: stored})
	w.digests[place], w.blank[place] = r.Node.Digest, len(d.CorrelationID)+len(d.CausationID) == 0
	w.growth += int64(len(r.Record) - len(stored))
	return b.Set(key, r.Record, nil)
}

func (w *Rewrite) removeIDs(db *pebble.DB, b *pebble.Batch, layer *keys.Layer) error {
	traced := []keys.IDKind{keys.IDCorrelation, keys.IDCausation}
	return removal.DeleteIDs(db, b, layer, func(e keys.IDEntry) bool {
		lost := slices.Contains(traced, e.Kind()) && w.blank[e.Place()]
		w.LostIDs = w.LostIDs || lost
		return lost
	})
}
