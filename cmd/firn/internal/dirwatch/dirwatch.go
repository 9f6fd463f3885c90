// Package dirwatch reports when the files in a directory tree have changed.
//
// Editors save in many ways: in place, by renaming, and with temporary files beside the real one. So an
// event of the file system only starts a scan, and the files' names and contents decide.
package dirwatch

import (
	"context"
	"crypto/sha256"
	"errors"
	"fmt"
	"io"
	"io/fs"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"time"

	"github.com/fsnotify/fsnotify"

	"github.com/firndb/firn/internal/sleep"
)

// quiet is how long files must stay the same to count as completely written.
const quiet = 150 * time.Millisecond

// Watcher watches one file, or the files with some extensions in a directory and below it. It skips
// hidden names, and follows links. It is not safe for concurrent use.
type Watcher struct {
	root       string
	extensions []string
	warn       func(error) // nil once it has been called
	notify     *fsnotify.Watcher

	settled string          // the digest at the last Settle; "": the files have changed since
	names   map[string]bool // the last elements of the paths that the last scan depended on
}

// New returns a watcher for a path, which need not exist. It calls warn for the first directory that it cannot watch.
func New(root string, extensions []string, warn func(error)) (*Watcher, error) {
	root, err := filepath.Abs(root)
	if err != nil {
		return nil, err
	}
	notify, err := fsnotify.NewWatcher()
	if err != nil {
		return nil, err
	}
	return &Watcher{root: root, extensions: extensions, warn: warn, notify: notify}, nil
}

// Close releases the watches.
func (w *Watcher) Close() error { return w.notify.Close() }

// Settle waits until the files have stopped changing. Later changes count from there.
func (w *Watcher) Settle(ctx context.Context) error {
	for before := w.scan(); ; before = w.settled {
		if err := sleep.For(ctx, quiet); err != nil {
			return err
		}
		if w.settled = w.scan(); w.settled == before {
			return nil
		}
	}
}

// Changed reports whether the files have differed at any scan since the last Settle.
func (w *Watcher) Changed() bool {
	if w.scan() != w.settled {
		w.settled = ""
	}
	return w.settled == ""
}

// Wait returns once the files have changed.
func (w *Watcher) Wait(ctx context.Context) error {
	if w.Changed() {
		return nil
	}
	return w.waitForEvents(ctx)
}

func (w *Watcher) waitForEvents(ctx context.Context) error {
	var due <-chan time.Time // of the next scan; later events do not postpone it
	for {
		select {
		case <-ctx.Done():
			return ctx.Err()
		case <-due:
			if due = nil; w.Changed() {
				return nil
			}
			continue
		case e := <-w.notify.Events:
			changesEntries := e.Has(fsnotify.Create | fsnotify.Remove | fsnotify.Rename)
			if !changesEntries && !w.names[filepath.Base(e.Name)] {
				continue // such as a log that is written beside the files
			}
		case <-w.notify.Errors: //nolint:errcheck // any error means that events were lost
		}
		if due == nil {
			due = time.After(quiet)
		}
	}
}

// scan returns a digest of the files. It watches each directory before reading it, so no change is missed.
func (w *Watcher) scan() string {
	digest := sha256.New()
	w.names = map[string]bool{}
	w.visit(digest, w.root, nil)
	return string(digest.Sum(nil))
}

func (w *Watcher) visit(digest io.Writer, path string, parents []fs.FileInfo) {
	isRoot := parents == nil
	entry, err := os.Lstat(path)
	if isRoot || err == nil && entry.Mode()&fs.ModeSymlink != 0 {
		w.watchLinks(path)
	} else if err != nil {
		return // a temporary file that is gone already
	}
	info, err := os.Stat(path)
	switch {
	case err != nil:
	case slices.ContainsFunc(parents, func(parent fs.FileInfo) bool { return os.SameFile(parent, info) }):
	case info.IsDir():
		w.watch(path)
		var entries []fs.DirEntry
		entries, err = os.ReadDir(path)
		for _, e := range entries {
			if !strings.HasPrefix(e.Name(), ".") {
				w.visit(digest, filepath.Join(path, e.Name()), append(slices.Clip(parents), info))
			}
		}
	case info.Mode().IsRegular() && (isRoot || slices.Contains(w.extensions, strings.ToLower(filepath.Ext(path)))):
		w.names[filepath.Base(path)] = true
		_, _ = fmt.Fprintln(digest, path, info.Size())
		err = copyStart(digest, path)
	}
	if err != nil {
		_, _ = fmt.Fprintln(digest, err)
	}
}

// copyStart limits what a stray data file costs each scan.
func copyStart(to io.Writer, path string) error {
	const bytesMax = 16 << 20
	f, err := os.Open(path)
	if err != nil {
		return err
	}
	defer f.Close()
	_, err = io.Copy(to, io.LimitReader(f, bytesMax))
	return err
}

// watchLinks watches the directory that contains a path, and those of the links that it leads through.
func (w *Watcher) watchLinks(path string) {
	const linksMax = 40
	for range linksMax {
		w.names[filepath.Base(path)] = true
		dir := w.watch(filepath.Dir(path))
		target, err := os.Readlink(path)
		if err != nil {
			return
		}
		if path = target; !filepath.IsAbs(target) {
			path = filepath.Join(dir, target)
		}
	}
}

// watch watches a directory, or else its nearest parent that exists. It returns that path without links.
func (w *Watcher) watch(dir string) string {
	resolved, err := filepath.EvalSymlinks(dir)
	if err == nil {
		err = w.notify.Add(resolved)
	}
	if parent := filepath.Dir(dir); errors.Is(err, fs.ErrNotExist) && parent != dir {
		return w.watch(parent)
	}
	if err != nil && w.warn != nil {
		w.warn(fmt.Errorf("cannot watch %s, so saves there may be missed: %w", dir, err))
		w.warn = nil
	}
	return resolved
}
