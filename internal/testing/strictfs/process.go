package strictfs

import (
	"os"
	"path/filepath"
	"strings"

	"github.com/cockroachdb/pebble/v2/vfs"

	"github.com/firndb/firn/internal/diskfs"
)

// Install makes [diskfs.Private] strict about all files that this process has open, also through
// package os or SQLite. It sees them only on Linux. Call it before the tests begin.
func Install() { diskfs.Private = onDisk(diskfs.Private, exit) }

func onDisk(fs vfs.FS, refuse func(string)) vfs.FS {
	return &rules{FS: fs, handles: processHandles, resolve: realPath, refuse: refuse}
}

// realPath resolves all links but the name itself.
func realPath(name string) string {
	if _, err := os.Lstat(name); err != nil { // which spares most calls the search
		return ""
	}
	name, _ = filepath.Abs(name) // if that fails, so does the operation
	if dir, err := filepath.EvalSymlinks(filepath.Dir(name)); err == nil {
		return filepath.Join(dir, filepath.Base(name))
	}
	return name
}

func processHandles() (handles []handle) {
	const dir = "/proc/self/fd/"
	entries, _ := os.ReadDir(dir)
	for _, entry := range entries {
		link := dir + entry.Name()
		path, err := os.Readlink(link)
		if err != nil || !filepath.IsAbs(path) { // closed meanwhile, or a socket
			continue
		}
		path, isDeleted := strings.CutSuffix(path, " (deleted)")
		if isDeleted && !strings.Contains(path, "firn-scratch-") { // on Windows, a [diskfs.Scratch] keeps its name
			continue
		}
		// The link's mode tells how the file was opened. Its number may be another file's by now.
		info, err := os.Lstat(link)
		if again, _ := os.Readlink(link); err == nil && strings.HasPrefix(again, path) {
			handles = append(handles, handle{path, info.Mode()&0o200 == 0})
		}
	}
	return handles
}
