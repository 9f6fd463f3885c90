package raftlog

import (
	"bytes"
	"encoding/binary"
	"errors"
	"fmt"

	"github.com/hashicorp/raft"

	"github.com/firndb/firn"
	"github.com/firndb/firn/internal/testing/planted"
)

func (l *Log) damaged(format string, args ...any) *firn.Error {
	return firn.Errorf(firn.ErrDamaged, "the Raft log in %s is corrupt: %s; a node in a cluster repairs itself from the other nodes, but a single node must be restored from a backup",
		l.dir, fmt.Sprintf(format, args...))
}

func (l *Log) damagedEntry(index uint64, err error) *firn.Error {
	return l.damaged("entry %d: %v", index, err)
}

func (l *Log) newer(format string, args ...any) *firn.Error {
	return firn.Errorf(firn.ErrUnsupported, "the Raft log in %s was written by a newer release: %s; run that release", l.dir, fmt.Sprintf(format, args...))
}

// load reads and checks the content of all segments, frame by frame. It also
// reads the entries completely. Raft will read most of them anyway, and if a
// replica found damage only later, it could already have voted.
func (l *Log) load(numbers []uint64) error {
	if err := l.openSegments(numbers); err != nil {
		return err
	}
	for i, s := range l.segments {
		until := int64(0)
		if i+1 < len(l.segments) {
			b, err := l.beginningOf(l.segments[i+1])
			if err != nil {
				return err
			}
			until = b.endBefore
		}
		if whole, err := l.loadSegment(s, i == 0, until); err != nil {
			return err
		} else if !whole {
			l.segments = l.segments[:i+1]
			break
		}
	}
	return l.checkWhole()
}

// openSegments opens the newest segments without a gap in their numbers.
// Segments before a gap were released. The newest segment may have been created
// without being used.
func (l *Log) openSegments(numbers []uint64) error {
	from := len(numbers) - 1
	for from > 0 && numbers[from-1]+1 == numbers[from] {
		from--
	}
	for _, number := range numbers[from:] {
		s, err := l.openSegment(number)
		if err != nil {
			return err
		}
		l.segments = append(l.segments, s)
	}
	newest := l.segments[len(l.segments)-1]
	r, err := newReader(newest.file, newest.mark)
	if err != nil {
		return err
	}
	if _, _, next, err := r.frame(firstFrame); err != nil || next != 0 {
		return err
	}
	if err := l.checkEnd(newest, r, firstFrame); err != nil {
		return err
	}
	if len(l.segments) == 1 {
		return l.damaged("%s: its first frame is corrupt, and there is nothing before it", segmentName(newest.number))
	}
	l.segments = l.segments[:len(l.segments)-1]
	return newest.file.Close()
}

// checkEnd returns an error if a valid frame follows the end of the newest
// segment. In that case the bytes at the end were synced and have been damaged
// since.
func (l *Log) checkEnd(s *segment, r *reader, end int64) error {
	if planted.Is(planted.ShortLogVotes) || planted.Is(planted.DamageIsTheEnd) { // the log continues with the remaining frames
		return nil
	}
	at, found, err := r.find(end)
	if err == nil && found {
		err = l.damaged("%s: the frame at %d is corrupt, and the one at %d is not", segmentName(s.number), end, at)
	}
	return err
}

// beginningOf returns what a segment records about the earlier ones.
func (l *Log) beginningOf(s *segment) (b beginning, err error) {
	r, err := newReader(s.file, s.mark)
	if err != nil {
		return b, err
	}
	_, records, next, err := r.frame(firstFrame)
	if err != nil {
		return b, err
	}
	err = errCRC
	if next != 0 {
		var key, value []byte
		if key, value, _, err = parseRecordAt(records); err == nil && !bytes.Equal(key, keyBegin) {
			err = fmt.Errorf("it begins with %.40q", key)
		}
		if err == nil {
			b, err = parseBeginning(value)
		}
	}
	if err != nil {
		return b, l.damaged("%s: its first frame: %v", segmentName(s.number), err)
	}
	return b, nil
}

