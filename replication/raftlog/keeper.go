package raftlog

import (
	"errors"

	"github.com/cockroachdb/pebble/v2/vfs"

	"github.com/firndb/firn/internal/diskfs"
	"github.com/firndb/firn/internal/syserr"
)

// keeper creates the next segment before it is needed, so that no append waits
// for a new file. It also handles the files of released segments. It works in
// one goroutine, which ends when there is nothing to do.
//
// A synced write to new blocks of a file costs about twice as much as one to
// blocks that were written before, because the file system must also sync its
// data about the blocks. So a new segment reuses the file of a released one, or
// a file that was filled with zeros. A process that is stopped soon after its
// start creates none. Zeros only help if the writes are small. For large
// writes, filling the file costs more than it saves.
type keeper struct {
	// Guarded by Log.mu.
	next    *segment      // ready for use; nil: there is none
	written uint64        // number of bytes written since Open
	frames  uint64        // number of frames written since Open
	tryAt   uint64        // value of written at which to create the next segment; higher after a full disk
	letGo   []*segment    // released segments that nobody reads any longer
	free    []string      // names of files that can be reused
	paused  bool          // no task may begin; see Purge
	spoilt  uint64        // files of segments up to this number are removed, not reused
	done    chan struct{} // closed when the goroutine ends; nil: it is not running
}

const (
	// makeAfterBytes is the number of written bytes after which a segment filled
	// with zeros is worth its space.
	makeAfterBytes = 256 << 10

	// largeFrame is the average size of frames above which zeros do not help.
	largeFrame = 16 << 10

	// freeMax is the maximum number of files that are kept for reuse. It is about
	// the number that is released when the log is shortened.
	freeMax = 4
)

// segments returns the keeper's segments with open files.
func (k *keeper) segments() []*segment {
	if k.next == nil {
		return k.letGo
	}
	return append(k.letGo, k.next)
}

// keep starts the goroutine if there is something to do. The caller holds mu.
func (l *Log) keep() {
	if l.keeper.done == nil && l.task() != nil {
		l.keeper.done = make(chan struct{})
		go l.runKeeper(l.keeper.done)
	}
}

func (l *Log) runKeeper(done chan struct{}) {
	defer close(done)
	for {
		l.mu.Lock()
		task := l.task()
		if task == nil {
			l.keeper.done = nil
		}
		l.mu.Unlock()
		if task == nil {
			return
		}
		if err := task(); err != nil {
			l.fail(err)
		}
	}
}

// task returns the next task, or nil. The caller holds mu.
func (l *Log) task() func() error {
	k := &l.keeper
	if l.usable() != nil || k.paused {
		return nil
	}
	if len(k.letGo) > 0 {
		return l.putAway
	}
	if k.next != nil || k.written < k.tryAt {
		return nil
	}
	current := l.segments[len(l.segments)-1]
	zeros, from := l.opts.SegmentBytes, current.size/2
	if len(k.free) == 0 && k.written > k.frames*largeFrame {
		zeros, from = 0, max(current.size, int64(l.opts.SegmentBytes))
	}
	if current.end <= from {
		return nil
	}
	return func() error { return l.makeNext(current.number+1, zeros) }
}

// putAway keeps the file of the oldest released segment for reuse, or removes
// it.
func (l *Log) putAway() error {
	l.mu.Lock()
	s := l.keeper.letGo[0]
	l.keeper.letGo = l.keeper.letGo[1:]
	l.mu.Unlock()
	if err := s.file.Close(); err != nil {
		return err
	}
	return l.freeFile(segmentName(s.number), s.number)
}

// freeFile removes a file from the log. If it is large enough and there are not
// too many, the file is kept for reuse.
func (l *Log) freeFile(name string, number uint64) error {
	path := l.path(name)
	info, err := l.fs.Stat(path)
	if err != nil {
		return err
	}
	l.mu.Lock()
	kept, spoilt := len(l.keeper.free), number <= l.keeper.spoilt
	l.mu.Unlock()
	if spoilt || kept >= freeMax || info.Size() < int64(l.opts.SegmentBytes) {
		return l.fs.Remove(path)
	}
	if to := freeName(number); to != name {
		if err := l.fs.Rename(path, l.path(to)); err != nil {
			return err
		}
		name = to
	}
	l.mu.Lock()
	defer l.mu.Unlock()
	l.keeper.free = append(l.keeper.free, name)
	return nil
}

