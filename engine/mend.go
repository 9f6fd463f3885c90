package engine

import (
	"context"
	"crypto/sha256"
	"encoding/binary"
	"errors"
	"os"
	"slices"

	"github.com/cockroachdb/pebble/v2"
	"github.com/cockroachdb/pebble/v2/vfs"

	"github.com/firndb/firn"
	"github.com/firndb/firn/engine/internal/keys"
	"github.com/firndb/firn/engine/internal/layers"
	"github.com/firndb/firn/engine/internal/pebbledb"
	"github.com/firndb/firn/engine/record"
)

// Sealed layers are most of a store. Tables with their events contain nothing
// else, and every replica has the same events. The layer's digest proves
// whether events from another replica are correct. So if only such tables are
// damaged, the node fetches only their layers, not a copy of the whole store.

// DamagedLayers reads every block of every table from the disk, and returns the
// layers whose events are damaged. It returns ErrDamaged if anything else is
// damaged, which only an image can repair.
func (e *Engine) DamagedLayers(ctx context.Context) (layers []uint32, err error) {
	tables, open, err := e.tables()
	if err != nil {
		return nil, err
	}
	err = e.eachDamaged(ctx, e.data, pebbledb.FileNames(tables), nil, func(i int, damage error) error {
		from, to := layerOfEvents(tables[i].Smallest.UserKey), layerOfEvents(tables[i].Largest.UserKey)
		if from != to || from >= open || from < uint64(e.published.Load().Archive.Boundary) {
			return damage
		}
		if !slices.Contains(layers, uint32(from)) {
			layers = append(layers, uint32(from))
		}
		return nil
	})
	if err != nil {
		return nil, err
	}
	return layers, nil
}

// tables returns the tables in use, and the number of the open layer.
func (e *Engine) tables() (all []pebble.SSTableInfo, open uint64, err error) {
	if err := e.enter(); err != nil {
		return nil, 0, err
	}
	defer e.leave()
	all, err = pebbledb.Tables(e.db)
	return all, uint64(e.published.Load().Progress.Layer), err
}

// layerOfEvents returns the layer of an e key. For another key it returns a
// number that no layer has.
func layerOfEvents(key []byte) uint64 {
	if len(key) < 5 || key[0] != keys.PrefixEvent {
		return 1 << 32
	}
	return uint64(binary.BigEndian.Uint32(key[1:]))
}

// layerPageMax is the approximate maximum size of an answer, which must fit
// into a call.
const layerPageMax = 512 << 10

// Layer answers another replica that asks for the events of a sealed layer, one
// page at a time. Errors: ErrInvalid, ErrNotFound if the layer is not sealed
// here, ErrDamaged.
func (e *Engine) Layer(question []byte) (answer []byte, err error) {
	return e.layerPage(question, layerPageMax)
}

func (e *Engine) layerPage(question []byte, most int) (answer []byte, err error) {
	if err := e.enter(); err != nil {
		return nil, err
	}
	defer e.leave()
	open := e.published.Load().Progress.Layer
	if err := e.writer.SaveSealed(); err != nil {
		return nil, err
	}
	return layers.Page(e.store, open, question, most)
}

// Mend replaces the events of a sealed layer with those of another replica. ask
// sends a question to that replica's [Engine.Layer] and returns the answer. The
// events are written to a file at path, which must be on the store's disk. If
// they prove to be correct, they replace this store's events in one step. After
// an error, nothing has changed.
func (e *Engine) Mend(ctx context.Context, layer uint32, path string, ask func(question []byte) ([]byte, error)) error {
	m, err := e.beginMend(layer)
	if err == nil {
		err = m.write(ctx, path, ask)
	}
	if err == nil {
		err = m.finish(ctx, path)
	}
	if removing := e.fs.Remove(path); err == nil && !errors.Is(removing, os.ErrNotExist) {
		err = removing
	}
	return err
}

// mend is a layer whose events are replaced.
type mend struct {
	engine   *Engine
	layer    keys.Layer
	digest   [32]byte
	remnants map[string]*keys.Removed
	digests  []record.Digest // by place
	present  []bool          // by place
}

func (e *Engine) beginMend(layer uint32) (*mend, error) {
	if err := e.enter(); err != nil {
		return nil, err
	}
	defer e.leave()
	if err := e.writer.SaveSealed(); err != nil {
		return nil, err
	}
	e.rewriting.Lock() // a sweep changes the digest together with the remnants
	defer e.rewriting.Unlock()
	m := &mend{engine: e}
	var err error
	if m.layer, m.digest, err = e.readLayer(layer); err != nil {
		return nil, err
	}
	if m.remnants, err = m.removed(); err != nil {
		return nil, pebbledb.WrapDamage(err)
	}
	m.digests, m.present = make([]record.Digest, m.layer.Count()), make([]bool, m.layer.Count())
	for _, r := range m.remnants {
		for i := range r.Events {
			if err := m.place(r.Events[i].Position, r.Events[i].Digest); err != nil {
				return nil, err
			}
		}
	}
	return m, nil
}

