package engine

import (
	"context"

	"github.com/firndb/firn/engine/internal/keys"
	"github.com/firndb/firn/engine/internal/lookup"
)

// TypesCursor is a place in the list of each layer's types. The zero value is the start.
type TypesCursor struct {
	layer uint32
	types int // that were listed of that layer
}

// TypesEnd returns the end of the list. It moves only when a layer is sealed, or gets a type that it lacked.
func (s Sight) TypesEnd() TypesCursor {
	return TypesCursor{s.state.Tail.Layer, len(s.state.Tail.Types)}
}

// NextTypes returns the types of one layer, from a cursor before [Sight.TypesEnd]. They include the stored
// type of every visible event, and may include others. The caller must not change them.
func (s Sight) NextTypes(ctx context.Context, from TypesCursor) (types []string, next TypesCursor, err error) {
	if tail := s.state.Tail; from.layer == tail.Layer {
		return tail.Types[from.types:], s.TypesEnd(), nil
	}
	layer, next := &s.state.Sealed[from.layer], TypesCursor{layer: from.layer + 1}
	var sum keys.Summary
	err = s.withReader(func(l *lookup.Reader) (err error) {
		if v := l.InMemory(layer.Number); v != nil {
			sum.Types.List = v.Types
		} else {
			sum, err = readSummary(l, layer)
		}
		return err
	})
	if err != nil || !sum.Types.More {
		return sum.Types.List, next, err
	}
	for count, err := range s.Count(ctx, CountQuery{From: layer.First, To: layer.Last, ByType: true}) {
		if err != nil {
			return nil, from, err
		}
		types = append(types, count.Type)
	}
	return types, next, nil
}
