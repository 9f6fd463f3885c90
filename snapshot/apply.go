package snapshot

import (
	"context"
	"errors"
	"fmt"
	"maps"

	"github.com/firndb/firn"
	"github.com/firndb/firn/internal/cloudevents"
	"github.com/firndb/firn/internal/jq"
	"github.com/firndb/firn/internal/jsonline"
	"github.com/firndb/firn/internal/rawjson"
)

var errNoJSON = errors.New("its data is not JSON, so it cannot be merged")

// jsonData returns the event's data as JSON to merge; None if it has no data.
func jsonData(e *firn.Event) (rawjson.Value, error) {
	if len(e.Data) == 0 {
		return rawjson.Value{}, nil
	}
	if !cloudevents.IsJSON(e.ContentType) {
		return rawjson.Value{}, fmt.Errorf("%w (its content type is %.64s)", errNoJSON, e.ContentType)
	}
	v, err := rawjson.Parse(e.Data, firn.EventBytesMax)
	if err != nil && jsonline.Valid(e.Data) {
		return v, fmt.Errorf("its data cannot be merged: %w", err)
	}
	if err != nil {
		return v, fmt.Errorf("%w: %w", errNoJSON, err)
	}
	return v, nil
}

var errRuleFails = errors.New("its rule is fail")

// treeState is the state of a fold without jq expressions: a tree that keeps
// the text of its values and the order of its members. It is changed in place,
// so the cost of an event depends on what it changes, not on the size of the
// state.
type treeState struct {
	fold *Declared
	tree rawjson.Value
	most int // upper bound for the size of the state, in bytes
	last int // size in bytes when it was last written

	value any // the tree as jq sees it; only ApplyValue keeps it
}

func (d *Declared) startTree(state []byte) (State, error) {
	tree, err := rawjson.Parse(state, firn.SnapshotBytesMax)
	if err != nil {
		return nil, firn.Errorf(firn.ErrDamaged, "a state of the fold %s cannot be read: %v", d.name, err)
	}
	return &treeState{fold: d, tree: tree, most: len(state), last: len(state)}, nil
}

func (s *treeState) Apply(ctx context.Context, e *firn.Event) error {
	if err := s.apply(e); err != nil {
		return failed(ctx, s.fold.name, e, err)
	}
	return nil
}

func (s *treeState) apply(e *firn.Event) error {
	switch s.fold.rule(e).text {
	case ignore:
		return nil
	case fail:
		return errRuleFails
	}
	patch, err := jsonData(e)
	if err != nil || patch.Kind() == rawjson.None {
		return err
	}
	if err := s.restartIfEnded(); err != nil {
		return err
	}
	s.tree.Merge(&patch)
	// Merging adds at most the size of the data and a comma. The state is only
	// measured if that bound exceeds the limit.
	if s.most += len(e.Data) + 1; s.most > firn.SnapshotBytesMax {
		if s.most = len(s.tree.Bytes()); s.most > firn.SnapshotBytesMax {
			return tooLarge(s.fold.name, s.most)
		}
	}
	return nil
}

func (s *treeState) JSON() ([]byte, error) {
	text := s.tree.Append(make([]byte, 0, s.last+s.last/8+64))
	s.last = len(text)
	return text, nil
}

// valueState is the state of a fold with jq expressions: the value that they
// compute with. It is never changed in place, because values share parts with
// each other, with events and with programs.
type valueState struct {
	fold  *Declared
	value any
}

func (d *Declared) startValue(state []byte) (State, error) {
	v, err := jq.Decode(state)
	if err != nil {
		return nil, firn.Errorf(firn.ErrDamaged, "a state of the fold %s cannot be read: %v", d.name, err)
	}
	return &valueState{d, v}, nil
}

func (s *valueState) Apply(ctx context.Context, e *firn.Event) error {
	value, err := s.apply(ctx, e)
	if err != nil {
		return failed(ctx, s.fold.name, e, err)
	}
	s.value = value
	return nil
}

func (s *valueState) apply(ctx context.Context, e *firn.Event) (any, error) {
	if s.value == nil && s.fold.restarts() {
		return s.fold.applyAfterEnd(ctx, e)
	}
	return s.fold.applyRule(ctx, s.value, e)
}

func (d *Declared) applyRule(ctx context.Context, state any, e *firn.Event) (any, error) {
	r := d.rule(e)
	switch {
	case r.program != nil:
		event, err := EventFor(r.program, e)
		if err != nil {
			return nil, err
		}
		return r.program.Run(ctx, state, event)
	case r.text == ignore:
		return state, nil
	case r.text == fail:
		return nil, errRuleFails
	}
	patch, err := jsonData(e)
	if err != nil || patch.Kind() == rawjson.None {
		return state, err
	}
	value, err := jq.Decode(patch.Bytes())
	if err != nil {
		return nil, err
	}
	value = mergeValue(state, value)
	return value, jq.Check(value)
}

// mergeValue is the same as rawjson's Merge, for values that must not be
// changed.
func mergeValue(v, patch any) any {
	from, ok := patch.(map[string]any)
	if !ok {
		return patch
	}
	to, _ := v.(map[string]any)
	if to = maps.Clone(to); to == nil {
		to = make(map[string]any, len(from))
	}
	for name, value := range from {
		if value == nil {
			delete(to, name)
		} else {
			to[name] = mergeValue(to[name], value)
		}
	}
	return to
}

func (s *valueState) JSON() ([]byte, error) {
	text := jq.Encode(s.value)
	if len(text) > firn.SnapshotBytesMax {
		return nil, tooLarge(s.fold.name, len(text))
	}
	return text, nil
}
