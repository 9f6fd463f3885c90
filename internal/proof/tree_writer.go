package proof

import (
	"encoding/binary"
	"path"
	"slices"

	"golang.org/x/mod/sumdb/tlog"
	"golang.org/x/sync/errgroup"

	"github.com/firndb/firn/internal/diskfs"
)

// writesAtOnce files are synced at the same time, so that they share the disk's flushes.
const writesAtOnce = 32

// treeWriter extends a tree. It never rewrites a file of a tree that was synced. Files that a killed
// sealer has left beyond that tree are overwritten when it gets there.
type treeWriter struct {
	*tree
	synced int64 // the size whose files are durable

	writes *errgroup.Group
	dirs   map[string]bool // that have got files since then, and those above them
}

// extend returns a writer that begins with the tree's entries. The tree stays as it is.
func (t *tree) extend() *treeWriter {
	w := &treeWriter{tree: t.clone(), synced: t.size, writes: new(errgroup.Group), dirs: map[string]bool{}}
	w.writes.SetLimit(writesAtOnce)
	return w
}

func (t *tree) clone() *tree {
	c := &tree{dir: t.dir, size: t.size, edgeBundle: slices.Clone(t.edgeBundle), tiles: map[int]cachedTile{}}
	for _, hashes := range t.edges {
		c.edges = append(c.edges, slices.Clone(hashes))
	}
	return c
}

func (w *treeWriter) append(e *entry) {
	start := len(w.edgeBundle)
	w.edgeBundle = e.appendTo(append(w.edgeBundle, 0, 0))
	leaf := w.edgeBundle[start+2:]
	binary.BigEndian.PutUint16(w.edgeBundle[start:], uint16(len(leaf)))
	hash := tlog.RecordHash(leaf)

	n := w.size / tileWidth
	w.size++
	if w.size%tileWidth == 0 {
		w.write(fullTile(bundleLevel, n), w.edgeBundle)
		w.edgeBundle = w.edgeBundle[:0]
	}
	for level := 0; ; level, n = level+1, n/tileWidth {
		if level == len(w.edges) {
			w.edges = append(w.edges, nil)
		}
		hashes := append(w.edges[level], hash[:]...)
		if len(hashes) < tileWidth*tlog.HashSize {
			w.edges[level] = hashes
			return
		}
		w.write(fullTile(level, n), hashes)
		w.edges[level], hash = hashes[:0], tileRoot(hashes)
	}
}

// write writes a copy of data in the background. sync returns its error.
func (w *treeWriter) write(tile tlog.Tile, data []byte) {
	name, data := tilePath(tile), slices.Clone(data)
	var err error
	if !w.dirs[path.Dir(name)] {
		err = w.dir.FS.MkdirAll(w.dir.file(path.Dir(name)), 0o755)
	}
	for dir := path.Dir(name); !w.dirs[dir]; dir = path.Dir(dir) {
		w.dirs[dir] = true
	}
	w.writes.Go(func() error {
		if err != nil {
			return err
		}
		return w.dir.writeFile(name, data)
	})
}

// sync makes all files of the tree durable. It returns the tree, and the directories of the partial
// tiles that nobody needs once that tree is published.
func (w *treeWriter) sync() (_ tlog.Tree, obsolete []string, _ error) {
	for level := bundleLevel; level < len(w.edges); level++ {
		before, now := edgeTile(level, w.synced), edgeTile(level, w.size)
		if now.N > before.N && before.W > 0 {
			obsolete = append(obsolete, path.Dir(tilePath(before)))
		}
		switch {
		case now == before || now.W == 0:
		case level == bundleLevel:
			w.write(now, w.edgeBundle)
		default:
			w.write(now, w.edges[level])
		}
	}
	if err := w.writes.Wait(); err != nil {
		return tlog.Tree{}, nil, err
	}
	for dir := range w.dirs {
		w.writes.Go(func() error { return diskfs.SyncDir(w.dir.FS, w.dir.file(dir)) })
	}
	if err := w.writes.Wait(); err != nil {
		return tlog.Tree{}, nil, err
	}
	clear(w.dirs)
	w.synced = w.size
	root, err := tlog.TreeHash(w.size, w)
	return tlog.Tree{N: w.size, Hash: root}, obsolete, err
}

// abandon waits for the writes in the background. Nothing refers to their files.
func (w *treeWriter) abandon() { _ = w.writes.Wait() }
