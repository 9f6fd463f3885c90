package hashindex

import (
	"cmp"
	"context"
	"encoding/binary"
	"fmt"
	"log/slog"
	"slices"
	"sync"

	"github.com/cockroachdb/pebble/v2/vfs"
)

// Source is the layers' own tables of hashes. It must be safe for concurrent use.
type Source interface {
	// Layers returns the number of sealed layers.
	Layers() uint32
	// Parts returns the number of parts of a layer's table. A part should have up to
	// about 1,000 hashes.
	Parts(layer uint32) int
	// AppendHashes appends the hashes of a part. They ascend, also from part to part.
	AppendHashes(dst []uint64, layer uint32, part int) ([]uint64, error)
	// Digest identifies the layers from first to before end. A layer may lose hashes,
	// but must not gain any while its digest is the same.
	Digest(first, end uint32) (uint64, error)
	// Generation grows after layers have lost hashes. All files are then built again.
	Generation() uint64
}

// Index is the files in one directory. It is safe for concurrent use.
type Index struct {
	fs     vfs.FS
	dir    string
	source Source
	log    *slog.Logger

	updating chan struct{} // has an element while files are written or removed
	closed   chan struct{}
	tidy     bool // guarded by updating: the directory has only the files in use

	mu     sync.Mutex
	tables []*table // by layer, not overlapping; replaced, never changed
}

// Open uses those files in dir that match the source. It changes nothing.
func Open(fs vfs.FS, dir string, source Source, log *slog.Logger) *Index {
	x := &Index{fs: fs, dir: dir, source: source, log: log, updating: make(chan struct{}, 1), closed: make(chan struct{})}
	names, _ := fs.List(dir) // Update reports a directory that cannot be read
	var found []*table
	for _, name := range names {
		t, err := readTable(fs, fs.PathJoin(dir, name))
		if err != nil || t.end() > source.Layers() || t.generation > source.Generation() {
			continue // unfinished, or made from data that a crash has lost
		}
		if digest, err := source.Digest(t.first, t.end()); err == nil && digest == t.digest {
			found = append(found, t)
		}
	}
	// A crash may have left files beside the one that replaces them.
	slices.SortFunc(found, func(a, b *table) int {
		return cmp.Or(cmp.Compare(a.layers, b.layers), cmp.Compare(a.generation, b.generation))
	})
	for _, t := range found {
		x.use(t)
	}
	return x
}

// Close waits for a running Update, so the source should fail by now. Afterwards the
// directory does not change.
func (x *Index) Close() {
	close(x.closed)
	x.updating <- struct{}{}
}

// Bytes returns the size of the files in use.
func (x *Index) Bytes() (n uint64) {
	for _, t := range x.current() {
		n += uint64(t.bytes)
	}
	return n
}

// Missing returns the number of sealed layers that no file covers. Up to three are normal.
func (x *Index) Missing() uint32 {
	covered := uint32(0)
	for _, t := range x.current() {
		covered += t.layers
	}
	return x.source.Layers() - covered
}

// Candidates returns the layers from first to before end that may have a hash, in
// ascending order.
func (x *Index) Candidates(hash uint64, first, end uint32) []uint32 {
	var layers []uint32
	next := first
	for _, t := range x.current() {
		if t.end() <= first || t.first >= end {
			continue
		}
		entries, err := x.readBucket(t, t.bucketOf(hash))
		if err != nil {
			x.discard(t, err)
			return x.Candidates(hash, first, end)
		}
		for ; next < t.first; next++ {
			layers = append(layers, next)
		}
		for wanted := t.entry(hash, t.first); len(entries) > 0; entries = entries[4:] {
			entry := binary.BigEndian.Uint32(entries)
			if layer := t.first + entry&layerMask; entry&^layerMask == wanted && first <= layer && layer < end {
				layers = append(layers, layer)
			}
		}
		next = t.end()
	}
	for ; next < end; next++ {
		layers = append(layers, next)
	}
	return layers
}

// readBucket opens the file for each read. That takes microseconds, and no reader keeps
// a replaced file on the disk.
func (x *Index) readBucket(t *table, bucket uint64) ([]byte, error) {
	f, err := x.fs.Open(x.path(t), vfs.RandomReadsOption)
	if err != nil {
		return nil, err
	}
	defer f.Close()
	return t.readBucket(f, bucket)
}

// Check compares every file with the source, and stops using those that are damaged or
// lack a hash. It calls pace like Update.
func (x *Index) Check(ctx context.Context, pace func(bytes int) error) error {
	for _, t := range x.current() {
		var damage error
		err := x.eachBucket(ctx, t, pace, func(bucket uint64, wanted []byte) error {
			var stored []byte
			if stored, damage = x.readBucket(t, bucket); damage == nil && !containsAll(stored, wanted) {
				damage = fmt.Errorf("bucket %d lacks a hash", bucket)
			}
			return damage
		})
		if damage != nil {
			x.discard(t, damage)
		} else if err != nil {
			return err
		}
	}
	return nil
}

// containsAll reports whether stored has the wanted entries, in their order.
func containsAll(stored, wanted []byte) bool {
	for ; len(stored) > 0 && len(wanted) > 0; stored = stored[4:] {
		if [4]byte(stored) == [4]byte(wanted) {
			wanted = wanted[4:]
		}
	}
	return len(wanted) == 0
}

func (x *Index) path(t *table) string { return x.fs.PathJoin(x.dir, t.name()) }

func (x *Index) current() []*table {
	x.mu.Lock()
	defer x.mu.Unlock()
	return x.tables
}

// use puts a table in the place of those that it overlaps.
func (x *Index) use(t *table) {
	x.mu.Lock()
	defer x.mu.Unlock()
	x.tables = append(slices.DeleteFunc(slices.Clone(x.tables), func(old *table) bool { return old.overlaps(t.run) }), t)
	slices.SortFunc(x.tables, func(a, b *table) int { return cmp.Compare(a.first, b.first) })
}

// drop stops using some tables, and reports whether there were any.
func (x *Index) drop(which func(*table) bool) bool {
	x.mu.Lock()
	defer x.mu.Unlock()
	before := len(x.tables)
	x.tables = slices.DeleteFunc(slices.Clone(x.tables), which)
	return len(x.tables) < before
}

// discard drops a table that cannot be read. If it has just been replaced, that is no damage.
func (x *Index) discard(t *table, reason error) {
	if x.drop(func(other *table) bool { return other == t }) {
		x.log.Warn("an index file cannot be used; no event is lost, and a running node builds it again", "repair", "hash-index", "file", x.path(t), "error", reason)
	}
}
