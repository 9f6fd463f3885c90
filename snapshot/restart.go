package snapshot

import (
	"bytes"
	"context"
	"errors"

	"github.com/firndb/firn"
	"github.com/firndb/firn/internal/encoding/rawjson"
	"github.com/firndb/firn/internal/jq"
)

// restarts reports whether a state that has ended as null begins again from the initial state.
// Folds that have the same version as in earlier releases continue from null, as their snapshots did.
func (d *Declared) restarts() bool {
	newVersion := d.jq && d.numbers == firn.DecimalNumbers
	return (d.embedded || newVersion) && string(d.initial) != "null"
}

// applyAfterEnd applies an event to a state that has ended. After an error it is unchanged.
func (s *valueState) applyAfterEnd(ctx context.Context, e *firn.Event, values []any) error {
	var next jq.State
	staysEnded, err := s.fold.restartUnlessEnded(ctx, &next, e, values)
	if err == nil && !staysEnded {
		err = s.fold.rule(e).apply(ctx, &next, e, values)
	}
	if err == nil {
		s.value = next // with its mark
	}
	return err
}

// restartUnlessEnded replaces a state that is null with the initial one. The rule sees null first, so
// that it can leave the state ended, as "if . then … end" does. That run is never checked or strict, because its
// failure restarts the state instead of refusing the event.
func (d *Declared) restartUnlessEnded(ctx context.Context, state *jq.State, e *firn.Event, values []any) (staysEnded bool, err error) {
	r := d.rule(e)
	if r.program != nil {
		r.program = r.program.Unchecked()
	}
	switch err := r.apply(ctx, state, e, values); {
	case err == nil && state.IsNull():
		return true, nil
	case err != nil && !errors.Is(err, firn.ErrProgram): // the state is not the cause
		return false, err
	}
	*state, err = jq.DecodeState(d.initial)
	return false, err
}

// restartIfEnded prepares the state for a merge.
func (s *treeState) restartIfEnded() (err error) {
	if s.tree.Kind() == rawjson.Null && s.fold.restarts() {
		s.tree, err = rawjson.Parse(bytes.Clone(s.fold.initial), firn.SnapshotBytesMax)
		s.most = len(s.fold.initial)
	}
	return err
}
