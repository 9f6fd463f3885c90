package strictfs

import (
	"os"
	"path/filepath"
	"strings"

	"github.com/cockroachdb/pebble/v2/vfs"

	"github.com/firndb/firn/internal/diskfs"
)

// Install makes [diskfs.Private] strict about the files that it has opened, and about those of
// views, which SQLite opens. It works only on Linux. Call it before the tests begin.
func Install() { diskfs.Private = onDisk(diskfs.Private, exit) }

// onDisk lets the kernel decide, because tests move directories without telling fs. Asking it takes
// milliseconds, so that is done only for a name that may be open.
func onDisk(fs vfs.FS, refuse func(string)) vfs.FS {
	t := &tracking{FS: fs, open: map[*handle]bool{}}
	resolve := func(name string) string {
		if !strings.Contains(name, "views") && !t.hasOpen(name) {
			return ""
		}
		return realPath(name)
	}
	return &rules{FS: t, handles: processHandles, resolve: resolve, refuse: refuse}
}

// realPath resolves all links but the name itself.
func realPath(name string) string {
	if _, err := os.Lstat(name); err != nil {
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
