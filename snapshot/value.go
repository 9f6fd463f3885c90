package snapshot

import (
	"context"

	"github.com/firndb/firn"
	"github.com/firndb/firn/internal/jq"
)

// ApplyValue applies an event, and returns the state after it as the input of a jq
// expression. The next call changes that value in place, so its cost depends on the event,
// not on the size of the state. All later events must be applied with it too.
func (s *treeState) ApplyValue(ctx context.Context, e *firn.Event) (_ any, err error) {
	if err := s.Apply(ctx, e); err != nil {
		return nil, err
	}
	if s.value == nil { // the first call, or the state was null
		s.value, err = jq.Decode(s.tree.Bytes())
		return s.value, err
	}
	if s.fold.rule(e).text == ignore || len(e.Data) == 0 {
		return s.value, nil
	}
	patch, err := jq.Decode(e.Data)
	if err != nil {
		return nil, err
	}
	s.value = mergeInPlace(s.value, patch)
	return s.value, nil
}

// mergeInPlace is like jq.MergePatch, for a value that shares no object with another.
func mergeInPlace(v, patch any) any {
	from, ok := patch.(map[string]any)
	if !ok {
		return patch
	}
	to, ok := v.(map[string]any)
	if !ok {
		to = make(map[string]any, len(from))
	}
	for name, value := range from {
		if value == nil {
			delete(to, name)
		} else {
			to[name] = mergeInPlace(to[name], value)
		}
	}
	return to
}

// ApplyValue is like that of a treeState.
func (s *valueState) ApplyValue(ctx context.Context, e *firn.Event) (any, error) {
	err := s.Apply(ctx, e)
	return s.value.Value(), err
}
