package main

import (
	"time"

	"github.com/spf13/cobra"

	"github.com/firndb/firn/bench"
	"github.com/firndb/firn/bench/isolation"
	"github.com/firndb/firn/cmd/firn/internal/cmdline"
	"github.com/firndb/firn/cmd/firn/internal/flags"
)

func newBenchIsolationCommand(c *console) *cobra.Command {
	var o isolation.Options
	r := bench.Runner{Plan: bench.Plan{Runs: 1}}
	cmd := &cobra.Command{
		Use:   "isolation [--floods NAMES]",
		Short: "Benchmark how long one user waits while another floods a node",
		Long: `Measure how well a node isolates its users. For each flood, the command starts a node
with --memory 1GiB in its own process. The user acme floods it, while the user bolt
makes small calls, one after the other and 5 ms apart.

The results are bolt's median wait before the flood (the floor), its waits and errors
during the flood, the flood's own rate and errors, and the node's peak resident memory
divided by --memory. Memory is measured only on Linux.

While bolt appends:
  appends        1,000 appends of 200 events are in flight.
  large-appends  200 appends of 1 MB are in flight.
  checks-beside  400 appends of 250 events wait for the constraints of another category.
  unique-values  Appends claim 4 million unique values each, and are refused.
  reads          2,000 reads on one connection each search 20,000 events.
  deployments    50 views are created beside 100 schemas.
While bolt appends over HTTP:
  shared         8 requests of 16 MB are in flight, each with 1,024 appends.
  forbidden      The same, without the permission to append.
  shared-checks  20 requests of 1,000 appends go to one stream with a slow fold.
  dry-runs       A schema whose unions have 16 million combinations is checked.
While bolt runs SELECT 1:
  queries-8      8 endless queries run.
  queries-24     24 endless queries run.
  slow-queries   24 queries of 500,000 rows run.
While bolt appends to another category with constraints:
  large-states   300 accounts with 1,000 holds each have a credit in flight.
  many-checks    1,000 small accounts each have 200 credits in flight.
  loads          16 accounts of 100,000 events are loaded after their fold has changed.
                 Each of bolt's appends needs a short load.
While bolt waits for its due schedules:
  expiry         600 holds expire together, in an account with 10,000.
  expiry-3mb     600 holds expire together, in an account whose state has 3 MB.
  schedules      20,000 schedules are due together.
Without acme:
  restart        After a restart, bolt appends once to an account of a million events.

With the defaults it takes about 5 minutes and 3 GB of disk space. See
firn docs reference/benchmarks for published results.`,
		Args: cmdline.Args(),
		RunE: func(cmd *cobra.Command, _ []string) error { return c.runWorkloads(cmd, &r, o.Run) },
	}
	f := cmd.Flags()
	f.StringSliceVar(&o.Floods, "floods", nil, "floods to run (default: all)")
	f.DurationVar(&r.Duration, "duration", 12*time.Second, "duration of each flood of appends or queries; the others run to completion")
	f.Float64Var(&o.Scale, "scale", 1, "fraction of the floods' sizes to use")
	f.BoolVar(&o.Alone, "alone", false, "leave out bolt's calls, to measure the floods' rates without them")
	f.StringVar(&r.Firn, "program", "", "another firn executable to run the node with, such as an earlier release")
	flags.AddDirectory(f, &r.Dir, "dir", ".", "directory for the stores")
	return cmd
}
