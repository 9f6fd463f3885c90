package main

import (
	"context"
	"errors"
	"fmt"
	"log/slog"
	"os"
	"path/filepath"
	"strconv"
	"strings"

	"github.com/spf13/cobra"

	"github.com/firndb/firn/cmd/firn/internal/cmdline"
	"github.com/firndb/firn/cmd/firn/internal/flags"
	"github.com/firndb/firn/cmd/firn/internal/local"
	"github.com/firndb/firn/cmd/firn/internal/output"
	"github.com/firndb/firn/cmd/firn/internal/shop"
	"github.com/firndb/firn/internal/deploy"
	"github.com/firndb/firn/internal/dirkind"
	"github.com/firndb/firn/internal/openfiles"
	"github.com/firndb/firn/internal/restore/target"
	"github.com/firndb/firn/internal/testclock"
	"github.com/firndb/firn/server"
)

type upOptions struct {
	nodes int
	dir   string
	port  int
	temp  bool
	apply string // the definitions; "": none
	watch bool
	types moduleFile // without a path: none

	accepted    deploy.Acceptance
	stopOnEOF   bool
	testClock   bool
	example     bool
	live        bool
	kurrentPort int
	showDeleted bool
	http        server.HTTPConfig
	bucket      server.Bucket
	from        upFrom
}

func newUpCommand(c *console) *cobra.Command {
	var o upOptions
	cmd := &cobra.Command{
		Use:   "up",
		Short: "Run a local cluster in a single process",
		Long: `Run a cluster in a single process, on the loopback interface, until Ctrl-C. The data is
stored in --dir and is reused at the next start.

The nodes listen for clients on consecutive ports, starting at --port. Each node also
uses its client port plus 10 for traffic between nodes, and its client port plus 20 for
the console, the HTTP API and metrics.

With --port 0, each start chooses free ports, and the KurrentDB protocol is disabled
unless --kurrentdb-port is given. Once the cluster is ready, -o json prints one line for
each node, with its addresses.

With --apply, the definitions in DIR are deployed as by firn apply, before the cluster is
reported as ready. The plan goes to standard error. With --watch, each save is deployed
too, and an error in a file does not stop the cluster. A harmful effect or a likely
mistake requires --accept, or confirmation on a terminal; with --temp, harmful effects
pass. If the store has users, pass --token-file; contexts and the environment do not
apply. With --types, each deployment first writes a module, like firn types.

With --example, the first start fills the store with a generated shop: six months of
orders, a fold, views, an upcaster, consumer groups, deadlines, and a stuck order.
The data is stored in ./firn-example, unless --dir or --temp is given, and your changes
are kept. The definitions subdirectory contains the shop's files for firn apply and
firn test.

With --live, the example shop keeps running: about one order per second is placed, paid,
shipped and delivered, deadlines fire, and a consumer handles the payments. --live
implies --example.

With --from, the first start restores a copy of a backup, like firn restore --copy, and
serves it from a single node. Consumer groups and schedules are paused. The data is
stored in ./firn-copy, unless --dir or --temp is given. Running the same command again
reuses that copy; remove the directory to get a fresh copy. --bucket-key and
--bucket-endpoint also apply to --from.

With --temp --test-clock, tests can skip time with firn clock advance.

With --stop-on-stdin-close or FIRN_UP_STOP_ON_EOF=1, the cluster also stops at the end
of standard input. A test that holds a pipe to it then leaves no server running, even if
the test is killed.`,
		Example: `  firn up
  firn up --apply definitions --watch
  firn up --apply definitions --watch --types src/firn.gen.ts
  firn up --example
  firn up --example --live
  firn up --temp --test-clock
  firn up --temp --port 0 --stop-on-stdin-close -o json
  firn up --from s3://firn/shop --bucket-key bucket.key --temp`,
		Args: cmdline.Args(),
		RunE: func(cmd *cobra.Command, _ []string) error {
			if o.live && !o.example && cmd.Flags().Changed("example") {
				return usage("--live requires the example shop, so it cannot be combined with --example=false")
			}
			o.example = o.example || o.live
			if err := o.checkTestClock(); err != nil {
				return err
			}
			if err := o.checkFrom(cmd); err != nil {
				return err
			}
			if err := o.check(cmd.Flags().Changed("dir")); err != nil {
				return err
			}
			if o.example && !cmd.Flags().Changed("dir") {
				o.dir = exampleDir
			}
			if o.port == 0 && !cmd.Flags().Changed("kurrentdb-port") {
				o.kurrentPort = 0
			}
			if err := local.CheckBucketFlags(o.nodeFlags(cmd.Flags()), &o.bucket); err != nil {
				return err
			}
			return c.local(cmd, func(s *session) error { return runUp(s, o) })
		},
	}
	f := cmd.Flags()
	f.IntVar(&o.nodes, "nodes", 3, "number of nodes, from 1 to 9")
	flags.AddDirectory(f, &o.dir, "dir", "firn-data", "data directory")
	f.IntVar(&o.port, "port", 7400, "client port of the first node, or 0 to choose free ports")
	f.IntVar(&o.kurrentPort, "kurrentdb-port", 2113, "port of the first node for KurrentDB clients, or 0 to disable the KurrentDB protocol")
	f.BoolVar(&o.showDeleted, "kurrentdb-show-deleted", false, "include soft-deleted and expired events in $all and its subscriptions until a scavenge, as KurrentDB does")
	f.BoolVar(&o.temp, "temp", false, "store the data in a temporary directory that is removed on exit")
	flags.AddDirectory(f, &o.apply, "apply", "", "deploy the definitions in this directory at the start, like firn apply")
	addAccept(f, &o.accepted)
	f.BoolVar(&o.watch, "watch", false, "with --apply: deploy again whenever a file is saved")
	f.StringVar(&o.types.path, "types", "", "with --apply: also write the generated types to this .ts or .py file, like firn types")
	f.BoolVar(&o.types.isPydantic, "pydantic", false, "with --types: write Pydantic models instead of dataclasses")
	f.BoolVar(&o.stopOnEOF, "stop-on-stdin-close", false, "stop when standard input is closed, such as a pipe from a parent process that has ended")
	f.BoolVar(&o.testClock, "test-clock", false, "let firn clock advance move the time forward; requires --temp, and excludes --bucket and --from")
	f.BoolVar(&o.example, "example", false, "start with a generated example shop, stored in ./"+exampleDir)
	f.BoolVar(&o.live, "live", false, "keep placing new orders in the example shop; implies --example")
	local.AddHTTPFlags(f, &o.http)
	local.AddBucketFlags(f, &o.bucket)
	o.from.addFlags(f)
	return cmd
}

