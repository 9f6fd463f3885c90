// Package strictfs holds tests to the rules of Windows for open files.
//
// Windows refuses to rename, replace or remove an open file, and to rename or remove a directory
// that has one. There is one exception: a file that [diskfs.Private] has opened for reading can
// itself be renamed or removed.
//
// A violation ends the process with the caller's stack. An error would not do, because the caller
// might ignore it.
package strictfs

import (
	"fmt"
	"os"
	"path/filepath"
	"runtime/debug"
	"strings"

	"github.com/cockroachdb/pebble/v2/vfs"

	"github.com/firndb/firn/internal/diskfs"
)

// handle is an open file.
type handle struct {
	path       string
	isReadOnly bool
}

func (h handle) isIn(dir string) bool {
	rest, found := strings.CutPrefix(h.path, dir)
	return found && rest != "" && rest[0] == filepath.Separator
}

// rules checks each change of a name against the files that are open.
type rules struct {
	vfs.FS
	handles func() []handle
	resolve func(name string) string // to the form of handle.path; "": it cannot be open
	refuse  func(violation string)
}

func exit(violation string) {
	fmt.Fprintf(os.Stderr, "--- FAIL: %s\n%s", violation, debug.Stack())
	os.Exit(1)
}

// check refuses an action on a name if it is, or has, an open file.
func (r rules) check(action, name string, allowsReaders bool) {
	path := r.resolve(name)
	if path == "" {
		return
	}
	for _, h := range r.handles() {
		isAllowed := allowsReaders && h.isReadOnly
		if h.path == path && !isAllowed || h.isIn(path) {
			r.refuse(fmt.Sprintf("Windows would refuse to %s %s, because %s is open", action, name, h.path))
			return
		}
	}
}

func (r rules) checkRename(from, to string) {
	r.check("rename", from, true)
	r.check("replace", to, false)
}

func (r rules) Rename(from, to string) error {
	r.checkRename(from, to)
	return r.FS.Rename(from, to)
}

func (r rules) ReuseForWrite(from, to string, category vfs.DiskWriteCategory) (vfs.File, error) {
	r.checkRename(from, to)
	return r.FS.ReuseForWrite(from, to, category)
}

// Create removes a file that has the name.
func (r rules) Create(name string, category vfs.DiskWriteCategory) (vfs.File, error) {
	r.check("replace", name, true)
	return r.FS.Create(name, category)
}

func (r rules) Remove(name string) error {
	r.check("remove", name, true)
	return r.FS.Remove(name)
}

func (r rules) RemoveAll(name string) error {
	r.check("remove", name, true)
	return r.FS.RemoveAll(name)
}

func (r rules) OpenDirect(name string) (diskfs.DirectFile, error) {
	return diskfs.OpenDirect(r.FS, name)
}

func (r rules) Unwrap() vfs.FS { return r.FS }
