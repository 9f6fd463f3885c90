package snapshot

import (
	"bytes"
	"context"
	"errors"

	"github.com/firndb/firn"
	"github.com/firndb/firn/internal/jq"
	"github.com/firndb/firn/internal/rawjson"
)

// restarts reports whether a state that has ended as null begins again from the initial state.
// Folds that have the same version as in earlier releases continue from null, as their snapshots did.
func (d *Declared) restarts() bool {
	newVersion := d.jq && d.numbers == firn.DecimalNumbers
	return (d.embedded || newVersion) && string(d.initial) != "null"
}

// applyAfterEnd applies an event to a state that has ended. The rule sees null first, so that it can
// leave the state ended, as "if . then … end" does.
func (d *Declared) applyAfterEnd(ctx context.Context, e *firn.Event) (any, error) {
	switch value, err := d.applyRule(ctx, nil, e); {
	case err == nil && value == nil:
		return nil, nil
	case err != nil && !errors.Is(err, firn.ErrProgram): // the state is not the cause
		return nil, err
	}
	initial, err := jq.Decode(d.initial)
	if err != nil {
		return nil, err
	}
	return d.applyRule(ctx, initial, e)
}

// restartIfEnded prepares the state for a merge.
func (s *treeState) restartIfEnded() (err error) {
	if s.tree.Kind() == rawjson.Null && s.fold.restarts() {
		s.tree, err = rawjson.Parse(bytes.Clone(s.fold.initial), firn.SnapshotBytesMax)
		s.most = len(s.fold.initial)
	}
	return err
}
