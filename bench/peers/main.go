package main

import (
	"context"
	"errors"
	"fmt"
	"os"
	"os/exec"
	"slices"
	"strings"

	"github.com/spf13/pflag"

	"github.com/firndb/firn/bench"
)

// options are what the command line says.
type options struct {
	systems, rows []string // nil: those of the published table
	streams       int      // of 100 events, in the small store
	events        int      // in the large store
	messageDB     string   // the npm package
	kept          string   // the directory of the large stores
}

func main() {
	var o options
	pflag.StringSliceVar(&o.systems, "systems", nil, "systems to measure (default: all but firn-kurrentdb and firn-kurrentdb-calls)")
	pflag.StringSliceVar(&o.rows, "rows", nil, "rows to measure (default: all)")
	pflag.IntVar(&o.streams, "streams", 1000, "streams of 100 events in the small store")
	pflag.IntVar(&o.events, "events", 6_000_000, "events in the large store, which is filled once and kept in --dir")
	pflag.StringVar(&o.messageDB, "message-db", "node_modules/@eventide/message-db", "the npm package of Message DB")
	bench.Main(3, func(ctx context.Context, r *bench.Runner) error { return o.run(ctx, r) })
}

// run continues with the next store after a failure, because a whole run takes long.
func (o options) run(ctx context.Context, r *bench.Runner) (failures error) {
	faults := r.Faults()
	faults.Add(pflag.NArg() > 0, "%q is not a flag", pflag.Arg(0))
	faults.Add(o.events < bench.StreamEvents, "--events %d is out of range; use %d or more", o.events, bench.StreamEvents)
	faults.Add(o.streams < 1, "--streams %d is out of range; use 1 or more", o.streams)
	chosenRows := bench.Choose(&faults, "row", rows, o.rows)
	chosen := slices.DeleteFunc(bench.Choose(&faults, "system", systems(r.Firn), o.systems), func(s *system) bool { return s.byName && o.systems == nil })
	if err := faults.Err(); err != nil {
		return err
	}
	for _, s := range chosen {
		version, err := bench.Output(exec.CommandContext(ctx, s.version[0], s.version[1:]...))
		if err != nil {
			return fmt.Errorf("%s is not installed; bench/peers/run installs it: %w", s.name, err)
		}
		version, _, _ = strings.Cut(version, "\n")
		fmt.Fprintf(os.Stderr, "%s: %s\n", s.name, version)
	}
	o.kept = r.Dir
	for _, group := range byStore(chosenRows) {
		err := r.Scope(ctx, group[0].name, func(ctx context.Context, r *bench.Runner) error { return o.measure(ctx, r, chosen, group) })
		if failures = errors.Join(failures, err); ctx.Err() != nil {
			break
		}
	}
	return failures
}
