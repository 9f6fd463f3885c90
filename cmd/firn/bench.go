package main

import (
	"context"
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"runtime/pprof"
	"strings"
	"time"

	"github.com/spf13/cobra"

	"github.com/firndb/firn/bench"
	"github.com/firndb/firn/cmd/firn/internal/cmdline"
	"github.com/firndb/firn/cmd/firn/internal/escape"
	"github.com/firndb/firn/cmd/firn/internal/flags"
	"github.com/firndb/firn/cmd/firn/internal/local"
	"github.com/firndb/firn/cmd/firn/internal/patience"
)

// startCluster starts a cluster of so many nodes over TCP on loopback, with its
// data in the directory, and returns once it has a leader.
type startCluster func(ctx context.Context, nodes int, dir string) (local.Restartable, error)

// startForBench is the [startCluster] of the command.
func (c *console) startForBench(ctx context.Context, nodes int, dir string) (local.Restartable, error) {
	return local.StartRestartable(ctx, c.launch, nodes, dir)
}

type benchOptions struct {
	nodes       int
	connections int
	dir         string
	profile     string // a file; "": none
	report      string // likewise
	names       string // likewise
	bench.Options
}

func newBenchCommand(c *console, start startCluster) *cobra.Command {
	var o benchOptions
	cmd := &cobra.Command{
		Use:       "bench append|batch|load|scan|category|subscribe|group|mixed|interference|cond-append|cond-batch|tag-load|all|decide|growth",
		Short:     "Benchmark a store against this machine's baseline",
		Long:      benchHelp,
		Args:      cmdline.Args("WORKLOAD"),
		ValidArgs: append([]string{"all", bench.Decide, bench.Growth}, bench.Workloads...),
		RunE: func(cmd *cobra.Command, words []string) error {
			if words[0] != "all" {
				o.Workloads = strings.Split(words[0], ",")
			}
			if !cmd.Flags().Changed("lengths") {
				o.Lengths = nil // what the shape says
			}
			if err := o.check(cmd); err != nil {
				return err
			}
			if err := o.readNames(); err != nil {
				return err
			}
			if !cmd.Flags().Changed("nodes") {
				return c.connected(cmd, func(s *session) error {
					s.patience.Rest() // a call that hangs is an error of the figure, not the end of all of them
					return o.run(s, s.db, c.addr)
				})
			}
			return c.local(cmd, func(s *session) error { return o.runOnOwnCluster(s, start) })
		},
	}
	f := cmd.Flags()
	f.IntVar(&o.nodes, "nodes", 0, "start a temporary cluster of 1 or 3 nodes, over TCP on loopback, instead of using --addr")
	f.IntSliceVar(&o.Clients, "clients", []int{1, 16, 64}, "numbers of concurrent clients; each number gives a separate result")
	f.IntVar(&o.connections, "connections", 1, "number of connections that the clients share; an application typically uses one for all its concurrent calls")
	f.DurationVar(&o.Duration, "duration", 5*time.Second, "duration of each run")
	f.DurationVar(&o.WarmUp, "warm-up", 0, "warm-up time before the first run of each result (default: a fifth of --duration, at most 1s)")
	f.IntVar(&o.Runs, "runs", 5, "number of runs per result; the median is reported")
	f.IntVar(&o.Size, "size", 256, "size of each event's data, in bytes")
	f.IntVar(&o.Streams, "streams", 1000, fmt.Sprintf("minimum number of streams, of %d events each, for the read workloads", bench.StreamEvents))
	f.IntVar(&o.Events, "events", 0, "total number of events in the streams to read; an alternative to --streams")
	f.StringVar(&o.names, "stream-names", "", "file that names the streams to read, one per line, which avoids listing them first; an earlier run with the same --size and --shape must have written them")
	f.IntSliceVar(&o.Lengths, "lengths", []int{bench.StreamEvents}, "lengths, in events, of the streams that load reads; each length gives a separate result")
	f.StringVar(&o.Shape, "shape", "", "pattern of random interleaving for the streams to read: S (100 events each, 10,000 streams at a time), D (16 events, 500,000 streams) or G (20 events, 10,000 streams) (default: no interleaving)")
	f.IntSliceVar(&o.Sizes, "sizes", []int{1_000_000, 20_000_000}, "store sizes, in events, at which growth takes measurements")
	f.Float64Var(&o.Skew, "skew", 0, "exponent of the Zipf distribution with which streams are chosen; 0 is uniform")
	f.IntVar(&o.Arrivals, "arrivals", 0, "fixed rate of calls per second for append, batch, mixed and decide; latency is measured from when a call was due (default: each client waits for its previous response)")
	f.IntVar(&o.Rate, "rate", 1000, "appends per second in the subscribe workload, sent without waiting for earlier responses")
	flags.AddDirectory(f, &o.dir, "dir", ".", "directory in which the baseline is measured and a --nodes cluster stores its data; choose one on the nodes' disk")
	f.StringVar(&o.report, "report", "", "write a self-contained HTML report with charts to this file")
	f.StringVar(&o.profile, "cpu-profile", "", "write a CPU profile of this process to this file; with --nodes it includes the nodes")
	cmd.AddCommand(newBenchViewsCommand(c), newBenchAgedCommand(c), newBenchIsolationCommand(c))
	return cmd
}