// readLayer reads a sealed layer's l value.
func (e *Engine) readLayer(number uint32) (layer keys.Layer, digest [32]byte, err error) {
	key := keys.AppendLayerKey(nil, keys.PrefixLayer, number)
	value, err := pebbledb.Get(e.db, key)
	if err == nil {
		layer, digest, _, err = keys.ParseLayer(key, value)
	}
	return layer, digest, pebbledb.WrapDamage(err)
}

// removed returns, by stream, what is still known of the layer's events that
// were removed here.
func (m *mend) removed() (map[string]*keys.Removed, error) {
	left := make(map[string]*keys.Removed)
	return left, layers.EachRemoved(m.engine.db, m.layer.Number, func(stream string, r *keys.Removed) error {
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
func (m *mend) place(p firn.Position, digest record.Digest) error {
	at := uint64(p - m.layer.First)
	if at >= uint64(len(m.present)) || m.present[at] {
		return firn.Errorf(firn.ErrInvalid, "layer %d, of positions %d to %d, was sent with an event at position %d that is there already, or should not be", m.layer.Number, m.layer.First, m.layer.Last, p)
	}
	m.digests[at], m.present[at] = digest, true
	return nil
}

// write fetches the events and writes them to a table.
func (m *mend) write(ctx context.Context, path string, ask func(question []byte) ([]byte, error)) error {
	file, err := m.engine.fs.Create(path, vfs.WriteCategoryUnspecified)
	if err != nil {
		return err
	}
	w := pebbledb.NewTableWriter(m.engine.db, file)
	err = layers.Fetch(ctx, m.layer.Number, ask, func(key, stored []byte) error {
		if wanted, err := m.accept(key, stored); err != nil || !wanted {
			return err
		}
		return w.Set(key, stored)
	})
	if closing := w.Close(); err == nil {
		err = closing
	}
	return err
}

// accept checks a received event. Events that were removed here are not wanted.
func (m *mend) accept(key, stored []byte) (wanted bool, err error) {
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

// finish replaces the tables with the layer's events by the new one.
func (m *mend) finish(ctx context.Context, path string) error {
	if missing := slices.Index(m.present, false); missing >= 0 {
		return firn.Errorf(firn.ErrInvalid, "layer %d was sent without the event at position %d", m.layer.Number, m.layer.First+firn.Position(missing))
	}
	all := sha256.New()
	for i := range m.digests {
		all.Write(m.digests[i][:])
	}
	if [32]byte(all.Sum(nil)) != m.digest {
		return firn.Errorf(firn.ErrInvalid, "layer %d was sent with events that were never in it: their digest is %x, it should be %x", m.layer.Number, all.Sum(nil), m.digest)
	}
	e := m.engine
	if err := e.enter(); err != nil {
		return err
	}
	defer e.leave()
	e.rewriting.Lock()
	defer e.rewriting.Unlock()
	if m.layer.Number < e.dropped() {
		return firn.Errorf(firn.ErrBusy, "layer %d was archived while it was fetched", m.layer.Number)
	}
	gone := countRemoved(m.remnants)
	if left, err := m.removed(); err != nil {
		return pebbledb.WrapDamage(err)
	} else if countRemoved(left) != gone {
		return firn.Errorf(firn.ErrBusy, "events of layer %d were removed while it was written anew; try again", m.layer.Number)
	}
	if _, digest, err := e.readLayer(m.layer.Number); err != nil {
		return err
	} else if digest != m.digest {
		return firn.Errorf(firn.ErrBusy, "erased events of layer %d were rewritten while it was fetched; try again", m.layer.Number)
	}
	span := pebble.KeyRange{Start: keys.AppendLayerKey(nil, keys.PrefixEvent, m.layer.Number), End: keys.AppendLayerKey(nil, keys.PrefixEvent, m.layer.Number+1)}
	err := e.failure.Guard(func() error {
		if gone == len(m.present) {
			return e.db.Excise(ctx, span)
		}
		_, err := e.db.IngestAndExcise(ctx, []string{path}, nil, nil, span)
		return err
	})
	e.layers.Forget(m.layer.Number)
	return pebbledb.WrapDamage(err)
}
