package pebbledb

import (
	"runtime"

	"github.com/cockroachdb/pebble/v2"
	"github.com/cockroachdb/pebble/v2/bloom"
	"github.com/cockroachdb/pebble/v2/vfs"
)

// Yield lets other goroutines run. Code that reads much calls it after every
// YieldEvents events. An append passes through several goroutines. Each of
// them could otherwise wait up to 10 ms, until the scheduler interrupts the
// reader.
func Yield() { runtime.Gosched() }

// YieldEvents is the number of events that a reader handles between two calls of Yield.
const YieldEvents = 64

// yieldKeys is the number of keys that a flush or a compaction writes
// before it lets appends run: well under a tenth of a millisecond of work.
const yieldKeys = 64

// yieldingFilter is the bloom filter of all tables. Pebble's filters are used
// unchanged, and under Pebble's name. The only purpose of this type is its
// writer: flushes and compactions call it for every key, and it is the only
// place where Firn can make them wait for appends.
type yieldingFilter struct{ bloom.FilterPolicy }

func (p yieldingFilter) NewWriter(t pebble.FilterType) pebble.FilterWriter {
	return &yieldingWriter{FilterWriter: p.FilterPolicy.NewWriter(t)}
}

type yieldingWriter struct {
	pebble.FilterWriter
	keys int
}

func (w *yieldingWriter) AddKey(key []byte) {
	w.FilterWriter.AddKey(key)
	if w.keys++; w.keys%yieldKeys == 0 {
		Yield()
	}
}

// yieldingFile lets appends run before each block that is read.
type yieldingFile struct{ vfs.File }

func (f yieldingFile) ReadAt(p []byte, at int64) (int, error) {
	Yield()
	return f.File.ReadAt(p, at)
}
