package main

import (
	"context"
	"iter"
	"strings"

	"github.com/firndb/firn"
	"github.com/firndb/firn/bench"
)

// system is one of what is compared: a product in one configuration.
type system struct {
	name       string
	version    []string // a command that prints it
	replicated bool     // it can have three nodes, of which a majority has what is acknowledged
	reads      bool     // it can load a stream, and scan everything in the order of the appends
	follows    bool     // it can tell a client what is appended
	tags       bool     // it has tags, and appends on a condition
	large      bool     // it is measured on a large store
	byName     bool     // it is only measured if --systems names it
	start      func(ctx context.Context, at place) (*server, error)
}

func (s *system) String() string { return s.name }

// can reports whether the system is measured in a row.
func (s *system) can(r row) bool {
	switch {
	case r.store == largeStore:
		return s.large
	case r.nodes > 1:
		return s.replicated
	case r.workload == "subscribe":
		return s.follows
	case r.store == smallStore:
		return s.reads
	}
	return s.tags || !strings.HasPrefix(r.workload, "cond-")
}

// place is where a system is started, and for what. It runs until the end of the runner's scope.
type place struct {
	*bench.Runner
	options
	dir     string // its own: empty, or its large store
	nodes   int
	clients int
	filling bool // it is started to fill its large store, and nothing is measured
}

// bulkWriter writes events to an empty store, as its appends would have stored them.
type bulkWriter func(context.Context, iter.Seq[firn.Event]) error

// systems are all that are compared.
func systems(firn string) []*system {
	return []*system{
		firnSystem(firn), kurrentDoorSystem(firn, true), kurrentDoorSystem(firn, false),
		umaDBSystem(), messageDBSystem(1), messageDBSystem(manyCategories), redisSystem(true),
		jetStreamSystem(true), etcdSystem(),
		redisSystem(false), jetStreamSystem(false),
	}
}

// log is what an adapter has to offer of a system; asStore makes a firn.Store of
// it, which is what package bench drives. All methods may be called from many
// goroutines at once.
type log interface {
	// append appends the events to the stream, all or none, and returns once they
	// are as durable as the system's configuration makes them. next is the
	// revision of the first one, which the system checks where it can; below 0
	// the stream may have any events.
	append(ctx context.Context, stream string, next int64, events []firn.Event) error

	// load yields the stream's events from the first to the last.
	load(ctx context.Context, stream string, yield receiver) error

	// follow yields everything in the order of the appends: what there is, or
	// (fromEnd) none of it; then it calls caughtUp once, and ends where that
	// answers false; then what is appended, until the context ends or the caller
	// leaves.
	follow(ctx context.Context, fromEnd bool, caughtUp func() (goOn bool), yield receiver) error
}

// receiver takes an event. Once it has answered false, the read returns nil.
type receiver func(firn.Event) (goOn bool)
