package image

import (
	"crypto/sha256"
	"encoding/binary"
	"errors"
	"io"
	"maps"
	"slices"
	"sync"

	"github.com/cespare/xxhash/v2"
	"github.com/cockroachdb/pebble/v2/vfs"

	"github.com/firndb/firn/engine/internal/pebbledb"
	"github.com/firndb/firn/internal/encoding/codec"
)

// Sum is the SHA-256 of a file.
type Sum = [sha256.Size]byte

// sumsFile has the sums of tables. It is in Pebble's directory, so it is removed together
// with the files that it describes. A missing or damaged one is ignored.
//
//	tables    each: name, uvarint length, bytes · size uvarint · SHA-256
//	checksum  u64, big-endian: xxhash64 of the above
const sumsFile = "sums"

// TableSums remembers the SHA-256 of a store's tables between images, so that the
// next image for a receiver that has them need not read them. A table never
// changes, and no other table of the same store gets its name. The zero value is
// empty. It must not be used for another store, or after the store was replaced.
type TableSums struct {
	saving sync.Mutex // Windows does not replace a file that is being written

	mu      sync.Mutex
	all     map[fileInfo]Sum
	unsaved bool
}

// Load adds the sums that were saved in a store's directory.
func (t *TableSums) Load(fs vfs.FS, dir string) {
	f, err := fs.Open(fs.PathJoin(dir, sumsFile))
	if err != nil {
		return
	}
	defer f.Close()
	b, err := io.ReadAll(f)
	end := len(b) - 8
	if err != nil || end < 0 || xxhash.Sum64(b[:end]) != binary.BigEndian.Uint64(b[end:]) {
		return
	}
	for r := (codec.Reader{Rest: b[:end]}); len(r.Rest) > 0; {
		table, sum := fileInfo{string(r.Bytes()), int64(r.Uvarint())}, r.Take(sha256.Size)
		if r.Failed != "" {
			return
		}
		t.put(table, Sum(sum))
	}
}

// Save writes the sums to a store's directory, if there are new ones. It does not sync,
// because losing them costs only time.
func (t *TableSums) Save(fs vfs.FS, dir string) error {
	t.saving.Lock()
	defer t.saving.Unlock()
	t.mu.Lock()
	unsaved := t.unsaved
	t.unsaved = false
	t.mu.Unlock()
	if !unsaved {
		return nil
	}
	var b []byte
	all := t.clone()
	for _, table := range slices.SortedFunc(maps.Keys(all), fileInfo.compare) {
		sum := all[table]
		b = append(binary.AppendUvarint(codec.AppendBytes(b, table.name), uint64(table.size)), sum[:]...)
	}
	f, err := fs.Create(fs.PathJoin(dir, sumsFile), vfs.WriteCategoryUnspecified)
	if err != nil {
		return err
	}
	_, err = f.Write(binary.BigEndian.AppendUint64(b, xxhash.Sum64(b)))
	return errors.Join(err, f.Close())
}

func (t *TableSums) clone() map[fileInfo]Sum {
	t.mu.Lock()
	defer t.mu.Unlock()
	return maps.Clone(t.all)
}

func (t *TableSums) put(f fileInfo, sum Sum) {
	if t == nil || !pebbledb.IsTable(f.name) {
		return
	}
	t.mu.Lock()
	defer t.mu.Unlock()
	if t.all == nil {
		t.all = make(map[fileInfo]Sum)
	}
	t.all[f], t.unsaved = sum, true
}

// keep forgets all tables but those among the files, and returns the sums of these.
func (t *TableSums) keep(files []fileInfo) map[fileInfo]Sum {
	if t == nil {
		return nil
	}
	t.mu.Lock()
	defer t.mu.Unlock()
	maps.DeleteFunc(t.all, func(f fileInfo, _ Sum) bool {
		i, found := slices.BinarySearchFunc(files, f, fileInfo.compare)
		return !found || files[i] != f
	})
	return maps.Clone(t.all)
}
