package raftlog

import (
	"slices"
	"time"

	"github.com/firndb/firn"
	"github.com/firndb/firn/internal/diskfs"
)

// A file that was deleted can still be written and synced, and is lost when it is closed. So
// the log checks that the names of its files still lead to them.

// nameCheckEvery limits the cost of that check for writes.
const nameCheckEvery = 20 * time.Millisecond

// checkWritten is called after a write to a segment. A disk that cannot tell has just synced
// that write; CheckFiles reports it.
func (l *Log) checkWritten(s *segment) error {
	now := time.Now()
	if now.Sub(l.nameChecked) < nameCheckEvery {
		return nil
	}
	l.nameChecked = now
	if gone, _ := l.isGone(s); gone {
		return l.failGone(s)
	}
	return nil
}

// CheckFiles makes the log fail if one of its segments was deleted, moved or replaced. Any
// other error means that it could not check.
func (l *Log) CheckFiles() error {
	l.mu.Lock()
	segments := slices.Clone(l.segments)
	l.mu.Unlock()
	for _, s := range segments {
		gone, err := l.isGone(s)
		l.mu.Lock()
		released := s.gone
		l.mu.Unlock()
		switch {
		case released: // the log itself has closed or renamed it meanwhile
		case err != nil:
			return err
		case gone:
			return l.failGone(s)
		}
	}
	return nil
}

func (l *Log) isGone(s *segment) (bool, error) {
	return diskfs.Gone(l.fs, l.path(segmentName(s.number)), s.info)
}

// failGone does not report damage, because a repair would write to whatever is at the path now.
func (l *Log) failGone(s *segment) error {
	return l.fail(firn.Errorf(firn.ErrUnavailable, "the file %s of the Raft log was deleted, moved or replaced while the node was running, so what it stores would be lost; if the data directory was moved, start the node on its new path",
		l.path(segmentName(s.number))))
}
