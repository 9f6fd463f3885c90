package layers

import (
	"bytes"
	"context"
	"encoding/binary"

	"github.com/firndb/firn"
	"github.com/firndb/firn/engine/internal/keys"
	"github.com/firndb/firn/engine/internal/pebbledb"
	"github.com/firndb/firn/internal/encoding/codec"
)

// A replica asks another one for the events of a sealed layer in this format:
//
//	question  u32 layer | u32 bytes that the asker has of the first record | key of that record; none: from the beginning
//	answer    events in the order of their keys; none: there are no more. Of each
//	          uvarint length, key | uvarint length of the record, as much of it as fits
//
// Integers of fixed size are big-endian. Only the last record may be cut off.

// Page answers a question with about most bytes. db has the layers before open.
func Page(db pebbledb.Reader, open uint32, question []byte, most int) (answer []byte, err error) {
	if len(question) < 8 {
		return nil, firn.Errorf(firn.ErrInvalid, "malformed layer request of %d bytes", len(question))
	}
	layer, have, from := binary.BigEndian.Uint32(question), int(binary.BigEndian.Uint32(question[4:])), question[8:]
	lower := keys.AppendLayerKey(nil, keys.PrefixEvent, layer)
	if len(from) == 0 {
		from = lower
	}
	if !bytes.HasPrefix(from, lower) {
		return nil, firn.Errorf(firn.ErrInvalid, "a request for layer %d continues at the invalid key %q", layer, from)
	}
	if layer >= open {
		return nil, firn.Errorf(firn.ErrNotFound, "layer %d is not sealed on this node, which is at layer %d", layer, open)
	}
	it, err := pebbledb.LayerIter(db, keys.PrefixEvent, layer)
	if err != nil {
		return nil, pebbledb.WrapDamage(err)
	}
	defer it.Close()
	for ok := it.SeekGE(from); ok; ok = it.Next() {
		stored, err := it.ValueAndErr()
		if err != nil {
			return nil, pebbledb.WrapDamage(err)
		}
		next := binary.AppendUvarint(codec.AppendBytes(answer, it.Key()), uint64(len(stored)))
		if bytes.Equal(it.Key(), from) {
			stored = stored[min(have, len(stored)):]
		}
		room := most - len(next)
		if room <= 0 {
			break
		}
		answer = append(next, stored[:min(len(stored), room)]...)
		if len(stored) > room {
			break
		}
	}
	return answer, pebbledb.WrapDamage(it.Error())
}

// Fetch asks for a layer's events, page after page, and calls visit for
// each. The arguments of visit are valid until it returns.
func Fetch(ctx context.Context, layer uint32, ask func(question []byte) ([]byte, error), visit func(key, stored []byte) error) error {
	var from, stored []byte // the key to continue with, and the part of its record that has arrived
	for {
		if err := ctx.Err(); err != nil {
			return err
		}
		question := binary.BigEndian.AppendUint32(binary.BigEndian.AppendUint32(nil, layer), uint32(len(stored)))
		page, err := ask(append(question, from...))
		if err != nil || len(page) == 0 {
			return err
		}
		for r := (codec.Reader{Rest: page}); len(r.Rest) > 0; {
			key, size := r.Bytes(), r.Uvarint()
			left := int(min(size, keys.LayerBytesMax)) - len(stored)
			more := r.Take(min(max(left, 0), len(r.Rest)))
			if len(more) == 0 || size > keys.LayerBytesMax || len(stored) > 0 && !bytes.Equal(key, from) {
				return firn.Errorf(firn.ErrInvalid, "layer %d was sent in a page of %d bytes that cannot be read", layer, len(page))
			}
			stored = append(stored, more...)
			if from = append(from[:0], key...); len(stored) < int(size) {
				break
			}
			if err := visit(key, stored); err != nil {
				return err
			}
			from, stored = append(from, 0), stored[:0]
		}
	}
}
