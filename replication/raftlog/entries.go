package raftlog

import (
	"cmp"
	"errors"
	"fmt"

	"github.com/hashicorp/raft"

	"github.com/firndb/firn"
)

// FirstIndex returns the index of the first entry, or 0 if there is none.
func (l *Log) FirstIndex() (uint64, error) {
	first, _, err := l.bounds()
	return first, err
}

// LastIndex returns the index of the last entry, or 0 if there is none.
func (l *Log) LastIndex() (uint64, error) {
	_, last, err := l.bounds()
	return last, err
}

func (l *Log) bounds() (first, last uint64, err error) {
	if err := l.alive(); err != nil {
		return 0, 0, err
	}
	l.mu.Lock()
	defer l.mu.Unlock()
	if p := l.pending.Load(); p != nil {
		return cmp.Or(l.state.first, p.first()), p.last(), nil
	}
	return l.state.first, l.state.last, nil
}

// StoreLog stores one entry. See StoreLogs.
func (l *Log) StoreLog(entry *raft.Log) error { return l.StoreLogs([]*raft.Log{entry}) }

// StoreLogs stores entries that follow the last one without a gap. If it
// returns nil, all of them are synced. If it returns an error, none of them is
// in the log, unless the log has failed. Then a restart shows whether they are.
// The entries' bytes stay in use and must not change afterwards.
//
// It refuses entries that do not follow the last one or, in an empty log, the
// newest snapshot. After an image was received, it refuses all entries. A
// refusal does not harm stored entries.
func (l *Log) StoreLogs(entries []*raft.Log) error {
	if len(entries) == 0 {
		return nil
	}
	p, err := l.beginEntries(entries)
	if err != nil {
		return err
	}
	defer l.end()
	p.members = entries[0].Type == raft.LogConfiguration
	return l.writeEntries(p, entries)
}

// beginEntries waits until nobody else writes, checks the entries, and begins
// their frame. If it returns nil, the caller must call end.
func (l *Log) beginEntries(entries []*raft.Log) (_ place, err error) {
	if err := l.begin(); err != nil {
		return place{}, err
	}
	defer func() {
		if err != nil {
			l.end()
		}
	}()
	if err := l.state.mayChange(l.dir); err != nil {
		return place{}, err
	}
	bytes, err := l.follows(entries)
	if err != nil {
		return place{}, err
	}
	return l.beginFrame(bytes)
}

// writeEntries completes, writes and syncs the frame. After an error the log has
// failed.
func (l *Log) writeEntries(p place, entries []*raft.Log) error {
	l.encoding.Store(true)
	values := l.takeLater()
	l.frame.setValues(values)
	begin := p.at + int64(len(l.frame.b))
	for _, e := range entries {
		l.frame.entry(e)
	}
	if err := l.write(p); err != nil {
		return err
	}
	l.mu.Lock()
	defer l.mu.Unlock()
	for _, e := range entries {
		end := begin + int64(entryRecordBytes(e))
		p.segment.run.add(e.Index, begin, end)
		l.recent.add(e)
		begin = end
	}
	l.state.added(entries[0].Index, entries[len(entries)-1].Index)
	l.state.setValues(values)
	l.wrote(p)
	return nil
}

// added records that entries were added.
func (s *state) added(from, to uint64) {
	if s.last == 0 {
		s.first = from
	}
	s.last = to
}

// follows checks that entries continue the log without a gap, and returns their
// size.
func (l *Log) follows(entries []*raft.Log) (bytes int, err error) {
	next := l.state.last + 1
	if l.state.last == 0 {
		next = l.state.snapshot.Index + 1
	}
	for _, e := range entries {
		if e.Index != next {
			return 0, firn.Errorf(firn.ErrInvalid, "entry %d does not follow: the Raft log in %s continues at %d", e.Index, l.dir, next)
		}
		if bytes += entryRecordBytes(e); bytes > frameMax/2 {
			return 0, firn.Errorf(firn.ErrTooLarge, "%d entries up to %d have %d bytes; the Raft log takes at most 2 GiB at once", len(entries), e.Index, bytes)
		}
		next++
	}
	return bytes, nil
}

func (l *Log) mayChange() error {
	l.mu.Lock()
	defer l.mu.Unlock()
	return l.state.mayChange(l.dir)
}

