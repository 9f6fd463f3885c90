package pebbledb

import (
	"encoding/binary"
	"errors"
	"fmt"
	"io"
	"os"
	"sync"

	"github.com/cespare/xxhash/v2"
	"github.com/cockroachdb/pebble/v2/vfs"

	"github.com/firndb/firn"
	"github.com/firndb/firn/internal/diskfs"
	"github.com/firndb/firn/internal/testing/planted"
)

// flushedFile records up to which entry the store was flushed. It is stored
// next to Pebble's own files.
//
// If a record of its manifest is damaged, Pebble assumes that a crash cut it
// off, and opens an older state of the store, which looks undamaged. So Open
// refuses a store that contains less than was flushed.
//
//	index     u64, big-endian, of the last entry applied
//	checksum  u64, xxhash64 of it
//
// A missing or unreadable file is ignored, because a power failure may cause it.
// The file is in Pebble's directory, so it is removed together with the files
// that it describes.
const flushedFile = "flushed"

// Flush flushes the store in dir, and records that it has the entries up to applied.
// Pebble retries forever, so Flush stops waiting when the store has failed.
// It writes the file under the store's noting, because Windows does not replace a file that is being written.
func Flush(db DB, fs vfs.FS, dir string, applied uint64, f *Failure, noting *sync.Mutex) error {
	flushed, err := db.AsyncFlush()
	if err != nil {
		return err
	}
	select {
	case <-flushed:
		noting.Lock()
		defer noting.Unlock()
		return noteFlushed(fs, dir, applied, f)
	case <-f.done:
		return f.err
	}
}

// noteFlushed is called after a flush. If the disk refuses this write, the
// store stops.
func noteFlushed(fs vfs.FS, dir string, index uint64, failure *Failure) error {
	b := binary.BigEndian.AppendUint64(nil, index)
	err := diskfs.Write(fs, fs.PathJoin(dir, flushedFile), binary.BigEndian.AppendUint64(b, xxhash.Sum64(b)))
	if err != nil {
		err = fmt.Errorf("engine: recording the flushed index: %w", err)
		failure.Set(err)
	}
	return err
}

// CheckFlushed refuses a store that contains less than was flushed.
func CheckFlushed(fs vfs.FS, dir string, applied uint64) error {
	f, err := fs.Open(fs.PathJoin(dir, flushedFile))
	if errors.Is(err, os.ErrNotExist) {
		return nil
	}
	if err != nil {
		return err
	}
	defer f.Close()
	b, err := io.ReadAll(io.LimitReader(f, 32))
	if err != nil {
		return err
	}
	if len(b) != 16 || xxhash.Sum64(b[:8]) != binary.BigEndian.Uint64(b[8:]) {
		return nil
	}
	if index := binary.BigEndian.Uint64(b); index > applied && !planted.Is(planted.AppliedTwice) { // which takes the index back by itself
		return firn.Errorf(firn.ErrDamaged, "the store in %s was flushed with all entries up to index %d, and opens with those up to %d: its manifest is corrupt; restore this node from another replica or a backup", dir, index, applied)
	}
	return nil
}
