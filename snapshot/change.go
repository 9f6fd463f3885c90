package snapshot

import (
	"context"

	"github.com/firndb/firn"
	"github.com/firndb/firn/internal/encoding/rawjson"
	"github.com/firndb/firn/internal/jq"
)

// Change applies an event, and returns the parts of the state before and after it in
// which the two can differ. Its cost depends on what the event changes, not on the
// size of the state.
func (s *treeState) Change(ctx context.Context, e *firn.Event) (before, after rawjson.Value, err error) {
	var patch rawjson.Value // None: the state stays as it is, or Apply says what is wrong
	if text := s.fold.rule(e).text; text != ignore && text != fail {
		patch, _ = jsonData(e)
	}
	if patch.Kind() == rawjson.None {
		return before, after, s.Apply(ctx, e)
	}
	before = s.tree.Touched(&patch)
	err = s.Apply(ctx, e)
	return before, s.tree.Touched(&patch), err
}

// Change is like that of a treeState. Parts that two states share are equal, so that
// only the others are written.
func (s *valueState) Change(ctx context.Context, e *firn.Event) (before, after rawjson.Value, err error) {
	was := s.value.Value()
	if err := s.Apply(ctx, e); err != nil {
		return before, after, err
	}
	was, is := unshared(was, s.value.Value())
	if before, err = s.part(was); err != nil {
		return before, after, err
	}
	after, err = s.part(is)
	return before, after, err
}

func (s *valueState) part(v any) (rawjson.Value, error) {
	text := jq.Encode(v)
	if len(text) > firn.SnapshotBytesMax {
		return rawjson.Value{}, tooLarge(s.fold.name, len(text))
	}
	return rawjson.Parse(text, firn.SnapshotBytesMax)
}

// unshared returns two values without the members that they share.
func unshared(a, b any) (any, any) {
	from, ok := a.(map[string]any)
	to, also := b.(map[string]any)
	if !ok || !also {
		return a, b
	}
	x, y := map[string]any{}, map[string]any{}
	for name, v := range from {
		if w, there := to[name]; !there {
			x[name] = v
		} else if !jq.Same(v, w) {
			x[name], y[name] = unshared(v, w)
		}
	}
	for name, w := range to {
		if _, there := from[name]; !there {
			y[name] = w
		}
	}
	return x, y
}
