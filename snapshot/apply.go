package snapshot

import (
	"context"
	"errors"
	"fmt"

	"github.com/firndb/firn"
	"github.com/firndb/firn/internal/connect/cloudevents"
	"github.com/firndb/firn/internal/encoding/jsonline"
	"github.com/firndb/firn/internal/encoding/rawjson"
	"github.com/firndb/firn/internal/jq"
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

var errRuleFails = errors.New("the fold's rule for this type is \"fail\"")

// treeState is the state of a fold without jq expressions: a tree that keeps
// the text of its values and the order of its members. It is changed in place,
// so the cost of an event depends on what it changes, not on the size of the
// state.
type treeState struct {
	roundingMark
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
	s.rounded = s.rounded || e.LostDigits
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
// compute with.
type valueState struct {
	roundingMark
	fold   *Declared
	value  jq.State
	pinned int // bytes of events that value may keep alive; only Step counts them
}

func (d *Declared) startValue(state []byte) (State, error) {
	v, err := d.decodeState(state)
	if err != nil {
		return nil, err
	}
	return &valueState{fold: d, value: v}, nil
}

func (d *Declared) decodeState(state []byte) (jq.State, error) {
	v, err := jq.DecodeState(state)
	if err != nil {
		return v, firn.Errorf(firn.ErrDamaged, "a state of the fold %s cannot be read: %v", d.name, err)
	}
	return v, nil
}

func (s *valueState) Apply(ctx context.Context, e *firn.Event) error {
	if err := s.apply(ctx, e, nil); err != nil {
		return failed(ctx, s.fold.name, e, err)
	}
	return nil
}

func (s *valueState) apply(ctx context.Context, e *firn.Event, values []any) (err error) {
	if s.value.IsNull() && s.fold.restarts() {
		err = s.applyAfterEnd(ctx, e, values)
	} else {
		err = s.fold.rule(e).apply(ctx, &s.value, e, values)
	}
	if s.value.Rounded() || e.LostDigits && s.fold.HasRule(e) {
		s.rounded = true
	}
	return err
}

// apply leaves the state unchanged if it fails. values is nil, or as for [StepWith].
func (r rule) apply(ctx context.Context, state *jq.State, e *firn.Event, values []any) error {
	switch {
	case r.program != nil && values != nil:
		return state.Run(ctx, r.program, values...)
	case r.program != nil:
		record := jq.NewRecord()
		defer record.Release()
		event, err := eventIn(record, r.program, e)
		if err != nil {
			return err
		}
		return state.Run(ctx, r.program, event)
	case r.text == ignore:
		return nil
	case r.text == fail:
		return errRuleFails
	}
	if cloudevents.IsJSON(e.ContentType) && state.TryMerge(e.Data) {
		return nil
	}
	patch, err := jsonData(e)
	if err != nil || patch.Kind() == rawjson.None {
		return err
	}
	value, err := jq.Decode(patch.Bytes())
	if err != nil {
		return err
	}
	value = jq.MergePatch(state.Value(), value)
	if err := jq.Check(value); err != nil {
		return err
	}
	state.Set(value)
	return nil
}

func (s *valueState) JSON() ([]byte, error) { return s.fold.encodeState(&s.value) }

func (d *Declared) encodeState(value *jq.State) ([]byte, error) {
	text := value.Encode()
	if len(text) > firn.SnapshotBytesMax {
		return nil, tooLarge(d.name, len(text))
	}
	return text, nil
}
