package erased

import (
	"bytes"
	"encoding/binary"
	"strings"

	"github.com/firndb/firn"
	"github.com/firndb/firn/engine/internal/keys"
	"github.com/firndb/firn/engine/internal/pebbledb"
	"github.com/firndb/firn/engine/record"
	"github.com/firndb/firn/internal/encoding/codec"
)

// Replacement is an x key with its value. An event that is erased again gets another key, so
// a node that removes the keys that it has moved cannot remove a newer one.
//
//	key    x | position of the event u64 | position of the step that has erased it u64
//	value  version 1 | stream, uvarint length and bytes | the whole record
type Replacement struct {
	Stream string
	Node   record.Node
	Record []byte
	Step   firn.Position
}

const keyBytes = 1 + 8 + 8

func appendPrefix(dst []byte, event firn.Position) []byte {
	return binary.BigEndian.AppendUint64(append(dst, keys.PrefixErased), uint64(event))
}

// Key returns the x key.
func (r *Replacement) Key() []byte {
	return binary.BigEndian.AppendUint64(appendPrefix(nil, r.Node.Position), uint64(r.Step))
}

// ParseKey returns the positions in a key that [Replacement.Key] has made.
func ParseKey(key []byte) (event, step firn.Position) {
	return firn.Position(binary.BigEndian.Uint64(key[1:])), firn.Position(binary.BigEndian.Uint64(key[9:]))
}

// Value returns the value of the x key.
func (r *Replacement) Value() []byte {
	return append(codec.AppendBytes([]byte{keys.ValueVersion}, r.Stream), r.Record...)
}

// New checks a record, and returns it as a replacement.
func New(stream string, stored []byte, step firn.Position) (Replacement, error) {
	n, client, err := record.ParseNode(stream, stored)
	if err != nil {
		return Replacement{}, err
	}
	d, err := record.ParseDraft(client)
	protected := firn.IsSystem(stream) && stream != firn.SchedulesStream
	if _, isLife := OwnerOf(stream); isLife {
		protected = string(d.Type) != firn.TypeMetadata
	}
	if err == nil && (!d.Erased || n.Digest != record.DigestOf(client) || n.Position == 0 || protected) {
		err = firn.Errorf(firn.ErrInvalid, "the record for position %d of stream %.64q is not that of an erased event", n.Position, stream)
	}
	return Replacement{Stream: stream, Node: n, Record: stored, Step: step}, err
}

// OwnerOf returns the user's stream whose life a system stream records, if it does.
func OwnerOf(system string) (stream string, ok bool) {
	stream, ok = strings.CutPrefix(system, firn.LifeStream(""))
	return stream, ok && stream != "" && !firn.IsSystem(stream)
}

// Parse parses an x key and its value, and copies what it keeps.
func Parse(key, value []byte) (Replacement, error) {
	v := keys.ReadValue(value)
	stream := v.Bytes()
	if len(key) != keyBytes || v.Failed != "" {
		return Replacement{}, keys.DamagedValue(key, value)
	}
	r, err := New(string(stream), bytes.Clone(v.Rest), firn.Position(binary.BigEndian.Uint64(key[9:])))
	if err != nil || !bytes.Equal(r.Key(), key) {
		return Replacement{}, keys.DamagedValue(key, value)
	}
	return r, nil
}

func parseAt(it pebbledb.Iterator) (Replacement, error) {
	value, err := it.ValueAndErr()
	if err != nil {
		return Replacement{}, err
	}
	return Parse(it.Key(), value)
}

// Each visits the replacements of the events from first to last, in order of position. Of
// one event the oldest comes first.
func Each(db pebbledb.Reader, first, last firn.Position, visit func(Replacement) error) error {
	it, err := db.NewIter(&pebbledb.IterOptions{LowerBound: appendPrefix(nil, first), UpperBound: appendPrefix(nil, last+1)})
	if err != nil {
		return err
	}
	defer it.Close()
	for ok := it.First(); ok; ok = it.Next() {
		r, err := parseAt(it)
		if err == nil {
			err = visit(r)
		}
		if err != nil {
			return err
		}
	}
	return it.Error()
}

// Cut removes the replacements of the events after a position. Earlier events stay erased. The
// positions after the cut are used again, so their replacements get steps up to it, in the
// same order. Otherwise they would win over those of a later erasure.
func Cut(db pebbledb.Reader, b pebbledb.Batch, to firn.Position) error {
	var versions []Replacement // of one event
	renumber := func() (err error) {
		for i := 0; i < len(versions) && err == nil; i++ {
			r, newer := &versions[i], firn.Position(len(versions)-1-i)
			r.Step = min(r.Step, to-min(to, newer))
			err = b.Set(r.Key(), r.Value())
		}
		versions = versions[:0]
		return err
	}
	if err := b.DeleteRange([]byte{keys.PrefixErased}, []byte{keys.PrefixErased + 1}); err != nil {
		return err
	}
	err := Each(db, 1, to, func(r Replacement) (err error) {
		if len(versions) > 0 && versions[0].Node.Position != r.Node.Position {
			err = renumber()
		}
		versions = append(versions, r)
		return err
	})
	if err != nil {
		return err
	}
	return renumber()
}

// Growth returns how many bytes the records have gained by this node's rewrites, modulo 2⁶⁴.
// The store's total is replicated, and so does not know of them.
func Growth(db pebbledb.Reader) (uint64, error) {
	key := keys.Meta(keys.MetaResized)
	value, err := pebbledb.Get(db, key)
	if err != nil || value == nil {
		return 0, err
	}
	return keys.ParseNumber(key, value)
}
