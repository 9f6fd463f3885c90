package engine

import (
	"context"
	"encoding/binary"
	"slices"

	"github.com/firndb/firn/engine/internal/keys"
	"github.com/firndb/firn/engine/internal/layers"
	"github.com/firndb/firn/engine/internal/pebbledb"
	"github.com/firndb/firn/engine/internal/verify"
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
	files := verify.Files{Store: e.store.Local, Dir: e.store.DataDir}
	err = files.EachDamaged(ctx, pebbledb.FileNames(tables), func(i int, damage error) error {
		from, to := layerOfEvents(tables[i].Smallest), layerOfEvents(tables[i].Largest)
		if from != to || from >= open || from < uint64(e.store.State().Archive.Boundary) {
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
func (e *Engine) tables() (all []pebbledb.Table, open uint64, err error) {
	if err := e.store.Enter(); err != nil {
		return nil, 0, err
	}
	defer e.store.Leave()
	all, err = e.store.DB.Tables(pebbledb.TableQuery{})
	return all, uint64(e.store.State().Progress.Layer), err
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
	if err := e.store.Enter(); err != nil {
		return nil, err
	}
	defer e.store.Leave()
	open := e.store.State().Progress.Layer
	if err := e.store.Writer.SaveSealed(); err != nil {
		return nil, err
	}
	return layers.Page(e.store.Archive, open, question, most)
}

// Mend replaces the events of a sealed layer with those of another replica. ask
// sends a question to that replica's [Engine.Layer] and returns the answer. The
// events are written to a file at path, which must be on the store's disk. If
// they prove to be correct, they replace this store's events in one step. After
// an error, nothing has changed.
func (e *Engine) Mend(ctx context.Context, layer uint32, path string, ask func(question []byte) ([]byte, error)) error {
	return e.rewriter.Repair(ctx, layer, path, ask)
}
