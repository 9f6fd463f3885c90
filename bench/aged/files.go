package aged

import (
	"errors"
	"io"
	"io/fs"
	"os"
	"path/filepath"
)

// copyStore copies a stopped store. Tables never change, so it links them where it can.
func copyStore(from, to string) error {
	return fs.WalkDir(os.DirFS(from), ".", func(name string, entry fs.DirEntry, err error) error {
		source, target := filepath.Join(from, name), filepath.Join(to, name)
		switch {
		case err != nil:
			return err
		case entry.IsDir():
			return os.Mkdir(target, 0o700)
		case filepath.Ext(name) == ".sst" && os.Link(source, target) == nil:
			return nil
		}
		return copyFile(source, target)
	})
}

func copyFile(from, to string) error {
	source, err := os.Open(from)
	if err != nil {
		return err
	}
	defer source.Close()
	target, err := os.OpenFile(to, os.O_WRONLY|os.O_CREATE|os.O_EXCL, 0o600)
	if err != nil {
		return err
	}
	_, err = io.Copy(target, source)
	// Without the sync, the kernel would write the copy during a measurement.
	return errors.Join(err, target.Sync(), target.Close())
}
