package aged

import (
	"os"

	"golang.org/x/sys/unix"
)

// evictFromPageCache syncs first, because posix_fadvise(2) leaves dirty pages in the cache.
func evictFromPageCache(f *os.File) error {
	if err := f.Sync(); err != nil {
		return err
	}
	return unix.Fadvise(int(f.Fd()), 0, 0, unix.FADV_DONTNEED)
}
