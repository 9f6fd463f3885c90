package lookup

import (
	"math/bits"
	"sync/atomic"

	"github.com/cespare/xxhash/v2"
)

// nameFilter is a Bloom filter that grows. One goroutine adds names while any number ask.
//
// A name sets four bits of one word, so a question costs one cache miss for each table. A full table
// is followed by a larger one. The largest takes all further names, and only gets less selective.
type nameFilter struct {
	tables atomic.Pointer[[][]atomic.Uint64]
	room   int // for names in the last table
}

const (
	namesPerWord   = 4 // a full table then says "maybe" to one name in 200
	filterWordsMin = 1 << 12
	filterWordsMax = 1 << 22 // 32 MiB
	filterGrowth   = 8
)

// grow adds a table for a number of names.
func (f *nameFilter) grow(names uint64) {
	var tables [][]atomic.Uint64
	if old := f.tables.Load(); old != nil {
		tables = append(tables, *old...)
	}
	words := 1 << bits.Len64(min(max(names/namesPerWord, filterWordsMin), filterWordsMax)-1)
	tables, f.room = append(tables, make([]atomic.Uint64, words)), words*namesPerWord
	f.tables.Store(&tables)
}

func (f *nameFilter) add(name string) {
	if f.mayHave(name) {
		return
	}
	tables := *f.tables.Load()
	last := tables[len(tables)-1]
	hash, mask := filterBits(name)
	last[hash&uint64(len(last)-1)].Or(mask)
	f.room--
	if f.room == 0 && len(last) < filterWordsMax {
		f.grow(uint64(len(last)) * namesPerWord * filterGrowth)
	}
}

func (f *nameFilter) mayHave(name string) bool {
	hash, mask := filterBits(name)
	for _, table := range *f.tables.Load() {
		if table[hash&uint64(len(table)-1)].Load()&mask == mask {
			return true
		}
	}
	return false
}

func filterBits(name string) (hash, mask uint64) {
	h := xxhash.Sum64String(name)
	return h, 1<<(h>>58) | 1<<(h>>52&63) | 1<<(h>>46&63) | 1<<(h>>40&63)
}
