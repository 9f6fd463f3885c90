package server

import (
	"context"
	"errors"
	"log/slog"
	"time"

	"github.com/cockroachdb/pebble/v2/vfs"

	"github.com/firndb/firn"
	"github.com/firndb/firn/engine"
	"github.com/firndb/firn/server/internal/erasure"
)

// RestorePreview is what [Restore] would find.
type RestorePreview struct {
	Position firn.Position // as in [Restored]
	Time     time.Time

	Revocations []Revocation

	PointErr    error // why it would refuse At
	ErasuresErr error // why it would refuse SkipErasures, LostErasures or UncheckedErasures
}

// PreviewRestore examines the store in an engine's directory, which has the files that o.Fill would
// write. It changes them only with o.Replay.
func PreviewRestore(ctx context.Context, fs vfs.FS, dir string, o RestoreOptions) (found RestorePreview, err error) {
	if o.Archive != nil {
		o.Archive = interruptibleArchive{o.Archive, ctx}
	}
	options := o.engineOptions(&dataDir{fs: fs})
	options.ReadOnly, options.Logger = o.Replay == nil, slog.New(slog.DiscardHandler)
	e, err := engine.Open(dir, options)
	if err != nil {
		return found, err
	}
	defer func() {
		if closing := e.Close(); err == nil {
			err = closing
		}
	}()
	for _, replay := range []func(*engine.Engine) error{o.Replay, o.ReplayBeyond} {
		if replay == nil {
			continue
		}
		if err := replay(e); err != nil {
			return found, err
		}
	}
	found.Position, found.Time = e.Head()
	if !o.At.IsZero() {
		found.Position, found.Time, err = resolveCut(e, o.At)
	}
	if errors.Is(err, firn.ErrInvalid) || errors.Is(err, firn.ErrBeforeStore) {
		return RestorePreview{PointErr: err}, nil
	}
	if err == nil {
		found.Revocations, err = planRevocations(e, found.Position, &o)
	}
	if err != nil || len(o.SkipErasures)+len(o.LostErasures)+len(o.UncheckedErasures) == 0 {
		return found, err
	}
	recorded, err := readErasures(ctx, &erasure.Ledger{Engine: e})
	if err != nil {
		return found, err
	}
	found.ErasuresErr = checkRecorded(o.LostErasures, recorded.made)
	if found.ErasuresErr == nil {
		_, _, found.ErasuresErr = missingErasures(recorded, recorded, &o)
	}
	return found, nil
}

// resolveCut returns the last event that a restore to a point keeps.
func resolveCut(e *engine.Engine, at firn.Point) (to firn.Position, last time.Time, err error) {
	if head, _ := e.Head(); at.Kind() == firn.PointPosition && at.Position() > head {
		return 0, last, firn.Errorf(firn.ErrInvalid, "the store ends at position %d; it cannot be restored as of %d", head, at.Position())
	}
	if to, _, err = e.Resolve(at, time.Now()); err != nil {
		return 0, last, err
	}
	last, err = e.CheckCut(to)
	return to, last, err
}
