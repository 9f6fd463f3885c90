package server

import (
	"context"
	"io"

	"github.com/firndb/firn"
	"github.com/firndb/firn/engine"
	"github.com/firndb/firn/engine/command"
	"github.com/firndb/firn/internal/diskfs"
)

// ArchivedObject describes the object of an archived layer.
type ArchivedObject = command.Object

// engineOptions returns the options of the engine that is restored.
func (o *RestoreOptions) engineOptions(d *dataDir) engine.Options {
	return engine.Options{FS: d.fs, Archive: o.Archive, ArchivePatient: true}
}

// unarchive makes all layers local, unless the restored cluster will read the archive.
func unarchive(ctx context.Context, d *dataDir, o *RestoreOptions) error {
	if o.Archive == nil || o.KeepArchived != nil {
		return nil
	}
	return engine.BringBack(ctx, d.sub(engineDir), o.engineOptions(d), 1)
}

// keepArchived hands the archived objects that the restored store needs to the caller.
func keepArchived(ctx context.Context, e *engine.Engine, o *RestoreOptions, done *Restored) error {
	objects := e.ArchivedObjects()
	switch done.ArchivedLayers = len(objects); {
	case len(objects) == 0:
		return nil
	case o.KeepArchived == nil:
		return firn.Errorf(firn.ErrInvalid, "the store has archived layers, and the restore cannot read them; set RestoreOptions.Archive")
	}
	if err := o.KeepArchived(done.History, objects); err != nil || !o.VerifyArchived {
		return err
	}
	report, err := e.VerifyArchive(ctx, o.Progress)
	if err == nil && len(report.Faults) > 0 {
		return firn.Errorf(firn.ErrDamaged, "%s (and %d more)", report.Faults[0].Text, len(report.Faults)-1)
	}
	return err
}

// removeCachedPages empties the engine's cache of the archive. The objects that the restore has read
// still hold the values that it has erased again.
func removeCachedPages(d *dataDir) error {
	if err := d.fs.RemoveAll(d.fs.PathJoin(d.sub(engineDir), "archive-cache")); err != nil {
		return err
	}
	return diskfs.SyncDir(d.fs, d.sub(engineDir))
}

// interruptibleArchive ends its requests with the restore. Not every read of the engine has a
// context, and a request may be retried for minutes.
type interruptibleArchive struct {
	engine.Objects
	restore context.Context
}

func (a interruptibleArchive) GetRange(_ context.Context, name string, offset, length int64) (io.ReadCloser, error) {
	return a.Objects.GetRange(a.restore, name, offset, length)
}
