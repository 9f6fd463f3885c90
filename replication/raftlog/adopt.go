package raftlog

import (
	"errors"

	"github.com/hashicorp/raft"

	"github.com/firndb/firn"
	"github.com/firndb/firn/internal/testing/planted"
)

// Snapshot returns the newest snapshot, if there is one. Its Size is 0.
func (l *Log) Snapshot() (raft.SnapshotMeta, bool) {
	l.mu.Lock()
	defer l.mu.Unlock()
	return clone(l.state.snapshot), l.state.snapshot.Index != 0
}

// Received returns the completely received image that is not in use yet, if
// there is one: its id and its description.
func (l *Log) Received() (id string, meta raft.SnapshotMeta, ok bool) {
	l.mu.Lock()
	defer l.mu.Unlock()
	return l.state.received.ID, clone(l.state.received), l.state.received.Index != 0
}

func clone(m raft.SnapshotMeta) raft.SnapshotMeta {
	m.Configuration = m.Configuration.Clone()
	return m
}

// recordSnapshot records a snapshot of this replica as the newest one.
func (l *Log) recordSnapshot(meta raft.SnapshotMeta) error {
	if err := l.begin(); err != nil {
		return err
	}
	defer l.end()
	if err := l.state.mayChange(l.dir); err != nil {
		return err
	}
	return l.change(func(f *frame) error {
		return f.setRecord(keySnapshot, &meta)
	}, func() { l.state.snapshot = recorded(meta) })
}

// recordReceived records that an image was completely received. After that, the
// entries cannot change until Adopt.
func (l *Log) recordReceived(meta raft.SnapshotMeta) error {
	if err := l.begin(); err != nil {
		return err
	}
	defer l.end()
	return l.change(func(f *frame) error {
		return f.setRecord(keyReceived, &meta)
	}, func() { l.state.received = recorded(meta) })
}

// Adopt makes the received image the replica's snapshot, once the engine has
// its data. If the log has an entry with the image's index and term, later
// entries stay, because other replicas may rely on them. Otherwise all entries
// are removed. Term and vote stay. All of this is one synced write. After a
// crash before it, the image is still recorded as received.
func (l *Log) Adopt() error {
	_, meta, ok := l.Received()
	if !ok {
		return firn.Errorf(firn.ErrInvalid, "the Raft log in %s has no received full copy to adopt", l.dir)
	}
	agrees, err := l.agrees(meta)
	if err != nil {
		return err
	}
	removeThrough := uint64(1<<64 - 1)
	if agrees || planted.Is(planted.DivergentSuffixKept) { // entries of another term stay
		removeThrough = meta.Index
	}
	return l.restart(meta, removeThrough)
}

// agrees reports whether the log has the image's last entry, as an entry or as
// its newest snapshot.
func (l *Log) agrees(meta raft.SnapshotMeta) (bool, error) {
	if newest, _ := l.Snapshot(); newest.Index == meta.Index {
		return newest.Term == meta.Term, nil
	}
	entry, err := l.Entry(meta.Index)
	if errors.Is(err, raft.ErrLogNotFound) {
		return false, nil
	}
	if err != nil {
		return false, err
	}
	return entry.Term == meta.Term, nil
}

// Reset makes the log begin after a snapshot. It removes all entries and
// forgets a received image. Term and vote stay. It is for a replica whose
// engine got its data in another way, from a backup or in a recovery without
// the majority. All of this is one synced write. Raft must not be running.
func (l *Log) Reset(meta raft.SnapshotMeta) error {
	if meta.Index == 0 || meta.Term == 0 {
		return firn.Errorf(firn.ErrInvalid, "invalid snapshot at index %d, term %d", meta.Index, meta.Term)
	}
	return l.restart(meta, 1<<64-1)
}

// restart makes meta the newest snapshot and removes the entries up to an
// index.
func (l *Log) restart(meta raft.SnapshotMeta, removeThrough uint64) error {
	if err := l.begin(); err != nil {
		return err
	}
	defer l.end()
	return l.change(func(f *frame) error {
		f.setRemoved(0, removeThrough)
		f.unset(keyReceived)
		return f.setRecord(keySnapshot, &meta)
	}, func() {
		l.remove(0, removeThrough)
		l.state.snapshot, l.state.received = recorded(meta), raft.SnapshotMeta{}
		l.letGo()
	})
}

func (f *frame) setRecord(key []byte, meta *raft.SnapshotMeta) error {
	payload, err := appendRecord(nil, meta)
	if err != nil {
		return firn.Errorf(firn.ErrInternal, "record the snapshot at %d: %v", meta.Index, err)
	}
	f.set(key, payload)
	return nil
}

// recorded returns a snapshot's description as it would be read from its
// record.
func recorded(meta raft.SnapshotMeta) raft.SnapshotMeta {
	return raft.SnapshotMeta{
		Version:            raft.SnapshotVersionMax,
		ID:                 snapshotID(meta.Index, meta.Term),
		Index:              meta.Index,
		Term:               meta.Term,
		Configuration:      meta.Configuration.Clone(),
		ConfigurationIndex: meta.ConfigurationIndex,
	}
}

// GiveUp forgets a received image that can no longer be used. The log is then
// as it was before the image, because nothing was removed for it.
func (l *Log) GiveUp() error {
	if err := l.begin(); err != nil {
		return err
	}
	defer l.end()
	return l.change(func(f *frame) error {
		f.unset(keyReceived)
		return nil
	}, func() { l.state.received = raft.SnapshotMeta{} })
}
