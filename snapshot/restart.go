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

// applyAfterEnd applies an event to a state that has ended. The rule sees null first, so that it can
// leave the state ended, as "if . then … end" does.
func (s *valueState) applyAfterEnd(ctx context.Context, e *firn.Event, values []any) error {
	var ended jq.State
	switch err := s.fold.applyRule(ctx, &ended, e, values); {
	case err == nil && ended.IsNull():
		s.value = ended // with its mark
		return nil
	case err != nil && !errors.Is(err, firn.ErrProgram): // the state is not the cause
		return err
	}
	restarted, err := jq.DecodeState(s.fold.initial)
	if err != nil {
		return err
	}
	if err := s.fold.applyRule(ctx, &restarted, e, values); err != nil {
		return err
	}
	s.value = restarted
	return nil
}

// restartIfEnded prepares the state for a merge.
func (s *treeState) restartIfEnded() (err error) {
	if s.tree.Kind() == rawjson.Null && s.fold.restarts() {
		s.tree, err = rawjson.Parse(bytes.Clone(s.fold.initial), firn.SnapshotBytesMax)
		s.most = len(s.fold.initial)
	}
	return err
}