func (o *upOptions) check(dirGiven bool) error {
	switch {
	case o.nodes < 1 || o.nodes > 9:
		return usage("--nodes %d is out of range; use 1 to 9", o.nodes)
	case o.port < 0 || o.port+20+o.nodes > 65536:
		return usage("--port %d is out of range; use 0 to choose free ports, or 1 to %d, because ports up to %d higher are used too", o.port, 65536-20-o.nodes, 20+o.nodes-1)
	case o.kurrentPort < 0 || o.kurrentPort+o.nodes > 65536:
		return usage("--kurrentdb-port %d is out of range; use 1 to %d, or 0 for none", o.kurrentPort, 65536-o.nodes)
	case o.temp && dirGiven:
		return usage("--temp cannot be combined with --dir; use --dir to keep the data, or --temp to discard it")
	case o.accepted.Names != nil && o.apply == "":
		return usage("--accept requires --apply")
	case o.watch && o.apply == "":
		return usage("--watch requires --apply, the directory of definitions to watch")
	case o.types != moduleFile{} && o.apply == "":
		return usage("--types requires --apply, the directory of definitions; without a cluster, use firn types")
	}
	return nil
}

// checkTestClock keeps a test clock away from data that matters. A store's time never goes back, and
// an advance expires events and backups.
func (o *upOptions) checkTestClock() error {
	switch {
	case !o.testClock:
	case !o.temp:
		return usage("--test-clock requires --temp, because a persistent store would keep timestamps from the future")
	case o.bucket.URL != "":
		return usage("--test-clock cannot be combined with --bucket, because events with future timestamps must not reach a bucket")
	case o.from.backup != "":
		return usage("--test-clock cannot be combined with --from, because advancing the clock would fire the deadlines of real data")
	}
	return nil
}

