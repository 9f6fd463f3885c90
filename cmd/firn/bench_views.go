package main

import (
	"context"
	"database/sql"
	"encoding/json"
	"errors"
	"fmt"
	"os"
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
		Short: "Measure views and SQL, alone or in turns with PostgreSQL",
		Long: `Measures views and SQL. Each part starts a new cluster, with each node in a process
of its own. A failed call or a wrong answer ends the command.

  build          build-merge, build-jq: building a view with history from stored events
                 past: an aggregate as of the middle of these events
  see            an append, then a query that sees it
  query          among --rows rows: one by its key (row), 50 by an index (page), and the
                 sums of all from an index (sum)
  interference   --arrivals appends a second, alone and beside a view and eight endless
                 queries; it also counts elections, which need --nodes 3
  search         a rare word among --rows rows, with a search index and without; only in Firn
  tenants        the queries of a tenant with 100 rows, in a shared view of --rows rows and
                 in one of a hundredth; only in Firn
  interleaved    the suggested view on --events events of shape S, and on a tenth of them:
                 its build and size, sums and pages now and in the past, counts of events,
                 decide with and without it, and the peak of memory; only in Firn

The last three parts take minutes, and interleaved about 2 GB of disk, so they run only
if --parts names them: firn bench views --parts interleaved.

With --postgres, client/projection keeps the same tables there, without history. They
are in a new schema, which is dropped at the end.`,
		Args: cmdline.Args(),
		RunE: func(cmd *cobra.Command, _ []string) error {
			switch {
			case o.nodes != 1 && o.nodes != 3:
				return usage("--nodes %d; want 1 or 3", o.nodes)
			case cmd.Flags().Changed("addr"):
				return usage("bench views starts its own nodes; leave out --addr")
			case cmd.Flags().Changed("events") && !slices.Contains(o.Parts, bench.ViewPartInterleaved):
				return usage("--events %d sizes only the part interleaved; name it in --parts", o.Events)
			}
			if err := o.Check(); err != nil {
				return err
			}
			return c.local(cmd, o.run)
		},
	}
	f := cmd.Flags()
	f.StringSliceVar(&o.Parts, "parts", bench.ViewParts, "what to measure")
	f.StringVar(&o.postgres, "postgres", "", "also measure this PostgreSQL, as in postgres://user@127.0.0.1/database")
	f.IntVar(&o.nodes, "nodes", 1, "of each cluster, 1 or 3")
	f.DurationVar(&o.Duration, "duration", 2*time.Second, "of one run; a build takes as long as it needs")
	f.IntVar(&o.Runs, "runs", 3, "of each figure")
	f.IntVar(&o.Permits, "permits", 13_000, "streams of 20 events from which views are built")
	f.IntVar(&o.Rows, "rows", 1_000_000, "of the view that is queried")
	f.IntVar(&o.Arrivals, "arrivals", 5000, "appends a second of interference")
	f.IntVar(&o.Events, "events", bench.ViewEventsDefault, "of the larger store of interleaved")
	flags.AddDirectory(f, &o.dir, "dir", ".", "where the nodes keep their data until the end")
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
	dir, err := os.MkdirTemp(o.dir, "firn-bench-*")
	if err != nil {
		return bench.ViewCluster{}, usage("--dir %s: %v", o.dir, err)
	}
	db, stop, err := local.StartProcesses(ctx, o.nodes, dir)
	if err != nil {
		return bench.ViewCluster{}, errors.Join(err, os.RemoveAll(dir))
	}
	status, err := db.Status(ctx, "")
	if err != nil {
		stop()
		return bench.ViewCluster{}, errors.Join(err, os.RemoveAll(dir))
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
			stop()
			return errors.Join(err, os.RemoveAll(dir))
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