// loadSegment loads a segment's frames up to an offset, or in the newest
// segment as long as they are valid. whole is false if the later segments must
// be ignored.
func (l *Log) loadSegment(s *segment, oldest bool, until int64) (whole bool, err error) {
	r, err := newReader(s.file, s.mark)
	if err != nil {
		return false, err
	}
	s.size, s.end = r.size, firstFrame
	for s.end != until {
		number, records, next, err := r.frame(s.end)
		if err != nil {
			return false, err
		}
		if next == 0 || until != 0 && next > until {
			if until == 0 {
				return true, l.checkEnd(s, r, s.end)
			}
			if planted.Is(planted.ShortLogVotes) || planted.Is(planted.DamageIsTheEnd) { // the log continues with the remaining frames
				return false, nil
			}
			return false, l.damaged("%s: the frame at %d: %v", segmentName(s.number), s.end, errCRC)
		}
		if l.number != 0 && number != l.number+1 {
			return false, l.damaged("%s: the frame at %d has the number %d instead of %d", segmentName(s.number), s.end, number, l.number+1)
		}
		l.number, l.lastFrame = number, s.end
		base := s.end + frameHeader
		err = eachRecord(records, func(key, value []byte, begin, end int) error {
			if (key[0] == prefixBegin) != (s.end == firstFrame && begin == 0) {
				return l.damaged("%s: the record %.40q at %d does not belong there", segmentName(s.number), key, base+int64(begin))
			}
			return l.loadRecord(s, key, value, base+int64(begin), base+int64(end), oldest)
		})
		if err != nil {
			return false, err
		}
		s.end = next
	}
	return true, nil
}

// loadRecord loads one record.
func (l *Log) loadRecord(s *segment, key, value []byte, begin, end int64, oldest bool) error {
	switch key[0] {
	case prefixBegin:
		b, err := parseBeginning(value)
		if err != nil {
			return l.damaged("%s: its first record: %v", segmentName(s.number), err)
		}
		if !oldest && (b.first != l.state.first || b.last != l.state.last) {
			return l.damaged("%s: the log held the entries %d to %d when it began, and the segments before it hold %d to %d", segmentName(s.number), b.first, b.last, l.state.first, l.state.last)
		}
		l.state.first, l.state.last = b.first, b.last
		return nil
	case prefixEntry:
		return l.loadEntry(s, key, value, begin, end)
	case prefixRemoved:
		min, max, err := parseRemoved(value)
		if err != nil {
			return l.damaged("a removal of entries: %v", err)
		}
		l.remove(min, max)
		return nil
	case prefixRecord:
		return l.loadSnapshot(key, value)
	case prefixStable:
		payload, err := unseal(key, value)
		if err != nil {
			return l.damaged("the value %q: %v", key[1:], err)
		}
		l.state.stable[string(key[1:])] = bytes.Clone(payload)
		return nil
	}
	return l.newer("it holds a key %.40q that is not known", key)
}

func (l *Log) loadEntry(s *segment, key, value []byte, begin, end int64) error {
	if len(key) != entryKeyBytes {
		return l.damaged("an entry's key has %d bytes instead of %d", len(key), entryKeyBytes)
	}
	index := binary.BigEndian.Uint64(key[1:])
	if l.state.last != 0 && index != l.state.last+1 {
		return l.damagedEntry(l.state.last+1, fmt.Errorf("it is missing, the next one is %d", index))
	}
	if err := checkEntry(key, value); err != nil {
		return l.damagedEntry(index, err)
	}
	s.run.add(index, begin, end)
	l.state.added(index, index)
	return nil
}

func (l *Log) loadSnapshot(key, value []byte) error {
	var meta raft.SnapshotMeta
	if len(value) > 0 {
		payload, err := unseal(key, value)
		if err == nil {
			meta, err = parseRecord(payload)
		}
		if err != nil {
			return l.damaged("the record %q: %v", key[1:], err)
		}
	}
	switch string(key) {
	case string(keySnapshot):
		l.state.snapshot = meta
	case string(keyReceived):
		l.state.received = meta
	default:
		return l.newer("it holds a record %.40q that is not known", key[1:])
	}
	return nil
}

// checkWhole checks that no entry is missing, and that the snapshot and the
// entries cover every index from 1.
func (l *Log) checkWhole() error {
	s := &l.state
	next := s.first
	for _, segment := range l.segments {
		if len(segment.run.offsets) == 0 {
			continue
		}
		if segment.run.first != next {
			return l.damagedEntry(next, errors.New("it is missing"))
		}
		next = segment.run.next()
	}
	if s.last != 0 && next != s.last+1 {
		return l.damagedEntry(next, errors.New("it is missing"))
	}
	if s.first > s.snapshot.Index+1 {
		return l.damagedEntry(s.snapshot.Index+1, fmt.Errorf("it is missing: the newest snapshot is at %d, the entries begin at %d", s.snapshot.Index, s.first))
	}
	if s.snapshot.Index > s.last && s.last != 0 {
		return l.damagedEntry(s.last+1, fmt.Errorf("it is missing: the newest snapshot is at %d", s.snapshot.Index))
	}
	return nil
}
