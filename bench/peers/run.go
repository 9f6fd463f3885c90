package main

import (
	"context"
	"errors"
	"fmt"
	"io/fs"
	"os"
	"path/filepath"
	"slices"

	"github.com/firndb/firn/bench"
)

const (
	eventBytes = 256 // of an event's data

	pacedCalls  = 300 // a second
	pacedLonger = 4   // times as long is a run at a fixed rate, so that it has enough calls for a 99th percentile
)

// measure starts the systems on the store that some rows share, and lets them take turns.
func (o options) measure(ctx context.Context, r *bench.Runner, chosen []*system, group []row) error {
	at := place{Runner: r, options: o, nodes: group[0].nodes}
	for _, row := range group {
		at.clients = max(at.clients, row.clients)
	}
	kind := group[0].store
	var servers []*server
	for _, s := range chosen {
		if slices.ContainsFunc(group, s.can) {
			started, err := s.startOn(ctx, at, kind)
			if err != nil {
				return fmt.Errorf("start %s: %w", s.name, err)
			}
			servers = append(servers, started)
		}
	}
	var failures error
	for _, row := range group {
		var subjects []bench.Subject
		for _, s := range servers {
			if !s.system.can(row) {
				continue
			}
			if kind == largeStore { // however long ago its files were written
				if err := bench.CacheFiles(s.dir); err != nil {
					return err
				}
			}
			subjects = append(subjects, s.subject())
		}
		if len(subjects) == 0 {
			continue
		}
		if err := bench.RunEach(ctx, subjects, o.benchOptions(r, row), func(result bench.Result) error {
			if result.Workload == row.workload { // subscribe has a result for catching up too
				result.Workload = row.name
			}
			if result.LastError != nil {
				failures = errors.Join(failures, fmt.Errorf("%s: %d calls failed; the last: %w", result.System, result.Errors, result.LastError))
			}
			return r.Table.Add(result)
		}); err != nil {
			return err
		}
	}
	for _, s := range servers {
		if kind == largeStore || !s.system.reads { // a scan of a large store would take minutes
			continue
		}
		if err := s.verify(ctx); err != nil {
			failures = errors.Join(failures, fmt.Errorf("the results of %s are void: %w", s.system.name, err))
		}
	}
	return failures
}

func (o options) benchOptions(r *bench.Runner, row row) bench.Options {
	b := bench.Options{
		Workloads: []string{row.workload}, Clients: []int{row.clients}, Duration: r.Duration, Runs: r.Runs,
		WarmUp: r.Duration / 2, Floor: r.Duration / 10,
		Size: eventBytes, Dir: r.Dir, Nodes: row.nodes,
	}
	_, b.Filled = o.layoutOf(row.store)
	if row.store == largeStore {
		b.Shape, b.WarmUp = "S", r.Duration
	}
	if row.paced {
		b.Arrivals, b.Duration = pacedCalls, pacedLonger*r.Duration
	}
	return b
}

// startOn starts the system on a store that has its events.
func (s *system) startOn(ctx context.Context, at place, kind storeKind) (started *server, err error) {
	if kind == largeStore {
		at.dir, err = s.largeStore(ctx, at)
	} else {
		at.dir, err = os.MkdirTemp(at.Dir, s.name)
	}
	if err != nil {
		return nil, err
	}
	if started, err = s.start(ctx, at); err != nil {
		return nil, err
	}
	started.system, started.dir = s, at.dir
	if kind == smallStore {
		err = started.fill(ctx, at.options, kind)
	}
	return started, err
}

// largeStore returns the directory of the system's large store. It fills the store unless an
// earlier run has finished doing so.
func (s *system) largeStore(ctx context.Context, at place) (dir string, _ error) {
	dir = filepath.Join(at.kept, fmt.Sprintf("large-%s-%dx%d", s.name, at.events, eventBytes))
	if _, err := os.Stat(dir + ".filled"); !errors.Is(err, fs.ErrNotExist) {
		return dir, err
	}
	if err := os.RemoveAll(dir); err != nil {
		return "", err
	}
	if err := os.Mkdir(dir, 0o700); err != nil {
		return "", err
	}
	fmt.Fprintln(os.Stderr, "filling", dir)
	if err := at.Scope(ctx, "fill", func(ctx context.Context, r *bench.Runner) error {
		filling, err := s.start(ctx, place{Runner: r, options: at.options, dir: dir, nodes: 1, clients: 1, filling: true})
		if err != nil {
			return err
		}
		return filling.fill(ctx, at.options, largeStore)
	}); err != nil {
		return "", err
	}
	return dir, os.WriteFile(dir+".filled", nil, 0o644)
}
