package backup

import (
	"context"
	"errors"
	"sync"

	"github.com/cockroachdb/pebble/v2/vfs"
	"golang.org/x/sync/errgroup"

	"github.com/firndb/firn/engine"
	"github.com/firndb/firn/internal/diskfs"
)

const filesAtOnce = 4

// Extract copies the files of a backup to a new directory. It verifies each of them, and that they
// make the store that the manifest describes. They are durable on return. It calls progress with
// the number of bytes that are done, one call at a time.
//
// The error is an ErrDamaged if a file is missing or has changed.
func Extract(ctx context.Context, from Storage, m *Manifest, to vfs.FS, dir string, progress func(done int64)) error {
	if err := to.MkdirAll(dir, 0o755); err != nil {
		return err
	}
	var mu sync.Mutex
	var done int64
	count := func(bytes int64) {
		mu.Lock()
		defer mu.Unlock()
		done += bytes
		progress(done)
	}
	group, groupCtx := errgroup.WithContext(ctx)
	group.SetLimit(filesAtOnce)
	for _, f := range m.StoreFiles() {
		group.Go(func() error {
			w, err := to.Create(to.PathJoin(dir, f.Name), vfs.WriteCategoryUnspecified)
			if err != nil {
				return err
			}
			err = checkFile(groupCtx, from, f, w, count)
			if err == nil {
				err = w.Sync()
			}
			return errors.Join(err, w.Close())
		})
	}
	if err := group.Wait(); err != nil {
		return err
	}
	info, _, err := engine.LookInto(to, dir)
	if err != nil {
		return err
	}
	if err := m.checkDescribes(info); err != nil {
		return err
	}
	return diskfs.SyncDir(to, dir)
}
