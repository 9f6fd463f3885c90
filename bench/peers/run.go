package main

import (
	"context"
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"slices"
	"sync"

	"github.com/firndb/firn/bench"
)

// figure is one row of one system, or why there is none.
type figure struct {
	Row     string `json:"row"`
	System  string `json:"system"`
	About   string `json:"about"`
	Version string `json:"version"`
	Synced  bool   `json:"synced"`
	Missing string `json:"missing,omitempty"` // why there is no result
	bench.Result
	SpreadShare float64 `json:"spread"` // (fastest − slowest run) ÷ median

	title, column string // in the table
}

// runAll measures every row of every system. The systems of a row are started together and take
// turns. Their figures go to emit when all have stopped.
func runAll(ctx context.Context, o options, chosen []*system, chosenRows []row, emit func(figure) error) error {
	for _, group := range byStore(chosenRows) {
		measured := make([][]figure, len(chosen))
		var all sync.WaitGroup
		for i, s := range chosen {
			all.Go(func() { measured[i] = o.measureGroup(ctx, s, group) })
		}
		all.Wait()
		if err := ctx.Err(); err != nil {
			return err
		}
		for _, f := range slices.Concat(measured...) {
			if err := emit(f); err != nil {
				return err
			}
		}
	}
	return nil
}

// measureGroup measures rows that share a store. If anything fails, none of them has a result.
func (o options) measureGroup(ctx context.Context, s *system, group []row) []figure {
	group = slices.DeleteFunc(slices.Clone(group), func(r row) bool { return r.can(s) != "" })
	if len(group) == 0 {
		return nil
	}
	base := figure{System: s.name, About: s.about, Synced: s.synced, column: s.column}
	var figures []figure
	err := s.installed(o)
	if err == nil {
		base.Version = s.version(o)
		err = o.measure(ctx, s, group, func(r row, result bench.Result) { figures = append(figures, base.of(r, result)) })
	}
	if err != nil {
		figures, base.Missing = nil, err.Error()
		for _, r := range group {
			figures = append(figures, base.of(r, bench.Result{Workload: r.workload, Nodes: r.nodes, Clients: r.clients}))
		}
	}
	return figures
}

// of returns the system's figure for a result of a row.
func (f figure) of(r row, result bench.Result) figure {
	f.Row, f.title, f.Result, f.SpreadShare = r.name, r.title, result, result.Spread
	switch result.Workload {
	case catchUp:
		f.Row, f.title = catchUp, catchUpTitle
	case tagLoad:
		f.Row, f.title = fmt.Sprint(r.name, "-", result.Clients), r.title+", "+plural(result.Clients, "client")
	}
	return f
}

func (o options) measure(ctx context.Context, s *system, group []row, emit func(row, bench.Result)) error {
	clients := 0
	for _, r := range group {
		clients = max(clients, r.clients)
	}
	runRows := func(store *checked, dir string, filled []string) error {
		for _, r := range group {
			if r.store == largeStore {
				if err := o.turn.Do(ctx, func() error { return cacheFiles(dir) }); err != nil {
					return err
				}
			}
			err := bench.Run(ctx, store, o.benchOptions(r, store, dir, filled), func(result bench.Result) error {
				emit(r, result)
				return nil
			})
			if err != nil {
				return err
			}
		}
		return nil
	}
	kind := group[0].store
	if kind == largeStore {
		return o.withLarge(ctx, s, clients, func(store *checked, dir string) error { return runRows(store, dir, o.largeLayout().names()) })
	}
	return o.with(ctx, s, group[0].nodes, clients, func(store *checked, dir string) error {
		var filled []string
		if kind == smallStore {
			l := layout{streams: o.streams, alive: 1}
			if err := o.turn.Do(ctx, func() error { return store.fill(ctx, l, o.size) }); err != nil {
				return err
			}
			filled = l.names()
		}
		err := runRows(store, dir, filled)
		if err != nil || !s.reads || kind == taggedStore { // its reads check their events; a scan would take minutes
			return err
		}
		return o.turn.Do(ctx, func() error { return store.verify(ctx) })
	})
}

// pacedLonger is how many times as long a run at a fixed rate is, so that it has enough calls
// for a 99th percentile.
const pacedLonger = 4

func (o options) benchOptions(r row, store *checked, dir string, filled []string) bench.Options {
	b := bench.Options{
		Workloads: []string{r.workload}, Clients: []int{r.clients}, Duration: o.duration, Runs: o.runs,
		WarmUp: o.duration / 2, Floor: o.duration / 10,
		Size: o.size, Streams: o.streams, Filled: filled, Rate: o.rate, Dir: dir, Nodes: r.nodes, Turn: o.turn,
	}
	switch r.store {
	case taggedStore:
		b.Clients, b.Events = []int{1, r.clients}, o.tagEvents
	case largeStore:
		b.Shape, b.Events, b.WarmUp = "S", o.events, o.duration
	}
	if r.paced {
		b.Arrivals, b.Duration = o.arrivals, pacedLonger*o.duration
	}
	if store.program != nil {
		b.Driver = store.program
	}
	return b
}

// with starts a system for so many clients, in a directory that is removed afterwards.
func (o options) with(ctx context.Context, s *system, nodes, clients int, do func(store *checked, dir string) error) (err error) {
	dir, err := os.MkdirTemp(o.dir, "firn-peers-*")
	if err != nil {
		return err
	}
	defer func() {
		err = errors.Join(err, o.turn.Do(context.WithoutCancel(ctx), func() error { return os.RemoveAll(dir) }))
	}()
	return o.in(ctx, s, place{dir: dir, nodes: nodes, clients: clients}, func(store *checked) error { return do(store, dir) })
}

// in starts a system in a place, and stops it. Both take a turn: they would disturb the others'
// runs, and each start looks for free ports that it takes a moment later.
func (o options) in(ctx context.Context, s *system, at place, do func(store *checked) error) (err error) {
	data := filepath.Join(at.dir, "data")
	if err := os.MkdirAll(data, 0o755); err != nil {
		return err
	}
	if err := os.Chmod(at.dir, 0o755); err != nil { // another user may have to pass
		return err
	}
	at.options, at.dir = o, data
	var r running
	err = o.turn.Do(ctx, func() (err error) {
		r, err = s.start(ctx, at)
		return err
	})
	if err != nil {
		return fmt.Errorf("start %s: %w", s.name, err)
	}
	defer func() { err = errors.Join(err, o.turn.Do(context.WithoutCancel(ctx), r.stop)) }()
	return do(&checked{Store: r.store, program: r.program, bulk: r.bulk})
}

// temporaryPlaces makes a directory, which the caller must remove. Each call of next makes a place
// for one server in it.
func (o options) temporaryPlaces() (next func() (place, error), dir string, err error) {
	if dir, err = os.MkdirTemp(o.dir, "firn-peers-*"); err != nil {
		return nil, "", err
	}
	if err := os.Chmod(dir, 0o755); err != nil { // another user may have to pass
		return nil, "", errors.Join(err, os.Remove(dir))
	}
	servers := 0
	return func() (place, error) {
		servers++
		at := place{options: o, dir: filepath.Join(dir, fmt.Sprint(servers)), nodes: 1, clients: ledgerClients}
		return at, os.Mkdir(at.dir, 0o755)
	}, dir, nil
}
