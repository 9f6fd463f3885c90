// Package derived keeps on disk what a node computes from its events, outside the store. So it is in
// no image, backup or hash chain, and may be removed at any time.
//
// This package may change in any release.
package derived

import (
	"bytes"
	"errors"
	"log/slog"
	"sync"

	"github.com/cockroachdb/pebble/v2/vfs"

	"github.com/firndb/firn/engine/internal/pebbledb"
)

// PrefixBytes is the length of the prefixes that [Map.WithPrefix] finds.
const PrefixBytes = pebbledb.DerivedPrefixBytes

// Map is a sorted map in a directory. After a crash it is as it was after some earlier write. A
// failing disk gives errors, and does not stop the node. It is safe for concurrent use, except for Close.
type Map struct {
	db      pebbledb.DB
	failure *pebbledb.Failure
	closing chan struct{}

	// Making an iterator costs as much as a seek, so one is kept until the next write.
	mu     sync.Mutex
	idle   pebbledb.Iterator
	writes uint64
}

// Change sets a key, or deletes it if Value is nil. With End, it deletes all keys from Key to before End.
type Change struct{ Key, Value, End []byte }

// Open opens or creates a map.
func Open(fs vfs.FS, dir string, cacheBytes int64) (*Map, error) {
	m := &Map{closing: make(chan struct{})}
	m.failure = pebbledb.NewFailure(slog.New(slog.DiscardHandler), func(error) {}, func(err error) { m.failure.Set(err) }, m.closing)
	err := m.failure.Guard(func() (err error) {
		m.db, err = pebbledb.OpenDerived(fs, dir, cacheBytes, m.failure)
		return err
	})
	if err != nil {
		close(m.closing)
		return nil, err
	}
	m.failure.MarkOpened()
	return m, nil
}

// Err returns the error of the disk or the corruption after which the map must be removed, or nil.
func (m *Map) Err() error { return m.failure.Err() }

// WithPrefix visits the keys that begin with [PrefixBytes] bytes, as long as visit returns true. It
// seldom reads the disk if there are none. visit must not keep its arguments.
func (m *Map) WithPrefix(prefix []byte, visit func(key, value []byte) bool) error {
	return m.each(func(it pebbledb.Iterator) bool { return it.SeekPrefixGE(prefix) }, visit)
}

// From is like [Map.WithPrefix], for all keys from one on.
func (m *Map) From(key []byte, visit func(key, value []byte) bool) error {
	return m.each(func(it pebbledb.Iterator) bool { return it.SeekGE(key) }, visit)
}

// Get returns the value of a key of [PrefixBytes] bytes, or nil.
func (m *Map) Get(key []byte) (value []byte, _ error) {
	err := m.WithPrefix(key, func(found, stored []byte) bool {
		if len(found) == len(key) {
			value = bytes.Clone(stored)
		}
		return false
	})
	return value, err
}

func (m *Map) each(seek func(pebbledb.Iterator) bool, visit func(key, value []byte) bool) error {
	if err := m.Err(); err != nil {
		return err
	}
	it, writes, err := m.takeIterator()
	if err != nil {
		return err
	}
	for found := seek(it); found && visit(it.Key(), it.Value()); {
		found = it.Next()
	}
	if err = it.Error(); err != nil {
		m.failure.Set(err)
	}
	m.keepIterator(it, writes)
	return err
}

// takeIterator returns one that sees at least a number of writes, which includes all that have returned.
func (m *Map) takeIterator() (it pebbledb.Iterator, writes uint64, err error) {
	m.mu.Lock()
	it, writes, m.idle = m.idle, m.writes, nil
	m.mu.Unlock()
	if it == nil {
		it, err = m.db.NewIter(&pebbledb.IterOptions{UseL6Filters: true})
	}
	return it, writes, err
}

func (m *Map) keepIterator(it pebbledb.Iterator, writes uint64) {
	m.mu.Lock()
	defer m.mu.Unlock()
	if m.idle == nil && writes == m.writes {
		m.idle = it
	} else {
		it.Close()
	}
}

func (m *Map) dropIterator() {
	m.mu.Lock()
	defer m.mu.Unlock()
	if m.writes++; m.idle != nil {
		m.idle.Close()
		m.idle = nil
	}
}

// Write makes all changes or none.
func (m *Map) Write(changes []Change) error {
	if err := m.Err(); err != nil {
		return err
	}
	defer m.dropIterator()
	return m.failure.Guard(func() (err error) {
		batch := m.db.NewBatch()
		defer batch.Close()
		for _, c := range changes {
			switch {
			case c.End != nil:
				err = batch.DeleteRange(c.Key, c.End)
			case c.Value == nil:
				err = batch.Delete(c.Key)
			default:
				err = batch.Set(c.Key, c.Value)
			}
			if err != nil {
				return err
			}
		}
		return batch.Commit()
	})
}

// Flush makes all writes durable.
func (m *Map) Flush() error {
	if err := m.Err(); err != nil {
		return err
	}
	return m.failure.Guard(m.db.Flush)
}

// Close flushes the map, and releases its directory.
func (m *Map) Close() error {
	m.dropIterator()
	err := m.Flush()
	close(m.closing)
	return errors.Join(err, m.failure.Guard(m.db.Close))
}
