package backup

import (
	"context"
	"errors"
	"log/slog"
	"time"

	"github.com/cockroachdb/pebble/v2/vfs"

	"github.com/firndb/firn"
	"github.com/firndb/firn/engine"
)

// HistoryEnd is the last state of a history in a location.
type HistoryEnd struct {
	History    firn.ID
	Index      uint64    // of the last entry
	Active     time.Time // of the last backup, upload or sign of life
	Successors []firn.ID // the history that has claimed the bucket from it, the next that did, and so on

	ReadAccess func(context.Context) (*engine.Access, error) // may return a part with the error
}

// ReadAccess returns the users and roles in a backup. It fetches only the blocks that it needs.
func ReadAccess(ctx context.Context, s Storage, m *Manifest) (access *engine.Access, _ error) {
	const cacheBytes = 16 << 20
	memory := vfs.NewMem()
	err := Mount(ctx, s, m, memory, engine.DataDir(memory, storeDir), func(mounted vfs.FS) error {
		e, err := engine.Open(storeDir, engine.Options{FS: mounted, ReadOnly: true, CacheBytes: cacheBytes, Logger: slog.New(slog.DiscardHandler)})
		if err != nil {
			return err
		}
		access, err = engine.ReadAccess(e)
		return errors.Join(err, e.Close())
	})
	return access, err
}
