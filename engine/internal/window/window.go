package window

import (
	"errors"
	"math/bits"
	"runtime"
	"sync"

	"github.com/firndb/firn"
	"github.com/firndb/firn/engine/internal/keys"
	"github.com/firndb/firn/engine/internal/pebbledb"
)

// Window finds the events at the last positions by the hash of stream and id.
// To need only about 16 bytes for each event, it stores 32 bits of the hash and
// the position. So the caller must compare the result with the record itself.
//
// The positions are divided into generations, each a quarter of the window. A
// generation is dropped only when all of it is outside the window, so find may
// also return events just outside. Callers must ignore those by their position,
// because otherwise results would depend on when a node was started.
type Window struct {
	positions   uint64
	size        uint64 // number of positions in a generation
	generations []*generation
}

type generation struct {
	number uint64 // its first position is number*size
	slots  []uint64
	count  int
}

// windowGenerations is the number of generations in a window.
const windowGenerations = 4

// New returns an empty window over a number of positions.
func New(positions uint64) *Window {
	return &Window{positions: positions, size: max(1, (positions+windowGenerations-1)/windowGenerations)}
}

// Add notes that the event with this hash is at p. Positions must grow from
// generation to generation, but may come in any order within one.
func (w *Window) Add(hash uint64, p firn.Position) {
	w.of(p, 1).add(hash>>32, uint64(p)%w.size+1)
}

// reserve allocates memory for the events between two positions, which will be
// added next. A starting node adds millions, and would otherwise move each of
// them whenever its table grows.
func (w *Window) reserve(from, to firn.Position) {
	for ; from <= to; from = firn.Position((uint64(from)/w.size + 1) * w.size) {
		w.of(from, int(min(uint64(to-from)+1, w.size-uint64(from)%w.size)))
	}
}

// of returns the generation of a position. If it does not exist, of creates it
// with space for a number of events.
func (w *Window) of(p firn.Position, events int) *generation {
	number := uint64(p) / w.size
	for i := len(w.generations) - 1; i >= 0; i-- {
		if w.generations[i].number == number {
			return w.generations[i]
		}
	}
	slots := 64
	for slots*3 < events*4 {
		slots *= 2
	}
	g := &generation{number: number, slots: make([]uint64, slots)}
	w.generations = append(w.generations, g)
	return g
}

// Drop removes the generations without a position above p.
func (w *Window) Drop(p firn.Position) {
	kept := w.generations[:0]
	for _, g := range w.generations {
		if (g.number+1)*w.size > uint64(p) {
			kept = append(kept, g)
		}
	}
	clear(w.generations[len(kept):])
	w.generations = kept
}

// Find calls visit with each position whose event may have the hash, until
// visit returns false.
func (w *Window) Find(hash uint64, visit func(firn.Position) bool) {
	for i := len(w.generations) - 1; i >= 0; i-- {
		g := w.generations[i]
		mask := uint64(len(g.slots) - 1)
		for at := g.start(hash >> 32); g.slots[at] != 0; at = (at + 1) & mask {
			if g.slots[at]>>32 == hash>>32 && !visit(firn.Position(g.number*w.size+g.slots[at]&(1<<32-1)-1)) {
				return
			}
		}
	}
}

// Prefetch loads the slots of some hashes into the processor's cache. Each is a cache miss,
// and in this loop the misses overlap.
func (w *Window) Prefetch(hashes []uint64) {
	var sum uint64
	for _, g := range w.generations {
		for _, hash := range hashes {
			sum += g.slots[g.start(hash>>32)]
		}
	}
	runtime.KeepAlive(sum)
}

// start returns the first slot for a fingerprint. The highest bits select it,
// so that the table can grow without the full hashes.
func (g *generation) start(print uint64) uint64 {
	return print >> (32 - min(32, bits.Len(uint(len(g.slots)-1))))
}

func (g *generation) add(print, offset uint64) {
	if g.count*4 >= len(g.slots)*3 {
		old := g.slots
		g.slots, g.count = make([]uint64, 2*len(old)), 0
		for _, slot := range old {
			if slot != 0 {
				g.put(slot)
			}
		}
	}
	g.put(print<<32 | offset)
}

func (g *generation) put(slot uint64) {
	mask := uint64(len(g.slots) - 1)
	at := g.start(slot >> 32)
	for g.slots[at] != 0 {
		at = (at + 1) & mask
	}
	g.slots[at] = slot
	g.count++
}

// Fill adds the events of sealed layers that the window covers. A start
// spends most of its time here, with random access to tables of megabytes. So
// each generation is filled by its own goroutine. There are at most five.
func (w *Window) Fill(db pebbledb.Reader, failure *pebbledb.Failure, sealed []keys.Layer, head firn.Position) error {
	reached := sealed
	for len(reached) > 0 && uint64(reached[0].Last)+w.positions <= uint64(head) {
		reached = reached[1:]
	}
	if len(reached) == 0 {
		return nil
	}
	w.reserve(reached[0].First, head)
	faults := make([]error, len(w.generations))
	var filling sync.WaitGroup
	for i, g := range w.generations {
		from := max(1, firn.Position(g.number*w.size))
		to := firn.Position((g.number+1)*w.size - 1)
		filling.Go(func() {
			faults[i] = failure.Guard(func() error { // as for the goroutine that opens the store
				for j := range reached {
					if s := &reached[j]; s.First <= to && s.Last >= from {
						if err := w.load(db, s, from, to); err != nil {
							return err
						}
					}
				}
				return nil
			})
		})
	}
	filling.Wait()
	return errors.Join(faults...)
}

// load adds a sealed layer's events between two positions, both included,
// to the window.
func (w *Window) load(db pebbledb.Reader, s *keys.Layer, from, to firn.Position) error {
	it, err := pebbledb.LayerIter(db, keys.PrefixIDs, s.Number)
	if err != nil {
		return err
	}
	defer it.Close()
	var entries []keys.IDEntry
	found := 0
	for it.First(); it.Valid(); it.Next() {
		value, err := it.ValueAndErr()
		if err != nil {
			return err
		}
		if entries, err = keys.ParseIDs(entries[:0], it.Key(), value); err != nil {
			return err
		}
		for _, entry := range entries {
			if entry.Kind() != keys.IDInStream {
				continue
			}
			found++
			if p := s.First + firn.Position(entry.Place()); from <= p && p <= to {
				w.Add(entry.Hash, p)
			}
		}
	}
	if err := it.Error(); err != nil {
		return err
	}
	if found != s.Count() {
		return firn.Errorf(firn.ErrDamaged, "layer %d has %d events, its table of ids %d; restore this node from another replica or a backup", s.Number, s.Count(), found)
	}
	return nil
}
