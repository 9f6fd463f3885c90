// Package dirwatch reports when the files in a directory tree have changed.
//
// Editors save in many ways: in place, by renaming, and with temporary files beside the real one. So
// scans of the files' names and contents decide. Unlike the systems' events, they work in the same way
// everywhere, also on network drives and in a container's mounts.
package dirwatch

import (
	"context"
	"crypto/sha256"
	"fmt"
	"io"
	"io/fs"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"time"

	"github.com/firndb/firn/internal/sleep"
)

// quiet is how long files must stay the same to count as completely written.
const quiet = 150 * time.Millisecond

// Watcher watches one file, or the files with some extensions in a directory and below it. It skips
// hidden names, and follows links. It is not safe for concurrent use.
type Watcher struct {
	root       string
	extensions []string

	settled  string            // the digest at the last Settle; "": the files have changed since
	lastScan time.Duration     // how long it took
	added    map[string]string // digests by path
}

// New returns a watcher for a path, which need not exist.
func New(root string, extensions []string) *Watcher {
	return &Watcher{root: root, extensions: extensions, added: map[string]string{}}
}

// Add also watches another path, as it is at present, until the next Settle.
func (w *Watcher) Add(path string) {
	if w.added[path] == "" {
		w.added[path] = New(path, w.extensions).scan()
	}
}

// Settle waits until the files have stopped changing. Later changes count from there.
func (w *Watcher) Settle(ctx context.Context) error {
	clear(w.added)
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
	for path, digest := range w.added {
		if New(path, w.extensions).scan() != digest {
			w.settled = ""
		}
	}
	return w.settled == ""
}

// Wait returns once the files have changed.
func (w *Watcher) Wait(ctx context.Context) error {
	const (
		restFactor = 20 // a large tree takes only a small share of one core
		restMax    = 5 * time.Second
	)
	for !w.Changed() {
		if err := sleep.For(ctx, min(max(quiet, restFactor*w.lastScan), restMax)); err != nil {
			return err
		}
	}
	return nil
}

// scan returns a digest of the files.
func (w *Watcher) scan() string {
	digest, begun := sha256.New(), time.Now()
	w.visit(digest, w.root, nil)
	w.lastScan = time.Since(begun)
	return string(digest.Sum(nil))
}

func (w *Watcher) visit(digest io.Writer, path string, parents []fs.FileInfo) {
	isRoot := parents == nil
	if _, err := os.Lstat(path); err != nil && !isRoot {
		return // a temporary file that is gone already
	}
	info, err := os.Stat(path)
	switch {
	case err != nil:
	case slices.ContainsFunc(parents, func(parent fs.FileInfo) bool { return os.SameFile(parent, info) }):
	case info.IsDir():
		var entries []fs.DirEntry
		entries, err = os.ReadDir(path)
		for _, e := range entries {
			if !strings.HasPrefix(e.Name(), ".") {
				w.visit(digest, filepath.Join(path, e.Name()), append(slices.Clip(parents), info))
			}
		}
	case info.Mode().IsRegular() && (isRoot || slices.Contains(w.extensions, strings.ToLower(filepath.Ext(path)))):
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