// mayChange refuses changes of the entries after an image was received.
func (s *state) mayChange(dir string) error {
	if s.received.Index != 0 {
		return firn.Errorf(firn.ErrUnavailable, "a full copy at index %d has been received; the Raft log in %s takes entries again once the replica is opened from it", s.received.Index, dir)
	}
	return nil
}

// GetLog reads an entry. It returns raft.ErrLogNotFound if the index is outside
// the log. A missing or damaged entry makes the log fail. After [Log.Running],
// such an error also ends the calling goroutine, so code outside Raft must use
// Entry.
func (l *Log) GetLog(index uint64, entry *raft.Log) error {
	err := l.read(index, entry)
	if err != nil && !errors.Is(err, raft.ErrLogNotFound) {
		l.endCaller()
	}
	return err
}

// Entry reads an entry. It returns raft.ErrLogNotFound if the index is outside
// the log.
func (l *Log) Entry(index uint64) (*raft.Log, error) {
	var e raft.Log
	if err := l.read(index, &e); err != nil {
		return nil, err
	}
	return &e, nil
}

func (l *Log) read(index uint64, entry *raft.Log) error {
	l.mu.Lock()
	if err := l.usable(); err != nil {
		l.mu.Unlock()
		return err
	}
	if p := l.pending.Load(); p != nil && p.first() <= index && index <= p.last() {
		l.mu.Unlock()
		*entry = kept(p.entries[index-p.first()])
		return nil
	}
	if index == 0 || index < l.state.first || index > l.state.last {
		l.mu.Unlock()
		return raft.ErrLogNotFound
	}
	if l.recent.get(index, entry) {
		l.mu.Unlock()
		return nil
	}
	s := l.holder(index)
	begin, end := s.run.place(index)
	s.readers++
	l.mu.Unlock()
	b := make([]byte, end-begin)
	_, err := s.file.ReadAt(b, begin)
	l.release(s)
	if err != nil {
		return l.fail(fmt.Errorf("read entry %d: %w", index, err))
	}
	key, value, _, err := parseRecordAt(b)
	if err == nil && string(key) != string(entryKey(index)) {
		err = fmt.Errorf("found %.40q instead", key)
	}
	if err == nil {
		err = getEntry(key, value, entry)
	}
	if err != nil {
		return l.fail(l.damagedEntry(index, err))
	}
	return nil
}

// holder returns the segment with an entry of the log. The caller holds mu.
func (l *Log) holder(index uint64) *segment {
	i := len(l.segments) - 1
	for !l.segments[i].run.holds(index) {
		i--
	}
	return l.segments[i]
}

// release ends a read of a segment.
func (l *Log) release(s *segment) {
	l.mu.Lock()
	defer l.mu.Unlock()
	if s.readers--; s.readers > 0 || !s.gone {
		return
	}
	if l.closed {
		_ = s.file.Close() // it was only read
		return
	}
	l.keeper.letGo = append(l.keeper.letGo, s)
	l.keep()
}

// Bytes returns the approximate size of the entries.
func (l *Log) Bytes() uint64 { return l.BytesFrom(0) }

// BytesFrom returns the approximate size of the entries from an index on.
func (l *Log) BytesFrom(index uint64) (bytes uint64) {
	l.mu.Lock()
	defer l.mu.Unlock()
	for i := len(l.segments) - 1; i >= 0; i-- {
		run := &l.segments[i].run
		if run.holds(index) {
			begin, _ := run.place(index)
			return bytes + uint64(run.end-begin)
		}
		if len(run.offsets) > 0 && run.first < index {
			break
		}
		bytes += run.bytes()
	}
	return bytes
}

// IndexForBytes returns the lowest index for which the entries from it to the
// last one take approximately at most limit bytes. If even the last entry is
// larger, it returns the last index + 1.
func (l *Log) IndexForBytes(limit uint64) uint64 {
	l.mu.Lock()
	defer l.mu.Unlock()
	index := l.state.last + 1
	if l.state.last == 0 {
		index = 0
	}
	for i := len(l.segments) - 1; i >= 0; i-- {
		run := &l.segments[i].run
		if len(run.offsets) == 0 {
			continue
		}
		if index = run.indexFor(limit); index > run.first {
			break
		}
		limit -= run.bytes()
	}
	return index
}
