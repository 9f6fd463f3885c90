package continuous

import (
	"context"
	"errors"
	"io"
	"slices"
	"time"

	"github.com/firndb/firn"
	"github.com/firndb/firn/backup/bucket"
	"github.com/firndb/firn/engine/command"
	"github.com/firndb/firn/internal/diskfs"
	"github.com/firndb/firn/internal/task"
	"github.com/firndb/firn/internal/testing/planted"
)

// archiver writes the objects of archived layers, one at a time.
type archiver struct {
	*env
	lead    *lead
	holding bool // the holds that this history needs are written
	copied  bool // no layer has an object of another history, and so none ever will

	rules        bucket.Rules
	rulesAt      time.Time
	looksAt      time.Time // for stale objects, at the earliest
	waitingSince time.Time // for members; zero: it does not wait
	pace         pace
}

func newArchiver(l *lead) *archiver { return &archiver{env: l.env, lead: l} }

func (a *archiver) step(ctx context.Context) (task.Next, error) {
	worked, err := a.archive(ctx)
	if worked {
		return task.After(0), err
	}
	return task.After(a.tick()), err
}

// archive writes an object for each reason that there is, so that none of them waits for the others.
func (a *archiver) archive(ctx context.Context) (worked bool, err error) {
	if !a.holding {
		if err := a.lead.holdParents(ctx); err != nil {
			return false, err
		}
		a.holding = true
	}
	if a.ArchiveOff {
		return false, a.release(ctx)
	}
	var failures []error
	for _, choose := range []func(context.Context) (uint32, bool, error){a.staleLayer, a.nextLayer, a.parentsLayer} {
		layer, due, err := choose(ctx)
		if due && err == nil {
			err = a.writeAndRest(ctx, layer)
			worked = worked || err == nil
		}
		if err != nil && !errors.Is(err, errLater) {
			failures = append(failures, err)
		}
	}
	if len(failures) > 0 {
		return worked, failures[0]
	}
	return worked, nil
}

func (a *archiver) release(ctx context.Context) error {
	layers := a.Engine.Archive().Layers
	if layers == 0 {
		return nil
	}
	if err := a.checkMayWrite(ctx); err != nil {
		return err
	}
	if err := a.replica.Propose(ctx, &command.ReleaseArchive{}); err != nil {
		return err
	}
	a.Logger.Info("the archive is off; each node is downloading its archived layers", "layers", layers)
	a.lead.collectWanted.Store(true)
	return nil
}

// staleLayer spends at most a twentieth of the time on looking through the archive in vain.
func (a *archiver) staleLayer(context.Context) (layer uint32, due bool, err error) {
	begun := time.Now()
	if begun.Before(a.looksAt) {
		return 0, false, nil
	}
	if layer, due, err = a.Engine.StaleLayer(); !due {
		a.looksAt = begun.Add(20 * time.Since(begun))
	}
	return layer, due, err
}

// parentsLayer returns a layer whose object is that of the history from which this one was restored.
func (a *archiver) parentsLayer(context.Context) (layer uint32, due bool, _ error) {
	if a.copied {
		return 0, false, nil
	}
	objects, count := a.Engine.ArchivedObjects(), 0
	for i, o := range slices.Backward(objects[:min(len(objects), int(a.Engine.Archive().Layers))]) {
		if historyOf(o.Name) != a.lead.store.ID {
			layer, count = uint32(i), count+1
		}
	}
	a.lead.publish(func(r *report) { r.Archive.Copying = count })
	a.copied = count == 0
	return layer, count > 0, nil
}

// nextLayer returns the oldest local layer, if it is to be archived and may be.
func (a *archiver) nextLayer(ctx context.Context) (uint32, bool, error) {
	if a.ArchiveAfter <= 0 && a.ArchiveAbove <= 0 {
		return 0, false, nil
	}
	probe := a.lead.announceProbe()
	next, ok := a.Engine.NextToArchive()
	isOld := a.ArchiveAfter > 0 && a.Now().Sub(next.LastTime) >= a.ArchiveAfter
	var excess uint64
	if limit := uint64(a.ArchiveAbove); limit > 0 && next.LocalBytes > limit {
		excess = next.LocalBytes - limit
	}
	isDue := ok && (isOld || excess > 0)
	if !isDue || probe == "" || !a.pace.mayMove(time.Now(), excess) {
		a.waitingSince = time.Time{}
		return 0, false, nil
	}
	if err := a.lead.checkReaders(probe, next.Number == 0); err != nil {
		return 0, false, a.waitFor(err)
	}
	a.waitingSince = time.Time{}
	return next.Number, true, a.checkExpiry(ctx)
}

