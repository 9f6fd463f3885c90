package main

import (
	"fmt"
	"slices"
	"strings"

	"github.com/firndb/firn/bench"
)

// row is one thing that is measured of every system that can do it.
type row struct {
	name     string
	title    string
	workload string // of package bench
	nodes    int
	clients  int
	store    storeKind
	paced    bool // its calls are due at a fixed rate
}

// storeKind says what a row finds in its store. Consecutive rows share a store that is not empty.
type storeKind int

const (
	emptyStore  storeKind = iota
	smallStore            // --streams, one after the other
	taggedStore           // --tag-events
	largeStore            // --events, interleaved
)

const (
	tagLoad      = "tag-load"
	catchUp      = "catch-up" // a figure that the workload subscribe measures first
	catchUpTitle = "catch up by subscription"
)

// rows are all of them, in the order in which they run.
var rows = []row{
	{"decide-1", "load, decide, append on the large store, 1 client", bench.Decide, 1, 1, largeStore, false},
	{"decide-64", "… 64 clients", bench.Decide, 1, 64, largeStore, false},
	{"decide-rate", "… at a fixed rate", bench.Decide, 1, 64, largeStore, true},
	{"large-load-1", "load a stream from the large store, 1 client", "load", 1, 1, largeStore, false},
	{"large-load-64", "… 64 clients", "load", 1, 64, largeStore, false},
	{"append-1", "append, 1 client", "append", 1, 1, emptyStore, false},
	{"append-64", "… 64 clients", "append", 1, 64, emptyStore, false},
	{"append-256", "… 256 clients", "append", 1, 256, emptyStore, false},
	{"batch-16", "batches of 100, 16 clients", "batch", 1, 16, emptyStore, false},
	{"load-1", "load a stream from a small store, 1 client", "load", 1, 1, smallStore, false},
	{"load-64", "… 64 clients", "load", 1, 64, smallStore, false},
	{"scan", "read everything in order", "scan", 1, 1, smallStore, false},
	{"deliver", "append to delivery", "subscribe", 1, 1, smallStore, false},
	{"cond-append-1", "append on a tag's condition, 1 client", "cond-append", 1, 1, emptyStore, false},
	{"cond-append-64", "… 64 clients", "cond-append", 1, 64, emptyStore, false},
	{"cond-append-256", "… 256 clients", "cond-append", 1, 256, emptyStore, false},
	{"cond-batch-16", "… batches of 100, 16 clients", "cond-batch", 1, 16, emptyStore, false},
	{tagLoad, "read a tag's 100 consecutive events", tagLoad, 1, 64, taggedStore, false},
	{"3-append-1", "3 nodes: append, 1 client", "append", 3, 1, emptyStore, false},
	{"3-append-256", "… 256 clients", "append", 3, 256, emptyStore, false},
	{"3-batch-64", "… batches of 100, 64 clients", "batch", 3, 64, emptyStore, false},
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

// can says why a system has no figure in the row, or "".
func (r row) can(s *system) string {
	if r.store == largeStore && !s.large {
		return "has no large store"
	}
	switch r.workload {
	case "load", "scan":
		if !s.reads && r.store != largeStore {
			return "is not read"
		}
	case "cond-append", "cond-batch", tagLoad:
		if !s.tags {
			return "is not used with tags"
		}
	case "subscribe":
		if !s.follows {
			return "is not followed"
		}
	}
	for _, n := range s.nodes {
		if n == r.nodes {
			return ""
		}
	}
	return "is not replicated so that an answer means a majority"
}

// selectedRows returns the rows that are named, in the order of the table. No name is
// all but tag-load, whose stores take minutes to fill.
func selectedRows(names []string) ([]row, error) {
	if len(names) == 0 {
		return slices.DeleteFunc(slices.Clone(rows), func(r row) bool { return r.store == taggedStore }), nil
	}
	return chooseRows(rows, func(r row) string { return r.name }, names)
}

// chooseRows returns the rows that are named, or all, in their own order.
func chooseRows[R any](all []R, nameOf func(R) string, names []string) (chosen []R, _ error) {
	var known []string
	for _, r := range all {
		known = append(known, nameOf(r))
		if len(names) == 0 || slices.Contains(names, nameOf(r)) {
			chosen = append(chosen, r)
		}
	}
	for _, name := range names {
		if !slices.Contains(known, name) {
			return nil, fmt.Errorf("there is no row %q; there are %s", name, strings.Join(known, ", "))
		}
	}
	return chosen, nil
}
