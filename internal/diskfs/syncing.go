package diskfs

import (
	"github.com/cockroachdb/pebble/v2/vfs"
)

// SyncGradually returns a file that goes to the disk while it is written. One large sync
// at its end would delay the syncs of appends. Close does not sync.
func SyncGradually(f vfs.File) vfs.File {
	return gradualFile{vfs.NewSyncingFile(retryingFile{f}, vfs.SyncingFileOptions{BytesPerSync: 512 << 10}), f}
}

type gradualFile struct {
	vfs.File
	below vfs.File
}

// Close bypasses Pebble's, which leaves the file open if a last sync fails.
func (f gradualFile) Close() error { return f.below.Close() }

// RetrySyncs returns a file whose syncs are repeated if a signal interrupts them.
func RetrySyncs(f vfs.File) vfs.File { return retryingFile{f} }

type retryingFile struct{ vfs.File }

func (f retryingFile) SyncData() error { return SyncData(f.File) }

func (f retryingFile) SyncTo(length int64) (full bool, err error) {
	err = RetryInterrupted(func() error {
		full, err = f.File.SyncTo(length)
		return err
	})
	return full, err
}
