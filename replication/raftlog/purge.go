package raftlog

import (
	"errors"
	"os"
	"slices"
	"strings"

	"github.com/firndb/firn/internal/syserr"
)

// Purge begins to remove all files that the log has written so far, for data that
// must be gone from the disk. It removes the files that are kept for reuse, and lets
// the log continue in a new one. An older segment is removed as soon as its entries
// are removed from the log, which is up to the caller. last is the index of the last
// entry in them, 0 if there is none. Purged reports when it is done.
func (l *Log) Purge() (last uint64, err error) {
	if err := l.pauseKeeper(); err != nil {
		return 0, err
	}
	defer l.resumeKeeper()
	if err := l.begin(); err != nil {
		return 0, err
	}
	defer l.end()
	l.mu.Lock()
	k := &l.keeper
	k.spoilt = l.segments[len(l.segments)-1].number
	next, free := k.next, k.free
	k.next, k.free = nil, nil
	l.mu.Unlock()
	if next != nil { // it may be written over an old file
		free = append(free, segmentName(next.number))
		if err := next.file.Close(); err != nil {
			return 0, l.fail(err)
		}
	}
	for _, name := range free {
		if err := l.fs.Remove(l.path(name)); err != nil && !errors.Is(err, os.ErrNotExist) {
			return 0, l.fail(err)
		}
	}
	if err := l.beginSegment(); syserr.Is(err, syserr.NoSpace) {
		return 0, l.word(err)
	} else if err != nil {
		return 0, l.fail(err)
	}
	if err := l.direct.close(); err != nil { // an open file would keep its data
		return 0, l.fail(err)
	}
	return l.state.last, nil
}

// Purged reports whether all files that the last Purge was about are removed.
func (l *Log) Purged() (bool, error) {
	l.mu.Lock()
	spoilt, err := l.keeper.spoilt, l.usable()
	l.mu.Unlock()
	if err != nil {
		return false, err
	}
	numbers, others, err := l.list()
	return !slices.ContainsFunc(numbers, func(n uint64) bool { return n <= spoilt }) &&
		!slices.ContainsFunc(others, func(name string) bool {
			digits, free := strings.CutSuffix(name, freeSuffix)
			n, ok := segmentNumber(digits + segmentSuffix)
			return free && (!ok || n <= spoilt)
		}), err
}

// pauseKeeper waits until the keeper has ended what it is doing, and lets it begin
// nothing more.
func (l *Log) pauseKeeper() error {
	l.mu.Lock()
	l.keeper.paused = true
	kept := l.keeper.done
	l.mu.Unlock()
	if kept == nil {
		return nil
	}
	select {
	case <-kept:
		return nil
	case <-l.dead:
		return l.failure
	case <-l.ctx.Done():
		return l.closedError()
	}
}

func (l *Log) resumeKeeper() {
	l.mu.Lock()
	defer l.mu.Unlock()
	l.keeper.paused = false
	l.keep()
}
