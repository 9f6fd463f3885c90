package engine

import (
	"context"
	"slices"

	"github.com/firndb/firn"
	"github.com/firndb/firn/engine/internal/keys"
	"github.com/firndb/firn/engine/internal/lookup"
	"github.com/firndb/firn/engine/record"
)

// TypesCursor is a place in the list of each layer's types. The zero value is the start.
type TypesCursor struct {
	layer uint32
	types int // that were listed of that layer
}

// LayerTypes is a part of that list.
type LayerTypes struct {
	Types     []string // as stored; the caller must not change them
	IsPartial bool     // visible events have others too, which only the bucket could name
	Next      TypesCursor
}

// TypesEnd returns the end of the list. It moves only when a layer is sealed, or gets a type that it lacked.
func (s Sight) TypesEnd() TypesCursor {
	return TypesCursor{s.state.Tail.Layer, len(s.state.Tail.Types)}
}

// NextTypes returns the types of one layer, from a cursor before [Sight.TypesEnd]. They may include some
// that no visible event has.
func (s Sight) NextTypes(ctx context.Context, from TypesCursor) (LayerTypes, error) {
	if tail := s.state.Tail; from.layer == tail.Layer {
		return LayerTypes{Types: tail.Types[from.types:], Next: s.TypesEnd()}, nil
	}
	layer, found := &s.state.Sealed[from.layer], LayerTypes{Next: TypesCursor{layer: from.layer + 1}}
	var sum keys.Summary
	err := s.withReader(func(l *lookup.Reader) (err error) {
		if v := l.InMemory(layer.Number); v != nil {
			sum.Types.List = v.Types
		} else {
			sum, err = readSummary(l, layer)
		}
		return err
	})
	if err != nil || !sum.Types.More || layer.Last <= s.state.ArchivedThrough() {
		found.Types, found.IsPartial = sum.Types.List, sum.Types.More
		return found, err
	}
	for count, err := range s.Count(ctx, CountQuery{From: layer.First, To: layer.Last, ByType: true}) {
		if err != nil {
			return LayerTypes{}, err
		}
		found.Types = append(found.Types, count.Type)
	}
	return found, nil
}

// LacksTypesAfter reports whether no event after a position has one of some stored types, in the wanted
// streams. It looks only at the open layer, which is in memory, and returns false if that is not enough.
func (s Sight) LacksTypesAfter(after firn.Position, types []string, wanted func(stream string) bool) bool {
	tail := s.state.Tail
	if after+1 < tail.First {
		return false
	}
	hashes := make([]uint64, 0, 8)
	for _, typ := range types {
		hashes = append(hashes, keys.HashType([]byte(typ)))
	}
	for place := int(after + 1 - tail.First); place < len(tail.Records); place++ {
		r, hash := &tail.Records[place], tail.Untagged[place]
		if hasOtherType := hash != 0 && !slices.Contains(hashes, hash); hasOtherType || !wanted(tail.Streams[r.Stream]) {
			continue
		}
		_, draft, err := record.ParseNode(tail.Streams[r.Stream], tail.BytesOf(r))
		if err != nil {
			return false
		}
		if d, err := record.ParseDraft(draft); err != nil || slices.Contains(hashes, keys.HashType(d.Type)) {
			return false
		}
	}
	return true
}
