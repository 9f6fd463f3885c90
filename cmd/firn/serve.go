package main

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"strings"
	"sync"
	"time"

	"github.com/spf13/cobra"
	"github.com/spf13/pflag"

	"github.com/firndb/firn"
	"github.com/firndb/firn/cmd/firn/internal/cmdline"
	"github.com/firndb/firn/cmd/firn/internal/flags"
	"github.com/firndb/firn/cmd/firn/internal/local"
	"github.com/firndb/firn/cmd/firn/internal/reload"
	"github.com/firndb/firn/server"
	"github.com/firndb/firn/server/wire"
)

const heartbeatDefault = 300 * time.Millisecond

type serveOptions struct {
	server.Config
	bootstrap   []string
	adminToken  string // a file
	memory      flags.ByteSize
	cache       flags.ByteSize
	diskReserve flags.ByteSize
	frame       flags.ByteSize
	event       flags.ByteSize
	append      flags.ByteSize
	scavenge    string
	scrub       string
	views       bool
	archive     archiveFlags
	log         logFlags
	file        string
	check       bool
	stopOnEOF   bool
}

func newServeCommand(c *console) *cobra.Command {
	var o serveOptions
	cmd := &cobra.Command{
		Use:   "serve --id n1 --dir D --listen H:P --peer H:P [--http H:P] [--bootstrap id=H:P,… | --join H:P]",
		Short: "Run one node of a cluster",
		Long: `Run one node of a cluster until it receives SIGTERM or Ctrl-C.

Starting or joining a cluster:
  A node with an empty data directory needs one of these flags:

    --bootstrap n1=H:P,n2=H:P,n3=H:P
        Create a cluster. List the initial nodes with their peer addresses, and give
        every node the same list.
    --join H:P
        Join a cluster through the client address of any of its nodes. The new node is
        added as a learner, then becomes a voter. With --replica it remains a
        non-voting read replica, which can serve reads close to your clients.

  To join a cluster that has users, pass an admin's token with --token-file, or use
  --tls so that the node can add itself with its own certificate.

  A node that already has data needs neither flag. It keeps its role; use
  firn cluster promote to make a read replica a voter. If nodes have moved to new
  addresses, pass --bootstrap with the new list, or --join, to tell this node where to
  look for the nodes that it cannot reach.

Security:
  --tls D enables TLS on all ports. Clients then need a token, or a certificate signed
  by the certificate authority (CA) in D. Other nodes need a node certificate. D
  contains ca.crt, node-ID.crt and node-ID.key, which firn cert creates. New files in D
  are loaded within seconds, or immediately on SIGHUP.

  --issuers FILE accepts tokens from OpenID Connect providers. The file maps each token
  to a user. Give all nodes the same file. SIGHUP or firn reload reloads it.

Backups and tiered storage:
  --bucket URL backs the cluster up continuously to object storage. Give all nodes the
  same URL. Credentials come from the standard AWS environment variables, files and
  roles.

  --archive-after and --archive-above move old layers of events from the local disks to
  that bucket, where they remain readable. --archive-off moves them back.

Configuration:
  --config FILE reads settings from a YAML file whose keys are the flag names. You can
  also set each flag with an environment variable named FIRN_SERVE_ plus the flag name,
  such as FIRN_SERVE_ADVERTISE_PEER. Flags override the environment, and the
  environment overrides the file.

  An unknown key or variable is an error. --check prints the effective settings.

See firn docs guides/operations and firn docs guides/configuration.`,
		Args: cmdline.Args(),
		RunE: func(cmd *cobra.Command, _ []string) error { return o.run(c, cmd) },
	}
	f := cmd.Flags()
	f.StringVar(&o.file, "config", "", "YAML configuration file; relative paths in it are resolved from the file's directory")
	f.BoolVar(&o.check, "check", false, "validate the settings and print each with its source, without starting the node")
	f.BoolVar(&o.stopOnEOF, "stop-on-stdin-close", false, "stop when standard input is closed, so that a node of a test ends with the test's process")
	o.log.add(f)
	f.DurationVar(&o.SlowQuery, "slow-query", server.SlowQueryDefault, "log SQL queries that take at least this long, and list them in firn sql --slow")
	f.DurationVar(&o.MaxQueryTime, "max-query-time", server.MaxQueryTimeDefault, "maximum time that a SQL query can ask for with its timeout; other queries get 10s")
	f.StringVar(&o.ID, "id", "", "permanent name of the node in its cluster")
	flags.AddDirectory(f, &o.Dir, "dir", "", "data directory of the node")
	f.StringVar(&o.Listen.Client, "listen", "", "address to listen on for clients")
	f.StringVar(&o.Listen.Peer, "peer", "", "address to listen on for other nodes")
	f.StringVar(&o.Listen.HTTP, "http", "", "address to listen on for the HTTP API, health checks and metrics (default: none)")
	f.StringVar(&o.Advertise.Client, "advertise", "", "address that clients use to reach this node (default: --listen)")
	f.StringVar(&o.Advertise.Peer, "advertise-peer", "", "address that other nodes use to reach this node (default: --peer)")
	f.StringVar(&o.Advertise.HTTP, "advertise-http", "", "address that HTTP clients use to reach this node (default: --http)")
	f.StringVar(&o.Listen.KurrentDB, "kurrentdb", "", "address to listen on for KurrentDB clients (default: none)")
	f.StringVar(&o.Advertise.KurrentDB, "advertise-kurrentdb", "", "address that KurrentDB clients use to reach this node (default: --kurrentdb)")
	f.BoolVar(&o.KurrentDBShowDeleted, "kurrentdb-show-deleted", false, "include soft-deleted and expired events in $all and its subscriptions until a scavenge, as KurrentDB does")
	local.AddHTTPFlags(f, &o.HTTP)
	local.AddBucketFlags(f, &o.Bucket)
	o.archive.add(f)
	flags.AddList(f, &o.bootstrap, "bootstrap", "initial nodes of a new cluster, as a comma-separated list of id=peer-address")
	f.StringVar(&o.Join, "join", "", "client address of any node in the cluster to join")
	f.BoolVar(&o.Replica, "replica", false, "join as a read replica, which does not vote unless promoted with firn cluster promote")
	f.Var(&o.memory, "memory", "total memory limit for the node, at least 1GiB (default: no limit)")
	f.Var(&o.cache, "cache", "memory for caches; if only --memory is set, a quarter of that limit is used")
	f.Lookup("cache").DefValue = "256MiB"
	f.IntVar(&o.MaxConnections, "max-connections", 20_000, "maximum number of client connections")
	f.Var(&o.diskReserve, "disk-reserve", "reject appends when free disk space falls below this size (default: the larger of 512MiB and 2 % of the disk)")
	f.DurationVar(&o.Heartbeat, "heartbeat", heartbeatDefault, "time without contact from the leader after which a node starts an election; use the same value on all nodes, and raise it for slow disks or distant nodes")
	f.Uint64Var(&o.HoldVersion, "hold-version", 0, "keep the cluster version from rising above this `number`, so that you can roll an upgrade back; one node with it holds the whole cluster (default: no hold)")
	f.Var(&o.frame, "max-frame", "maximum size of a frame on a client connection (default 16MiB, the highest allowed value)")
	f.Var(&o.event, "max-event", "maximum size of an event's data and metadata (default 4MiB, the highest allowed value)")
	f.Var(&o.append, "max-append", "maximum total size of the records in one append (default 8MiB, the highest allowed value)")
	f.IntVar(&o.Limits.AppendEvents, "max-append-events", firn.AppendEventsMax, "maximum number of events in one append, up to 4096")
	f.IntVar(&o.Limits.NameBytes, "max-name", firn.StreamNameBytesMax, "maximum length of a stream name in bytes, up to 512")
	flags.AddDirectory(f, &o.TLS, "tls", "", "directory with the node's certificate, its key and the CA certificate (default: no TLS)")
	f.StringVar(&o.scavenge, "scavenge", "auto", "when to reclaim the space of hidden events: auto (whenever it is worthwhile), off, or a daily window in UTC such as 03:00-05:00")
	f.DurationVar(&o.PurgeWithin, "purge-within", 24*time.Hour, "time within which the nodes purge erased data from their files; use the same value on all nodes")
	f.StringVar(&o.scrub, "scrub", "8MiB/s", "maximum read rate of the weekly scan of the node's data for corruption, or off")
	f.BoolVar(&o.views, "views", true, "maintain views and serve SQL queries; --views=false turns both off on this node, and keeps the existing rows until a purge")
	f.BoolVar(&o.Audit, "audit", false, "record sign-ins, denied requests and reads by admins in the $audit stream")
	f.BoolVar(&o.RequireUsers, "require-users", false, "deny access until the first user has been created (see --admin-token-file)")
	f.StringVar(&o.Issuers, "issuers", "", "YAML file that lists OpenID Connect providers and maps their tokens to users; implies --require-users")
	f.StringVar(&o.adminToken, "admin-token-file", "", "file with a token that grants admin access on this node; use it to create the first user, or if the last admin's token is lost")
	f.BoolVar(&o.Insecure, "insecure", false, "allow listening on non-loopback addresses without TLS; anyone who can reach the ports can read and write everything")
	for _, name := range []string{"config", "admin-token-file", "bucket-key", "issuers"} {
		_ = cmd.MarkFlagFilename(name) // it fails only for an unknown flag
	}
	for _, name := range []string{"dir", "tls"} {
		_ = cmd.MarkFlagDirname(name)
	}
	return cmd
}

