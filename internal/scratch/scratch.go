// Package scratch keeps on disk what a command must remember for each row or event.
package scratch

import (
	"fmt"
	"maps"
	"os"
	"slices"
	"strings"

	"github.com/cockroachdb/pebble/v2"
)

// Map is a sorted map. It moves from memory to a temporary directory when it grows. The zero Map
// is empty.
type Map struct {
	small   map[string][]byte // until there is a db
	written int               // bytes, to small

	dir string
	db  *pebble.DB
}

// The limits of a map in memory. Each sorts its keys, so they must be few.
const (
	smallKeysMax  = 512
	smallBytesMax = 1 << 20
)

type silentLogger struct{ pebble.Logger }

func (silentLogger) Infof(string, ...any) {}

func (s *Map) moveToDisk() (err error) {
	if s.dir, err = os.MkdirTemp("", "firn-scratch-"); err != nil {
		return err
	}
	if s.db, err = pebble.Open(s.dir, &pebble.Options{DisableWAL: true, Logger: silentLogger{pebble.DefaultLogger}}); err != nil {
		return err
	}
	for key, value := range s.small {
		if err := s.db.Set([]byte(key), value, pebble.NoSync); err != nil {
			return err
		}
	}
	s.small = nil
	return nil
}

func (s *Map) Set(key, value []byte) (err error) {
	if s.db == nil {
		if s.written += len(key) + len(value); len(s.small) < smallKeysMax && s.written <= smallBytesMax {
			if s.small == nil {
				s.small = map[string][]byte{}
			}
			s.small[string(key)] = append([]byte{}, value...)
			return nil
		}
		err = s.moveToDisk()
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
		return slices.Clone(s.small[string(key)]), nil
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

func (s *Map) Delete(key []byte) error {
	if s.db == nil {
		delete(s.small, string(key))
		return nil
	}
	return s.db.Delete(key, pebble.NoSync)
}

// Each calls do for the keys with a prefix, from a key on, as long as it returns true. do may change
// the map, but must not keep its arguments.
func (s *Map) Each(prefix, from []byte, do func(key, value []byte) (bool, error)) error {
	if s.db == nil {
		return s.eachSmall(string(prefix), string(from), do)
	}
	keys, err := s.db.NewIter(&pebble.IterOptions{LowerBound: from, UpperBound: successor(prefix)})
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

// successor returns the first key after all with a prefix, or nil if there is none.
func successor(prefix []byte) []byte {
	for i := len(prefix) - 1; i >= 0; i-- {
		if prefix[i] < 0xff {
			return append(prefix[:i:i], prefix[i]+1)
		}
	}
	return nil
}

func (s *Map) eachSmall(prefix, from string, do func(key, value []byte) (bool, error)) error {
	within := map[string][]byte{}
	for key, value := range s.small {
		if from <= key && strings.HasPrefix(key, prefix) {
			within[key] = value
		}
	}
	for _, key := range slices.Sorted(maps.Keys(within)) {
		if more, err := do([]byte(key), within[key]); !more || err != nil {
			return err
		}
	}
	return nil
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