// makeNext creates the next segment. A full disk is no failure yet, because the
// log can continue in the current segment.
func (l *Log) makeNext(number, zeros uint64) error {
	s, err := l.makeSegment(number, zeros, nil)
	l.mu.Lock()
	defer l.mu.Unlock()
	switch {
	case err == nil:
		l.keeper.next = s
	case l.ctx.Err() != nil:
	case syserr.Is(err, syserr.NoSpace):
		l.opts.Logger.Warn("not enough disk space for the next Raft log file", "error", err)
		l.keeper.tryAt = l.keeper.written + l.opts.SegmentBytes/4
	default:
		return err
	}
	return nil
}

// makeSegment creates a segment in a reusable file, or in a new file with the
// given number of zeros. first returns its first frame; it may be nil. When
// makeSegment returns, the file is durable under its name.
func (l *Log) makeSegment(number, bytes uint64, first func(mark uint64) []byte) (*segment, error) {
	// Sync the directory first, so that after a crash no other segment can use the
	// file that is overwritten now.
	if err := diskfs.SyncDir(l.fs, l.dir); err != nil {
		return nil, err
	}
	path := l.path(newName)
	l.mu.Lock()
	if free := l.keeper.free; len(free) > 0 {
		path, bytes = l.path(free[0]), 0
		l.keeper.free = free[1:]
	}
	l.mu.Unlock()
	s := &segment{number: number, mark: newMark(), end: firstFrame}
	content := append(make([]byte, 0, firstFrame), preamble(number, s.mark)...)[:firstFrame]
	if first != nil {
		content = append(content, first(s.mark)...)
	}
	var err error
	if s.size, err = l.writeFile(path, int64(bytes), content); err != nil {
		_ = l.fs.Remove(path) // it may have filled the disk
		return nil, err
	}
	if err := l.fs.Rename(path, l.path(segmentName(number))); err != nil {
		return nil, err
	}
	if err := diskfs.SyncDir(l.fs, l.dir); err != nil {
		return nil, err
	}
	if s.info, err = l.fs.Stat(l.path(segmentName(number))); err != nil {
		return nil, err
	}
	s.file, err = l.fs.OpenReadWrite(l.path(segmentName(number)), vfs.WriteCategoryUnspecified)
	return s, err
}

// writeFile writes the given number of zeros to a file, writes content at its
// beginning, and syncs it. It returns the file's size.
func (l *Log) writeFile(path string, zeros int64, content []byte) (size int64, err error) {
	f, err := l.fs.OpenReadWrite(path, vfs.WriteCategoryUnspecified)
	if err != nil {
		return 0, err
	}
	defer func() { err = errors.Join(err, f.Close()) }()
	if err := l.fill(f, zeros); err != nil {
		return 0, err
	}
	if _, err := f.WriteAt(content, 0); err != nil {
		return 0, err
	}
	if err := f.Sync(); err != nil {
		return 0, err
	}
	info, err := f.Stat()
	if err != nil {
		return 0, err
	}
	return info.Size(), nil
}

// fill writes zeros. It syncs small parts, so that it does not delay the log's
// own writes. It stops when the log is closed.
func (l *Log) fill(f vfs.File, bytes int64) error {
	zeros := make([]byte, min(bytes, 1<<20))
	for at := int64(0); at < bytes; at += int64(len(zeros)) {
		if l.ctx.Err() != nil {
			return l.ctx.Err()
		}
		if _, err := f.WriteAt(zeros, at); err != nil {
			return err
		}
		if err := diskfs.SyncData(f); err != nil {
			return err
		}
	}
	return nil
}

func (l *Log) path(name string) string { return l.fs.PathJoin(l.dir, name) }
