package tagindex

import (
	"github.com/firndb/firn"
	"github.com/firndb/firn/engine/internal/keys"
	"github.com/firndb/firn/engine/internal/lookup"
	"github.com/firndb/firn/engine/internal/pebbledb"
)

// EachType visits positions of one sealed layer with the place of their type in the layer's summary.
// That needs no event to confirm it, if the summary has all types and their hashes differ. If not, or
// if the layer is not indexed yet, it visits nothing. It may leave out scavenged events.
func (x *Index) EachType(types *keys.Names, within lookup.Positions, visit func(p firn.Position, typ int)) error {
	places := make(map[uint64]int, len(types.List))
	for i, typ := range types.List {
		places[keys.HashType([]byte(typ))] = i
	}
	if types.More || len(places) < len(types.List) || x.Through() < within.To {
		return nil
	}
	it, err := pebbledb.PrefixIter(x.db, keys.PrefixTerm)
	if err != nil {
		return err
	}
	defer it.Close()
	var block []keys.Posting
	for hash, typ := range places {
		for ok := it.SeekPrefixGE(keys.AppendTermKey(nil, keys.Term{Hash: hash}, within.From)); ok; ok = it.Next() {
			if block, err = appendBlock(block[:0], it); err != nil {
				return err
			}
			for i := range block {
				if p := block[i].Position; within.Has(p) {
					visit(p, typ)
				}
			}
			if _, last, _ := keys.ParseTermKey(it.Key()); last >= within.To {
				break
			}
		}
		if err := it.Error(); err != nil {
			return err
		}
	}
	return nil
}
