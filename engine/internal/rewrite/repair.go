package rewrite

import (
	"context"
	"slices"

	"github.com/firndb/firn"
	"github.com/firndb/firn/engine/internal/keys"
	"github.com/firndb/firn/engine/internal/layers"
	"github.com/firndb/firn/engine/internal/pebbledb"
	"github.com/firndb/firn/engine/record"
)

// Repair replaces the events of a sealed layer with those of another replica, if they match its digest.
// Package engine exports it as Mend.
func (rw *Rewriter) Repair(ctx context.Context, layer uint32, path string, ask func(question []byte) ([]byte, error)) error {
	m := new(repair)
	if err := rw.withChangeLock(func() error { return m.begin(rw.DB, layer) }); err != nil {
		return err
	}
	fill := func(table pebbledb.TableWriter) error { return m.fetch(ctx, table, ask) }
	return rw.replaceEvents(ctx, &m.layer, path, fill, m.checkUnchanged)
}

// repair is a layer whose events are replaced.
type repair struct {
	layer    keys.Layer
	digest   layerDigest
	remnants map[string]*keys.Removed
	digests  []record.Digest // by place
	present  []bool          // by place
}

// begin notes the layer's digest and remnants. A sweep changes these together.
func (m *repair) begin(db pebbledb.Reader, layer uint32) (err error) {
	if m.layer, m.digest, _, err = readDigest(db, layer); err != nil {
		return err
	}
	if m.remnants, err = m.removed(db); err != nil {
		return err
	}
	m.digests, m.present = make([]record.Digest, m.layer.Count()), make([]bool, m.layer.Count())
	for _, r := range m.remnants {
		for _, e := range r.Events {
			if err := m.place(e.Position, e.Digest); err != nil {
				return err
			}
		}
	}
	return nil
}

// removed returns, by stream, what is still known of the layer's events that
// were removed here.
func (m *repair) removed(db pebbledb.Reader) (map[string]*keys.Removed, error) {
	left := make(map[string]*keys.Removed)
	return left, layers.EachRemoved(db, m.layer.Number, func(stream string, r *keys.Removed) error {
		left[stream] = r
		return nil
	})
}

func countRemoved(left map[string]*keys.Removed) (events int) {
	for _, r := range left {
		events += len(r.Events)
	}
	return events
}

// place notes that the event at a position exists.
func (m *repair) place(p firn.Position, digest record.Digest) error {
	at := uint64(p - m.layer.First)
	if at >= uint64(len(m.present)) || m.present[at] {
		return firn.Errorf(firn.ErrInvalid, "layer %d, of positions %d to %d, was sent with an event at position %d that is there already, or should not be", m.layer.Number, m.layer.First, m.layer.Last, p)
	}
	m.digests[at], m.present[at] = digest, true
	return nil
}

// fetch writes the other replica's events to a table, and checks that they are the layer's.
func (m *repair) fetch(ctx context.Context, table pebbledb.TableWriter, ask func(question []byte) ([]byte, error)) error {
	err := layers.Fetch(ctx, m.layer.Number, ask, func(key, stored []byte) error {
		if wanted, err := m.accept(key, stored); err != nil || !wanted {
			return err
		}
		return table.Set(key, stored)
	})
	if err != nil {
		return err
	}
	if missing := slices.Index(m.present, false); missing >= 0 {
		return firn.Errorf(firn.ErrInvalid, "layer %d was sent without the event at position %d", m.layer.Number, m.layer.First+firn.Position(missing))
	}
	if got := digestOf(m.digests); got != m.digest {
		return firn.Errorf(firn.ErrInvalid, "layer %d was sent with events that were never in it: their digest is %x, it should be %x", m.layer.Number, got, m.digest)
	}
	return nil
}

// accept checks a received event. Events that were removed here are not wanted.
func (m *repair) accept(key, stored []byte) (wanted bool, err error) {
	layer, name, revision, ok := keys.ParseEventKey(key)
	if !ok || layer != m.layer.Number {
		return false, firn.Errorf(firn.ErrInvalid, "layer %d was sent with the key %q", m.layer.Number, key)
	}
	n, draft, err := record.ParseNode(name, stored)
	if err == nil && (uint64(n.Revision) != revision || record.DigestOf(draft) != n.Digest) {
		err = firn.Errorf(firn.ErrInvalid, "layer %d was sent with a record under %s@%d that is not that event's", m.layer.Number, name, revision)
	}
	if err != nil || m.remnants[string(name)].Has(revision) {
		return false, err
	}
	return true, m.place(n.Position, n.Digest)
}

// checkUnchanged refuses the repair if the layer has changed since begin.
func (m *repair) checkUnchanged(c *change) error {
	c.idIndex = keepIDIndex // ids and digest stay
	if c.reader.IsCold(m.layer.Number) {
		return firn.Errorf(firn.ErrBusy, "layer %d was archived while it was fetched", m.layer.Number)
	}
	remnants, err := m.removed(c.db)
	if err != nil {
		return err
	}
	if countRemoved(remnants) != countRemoved(m.remnants) {
		return firn.Errorf(firn.ErrBusy, "events of layer %d were removed while it was fetched; try again", m.layer.Number)
	}
	_, digest, _, err := readDigest(c.db, m.layer.Number)
	if err != nil {
		return err
	}
	if digest != m.digest {
		return firn.Errorf(firn.ErrBusy, "erased events of layer %d were rewritten while it was fetched; try again", m.layer.Number)
	}
	return nil
}
