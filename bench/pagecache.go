package bench

import (
	"errors"
	"io"
	"io/fs"
	"os"
	"path/filepath"
)

// CacheFiles reads a store's files, so that the operating system's page cache has them.
func CacheFiles(dir string) error {
	return eachFile(dir, func(f *os.File) error {
		_, err := io.Copy(io.Discard, f)
		return err
	})
}

// EvictFiles is the opposite of [CacheFiles].
func EvictFiles(dir string) error { return eachFile(dir, evictFromPageCache) }

// eachFile visits the files of a store, except those that its server deletes meanwhile.
func eachFile(dir string, visit func(*os.File) error) error {
	return filepath.WalkDir(dir, func(path string, entry fs.DirEntry, err error) error {
		if err == nil && entry.Type().IsRegular() {
			var f *os.File
			if f, err = os.Open(path); err == nil {
				return errors.Join(visit(f), f.Close())
			}
		}
		if errors.Is(err, fs.ErrNotExist) {
			return nil
		}
		return err
	})
}
