package raftlog

import (
	"errors"
	"io"
	"os"
	"slices"
	"strings"

	"github.com/cockroachdb/pebble/v2/vfs"

	"github.com/firndb/firn/internal/diskfs"
)

// start reads the log in the directory and begins a new segment.
//
// A process never writes to a segment of an earlier process. After a crash,
// there may be incomplete data after the end of the log. It stays in a segment
// that is never written again, and the first frame of the new segment records
// where that end is. So incomplete data can never become valid later, whatever
// another crash does.
func (l *Log) start() error {
	numbers, _, err := l.list()
	if err != nil {
		return err
	}
	if len(numbers) > 0 {
		if err := l.load(numbers); err != nil {
			return err
		}
	} else if l.opts.ReadOnly {
		return l.damaged("there is none in its directory")
	}
	if err := l.checkTail(); err != nil || l.opts.ReadOnly {
		return err
	}
	if err := l.settle(); err != nil {
		return err
	}
	if err := l.tidy(); err != nil {
		return err
	}
	if err := l.beginSegment(); err != nil {
		return err
	}
	return l.openTail()
}

// list returns the numbers of the segments, and the names of all other files.
func (l *Log) list() (numbers []uint64, others []string, err error) {
	names, err := l.fs.List(l.dir)
	if err != nil {
		return nil, nil, err
	}
	for _, name := range names {
		if number, ok := segmentNumber(name); ok {
			numbers = append(numbers, number)
		} else {
			others = append(others, name)
		}
	}
	slices.Sort(numbers)
	slices.Sort(others)
	return numbers, others, nil
}

// settle makes durable what was read. The last frame may never have been
// synced: its process may have been killed before that, or the sync may have
// failed, after which the kernel may treat unwritten blocks as written. So
// settle writes the frame again.
func (l *Log) settle() error {
	if len(l.segments) == 0 {
		return diskfs.SyncDir(l.fs, l.fs.PathDir(l.dir)) // the log is new, and its directory may be too
	}
	s := l.segments[len(l.segments)-1]
	if s.end == firstFrame {
		return nil // a planted bug has removed its content
	}
	if s.end < s.size/2 {
		return l.shrink(s)
	}
	last := make([]byte, s.end-l.lastFrame)
	if _, err := s.file.ReadAt(last, l.lastFrame); err != nil {
		return err
	}
	if _, err := s.file.WriteAt(last, l.lastFrame); err != nil {
		return err
	}
	return s.file.Sync()
}

// shrink replaces a segment's file with one that ends after the last frame.
// Without this, a node that is restarted often would keep a large file for each
// start.
func (l *Log) shrink(s *segment) error {
	content := make([]byte, s.end)
	if _, err := s.file.ReadAt(content, 0); err != nil {
		return err
	}
	if err := l.fs.Remove(l.path(newName)); err != nil && !errors.Is(err, os.ErrNotExist) {
		return err
	}
	size, err := l.writeFile(l.path(newName), 0, content)
	if err != nil {
		return err
	}
	old := s.file
	s.file, s.size = nil, size
	if err := old.Close(); err != nil { // Windows does not replace an open file
		return err
	}
	path := l.path(segmentName(s.number))
	if err := l.fs.Rename(l.path(newName), path); err != nil {
		return err
	}
	if err := diskfs.SyncDir(l.fs, l.dir); err != nil {
		return err
	}
	if s.info, err = l.fs.Stat(path); err != nil {
		return err
	}
	s.file, err = l.fs.OpenReadWrite(path, vfs.WriteCategoryUnspecified)
	return err
}

// tidy removes files that do not belong to the log: an unfinished file, and
// released and unused segments, of which some are kept for reuse.
func (l *Log) tidy() error {
	numbers, others, err := l.list()
	if err != nil {
		return err
	}
	for _, name := range others {
		number, isFree := strings.CutSuffix(name, freeSuffix)
		switch {
		case isFree:
			old, _ := segmentNumber(number + segmentSuffix)
			err = l.freeFile(name, old)
		case name == newName:
			err = l.fs.Remove(l.path(name))
		}
		if err != nil {
			return err
		}
	}
	for _, number := range numbers {
		if slices.ContainsFunc(l.segments, func(s *segment) bool { return s.number == number }) {
			continue
		}
		if err := l.freeFile(segmentName(number), number); err != nil {
			return err
		}
	}
	return nil
}

// beginSegment creates a segment in which the log continues: the first one of this
// process, and one for Purge. It begins with the state.
func (l *Log) beginSegment() error {
	number, endBefore := uint64(1), int64(0)
	if n := len(l.segments); n > 0 {
		number, endBefore = l.segments[n-1].number+1, l.segments[n-1].end
	}
	l.frame.begin()
	if err := l.frame.putState(&l.state, endBefore); err != nil {
		return err
	}
	s, err := l.makeSegment(number, 0, func(mark uint64) []byte {
		l.frame.finish(mark, l.number+1)
		return l.frame.padded(firstFrame)
	})
	if err != nil {
		return err
	}
	s.end += int64(len(l.frame.b))
	l.number++
	l.mu.Lock()
	defer l.mu.Unlock()
	l.segments = append(l.segments, s)
	l.keeper.tryAt = l.keeper.written + min(makeAfterBytes, l.opts.SegmentBytes/4)
	l.letGo()
	return nil
}

// openSegment opens a segment's file and checks its preamble.
func (l *Log) openSegment(number uint64) (_ *segment, err error) {
	name := segmentName(number)
	var f vfs.File
	if l.opts.ReadOnly {
		f, err = l.fs.Open(l.path(name))
	} else {
		f, err = l.fs.OpenReadWrite(l.path(name), vfs.WriteCategoryUnspecified)
	}
	if err != nil {
		return nil, err
	}
	defer func() {
		if err != nil {
			err = errors.Join(err, f.Close())
		}
	}()
	b := make([]byte, preambleBytes)
	if n, err := f.ReadAt(b, 0); err != nil && !errors.Is(err, io.EOF) {
		return nil, err
	} else if n < len(b) {
		return nil, l.damaged("%s: %v", name, errShort)
	}
	mark, err := parsePreamble(b, number)
	if version, ok := errors.AsType[errVersion](err); ok {
		return nil, l.newer("%s: %v", name, version)
	}
	if err != nil {
		return nil, l.damaged("%s: %v", name, err)
	}
	info, err := l.fs.Stat(l.path(name))
	if err != nil {
		return nil, err
	}
	return &segment{number: number, mark: mark, file: f, info: info}, nil
}
