package main

import "github.com/firndb/firn/bench"

// row is one thing that is measured of every system that can do it.
type row struct {
	name     string
	workload string // of package bench
	nodes    int
	clients  int
	store    storeKind
	paced    bool // its calls are due at a fixed rate
}

func (r row) String() string { return r.name }

// storeKind says what a row finds in its store. Consecutive rows share a store that is not empty.
type storeKind int

const (
	emptyStore storeKind = iota
	smallStore           // --streams, one after the other
	largeStore           // --events, interleaved
)

// rows are all of them, in the order in which they run.
var rows = []row{
	{"decide-1", bench.Decide, 1, 1, largeStore, false},
	{"decide-64", bench.Decide, 1, 64, largeStore, false},
	{"decide-rate", bench.Decide, 1, 64, largeStore, true},
	{"large-load-1", "load", 1, 1, largeStore, false},
	{"large-load-64", "load", 1, 64, largeStore, false},
	{"append-1", "append", 1, 1, emptyStore, false},
	{"append-64", "append", 1, 64, emptyStore, false},
	{"append-256", "append", 1, 256, emptyStore, false},
	{"batch-16", "batch", 1, 16, emptyStore, false},
	{"load-1", "load", 1, 1, smallStore, false},
	{"load-64", "load", 1, 64, smallStore, false},
	{"scan", "scan", 1, 1, smallStore, false},
	{"deliver", "subscribe", 1, 1, smallStore, false},
	{"cond-append-1", "cond-append", 1, 1, emptyStore, false},
	{"cond-append-64", "cond-append", 1, 64, emptyStore, false},
	{"cond-append-256", "cond-append", 1, 256, emptyStore, false},
	{"cond-batch-16", "cond-batch", 1, 16, emptyStore, false},
	{"3-append-1", "append", 3, 1, emptyStore, false},
	{"3-append-256", "append", 3, 256, emptyStore, false},
	{"3-batch-64", "batch", 3, 64, emptyStore, false},
}

// byStore divides rows into those that share a store.
func byStore(rows []row) (groups [][]row) {
	for i, r := range rows {
		if i == 0 || r.store == emptyStore || r.store != rows[i-1].store {
			groups = append(groups, nil)
		}
		groups[len(groups)-1] = append(groups[len(groups)-1], r)
	}
	return groups
}