// waitFor returns what the members lack, once they have had the time to report it.
func (a *archiver) waitFor(err error) error {
	if a.waitingSince.IsZero() {
		a.waitingSince = a.Now()
	}
	if a.Now().Sub(a.waitingSince) < unheardMax {
		return nil
	}
	return err
}

func (a *archiver) checkMayWrite(ctx context.Context) error {
	if err := a.lead.owner.refused(); err != nil {
		return err
	}
	return a.lead.checkPlace(ctx)
}

// errLater says that a scavenge or an erasure is in the way.
var errLater = errors.New("the layer is changing")

func (a *archiver) writeAndRest(ctx context.Context, layer uint32) error {
	began, events := time.Now(), a.Engine.Events()
	if next, ok := a.Engine.NextToArchive(); ok && next.Number == layer && a.BeforeArchive != nil {
		a.BeforeArchive(ctx, next)
	}
	err := a.writeLayer(ctx, layer)
	if a.Engine.Events() != events {
		a.pace.rest(began, time.Now())
	}
	return err
}

// writeLayer uploads an object for a layer, and makes it the layer's current one.
func (a *archiver) writeLayer(ctx context.Context, layer uint32) error {
	if err := a.checkMayWrite(ctx); err != nil {
		return err
	}
	if err := a.checkLocationConfirmed(); err != nil {
		return err
	}
	spool, err := diskfs.NewScratch(a.TempDir)
	if err != nil {
		return err
	}
	defer spool.Close()
	item, err := a.Engine.WriteObject(ctx, layer, spool)
	if errors.Is(err, firn.ErrBusy) {
		return errLater
	} else if err != nil {
		return err
	}
	name := a.lead.store.newLayerName(layer, a.lead.term)
	item.Term, item.Object.Name = a.lead.term, name
	a.lead.uploads.add(name, layer)
	if err := a.upload(ctx, item, spool.File); err != nil {
		a.discard(ctx, name)
		return err
	}
	return a.propose(ctx, item)
}

func (a *archiver) upload(ctx context.Context, item *command.Archive, body io.ReaderAt) error {
	if err := a.Bucket.Put(ctx, item.Object.Name, body, item.Object.Bytes); err != nil {
		return err
	}
	if !planted.Is(planted.UploadUnchecked) {
		if err := a.Engine.CheckObject(ctx, item); err != nil {
			return err
		}
	}
	// A volume may have gone while the object was written. For the first layer, only the backups show that.
	if len(a.Engine.ArchivedObjects()) == 0 {
		return a.lead.checkAlone(ctx)
	}
	return a.lead.checkPlace(ctx)
}

func (a *archiver) propose(ctx context.Context, item *command.Archive) error {
	switch err := a.replica.Propose(ctx, item); {
	case errors.Is(err, firn.ErrConflict), errors.Is(err, firn.ErrBusy):
		a.discard(ctx, item.Object.Name)
		return errLater
	case errors.Is(err, firn.ErrNoSpace):
		a.discard(ctx, item.Object.Name)
		return err
	case err != nil: // it may still be applied, so it stays among the uploads
		return err
	}
	ended := a.lead.uploads.removeLayer(item.Layer) // no earlier upload for this layer can be accepted after this one
	if ended > 1 {
		a.lead.sweepWanted.Store(true)
	}
	if item.Replaces != "" {
		a.lead.collectWanted.Store(true)
	}
	a.Logger.Info("uploaded a layer to the archive", "layer", item.Layer, "object", item.Object.Name, "bytes", item.Object.Bytes, "replaces", item.Replaces)
	return nil
}

// discard deletes an upload that no store will ever name. It may hold values that were just erased.
func (a *archiver) discard(ctx context.Context, name string) {
	err := a.Bucket.Delete(ctx, name)
	a.lead.uploads.remove(name)
	if err != nil {
		a.lead.sweepWanted.Store(true)
	}
}
