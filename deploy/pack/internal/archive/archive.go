// Package archive writes archives whose bytes depend only on their files and a given time.
package archive

import (
	"archive/tar"
	"archive/zip"
	"bytes"
	"cmp"
	"compress/gzip"
	"os"
	"path/filepath"
	"time"
)

// File is a file of the release, or of an archive in it.
type File struct {
	Name  string // ends with a slash for a directory
	Data  []byte
	Mode  int64 // default 0644
	Owner int   // user and group
}

// Tar returns a tar archive of the files.
func Tar(files []File, modified time.Time) ([]byte, error) {
	var out bytes.Buffer
	w := tar.NewWriter(&out)
	for _, f := range files {
		err := w.WriteHeader(&tar.Header{
			Name: f.Name, Size: int64(len(f.Data)), ModTime: modified,
			Mode: cmp.Or(f.Mode, 0o644), Uid: f.Owner, Gid: f.Owner,
		})
		if err != nil {
			return nil, err
		}
		if _, err := w.Write(f.Data); err != nil {
			return nil, err
		}
	}
	err := w.Close()
	return out.Bytes(), err
}

// Zip returns a zip archive of the files. It has no data descriptors, which PyPI refuses.
func Zip(files []File, modified time.Time) ([]byte, error) {
	var out bytes.Buffer
	w := zip.NewWriter(&out)
	for _, f := range files {
		header := &zip.FileHeader{Name: f.Name, Method: zip.Deflate, Modified: modified}
		header.SetMode(os.FileMode(cmp.Or(f.Mode, 0o644)))
		entry, err := w.CreateHeader(header)
		if err != nil {
			return nil, err
		}
		if _, err := entry.Write(f.Data); err != nil {
			return nil, err
		}
	}
	if err := w.Close(); err != nil {
		return nil, err
	}
	return withoutDescriptors(out.Bytes())
}

// withoutDescriptors moves each entry's size and checksum into its header. Package zip writes them
// there only for data that is already compressed.
func withoutDescriptors(archive []byte) ([]byte, error) {
	const hasDescriptor = 1 << 3
	r, err := zip.NewReader(bytes.NewReader(archive), int64(len(archive)))
	if err != nil {
		return nil, err
	}
	var out bytes.Buffer
	w := zip.NewWriter(&out)
	for _, entry := range r.File {
		entry.Flags &^= hasDescriptor
		if err := w.Copy(entry); err != nil {
			return nil, err
		}
	}
	err = w.Close()
	return out.Bytes(), err
}

// Gzip compresses data.
func Gzip(data []byte) []byte {
	var out bytes.Buffer // writes to it cannot fail
	w := gzip.NewWriter(&out)
	w.Write(data)
	w.Close()
	return out.Bytes()
}

// Write writes the files below dir, with the default mode.
func Write(dir string, files []File) error {
	for _, f := range files {
		path := filepath.Join(dir, f.Name)
		if err := os.MkdirAll(filepath.Dir(path), 0o755); err != nil {
			return err
		}
		if err := os.WriteFile(path, f.Data, 0o644); err != nil {
			return err
		}
	}
	return nil
}