// nodesFile says how many nodes the cluster in a directory has. Another number
// would be no majority of it, or not know of each other.
const nodesFile = "nodes"

// claimDir writes down how many nodes there are, or refuses a directory that
// was made for another number.
func (o *upOptions) claimDir() error {
	path := filepath.Join(o.dir, nodesFile)
	b, err := os.ReadFile(path)
	if errors.Is(err, os.ErrNotExist) {
		if err := o.refuseOtherData(); err != nil {
			return err
		}
		if err := os.MkdirAll(o.dir, 0o700); err != nil {
			return err
		}
		return os.WriteFile(path, fmt.Appendf(nil, "%d\n", o.nodes), 0o600)
	}
	if err != nil {
		return err
	}
	if found, err := strconv.ParseUint(strings.TrimSpace(string(b)), 10, 8); err != nil {
		return usage("%s is not a valid firn up directory: %s contains %.20q; choose another --dir", o.dir, path, b)
	} else if int(found) != o.nodes {
		return usage("%s contains a cluster of %s; use --nodes %d, or choose another --dir", o.dir, plural(found, "node"), found)
	}
	return nil
}

// refuseOtherData refuses a directory with data of Firn that a new cluster would not serve.
func (o *upOptions) refuseOtherData() error {
	kind, err := kindOfDir(o.dir)
	if err != nil {
		return err
	}
	if kind != dirkind.Other {
		return usage("%s", kind.Advice(o.dir))
	}
	first := filepath.Join(o.dir, local.NodeID(0))
	kind, err = kindOfDir(first)
	if kind == dirkind.Restored && o.nodes != 1 {
		return usage("%s contains a restored store, which must start as a single node; use --nodes 1", first)
	}
	return err
}

func kindOfDir(dir string) (dirkind.Kind, error) {
	entries, err := os.ReadDir(dir)
	if err != nil && !errors.Is(err, os.ErrNotExist) {
		return dirkind.Other, err
	}
	names := make([]string, len(entries))
	for i, e := range entries {
		names[i] = e.Name()
	}
	return dirkind.Of(names), nil
}

// upOpenFilesLow is the share of one node below which firn up warns.
const upOpenFilesLow = 2048

