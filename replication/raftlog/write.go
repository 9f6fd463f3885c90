package raftlog

import (
	"fmt"
	"time"

	"github.com/firndb/firn"
	"github.com/firndb/firn/internal/diskfs"
	"github.com/firndb/firn/internal/sleep"
	"github.com/firndb/firn/internal/testing/planted"
)

// A caller that waits for its write makes it in its own goroutine. Passing the
// data to another goroutine would cost as much as the sync of a fast disk. A
// disk may hang, and a goroutine that waits for it cannot be interrupted. So no
// lock is held during a write: reads continue, and other writers stop waiting
// when the log has failed or is closed. Package replication has a watchdog that
// notices a hanging write.

// begin waits until nobody else writes. If it returns nil, the caller must call
// end.
func (l *Log) begin() error {
	select {
	case l.writing <- struct{}{}:
	default:
		select {
		case l.writing <- struct{}{}:
		case <-l.dead:
			return l.failure
		case <-l.ctx.Done():
			return l.closedError()
		}
	}
	l.mu.Lock()
	defer l.mu.Unlock()
	err := l.usable()
	if err == nil && l.opts.ReadOnly {
		err = firn.Errorf(firn.ErrInvalid, "the Raft log in %s is open for reading only", l.dir)
	}
	if err != nil {
		l.end()
	}
	return err
}

func (l *Log) end() { <-l.writing }

// EncodingProgress returns a number that changes from call to call while a write is preparing its
// bytes. That takes long if they are many and the process is starved, and is not the disk's fault.
func (l *Log) EncodingProgress() uint64 {
	if l.encoding.Load() {
		return l.encodingSeen.Add(1)
	}
	return l.encodingSeen.Load()
}

// idle waits until nobody writes and no file is being created. It returns false
// after Options.closeMax.
func (l *Log) idle(kept <-chan struct{}) bool {
	late, cancel := sleep.HangTimeout(l.opts.closeMax)
	defer cancel()
	select {
	case l.writing <- struct{}{}:
	case <-late.Done():
		return false
	}
	if kept == nil {
		return true
	}
	select {
	case <-kept:
		return true
	case <-late.Done():
		return false
	}
}

// place is the position of a new frame.
type place struct {
	segment *segment
	at      int64
	first   bool // it is the first frame of the segment
	members bool // it changes the members; only a planted bug asks
}

// beginFrame begins a frame of approximately the given size. If the frame does
// not fit into the segment's existing blocks and the next segment is ready, the
// frame goes there and begins with the state.
func (l *Log) beginFrame(bytes int) (place, error) {
	l.mu.Lock()
	current, next := l.segments[len(l.segments)-1], l.keeper.next
	l.mu.Unlock()
	l.frame.begin()
	if next == nil || current.end+frameHeader+int64(bytes) <= current.size {
		return place{segment: current, at: current.end}, nil
	}
	return place{segment: next, at: firstFrame, first: true}, l.frame.putState(&l.state, current.end)
}

// write writes and syncs the frame. After an error of the disk, the log fails.
func (l *Log) write(p place) error {
	var start time.Time
	if l.opts.ObserveSync != nil {
		start = time.Now()
	}
	l.frame.finish(p.segment.mark, l.number+1)
	l.encoding.Store(false)
	if planted.Is(planted.TwoWritesUnsynced) && l.pending.Load() != nil || planted.Is(planted.MembersUnsynced) && p.members { // a later sync covers the frame
		l.number++
		_, err := p.segment.file.WriteAt(l.frame.b, p.at)
		return err
	}
	done, err := l.writeDirect(p)
	if err == nil && !done {
		err = l.writeBuffered(p)
	}
	if err != nil {
		return l.fail(fmt.Errorf("write %s: %w", segmentName(p.segment.number), err))
	}
	l.number++
	if err := l.tail.write(l.number); err != nil {
		return l.fail(fmt.Errorf("write the file %s: %w", tailName, err))
	}
	if l.opts.ObserveSync != nil {
		l.opts.ObserveSync(time.Since(start))
	}
	return l.checkWritten(p.segment)
}

// writeBuffered writes the frame through the page cache, and syncs it.
func (l *Log) writeBuffered(p place) error {
	if _, err := p.segment.file.WriteAt(l.frame.padded(p.at), p.at); err != nil {
		return err
	}
	if planted.Is(planted.RaftLogUnsynced) || planted.Is(planted.ShortLogVotes) { // a power failure removes acknowledged writes
		return nil
	}
	if err := diskfs.SyncData(p.segment.file); err != nil {
		return fmt.Errorf("sync: %w", err)
	}
	return nil
}

// wrote records that a frame was added to the log. The caller holds mu.
func (l *Log) wrote(p place) {
	if p.first {
		l.segments = append(l.segments, p.segment)
		l.keeper.next = nil
	}
	p.segment.end = p.at + int64(len(l.frame.b))
	l.keeper.written += uint64(len(l.frame.b))
	l.keeper.frames++
	l.keep()
}

// change writes and syncs a frame that fill fills, and then calls done with mu
// held. The caller has called begin.
func (l *Log) change(fill func(*frame) error, done func()) error {
	p, err := l.beginFrame(0)
	if err != nil {
		return err
	}
	if err := fill(&l.frame); err != nil {
		return err
	}
	if err := l.write(p); err != nil {
		return err
	}
	l.mu.Lock()
	defer l.mu.Unlock()
	done()
	l.wrote(p)
	return nil
}
