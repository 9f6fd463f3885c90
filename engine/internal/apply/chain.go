package apply

import (
	"encoding/binary"

	"github.com/firndb/firn/engine/internal/keys"
	"github.com/firndb/firn/internal/encoding/codec"
)

// The hash chain covers the bytes of each entry and everything that the entry
// has written. So two replicas with the same chain at an index hold the same
// store:
//
//	chain(i) = xxhash64(chain before, 8 bytes · index, 8 bytes · the entry's bytes · its writes)
//
// A write is 0x01, uvarint length and bytes of the key, uvarint length and
// bytes of the value. A removal is 0x00, uvarint length and bytes of the key.
// They come in the order of writing. This is also the format of Pebble's batch.
// An event counts as a write of its e key, although it is not in the batch.
// m|applied and m|chain are not covered, because they contain the chain.
//
// The store keeps the chain at every 256th index, the newest 4,096 of them, so
// that replicas can compare it. A salted scavenge removes them: with two of them, and
// the other entries between them, a guess of a purged event could be tested.
const (
	chainEvery = 256
	chainKept  = 4096
)

// beginChain begins the hash of an entry.
func (a *Applier) beginChain(x *Entry) {
	var head [16]byte
	binary.BigEndian.PutUint64(head[:], a.progress.Chain)
	binary.BigEndian.PutUint64(head[8:], x.Index)
	a.sum.Reset()
	a.sum.Write(head[:])
	a.sum.Write(x.Data)
	a.hashed = a.batch.Len()
}

// hashBatch adds the batch's new writes to the hash.
func (a *Applier) hashBatch() {
	if end := a.batch.Len(); end > a.hashed {
		a.sum.Write(a.batch.Repr()[a.hashed:end])
		a.hashed = end
	}
}

// hashEvent adds the write of an event to the hash.
func (a *Applier) hashEvent(key, stored []byte) {
	a.hashBatch()
	a.hashBuf = codec.AppendBytes(append(a.hashBuf[:0], 0x01), key)
	a.hashBuf = binary.AppendUvarint(a.hashBuf, uint64(len(stored)))
	a.sum.Write(a.hashBuf)
	a.sum.Write(stored)
}

// extendChain ends the hash of an entry, and sets the applied index to it.
func (a *Applier) extendChain(x *Entry) error {
	if a.progress.Index > 0 {
		if err := a.keepChain(a.progress.Index+1, x.Index-1); err != nil {
			return err
		}
	}
	if a.salted {
		a.salted = false
		if err := a.batch.DeleteRange(keys.Chain(0), keys.Chain(x.Index)); err != nil {
			return err
		}
	}
	a.hashBatch() // before keepChain below adds keys that are not covered
	a.progress.Chain = a.sum.Sum64()
	a.progress.Index, a.progress.Term = x.Index, x.Term
	return a.keepChain(x.Index, x.Index)
}

// keepChain stores the current chain for all multiples of 256 between two
// indexes, both included, and removes as many old ones.
func (a *Applier) keepChain(from, to uint64) error {
	from = (from + chainEvery - 1) / chainEvery * chainEvery
	if to > chainEvery*chainKept {
		from = max(from, (to/chainEvery-chainKept+1)*chainEvery)
	}
	for index := from; index <= to; index += chainEvery {
		a.value = keys.AppendChain(a.value[:0], a.progress.Chain)
		if err := a.set(keys.Chain(index), a.value); err != nil {
			return err
		}
		if index > chainEvery*chainKept {
			if err := a.batch.Delete(keys.Chain(index - chainEvery*chainKept)); err != nil {
				return err
			}
		}
	}
	return nil
}
