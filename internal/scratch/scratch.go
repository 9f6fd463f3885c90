// Package scratch keeps on disk what a command must remember for each row or event.
package scratch

import (
	"fmt"
	"maps"
	"os"
	"slices"
	"strings"
)

// Map is a sorted map. It moves from memory to a temporary directory when it grows. The zero Map
// is empty.
type Map struct {
	small   map[string][]byte // until there is a db
	written int               // bytes, to small

	dir string
	db  diskMap
}

// The limits of a map in memory. Each sorts its keys, so they must be few.
const (
	smallKeysMax  = 512
	smallBytesMax = 1 << 20
)

func (s *Map) moveToDisk() (err error) {
	if s.dir, err = os.MkdirTemp("", "firn-scratch-"); err != nil {
		return err
	}
	if s.db, err = openDiskMap(s.dir); err != nil {
		return err
	}
	for key, value := range s.small {
		if err := s.db.Set([]byte(key), value); err != nil {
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
		err = s.db.Set(key, value)
	}
	if err != nil {
		return fmt.Errorf("cannot create temporary files (set TMPDIR to a writable directory): %w", err)
	}
	return nil
}

// Get returns a key's value, or nil if there is no such key.
func (s *Map) Get(key []byte) ([]byte, error) {
	if s.db == nil {
		return slices.Clone(s.small[string(key)]), nil
	}
	return s.db.Get(key)
}

func (s *Map) Delete(key []byte) error {
	if s.db == nil {
		delete(s.small, string(key))
		return nil
	}
	return s.db.Delete(key)
}

// Each calls do for the keys with a prefix, from a key on, as long as it returns true. do may change
// the map, but must not keep its arguments.
func (s *Map) Each(prefix, from []byte, do func(key, value []byte) (bool, error)) error {
	if s.db == nil {
		return s.eachSmall(string(prefix), string(from), do)
	}
	return s.db.Each(prefix, from, do)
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
