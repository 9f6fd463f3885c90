package raftlog

import (
	"github.com/firndb/firn"
	"github.com/firndb/firn/internal/testing/planted"
)

// DeleteRange removes the entries from min to max, both included. They must be
// at the log's beginning or end. The removal is synced. Its cost does not
// depend on the number of entries, because it writes one record and releases
// whole files.
func (l *Log) DeleteRange(min, max uint64) error {
	if err := l.begin(); err != nil {
		return err
	}
	defer l.end()
	if err := l.state.mayChange(l.dir); err != nil {
		return err
	}
	if removes, err := l.mayRemove(min, max); err != nil || !removes {
		return err
	}
	if planted.Is(planted.TruncationForgotten) && max >= l.state.last { // the removed entries exist again after a restart
		l.mu.Lock()
		defer l.mu.Unlock()
		l.remove(min, max)
		return nil
	}
	return l.change(func(f *frame) error {
		f.setRemoved(min, max)
		return nil
	}, func() {
		l.remove(min, max)
		l.letGo()
	})
}

// mayRemove reports whether there are such entries. It returns an error if
// their removal would leave a gap.
func (l *Log) mayRemove(min, max uint64) (removes bool, err error) {
	s := &l.state
	switch {
	case s.last == 0 || max < s.first || min > s.last || max < min:
		return false, nil
	case min > s.first && max < s.last:
		return false, firn.Errorf(firn.ErrInvalid, "removing the entries %d to %d would leave a hole: the Raft log in %s holds %d to %d", min, max, l.dir, s.first, s.last)
	case min <= s.first && max < s.last && max > s.snapshot.Index:
		return false, firn.Errorf(firn.ErrInvalid, "removing the entries %d to %d would lose some: the newest snapshot in the Raft log in %s is at %d", min, max, l.dir, s.snapshot.Index)
	}
	return true, nil
}

// remove removes entries from the state in memory: all, the first or the last
// ones. The caller holds mu.
func (l *Log) remove(min, max uint64) {
	s := &l.state
	for _, segment := range l.segments {
		segment.run.remove(min, max)
	}
	switch {
	case s.last == 0 || max < s.first || min > s.last:
	case min <= s.first && max >= s.last:
		s.first, s.last = 0, 0
		l.recent.removeFrom(0)
	case min <= s.first:
		s.first = max + 1
	default:
		s.last = min - 1
		l.recent.removeFrom(min)
	}
}

// letGo releases the oldest segments that have no entries any longer. The
// newest one stays, because it also has the rest of the state. The caller holds
// mu.
func (l *Log) letGo() {
	for len(l.segments) > 1 && len(l.segments[0].run.offsets) == 0 {
		s := l.segments[0]
		l.segments = l.segments[1:]
		s.gone = true
		if s.readers == 0 {
			l.keeper.letGo = append(l.keeper.letGo, s)
		}
	}
}
