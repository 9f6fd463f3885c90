package proof

import (
	"crypto/rand"
	"encoding/binary"
	"errors"
	"hash/crc32"
	"io"
	"os"

	"github.com/cockroachdb/pebble/v2/vfs"
)

const (
	saltBytes = 16
	slotBytes = saltBytes + crc32.Size
)

type salt [saltBytes]byte

// slot is the part of the file of salts that belongs to one entry. It is one of:
//
//	salt     16 random bytes · checksum
//	pointer  8 zero bytes · index of the event's replacement, 8 bytes · checksum
//	empty    20 zero bytes: the entry has no event, or its salt is destroyed
//
// The checksum keeps a corrupt salt from being taken for a changed event.
type slot []byte

func (s slot) checksum(index int64) uint32 { return crc32.ChecksumIEEE(s[:saltBytes]) ^ uint32(index) }

func (s slot) isEmpty() bool { return [slotBytes]byte(s) == [slotBytes]byte{} }

func (s slot) isIntact(index int64) bool {
	return !s.isEmpty() && binary.BigEndian.Uint32(s[saltBytes:]) == s.checksum(index)
}

// pointer returns the index that an intact slot points to, or 0 if it has a salt.
func (s slot) pointer() int64 {
	if binary.BigEndian.Uint64(s) != 0 {
		return 0
	}
	return int64(binary.BigEndian.Uint64(s[8:]))
}

// salts is the file with a slot for each entry. Slots are overwritten in place, so that a
// destroyed salt is in no file.
type salts struct {
	file vfs.File

	// Only for a sealer.
	written int64  // slots in the file that belong to entries
	pending []byte // the slots after those
	random  []byte // not used yet
}

// openSalts opens the file for a tree of a size.
func openSalts(dir Directory, size int64, writable bool) (_ *salts, err error) {
	s := &salts{written: size}
	if writable {
		s.file, err = dir.FS.OpenReadWrite(dir.file(saltsFile), vfs.WriteCategoryUnspecified)
	} else {
		s.file, err = dir.FS.Open(dir.file(saltsFile))
	}
	if errors.Is(err, os.ErrNotExist) {
		return nil, dir.errNoPrivate(saltsFile)
	}
	if err != nil {
		return nil, err
	}
	info, err := s.file.Stat()
	switch {
	case err != nil:
	case info.Size() < size*slotBytes:
		err = dir.damaged("%s has %d bytes, and %d entries need %d", saltsFile, info.Size(), size, size*slotBytes)
	case writable:
		// A killed sealer has left these. No erasure would find them.
		err = s.destroy(size, (info.Size()+slotBytes-1)/slotBytes)
	}
	if err != nil {
		return nil, errors.Join(err, s.file.Close())
	}
	return s, nil
}

// slots are consecutive slots.
type slots []byte

func (s slots) at(i int) slot { return slot(s[i*slotBytes:][:slotBytes]) }

func (s *salts) read(first int64, count int) (slots, error) {
	found := make(slots, count*slotBytes)
	n, err := s.file.ReadAt(found, first*slotBytes)
	if n == len(found) && errors.Is(err, io.EOF) {
		err = nil
	}
	return found, err
}

func (s *salts) overwrite(first int64, with slots) error {
	_, err := s.file.WriteAt(with, first*slotBytes)
	return err
}

const slotsAtOnce = 1 << 14

// destroy empties the slots from first up to end.
func (s *salts) destroy(first, end int64) error {
	for ; first < end; first += slotsAtOnce {
		if err := s.overwrite(first, make(slots, min(end-first, slotsAtOnce)*slotBytes)); err != nil {
			return err
		}
	}
	return nil
}

// point destroys a salt, and leaves the index of the entry that replaces its event.
func (s *salts) point(index, replacement int64) error {
	pointer := slot(binary.BigEndian.AppendUint64(make([]byte, 8), uint64(replacement)))
	return s.overwrite(index, binary.BigEndian.AppendUint32(pointer, pointer.checksum(index)))
}

// appendSalt gives the next entry a new salt.
func (s *salts) appendSalt() salt {
	if len(s.random) == 0 {
		s.random = make([]byte, tileWidth*saltBytes)
		rand.Read(s.random)
	}
	fresh, index := salt(s.random), s.written+int64(len(s.pending)/slotBytes)
	s.pending = append(s.pending, fresh[:]...)
	s.pending = binary.BigEndian.AppendUint32(s.pending, slot(s.random).checksum(index))
	s.random = s.random[saltBytes:]
	return fresh
}

func (s *salts) appendEmpty() { s.pending = append(s.pending, make([]byte, slotBytes)...) }

// flush writes the appended slots.
func (s *salts) flush() error {
	if len(s.pending) == 0 {
		return nil
	}
	if err := s.overwrite(s.written, s.pending); err != nil {
		return err
	}
	s.written += int64(len(s.pending) / slotBytes)
	s.pending = s.pending[:0]
	return nil
}

func (s *salts) sync() error {
	if err := s.flush(); err != nil {
		return err
	}
	return s.file.Sync()
}
