package tagindex

import (
	"bytes"
	"slices"

	"github.com/firndb/firn/engine/internal/keys"
	"github.com/firndb/firn/engine/internal/pebbledb"
)

func (x *Index) commit(b pebbledb.Batch) error {
	if err := x.addFences(b); err != nil {
		return err
	}
	return x.submit(b)
}

// addFences completes a batch of the index.
//
// Its keys have hashes of tags, and Pebble's manifest keeps the first and the last key of tables
// that are long gone. So the batch gets fences: deletions of keys that never exist, around its
// keys and around each key that it deletes. They are at the bounds of present tables, so they
// tell nothing new, and make no compaction larger.
func (x *Index) addFences(b pebbledb.Batch) error {
	exposed, err := exposedKeys(b)
	if err != nil {
		return err
	}
	tables, err := x.db.Tables(pebbledb.TableQuery{})
	if err != nil {
		return err
	}
	fences := [][]byte{{keys.PrefixTerm}, append([]byte{keys.PrefixTerm}, bytes.Repeat([]byte{0xff}, 32)...)}
	keyBytes := len(keys.AppendTermKey(nil, keys.Term{}, 0)) // a fence has another length
	for _, t := range tables {
		for _, bound := range [][]byte{t.Smallest, t.Largest} {
			if len(bound) == keyBytes && bound[0] == keys.PrefixTerm {
				fences = append(fences, append(bytes.Clone(bound), 0))
			}
		}
	}
	slices.SortFunc(fences, bytes.Compare)
	needed := make([]bool, len(fences))
	for _, key := range exposed {
		i, _ := slices.BinarySearchFunc(fences, key, bytes.Compare)
		needed[i-1], needed[i] = true, true
	}
	for i, fence := range fences {
		if !needed[i] {
			continue
		}
		if err := b.Delete(fence); err != nil {
			return err
		}
	}
	return nil
}

// exposedKeys returns the first and the last t key of a batch, and those that it deletes.
func exposedKeys(b pebbledb.Batch) (exposed [][]byte, err error) {
	var first, last []byte
	err = b.Each(func(op pebbledb.Op, key []byte) {
		if key[0] != keys.PrefixTerm || op == pebbledb.OpDeleteRange {
			return
		}
		if op == pebbledb.OpDelete {
			exposed = append(exposed, key)
		}
		if first == nil || bytes.Compare(key, first) < 0 {
			first = key
		}
		if bytes.Compare(key, last) > 0 {
			last = key
		}
	})
	if first == nil {
		return nil, err
	}
	return append(exposed, first, last), err
}