func (o *serveOptions) run(c *console, cmd *cobra.Command) (err error) {
	settings := newServeSettings(cmd)
	unread := settings.read(c, o)
	o.Logger, err = o.log.logger(c.err)
	if err == nil && !o.check {
		o.Logger = c.queueLog(o.Logger)
	}
	if err == nil && o.log.isJSON() && !o.check {
		c.log = o.Logger
	}
	if unread != nil || err != nil {
		return cmp.Or(unread, err)
	}
	config, err := o.complete(c, cmd.Flags())
	if err != nil {
		return err
	}
	if o.check {
		return c.local(cmd, func(s *session) error { return settings.check(s, config) })
	}
	return c.local(cmd, func(s *session) error {
		if o.stopOnEOF {
			s.ctx = untilEOF(s.ctx, s.in)
		}
		return runServe(s, config, settings, o.file)
	})
}

// complete checks the flags, and reads the tokens that they name.
func (o *serveOptions) complete(c *console, f *pflag.FlagSet) (config server.Config, err error) {
	if err := o.checkLimits(f); err != nil {
		return config, err
	}
	if err := local.CheckBucketFlags(f, &o.Bucket); err != nil {
		return config, err
	}
	if config, err = o.config(); err != nil {
		return config, err
	}
	c.warnIfPublic(o.adminToken)
	if config.JoinClusterID, err = c.expectedCluster(); err != nil {
		return config, err
	}
	if config.JoinToken, err = c.callerToken(); err != nil {
		return config, err
	}
	config.Archive, err = o.archive.config(f, o.Bucket.URL)
	return config, err
}