const benchHelp = `Benchmark a store, and compare each result with a baseline: what this machine achieves
without a store. To run several workloads, separate their names with commas. To
benchmark views and SQL, use firn bench views. For worn stores, use firn bench aged.
To see how one user's load affects another, use firn bench isolation.

Workloads:
  append        Append one event per call, with an exact expected revision.
  batch         Append 100 events per call.
  load          Read whole streams of --lengths events, chosen at random from all
                streams of that length.
  scan          Read all events in global order.
  category      Follow a category from its start until caught up: first a category
                with nearly all events, then one with 1% of them, spread over the log.
  subscribe     First, one subscriber reads all events until caught up (catch-up).
                Then events are appended at --rate, and the latency from append to
                delivery is measured at each client (subscribe).
  group         Consume all events in a consumer group, with --clients consumers. The
                latency is the time from a delivery to its acknowledgement.
  mixed         80% of the calls load an aggregate (its snapshot and later events) and
                append an event at the exact revision. 15% act as a read model that
                resumes anywhere in the log and reads the next 100 events of a
                category. 5% query a stream's past: state, diff and blame, in the ratio
                2:1:1. Rates count calls, and each kind of call has its own percentiles.
  interference  Run append while one more client repeatedly reads all events. The
                result is the 99th percentile of the append latency.
  cond-append   Run append with a tag, and with the append condition that no other event
                with that tag has been appended.
  cond-batch    Run batch with the same kind of tag and condition.
  tag-load      Read the 100 events that have one tag, out of --events events. With
                --shape they are spread over many streams.
  all           Run all the workloads above.
  decide        Load a whole stream, and append an event at the revision that was read.
                Rates count calls.
  growth        Fill the store to each of --sizes in turn, with streams of 20 events. At
                each size, measure the filling itself (fill), append, load and, with
                --nodes, the time from starting the nodes until they respond (start).

Each result is the median of several runs. The baseline ("floor" in the output) is
measured immediately before and after each run, with the same number of clients. If the
two measurements differ by more than 20%, the run is repeated.

Baselines:
  append, batch, cond-append, cond-batch
                One preallocated file that takes all waiting records in one write and
                one sync.
  load, scan, catch-up, tag-load
                A bare TCP echo on loopback, with responses of the same size.
  category      The number of the category's events that a full scan returns in the
                same time.
  subscribe     The latency of two syncs and one round trip.
  mixed         The same mix of round trips and synced writes.
  interference  The latency of the same appends without the reader.
  decide        One round trip and one synced write.
  group, fill, start
                No baseline.

The cpu column is the number of cores that the nodes kept busy, and memory is the memory
that they used. The written column is write amplification: the bytes written to disk
(the Raft log and all other files, in whole pages) per byte stored. It is reported only
if at least 4 MiB were stored. With --nodes, the clients run in the nodes' process, so
their usage is included.

With --arrivals, calls are issued at a fixed rate by whichever client is free. Calls
that could not start during their run are counted, and their waiting time is included in
the percentiles. The median latency is then compared with the baseline at the same
arrival rate.

The benchmark's streams remain in the store, in the bench, benchrare and benchtags
categories, and a later load reuses them. See firn docs reference/benchmarks for published
results.`

// check refuses what is wrong before anything is started.
func (o *benchOptions) check(cmd *cobra.Command) error {
	if err := o.Check(); err != nil {
		return err
	}
	own := cmd.Flags().Changed("nodes")
	switch {
	case own && o.nodes != 1 && o.nodes != 3:
		return usage("--nodes must be 1 or 3, not %d", o.nodes)
	case own && cmd.Flags().Changed("addr"):
		return usage("--nodes starts a new cluster, so it cannot be combined with --addr")
	case o.connections < 1 || o.connections > bench.ClientsMax:
		return usage("--connections %d is out of range; use 1 to %d", o.connections, bench.ClientsMax)
	}
	return nil
}

// readNames reads the file of --stream-names.
func (o *benchOptions) readNames() error {
	if o.names == "" {
		return nil
	}
	text, err := os.ReadFile(o.names)
	if err != nil {
		return usage("--stream-names %s: %v", o.names, err)
	}
	if o.Filled = strings.Fields(string(text)); len(o.Filled) == 0 {
		return usage("--stream-names %s is empty; use a file with one stream name per line", o.names)
	}
	return nil
}

