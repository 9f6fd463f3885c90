package main

import (
	"context"
	"database/sql"
	"encoding/json"
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"time"

	"github.com/jackc/pgx/v5"
	"github.com/jackc/pgx/v5/stdlib"
	"github.com/spf13/cobra"

	"github.com/firndb/firn"
	"github.com/firndb/firn/bench"
	"github.com/firndb/firn/client"
	"github.com/firndb/firn/cmd/firn/internal/cmdline"
	"github.com/firndb/firn/cmd/firn/internal/flags"
	"github.com/firndb/firn/cmd/firn/internal/local"
	"github.com/firndb/firn/cmd/firn/internal/patience"
)

type benchViewsOptions struct {
	nodes    int
	dir      string
	postgres string // a URL; "": none
	bench.ViewOptions
}

func newBenchViewsCommand(c *console) *cobra.Command {
	var o benchViewsOptions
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
			switch {
			case o.nodes != 1 && o.nodes != 3:
				return usage("--nodes must be 1 or 3, not %d", o.nodes)
			case cmd.Flags().Changed("addr"):
				return usage("bench views starts its own nodes; leave out --addr")
			case cmd.Flags().Changed("events") && !slices.Contains(o.Parts, bench.ViewPartInterleaved):
				return usage("--events %d applies only to the interleaved part; add that to --parts", o.Events)
			}
			if err := o.Check(); err != nil {
				return err
			}
			return c.local(cmd, o.run)
		},
	}
	f := cmd.Flags()
	f.StringSliceVar(&o.Parts, "parts", bench.ViewParts, "parts of the benchmark to run")
	f.StringVar(&o.postgres, "postgres", "", "URL of a PostgreSQL database to compare with, such as postgres://user@127.0.0.1/database")
	f.IntVar(&o.nodes, "nodes", 1, "number of nodes in each cluster: 1 or 3")
	f.DurationVar(&o.Duration, "duration", 2*time.Second, "duration of each run; builds always run to completion")
	f.IntVar(&o.Runs, "runs", 3, "number of runs per result")
	f.IntVar(&o.Permits, "permits", 13_000, "number of streams, of 20 events each, from which views are built")
	f.IntVar(&o.Rows, "rows", 1_000_000, "number of rows in the queried view")
	f.IntVar(&o.Arrivals, "arrivals", 5000, "appends per second in the interference part")
	f.IntVar(&o.Events, "events", bench.ViewEventsDefault, "number of events in the larger store of the interleaved part")
	flags.AddDirectory(f, &o.dir, "dir", ".", "directory for the nodes' temporary data")
	return cmd
}

func (o *benchViewsOptions) run(s *session) (err error) {
	s.plain()
	if o.postgres != "" {
		var drop func() error
		if o.Postgres, drop, err = newPostgresSchema(s.ctx, o.postgres); err != nil {
			return err
		}
		defer func() { err = errors.Join(err, drop()) }()
	}
	o.Start = o.startCluster
	headings := ""
	err = bench.RunViews(s.ctx, o.ViewOptions, func(r bench.ViewResult) error {
		if s.print.Format == "json" {
			return errors.Join(json.NewEncoder(s.print.W).Encode(r), s.print.W.Flush())
		}
		if r.Headings() != headings {
			if headings != "" {
				fmt.Fprintln(s.print.W)
			}
			headings = r.Headings()
			fmt.Fprintln(s.print.W, headings)
		}
		fmt.Fprintln(s.print.W, r.Row())
		return s.print.W.Flush()
	})
	if err != nil && s.ctx.Err() != nil {
		return patience.ErrInterrupted
	}
	return err
}

func (o *benchViewsOptions) startCluster(ctx context.Context) (bench.ViewCluster, error) {
	program, err := os.Executable()
	if err != nil {
		return bench.ViewCluster{}, err
	}
	dir, err := os.MkdirTemp(o.dir, "firn-bench-*")
	if err != nil {
		return bench.ViewCluster{}, usage("--dir %s: %v", o.dir, err)
	}
	var dirs []string
	for i := range o.nodes {
		dirs = append(dirs, filepath.Join(dir, local.NodeID(i)))
	}
	nodes, err := local.StartProcesses(ctx, program, dirs, client.Options{Name: "firn", Timeout: time.Minute})
	if err != nil {
		return bench.ViewCluster{}, errors.Join(err, os.RemoveAll(dir))
	}
	db := nodes.Client
	status, err := db.Status(ctx, "")
	if err != nil {
		return bench.ViewCluster{}, errors.Join(err, nodes.Kill(), os.RemoveAll(dir))
	}
	var users []*client.Client
	return bench.ViewCluster{
		Store: db,
		SignIn: func(ctx context.Context, token string) (bench.ViewStore, error) {
			user, err := client.Dial(ctx, status.Nodes[0].Address, client.Options{Name: "firn bench", Token: token})
			if err != nil {
				return nil, err
			}
			users = append(users, user)
			return user, nil
		},
		Usage: func(ctx context.Context) (bench.Usage, error) { return nodesUsage(ctx, db) },
		Term: func(ctx context.Context) (uint64, error) {
			status, err := db.Status(ctx, "")
			return status.Term, err
		},
		Stop: func() (err error) {
			for _, user := range users {
				err = errors.Join(err, user.Close())
			}
			return errors.Join(err, nodes.Kill(), os.RemoveAll(dir))
		},
	}, nil
}

// newPostgresSchema returns connections that work in a new schema, so that no table of the
// database is touched.
func newPostgresSchema(ctx context.Context, url string) (db *sql.DB, drop func() error, err error) {
	config, err := pgx.ParseConfig(url)
	if err != nil { // whose message may have the password
		return nil, nil, usage("--postgres is not a valid URL like postgres://user@127.0.0.1:5432/database")
	}
	schema := "firn_bench_" + strings.ReplaceAll(firn.NewID().String(), "-", "")
	config.RuntimeParams["search_path"] = schema
	db = stdlib.OpenDB(*config)
	db.SetMaxIdleConns(8) // a projection and a reader use more than the default of two
	if _, err := db.ExecContext(ctx, "CREATE SCHEMA "+schema); err != nil {
		return nil, nil, errors.Join(fmt.Errorf("--postgres: %w", err), db.Close())
	}
	return db, func() error {
		_, err := db.ExecContext(context.WithoutCancel(ctx), "DROP SCHEMA "+schema+" CASCADE")
		return errors.Join(err, db.Close())
	}, nil
}
