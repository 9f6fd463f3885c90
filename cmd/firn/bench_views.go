package main

import (
	"slices"
	"time"

	"github.com/spf13/cobra"

	"github.com/firndb/firn/bench"
	"github.com/firndb/firn/cmd/firn/internal/cmdline"
	"github.com/firndb/firn/cmd/firn/internal/flags"
)

func newBenchViewsCommand(c *console) *cobra.Command {
	var o bench.ViewOptions
	var r bench.Runner
	cmd := &cobra.Command{
		Use:   "views [--postgres URL]",
		Short: "Benchmark views and SQL, optionally against PostgreSQL",
		Long: `Benchmark views and SQL. Each part of the benchmark starts a new cluster, with every
node in its own process. The command stops if a call fails or returns a wrong result.

  build         Build a view with history from stored events (build-merge, build-jq),
                then run an aggregate query as of the middle of those events (past).
  see           Append an event, then run a query that sees it.
  query         Query a view of --rows rows: one row by key (row), 50 rows by index
                (page), and sums over all rows from an index (sum).
  interference  Run --arrivals appends per second, both alone and alongside a view and
                eight endless queries. With --nodes 3, also count leader elections.
  search        Find a rare word in --rows rows, with and without a search index.
  tenants       Run the queries of a tenant with 100 rows, in a shared view of --rows
                rows and in a view one hundredth of that size.
  interleaved   Measure the suggested view on --events events of shape S, and on a tenth
                as many: build time and size, sums and pages in the present and in the
                past, event counts, decide with and without the view, and peak memory.

The last three parts measure only Firn. They take minutes, and interleaved needs about
2 GB of disk space, so they run only if you name them, as in --parts interleaved.

With --postgres, the client/projection package maintains the same tables in PostgreSQL,
without history, and the two systems are measured in turn. The tables are created in a
new schema, which is dropped at the end.

See firn docs reference/benchmarks for published results.`,
		Args: cmdline.Args(),
		RunE: func(cmd *cobra.Command, _ []string) error {
			if cmd.Flags().Changed("events") && !slices.Contains(o.Parts, bench.ViewPartInterleaved) {
				return usage("--events %d applies only to the interleaved part; add that to --parts", o.Events)
			}
			return c.runWorkloads(cmd, &r, o.Run)
		},
	}
	f := cmd.Flags()
	f.StringSliceVar(&o.Parts, "parts", bench.ViewParts, "parts of the benchmark to run")
	f.StringVar(&o.Postgres, "postgres", "", "URL of a PostgreSQL database to compare with, such as postgres://user@127.0.0.1/database")
	f.IntVar(&o.Nodes, "nodes", 1, "number of nodes in each cluster: 1 or 3")
	f.DurationVar(&r.Duration, "duration", 2*time.Second, "duration of each run; builds always run to completion")
	f.IntVar(&r.Runs, "runs", 3, "number of runs per result")
	f.IntVar(&o.Permits, "permits", 13_000, "number of streams, of 20 events each, from which views are built")
	f.IntVar(&o.Rows, "rows", 1_000_000, "number of rows in the queried view")
	f.IntVar(&o.Arrivals, "arrivals", 5000, "appends per second in the interference part")
	f.IntVar(&o.Events, "events", bench.ViewEventsDefault, "number of events in the larger store of the interleaved part")
	flags.AddDirectory(f, &r.Dir, "dir", ".", "directory for the nodes' temporary data")
	return cmd
}