// runOnOwnCluster starts a cluster in a directory of its own, which is gone
// afterwards.
func (o *benchOptions) runOnOwnCluster(s *session, start startCluster) (err error) {
	dir, err := os.MkdirTemp(o.dir, "firn-bench-*")
	if err != nil {
		return usage("--dir %s: %v", o.dir, err)
	}
	defer func() { err = errors.Join(err, os.RemoveAll(dir)) }()
	s.plain()
	cluster, err := start(s.ctx, o.nodes, filepath.Join(dir, "data"))
	if err != nil {
		return fmt.Errorf("start %s: %w", plural(uint64(o.nodes), "node"), err)
	}
	defer func() { err = errors.Join(err, cluster.Stop()) }()
	db, err := s.dial(s.ctx, cluster.Addrs)
	if err != nil {
		return err
	}
	defer db.Close()
	o.Nodes, o.dir, o.ClientIncluded = o.nodes, dir, true
	o.Restart = cluster.Restart
	if err = o.run(s, db, cluster.Addrs); err != nil && s.ctx.Err() != nil {
		return patience.ErrInterrupted
	}
	return err
}

// run measures the store and prints every figure as soon as it is there.
func (o *benchOptions) run(s *session, db store, addrs string) error {
	for range o.connections - 1 {
		further, err := s.dial(s.ctx, addrs)
		if err != nil {
			return err
		}
		defer further.Close()
		o.Connections = append(o.Connections, further)
	}
	o.Dir = o.dir
	if bench.InMemory(o.dir) {
		fmt.Fprintf(s.err, "firn: %s is in memory, so the baseline (floor) does not measure disk syncs; choose another directory with --dir\n", o.dir)
	}
	o.Usage = func(ctx context.Context) (bench.Usage, error) { return nodesUsage(ctx, db) }
	if _, err := o.Usage(s.ctx); err != nil {
		fmt.Fprintf(s.err, "firn: the nodes' CPU, memory and written bytes are left out: %v\n", err)
		o.Usage = nil
	}
	progress := &progressLine{session: s}
	if s.terminalErr {
		o.Progress = progress.show
	}
	report, err := newBenchReport(o.report)
	if err != nil {
		return usage("--report %s: %v", o.report, err)
	}
	stopProfile, err := startProfile(o.profile)
	if err != nil {
		return errors.Join(usage("--cpu-profile %s: %v", o.profile, err), report.Close())
	}
	table := benchTable(s)
	var notes []bench.Row
	err = bench.Run(s.ctx, db, o.Options, func(r bench.Result) error {
		progress.clear()
		report.Add(r)
		if r.Unsteady > 0 {
			notes = []bench.Row{bench.UnsteadyNote}
		}
		if err := table.Add(r); err != nil {
			return err
		}
		if r.LastError != nil {
			fmt.Fprintf(s.err, "firn: %s, %s: %s failed; the last: %v\n",
				r.Workload, plural(uint64(r.Clients), "client"), plural(uint64(r.Errors), "call"), r.LastError)
		}
		return nil
	})
	progress.clear()
	return errors.Join(err, bench.Print[any](table, notes), stopProfile(), report.Close())
}

// benchTable prints -o text as a table too.
func benchTable(s *session) *bench.Table {
	return &bench.Table{W: s.print.W, JSON: s.print.Format == "json"}
}

// runWorkloads is the RunE of a subcommand whose workloads start their own nodes.
func (c *console) runWorkloads(cmd *cobra.Command, r *bench.Runner, run func(context.Context, *bench.Runner) error) error {
	if cmd.Flags().Changed("addr") {
		return usage("bench %s starts its own nodes; leave out --addr", cmd.Name())
	}
	return c.local(cmd, func(s *session) error {
		s.plain()
		r.Table = benchTable(s)
		err := run(s.ctx, r)
		if err != nil && s.ctx.Err() != nil {
			return patience.ErrInterrupted
		}
		return err
	})
}

// startProfile begins a CPU profile; without a file it does nothing.
func startProfile(file string) (stop func() error, err error) {
	if file == "" {
		return func() error { return nil }, nil
	}
	f, err := os.Create(file)
	if err != nil {
		return nil, err
	}
	if err := pprof.StartCPUProfile(f); err != nil {
		return nil, errors.Join(err, f.Close())
	}
	return func() error { pprof.StopCPUProfile(); return f.Close() }, nil
}

// progressLine is one line on the terminal that is written over and over.
type progressLine struct {
	*session
	shown bool
}

const eraseLine = "\r\x1b[K"

func (l *progressLine) show(p bench.Progress) {
	l.shown = true
	fmt.Fprintf(escape.Raw(l.err), "%s%s, %s: %s", eraseLine, p.Workload, plural(uint64(p.Clients), "client"), p.Doing)
}

func (l *progressLine) clear() {
	if l.shown {
		fmt.Fprint(escape.Raw(l.err), eraseLine)
	}
	l.shown = false
}