func runUp(s *session, o upOptions) (err error) {
	s.warnOfContext()
	if o.stopOnEOF = o.stopOnEOF || isOn(s.env(stopOnEOFVariable)); o.stopOnEOF {
		s.ctx = untilEOF(s.ctx, s.in)
		defer explainEOF(s.ctx, s.err)
	}
	if o.temp {
		var release func()
		s.ctx, release = untilHangup(s.ctx)
		defer release()
		if o.dir, err = os.MkdirTemp("", "firn-up-*"); err != nil {
			return err
		}
		defer func() { err = errors.Join(err, os.RemoveAll(o.dir)) }()
	}
	if err := o.checkApply(); err != nil {
		return err
	}
	if o.from.backup != "" {
		if err := o.from.copyOnce(s, o.dir); err != nil {
			return err
		}
	}
	for _, dir := range []string{o.dir, filepath.Join(o.dir, local.NodeID(0))} { // before anything is written there
		if err := target.CheckFinished(dir); err != nil {
			return err
		}
	}
	filled := false
	if o.example {
		if filled, err = claimExampleDir(o.dir); err != nil {
			return err
		}
	}
	if err := o.claimDir(); err != nil {
		return err
	}
	places, err := o.addresses()
	if err != nil {
		return err
	}
	var level slog.LevelVar
	level.Set(slog.LevelError) // nodes that start one by one miss each other, and say so
	log := s.queueLog(slog.New(slog.NewTextHandler(s.err, &slog.HandlerOptions{Level: &level})))
	if limit := openfiles.Limit(); limit/o.nodes < upOpenFilesLow { // the nodes' own warning is not shown
		fmt.Fprintf(s.err, "the limit of %d open files is low, so each node accepts only %d connections; ulimit -n raises it\n", limit, openfiles.Divide(limit/o.nodes).Clients)
	}
	launch := s.launch
	if o.testClock {
		launch = local.InProcess{TestClock: testclock.New()}
	}
	launch = local.WithHTTP{Launcher: launch, HTTP: o.http}
	launch = local.WithBucket{Launcher: launch, Bucket: o.bucket}
	if o.showDeleted {
		launch = local.ShowingDeleted{Launcher: launch}
	}
	l, err := local.StartWithKurrentDB(launch, o.dir, places, log, o.kurrentPort, s.err)
	if err != nil {
		return err
	}
	defer func() {
		level.Set(slog.LevelError) // nodes that stop one by one miss each other, and say so
		err = errors.Join(err, l.Close())
	}()
	level.Set(slog.LevelWarn)
	ctx, cancel := context.WithCancel(s.ctx)
	defer cancel()
	failed := l.Failed(ctx)
	if err := l.Ready(s.ctx); err != nil {
		if s.ctx.Err() != nil {
			return nil // stopped before it was ready
		}
		return err
	}
	level.Set(slog.LevelError) // Raft warns of a change of leader, also of this intended one
	l.OfferKurrentDB(s.ctx, s.err)
	level.Set(slog.LevelWarn)
	if o.example && !filled {
		if err := s.fillExample(l, o.dir, o.temp); s.ctx.Err() != nil {
			return nil // the next start continues
		} else if err != nil {
			return err
		}
	}
	definitions := ""
	if o.example {
		if definitions, err = shop.WriteDefinitions(o.dir); err != nil {
			return err
		}
	}
	if o.apply != "" {
		stop, err := s.startDeploying(&o, l.Addrs())
		if err == nil {
			defer stop()
		}
		if s.ctx.Err() != nil {
			return nil // stopped before it was ready
		}
		if err != nil {
			return err
		}
		s.flushLog() // so that the plan comes before the addresses
	}
	if err := s.printNodes(l, definitions, o.live); err != nil {
		return err
	}
	if o.watch {
		fmt.Fprintf(s.err, "watching %s; each save is deployed\n", o.apply)
	}
	if o.example {
		defer s.startShop(l, log, o.live)()
	}
	select {
	case <-s.ctx.Done():
		return nil
	case i := <-failed:
		return fmt.Errorf("node %s cannot continue: %w", local.NodeID(i), l.Nodes[i].Err())
	}
}

// printNodes says where everything is, and what to type next. definitions is "" unless it is the example.
func (s *session) printNodes(l *local.Cluster, definitions string, live bool) error {
	for _, c := range l.Configs {
		err := s.print.Row(output.Text("id", c.ID), output.Text("address", c.Listen.Client), output.Text("peer", c.Listen.Peer), output.Text("http", c.Listen.HTTP), output.Text("dir", c.Dir))
		if err != nil {
			return err
		}
	}
	if err := s.print.Flush(); err != nil {
		return err
	}
	hint := ""
	if l.Addrs() != addrDefault {
		hint = " --addr " + l.Addrs()
	}
	open := ""
	if l.Nodes[0].Open() {
		open = "It is open: there are no users, and every program on this machine may read and write everything. "
	}
	advice := `ready; in another shell: firn append order-1 --type OrderPlaced --data '{"total":100.10}'` + hint
	if definitions != "" {
		advice = exampleAdvice(hint, definitions) + "\n" + liveAdvice(live)
	}
	_, err := fmt.Fprintf(s.err, "%s\nconsole: http://%s/console/\n%sCtrl-C stops it\n", advice, l.Configs[0].Listen.HTTP, open)
	return err
}