// checkLimits refuses limits that the node would not keep.
func (o *serveOptions) checkLimits(f *pflag.FlagSet) error {
	if o.PurgeWithin < time.Second {
		return usage("--purge-within %v is too short; use at least 1s, such as 24h or 7d", o.PurgeWithin)
	}
	if o.SlowQuery <= 0 {
		return usage("--slow-query %v is not valid; use a positive duration, such as 1s, or 1us to log every query", o.SlowQuery)
	}
	if o.MaxQueryTime <= 0 {
		return usage("--max-query-time %v is not valid; use a positive duration, such as 5m", o.MaxQueryTime)
	}
	limits := wire.DefaultLimits()
	for _, limit := range []struct {
		flag               string
		value, least, most uint64
	}{
		{"max-frame", uint64(o.frame), 1 << 10, limits.FrameBytes},
		{"max-event", uint64(o.event), 1 << 10, limits.EventBytes},
		{"max-append", uint64(o.append), 1 << 10, limits.AppendBytes},
		{"max-append-events", uint64(o.Limits.AppendEvents), 1, limits.AppendEvents},
		{"max-name", uint64(o.Limits.NameBytes), 1, limits.NameBytes},
	} {
		if f.Changed(limit.flag) && (limit.value < limit.least || limit.value > limit.most) {
			return usage("--%s %s is out of range; use %d to %d", limit.flag, f.Lookup(limit.flag).Value, limit.least, limit.most)
		}
	}
	return nil
}

