package scratch

import "github.com/cockroachdb/pebble/v2"

// diskMap is a [Map] that has moved to the disk. It is an interface so that the packages that use a
// Map do not compile Pebble's generic types again.
type diskMap interface {
	Set(key, value []byte) error
	Get(key []byte) ([]byte, error)
	Delete(key []byte) error
	Each(prefix, from []byte, do func(key, value []byte) (bool, error)) error
	Close() error
}

type pebbleMap struct{ db *pebble.DB }

type silentLogger struct{ pebble.Logger }

func (silentLogger) Infof(string, ...any) {}

func openDiskMap(dir string) (diskMap, error) {
	db, err := pebble.Open(dir, &pebble.Options{DisableWAL: true, Logger: silentLogger{pebble.DefaultLogger}})
	if err != nil {
		return nil, err
	}
	return pebbleMap{db}, nil
}

func (m pebbleMap) Set(key, value []byte) error { return m.db.Set(key, value, pebble.NoSync) }

func (m pebbleMap) Delete(key []byte) error { return m.db.Delete(key, pebble.NoSync) }

func (m pebbleMap) Close() error { return m.db.Close() }

func (m pebbleMap) Get(key []byte) ([]byte, error) {
	value, closer, err := m.db.Get(key)
	if err == pebble.ErrNotFound {
		return nil, nil
	} else if err != nil {
		return nil, err
	}
	defer closer.Close()
	return append([]byte{}, value...), nil
}

func (m pebbleMap) Each(prefix, from []byte, do func(key, value []byte) (bool, error)) error {
	keys, err := m.db.NewIter(&pebble.IterOptions{LowerBound: from, UpperBound: successor(prefix)})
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
