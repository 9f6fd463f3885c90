package main

import (
	"fmt"
	"time"

	"github.com/spf13/cobra"

	"github.com/firndb/firn/bench"
	"github.com/firndb/firn/bench/aged"
	"github.com/firndb/firn/cmd/firn/internal/cmdline"
	"github.com/firndb/firn/cmd/firn/internal/flags"
)

func newBenchAgedCommand(c *console) *cobra.Command {
	var r bench.Runner
	o := aged.Defaults()
	cmd := &cobra.Command{
		Use:   "aged [--events N]",
		Short: "Benchmark young and worn stores of two sizes",
		Long: `Measure how much slower a store gets with size and with wear. The large stores have
--events tagged events in short streams that are named by UUID, and the small ones have
a tenth as many. A worn store also has deleted streams, a retention policy, erasures,
schedules, users and groups.

Each store's node runs in its own process, and the nodes take turns. The results are the
node's processor time, the elapsed time and the bytes written for each unit of work. The
column "size ×" is the last store divided by the smaller one, and "wear ×" is the last
store divided by the young one. The command stops if an answer is wrong.

  reads       Load streams, read by tag, type and category, subscribe, and consume.
  appends     Append to new and old streams, and with conditions on tags.
  conditions  Append with conditions that search many events, and measure how long
              another client's appends wait.
  admin       Erase subjects, and create users while appends arrive.
  totals      Build views of counts and sums, then delete streams and set a max age.
  build       Build a view with a row for each stream.

With the defaults it takes about 15 minutes, 10 GB of disk space and 8 GB of memory. It
runs only on Linux. See firn docs reference/benchmarks for published results.`,
		Args: cmdline.Args(),
		RunE: func(cmd *cobra.Command, _ []string) error {
			o.Progress = func(step string) { fmt.Fprintln(cmd.ErrOrStderr(), step) }
			return c.runWorkloads(cmd, &r, o.Run)
		},
	}
	f := cmd.Flags()
	f.IntVar(&o.Events, "events", 10_000_000, "number of events in the large stores")
	f.StringSliceVar(&o.Parts, "parts", o.Parts, "parts of the benchmark to run")
	f.StringSliceVar(&o.Stores, "stores", o.Stores, "stores to measure")
	f.DurationVar(&r.Duration, "duration", 500*time.Millisecond, "duration of each run; a call always runs to completion")
	f.IntVar(&r.Runs, "runs", 3, "number of runs per result, after one to warm up")
	f.BoolVar(&o.Cold, "cold", false, "evict the store's files from the operating system's page cache before each run")
	f.BoolVar(&o.Keep, "keep", false, "leave the prepared stores in --dir, and reuse those that are there")
	f.StringVar(&r.Firn, "program", "", "another firn executable to run the nodes with, such as an earlier release")
	flags.AddDirectory(f, &r.Dir, "dir", ".", "directory for the stores")
	return cmd
}