// config completes what the flags filled in directly.
func (o *serveOptions) config() (server.Config, error) {
	config := o.Config
	for _, flag := range []struct{ name, value string }{
		{"id", o.ID}, {"dir", o.Dir}, {"listen", o.Listen.Client}, {"peer", o.Listen.Peer},
	} {
		if flag.value == "" {
			return config, usage("--%s is required; usage: firn serve --id n1 --dir D --listen H:P --peer H:P", flag.name)
		}
	}
	for _, entry := range o.bootstrap {
		id, address, ok := strings.Cut(entry, "=")
		if !ok || id == "" || address == "" {
			return config, usage("--bootstrap %q is not valid; use id=peer-address, as in n1=127.0.0.1:7410,n2=127.0.0.1:7411", entry)
		}
		config.Bootstrap = append(config.Bootstrap, server.Member{ID: id, Peer: address})
	}
	if len(o.bootstrap) > 0 && o.Join != "" {
		return config, usage("--bootstrap cannot be combined with --join; a node either starts a cluster or joins one")
	}
	config.NoViews = !o.views
	var err error
	if config.Scavenge, err = server.ParseScavenge(o.scavenge); err != nil {
		return config, usage("--%v", err)
	}
	if config.Scrub.Rate, err = parseRate(o.scrub); err != nil {
		return config, usage("--scrub: %v", err)
	}
	if o.adminToken != "" {
		if config.AdminToken, err = readToken("--admin-token-file", o.adminToken); err != nil {
			return config, err
		}
	}
	config.MemoryBytes, config.CacheBytes, config.DiskReserve = int64(o.memory), int64(o.cache), uint64(o.diskReserve)
	config.Limits.FrameBytes, config.Limits.EventBytes, config.Limits.AppendBytes = int(o.frame), int(o.event), int(o.append)
	return config, nil
}

// parseRate reads bytes a second, as in 8MiB/s, or off, which is 0.
func parseRate(text string) (uint64, error) {
	if text == "off" {
		return 0, nil
	}
	size, perSecond := strings.CutSuffix(text, "/s")
	var rate flags.ByteSize
	if err := rate.Set(size); err != nil || !perSecond || rate == 0 {
		return 0, fmt.Errorf("%.40q is not a valid rate; use off, or bytes per second, such as 8MiB/s", text)
	}
	return uint64(rate), nil
}

// closePatience is how long a node that has failed may take to stop. Its disk
// may be what hangs.
const closePatience = 10 * time.Second

func runServe(s *session, config server.Config, settings serveSettings, file string) error {
	log := config.Logger.With("node", config.ID)
	// A reload that is requested during the start waits for it.
	hangUps, ignore := reloadSignals(config.TLS != "" || config.Issuers != "" || file != "")
	defer ignore()
	socket := reloadSocket(s.env(reload.Variable), log)
	if socket != nil {
		defer socket.Close()
	}
	n, err := s.launch.Start(config)
	if err != nil {
		return err
	}
	if config.TLS == "" && config.Insecure {
		log.Warn("TLS is off, so anyone on the network path can read all traffic, including tokens; enable it with --tls")
	}
	log.Info("listening", "clients", config.Listen.Client, "peers", config.Listen.Peer, "http", config.Listen.HTTP, "dir", config.Dir)
	ctx, cancel := context.WithCancel(s.ctx)
	var announced sync.WaitGroup
	announced.Go(func() {
		if local.WaitReady(ctx, n) == nil {
			log.Info("ready")
		}
	})
	defer announced.Wait()
	defer cancel()
	if socket != nil {
		go reload.Serve(socket, func() reload.Outcome { return reloadNode(n, &config, settings, file) })
	}
	for running := true; running; {
		select {
		case <-s.ctx.Done():
			if errors.Is(context.Cause(s.ctx), errStdinClosed) {
				log.Info("standard input is closed, and --stop-on-stdin-close is set")
			}
			log.Info("stopping")
			return n.Close()
		case <-hangUps:
			reloadNode(n, &config, settings, file)
		case <-n.Failed():
			running = false
		}
	}
	closed := make(chan error, 1)
	go func() { closed <- n.Close() }()
	select {
	case err = <-closed:
	case <-time.After(closePatience):
		err = fmt.Errorf("it did not stop within %s", closePatience)
	}
	if failure := n.Err(); failure != nil && err != nil { // the last line must be the cause
		config.Logger.Warn("the node was not closed cleanly", "node", config.ID, "error", err)
		return failure
	}
	return errors.Join(n.Err(), err)
}
