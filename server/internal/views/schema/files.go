package schema

import (
	"io/fs"
	"os"
	"path/filepath"
	"sync"

	"github.com/firndb/firn/internal/diskfs"
	"github.com/firndb/firn/server/internal/views/extsort"
)

// The names of the files in the directory.
const (
	FileName    = "views.db"
	DraftSuffix = ".new" // of its copy during a rewrite
)

// Files is the directory of the views, and SQLite's access to it. Every connection comes from here, so
// none can bypass the limits on disk space. It is safe for concurrent use.
type Files struct {
	fixedDir  string // "": use a temporary one
	temp      *tempFiles
	leftovers []string // the names of temporary files that an earlier process has left

	mu      sync.Mutex
	tempDir string // "": none was needed yet
}

// NewFiles changes no file. If dir is empty, a temporary directory is created on first use.
func NewFiles(dir string, disk Disk, tempBytesMax int64) *Files {
	f := &Files{fixedDir: dir}
	f.temp = registerTempFiles(f.MakeDir, disk, tempBytesMax)
	f.leftovers, _ = fs.Glob(os.DirFS(dir), "firn-scratch-*") // fails only for a bad pattern
	return f
}

// RemoveLeftovers removes what a crash has left, and a purge would miss: the copy of a rewrite, and on
// Windows the temporary files, which have names there. The directory must exist.
func (f *Files) RemoveLeftovers() error {
	for _, name := range append([]string{FileName + DraftSuffix}, f.leftovers...) {
		if err := diskfs.Private.RemoveAll(filepath.Join(f.Dir(), name)); err != nil {
			return err
		}
	}
	return nil
}

// Close removes the directory if it is a temporary one. All connections must be closed.
func (f *Files) Close() error {
	f.temp.unregister()
	if dir := f.Dir(); f.fixedDir == "" && dir != "" {
		return diskfs.Private.RemoveAll(dir)
	}
	return nil
}

// Disk returns the guard that admits all writes to these files.
func (f *Files) Disk() *DiskGuard { return f.temp.disk }

// TempBytesMax returns the limit on the temporary files of all queries. Those of the connections that
// write have a separate limit of the same size.
func (f *Files) TempBytesMax() int64 { return f.temp.max }

// WriterTempBytes returns the size of the temporary files of the connections that write.
func (f *Files) WriterTempBytes() int64 { return f.temp.writing.used.Load() }

// Dir returns the directory of the files; "" if none was needed yet.
func (f *Files) Dir() string {
	if f.fixedDir != "" {
		return f.fixedDir
	}
	f.mu.Lock()
	defer f.mu.Unlock()
	return f.tempDir
}

// MakeDir creates the directory if it is missing, and returns it.
func (f *Files) MakeDir() (_ string, err error) {
	if f.fixedDir != "" {
		return f.fixedDir, os.MkdirAll(f.fixedDir, 0o700)
	}
	f.mu.Lock()
	defer f.mu.Unlock()
	if f.tempDir == "" {
		f.tempDir, err = os.MkdirTemp("", "firn-views-")
	}
	return f.tempDir, err
}

// NewScratch creates a temporary file for the writer. Only the disk's guard limits its size.
func (f *Files) NewScratch() (extsort.File, error) {
	scratch, err := diskfs.NewScratch(f.Dir())
	if err != nil {
		return nil, err
	}
	return scratchFile{scratch, f.Disk()}, nil
}

// FileBytes returns the size of the files of views in a directory.
func FileBytes(dir string) (bytes uint64) {
	for _, name := range []string{FileName, FileName + "-wal"} {
		if info, err := os.Stat(filepath.Join(dir, name)); err == nil {
			bytes += uint64(info.Size())
		}
	}
	return bytes
}
