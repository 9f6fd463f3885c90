package raftlog

import (
	"encoding/binary"
	"errors"
	"io"
	"os"

	"github.com/cockroachdb/pebble/v2/vfs"

	"github.com/firndb/firn/internal/diskfs"
	"github.com/firndb/firn/internal/testing/planted"
)

// tail is a file that records the end of the log.
//
// A damaged frame looks like one that a crash has cut off, unless another frame
// follows it. So damage in the last frame would silently remove synced entries
// or a vote. To prevent that, the number of each synced frame is written to
// this file. A log that opens with a lower number has lost something and is
// refused.
//
// The file is not synced with each write, which would double the cost. It is
// correct after a crash of the process. After a power failure it may be as old
// as the kernel's write-back allows (half a minute). Damage in frames of this
// time may stay unnoticed.
//
//	version u8 = 1 | number u64 | crc u32      sealed (seal.go) with the key "tail"
type tail struct {
	file vfs.File
	b    [8 + sealOverhead]byte
}

const tailName = "tail"

var keyTail = []byte(tailName)

// checkTail compares the file with the log. It ignores an unreadable file,
// because a power failure may cause that.
func (l *Log) checkTail() error {
	file, err := l.fs.Open(l.path(tailName))
	if errors.Is(err, os.ErrNotExist) {
		return nil
	}
	if err != nil {
		return err
	}
	defer file.Close()
	value, err := io.ReadAll(io.LimitReader(file, 64))
	if err != nil {
		return err
	}
	payload, err := unseal(keyTail, value)
	if err != nil || len(payload) != 8 {
		return nil
	}
	if synced := binary.BigEndian.Uint64(payload); synced > l.number && !planted.Is(planted.ShortLogVotes) && !planted.Is(planted.DamageIsTheEnd) { // the log continues with the remaining frames
		return l.damaged("%d writes had been synced, the last %d of them are gone", synced, synced-l.number)
	}
	return nil
}

// openTail opens the file for writing, or creates it.
func (l *Log) openTail() (err error) {
	if l.tail.file, err = l.fs.OpenReadWrite(l.path(tailName), vfs.WriteCategoryUnspecified); err != nil {
		return err
	}
	if err := l.tail.write(l.number); err != nil {
		return err
	}
	return errors.Join(l.tail.file.Sync(), diskfs.SyncDir(l.fs, l.dir))
}

func (t *tail) write(number uint64) error {
	var payload [8]byte
	binary.BigEndian.PutUint64(payload[:], number)
	_, err := t.file.WriteAt(appendSealed(t.b[:0], keyTail, payload[:]), 0)
	return err
}

// close syncs the file, so that it is correct after the log was closed.
func (t *tail) close() error {
	if t.file == nil {
		return nil
	}
	err := errors.Join(t.file.Sync(), t.file.Close())
	t.file = nil
	return err
}
