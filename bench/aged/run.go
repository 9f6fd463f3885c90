package aged

import (
	"context"
	"fmt"
	"path/filepath"
	"strconv"

	"github.com/firndb/firn/bench"
)

const (
	eventsMin = 50_000
	eventsMax = 200_000_000 // the model takes about 20 bytes of memory for each
)

// store is one of the four stores.
type store struct {
	name        string
	small, worn bool
}

func (s store) String() string { return s.name }

var stores = []store{{"small-young", true, false}, {"small-worn", true, true}, {"large-young", false, false}, {"large-worn", false, true}}

// part is workloads that run one after the other on the same nodes.
type part struct {
	name      string
	workloads []workload
}

func (p part) String() string { return p.name }

var parts = []part{
	{"reads", readWorkloads},
	{"appends", appendWorkloads},
	{"conditions", conditionWorkloads},
	{"admin", adminWorkloads},
	{"totals", totalWorkloads},
	{"build", buildWorkloads},
}

// Options say what is measured.
type Options struct {
	Events   int // of the large stores; the small ones have a tenth
	Stores   []string
	Parts    []string
	Cold     bool // evict a store's files from the page cache before each run
	Keep     bool // leave the prepared stores in the runner's directory, and use those that are there
	Progress func(string)
}

// Defaults returns options that name all stores and all parts.
func Defaults() Options { return Options{Stores: bench.Names(stores), Parts: bench.Names(parts)} }

// Run prints each workload's results, one for each store. A failed call or a wrong answer ends it.
func (o *Options) Run(ctx context.Context, outer *bench.Runner) error {
	faults := outer.Faults()
	faults.Add(o.Events < eventsMin || o.Events > eventsMax, "--events %d is out of range; use %d to %d", o.Events, eventsMin, eventsMax)
	chosenParts, chosenStores := bench.Choose(&faults, "part", parts, o.Parts), bench.Choose(&faults, "store", stores, o.Stores)
	if err := faults.Err(); err != nil {
		return err
	}
	return outer.Scope(ctx, "aged", func(ctx context.Context, r *bench.Runner) error {
		dir := r.Dir
		if o.Keep {
			dir = outer.Dir
		}
		ready, err := o.prepareAll(ctx, r, dir, chosenStores)
		for i := 0; err == nil && i < len(chosenParts); i++ {
			err = r.Scope(ctx, chosenParts[i].name, func(ctx context.Context, r *bench.Runner) error {
				return o.runPart(ctx, r, chosenParts[i], ready, i == 0)
			})
		}
		return err
	})
}

func (o *Options) prepareAll(ctx context.Context, r *bench.Runner, dir string, chosen []store) (ready []prepared, _ error) {
	var log *eventLog
	for _, s := range chosen {
		events := o.Events
		if s.small {
			events /= 10
		}
		if log == nil || len(log.events) != events {
			log = newEventLog(events)
		}
		p, err := o.prepare(ctx, r, dir, log, s.worn)
		if err == nil && !o.Cold {
			err = bench.CacheFiles(p.dir)
		}
		if err != nil {
			return nil, err
		}
		ready = append(ready, p)
	}
	return ready, nil
}

func (o *Options) runPart(ctx context.Context, r *bench.Runner, p part, ready []prepared, printStarts bool) error {
	nodes, starts := make([]*node, len(ready)), make([]Result, len(ready))
	for i, store := range ready {
		var err error
		if nodes[i], err = o.startCopy(ctx, r, store, filepath.Join(r.Dir, strconv.Itoa(i)), &starts[i]); err != nil {
			return err
		}
	}
	if printStarts {
		if err := bench.Print(r.Table, rows(starts), starts...); err != nil {
			return err
		}
	}
	for _, w := range p.workloads {
		if err := o.measure(ctx, r, w, nodes); err != nil {
			return fmt.Errorf("%s: %w", w.name, err)
		}
	}
	return nil
}

// startCopy starts a node on a copy of a store, and measures that.
func (o *Options) startCopy(ctx context.Context, r *bench.Runner, store prepared, dir string, result *Result) (n *node, _ error) {
	if err := copyStore(store.dir, dir); err != nil {
		return nil, err
	}
	if err := o.evictIfCold(dir); err != nil {
		return nil, err
	}
	start, err := bench.Time(func() (_ int, err error) {
		n, err = startNode(ctx, r, dir, store.token, newModel(store.log, store.worn))
		return 1, err
	})
	if err != nil {
		return nil, err
	}
	if start.After, err = n.db.Usage(ctx); err != nil {
		return nil, err
	}
	result.summarize(n, startWorkload, "start", bench.Series{start})
	n.other, err = n.db.Dial(ctx, store.token)
	return n, err
}

func (o *Options) evictIfCold(dir string) error {
	if !o.Cold {
		return nil
	}
	return bench.EvictFiles(dir)
}
