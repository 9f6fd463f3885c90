// Package scratch keeps on disk what a command must remember for each row or event.
package scratch

import (
	"fmt"
	"os"

	"github.com/cockroachdb/pebble/v2"
)

// Map is a sorted map in a temporary directory, which is created at the first write. The zero Map
// is empty.
type Map struct {
	dir string
	db  *pebble.DB
}

type silentLogger struct{ pebble.Logger }

func (silentLogger) Infof(string, ...any) {}

func (s *Map) open() (err error) {
	if s.dir, err = os.MkdirTemp("", "firn-scratch-"); err != nil {
		return err
	}
	s.db, err = pebble.Open(s.dir, &pebble.Options{DisableWAL: true, Logger: silentLogger{pebble.DefaultLogger}})
	return err
}

func (s *Map) Set(key, value []byte) (err error) {
	if s.db == nil {
		err = s.open()
	}
	if err == nil {
		err = s.db.Set(key, value, pebble.NoSync)
	}
	if err != nil {
		return fmt.Errorf("the command needs temporary files (TMPDIR says where): %w", err)
	}
	return nil
}

// Get returns a key's value, or nil if there is no such key.
func (s *Map) Get(key []byte) ([]byte, error) {
	if s.db == nil {
		return nil, nil
	}
	value, closer, err := s.db.Get(key)
	if err == pebble.ErrNotFound {
		return nil, nil
	} else if err != nil {
		return nil, err
	}
	defer closer.Close()
	return append([]byte{}, value...), nil
}

func (s *Map) Delete(key []byte) error { return s.db.Delete(key, pebble.NoSync) }

// Each calls do for the keys with a prefix, from a key on, as long as it returns true. The keys
// after a prefix must not begin with 0xff twice. do may change the map, but must not keep its
// arguments.
func (s *Map) Each(prefix, from []byte, do func(key, value []byte) (bool, error)) error {
	if s.db == nil {
		return nil
	}
	end := append(prefix[:len(prefix):len(prefix)], 0xff, 0xff)
	keys, err := s.db.NewIter(&pebble.IterOptions{LowerBound: from, UpperBound: end})
	if err != nil {
		return err
	}
	defer keys.Close()
	for keys.First(); keys.Valid(); keys.Next() {
		if more, err := do(keys.Key(), keys.Value()); !more || err != nil {
			return err
		}
	}
	return keys.Error()
}

// Clear removes all keys, and the directory.
func (s *Map) Clear() {
	if s.db != nil {
		s.db.Close()
	}
	if s.dir != "" {
		os.RemoveAll(s.dir)
	}
	*s = Map{}
}
