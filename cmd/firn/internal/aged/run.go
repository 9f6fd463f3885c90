package aged

import (
	"context"
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"time"

	"github.com/firndb/firn"
)

const (
	eventsMin = 50_000
	eventsMax = 200_000_000 // the model takes about 20 bytes of memory for each
)

// Stores names the four stores, in the order of the results.
var Stores = []string{"small-young", "small-worn", "large-young", "large-worn"}

// part is workloads that run one after the other on the same nodes.
type part struct {
	name      string
	workloads []workload
}

var parts = []part{
	{"reads", readWorkloads},
	{"appends", appendWorkloads},
	{"conditions", conditionWorkloads},
	{"admin", adminWorkloads},
	{"totals", totalWorkloads},
	{"build", buildWorkloads},
}

// Parts names the parts of the benchmark, in the order in which they run.
func Parts() (names []string) {
	for _, p := range parts {
		names = append(names, p.name)
	}
	return names
}

// Options say what [Run] measures.
type Options struct {
	Events   int // of the large stores; the small ones have a tenth
	Stores   []string
	Parts    []string
	Duration time.Duration // of one run
	Runs     int
	Cold     bool // evict a store's files from the page cache before each run

	Program  string // that runs the nodes; "": this one
	Dir      string
	Keep     bool // leave the prepared stores in Dir, and use those that are there
	Progress func(string)
}

// Check returns an error for the first option that is invalid.
func (o *Options) Check() error {
	switch {
	case o.Events < eventsMin || o.Events > eventsMax:
		return firn.Errorf(firn.ErrInvalid, "--events %d is out of range; use %d to %d", o.Events, eventsMin, eventsMax)
	case o.Duration <= 0:
		return firn.Errorf(firn.ErrInvalid, "--duration %s is not valid; use a positive duration, such as 500ms", o.Duration)
	case o.Runs < 1:
		return firn.Errorf(firn.ErrInvalid, "--runs %d is not valid; use 1 or more", o.Runs)
	}
	if err := checkNames("part", o.Parts, Parts()); err != nil {
		return err
	}
	return checkNames("store", o.Stores, Stores)
}

func checkNames(kind string, names, known []string) error {
	if len(names) == 0 {
		return firn.Errorf(firn.ErrInvalid, "no %s is named; there are %s", kind, strings.Join(known, ", "))
	}
	for _, name := range names {
		if !slices.Contains(known, name) {
			return firn.Errorf(firn.ErrInvalid, "there is no %s %.64q; there are %s", kind, name, strings.Join(known, ", "))
		}
	}
	return nil
}

type runner struct {
	Options
	scratch       string
	emit          func([]Result) error
	reportedStart bool
}

// Run gives emit each workload's results, one for each store. A failed call or a wrong answer ends it.
func Run(ctx context.Context, o Options, emit func([]Result) error) (err error) {
	r := &runner{Options: o, emit: emit}
	if r.scratch, err = os.MkdirTemp(o.Dir, "firn-bench-*"); err != nil {
		return firn.Errorf(firn.ErrInvalid, "cannot create the stores in %s: %v", o.Dir, err)
	}
	defer func() { err = errors.Join(err, os.RemoveAll(r.scratch)) }()
	stores, err := r.prepareAll(ctx)
	if err != nil {
		return err
	}
	for _, p := range parts {
		if slices.Contains(o.Parts, p.name) {
			if err := r.runPart(ctx, p, stores); err != nil {
				return err
			}
		}
	}
	return nil
}

func (r *runner) prepareAll(ctx context.Context) (stores []prepared, _ error) {
	dir := r.scratch
	if r.Keep {
		dir = r.Dir
	}
	var log *eventLog
	for _, name := range Stores {
		if !slices.Contains(r.Stores, name) {
			continue
		}
		events := r.Events
		if strings.HasPrefix(name, "small") {
			events /= 10
		}
		if log == nil || len(log.events) != events {
			log = newEventLog(events)
		}
		p, err := r.prepare(ctx, dir, log, strings.HasSuffix(name, "worn"))
		if err != nil {
			return nil, err
		}
		if !r.Cold {
			if err := eachFile(p.dir, loadIntoPageCache); err != nil {
				return nil, err
			}
		}
		stores = append(stores, p)
	}
	return stores, nil
}

func (r *runner) runPart(ctx context.Context, p part, stores []prepared) (err error) {
	var nodes []*node
	defer func() {
		for _, n := range nodes {
			err = errors.Join(err, n.process.Kill(), os.RemoveAll(n.dir))
		}
	}()
	var starts []Result
	for i, store := range stores {
		dir := filepath.Join(r.scratch, fmt.Sprint(p.name, i))
		if err := copyStore(store.dir, dir); err != nil {
			return err
		}
		if err := r.evictIfCold(dir); err != nil {
			return err
		}
		began := time.Now()
		n, err := r.startNode(ctx, dir, store.token, newModel(store.log, store.worn))
		if err != nil {
			return err
		}
		nodes = append(nodes, n)
		used, err := n.usage(ctx)
		if err != nil {
			return err
		}
		starts = append(starts, n.summarize(startWorkload, "start", []sample{{units: 1, elapsed: time.Since(began), after: used}}))
	}
	if !r.reportedStart {
		r.reportedStart = true
		if err := r.emit(starts); err != nil {
			return err
		}
	}
	for _, w := range p.workloads {
		results, err := r.measure(ctx, w, nodes)
		if err != nil {
			return err
		}
		if err := r.emit(results); err != nil {
			return err
		}
	}
	return nil
}

func (r *runner) evictIfCold(dir string) error {
	if !r.Cold {
		return nil
	}
	return eachFile(dir, evictFromPageCache)
}
