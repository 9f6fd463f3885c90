package main

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"os"
	"os/signal"
	"strings"
	"sync"
	"syscall"
	"time"

	"github.com/spf13/cobra"
	"github.com/spf13/pflag"

	"github.com/firndb/firn"
	"github.com/firndb/firn/cmd/firn/internal/cmdline"
	"github.com/firndb/firn/cmd/firn/internal/flags"
	"github.com/firndb/firn/cmd/firn/internal/local"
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
}

func newServeCommand(c *console) *cobra.Command {
	var o serveOptions
	cmd := &cobra.Command{
		Use:   "serve --id n1 --dir D --listen H:P --peer H:P [--http H:P] [--bootstrap id=H:P,… | --join H:P]",
		Short: "Run one node",
		Long: `Run one node until it is told to stop (SIGTERM, Ctrl-C).

A fresh data directory needs to be told where its data comes from:

  --bootstrap n1=H:P,n2=H:P,n3=H:P   the first nodes of a new cluster, each with
                                     its peer address; the same list on each
  --join H:P                         the client address of any node of a cluster;
                                     this one is added as a learner, then as a voter;
                                     with --replica it stays without a vote, and
                                     serves reads near those who read

A directory that has data needs none of them: a node stays what it is, until
firn cluster promote gives it a vote. Where nodes have new addresses, --bootstrap
with the new list, or --join, says where to look for those that do not answer.

--tls D puts all ports into TLS: clients need a certificate of the authority in D,
nodes one of a member. D holds ca.crt, node-ID.crt and node-ID.key (firn cert makes
them). New files there are taken up within seconds, and on SIGHUP at once.

--issuers FILE accepts the tokens of OpenID Connect providers. The file says which
user each token acts as; give all nodes the same. SIGHUP reads it again.

--bucket URL backs the cluster up continuously to object storage; give all nodes
the same. Credentials come from the usual variables, files and roles of AWS.
With --archive-after or --archive-above, old layers of events move to that bucket
and leave the disks. They stay readable; --archive-off brings them back.

--config FILE reads settings from YAML, with the names of the flags as keys.
Every flag can also be set in the environment: FIRN_SERVE_ and its name, as in
FIRN_SERVE_ADVERTISE_PEER. Flags win over the environment, and that over the
file. An unknown key is refused; an unknown variable is a warning in the log and
in firn status. --check prints the settings in force, and fails on an unknown key
or variable.

Where the cluster to join has users, --token-file gives an admin's token, or --tls
the certificate of a node that adds itself.`,
		Args: cmdline.Args(),
		RunE: func(cmd *cobra.Command, _ []string) error { return o.run(c, cmd) },
	}
	f := cmd.Flags()
	f.StringVar(&o.file, "config", "", "a YAML file with settings; paths in it are relative to the file")
	f.BoolVar(&o.check, "check", false, "check the settings, print them with their sources, and start nothing")
	o.log.add(f)
	f.DurationVar(&o.SlowQuery, "slow-query", server.SlowQueryDefault, "log and list SQL queries that take at least this long")
	f.StringVar(&o.ID, "id", "", "the node's name in its cluster, for good")
	flags.AddDirectory(f, &o.Dir, "dir", "", "its data directory")
	f.StringVar(&o.Listen.Client, "listen", "", "where clients connect")
	f.StringVar(&o.Listen.Peer, "peer", "", "where other nodes connect")
	f.StringVar(&o.Listen.HTTP, "http", "", "the HTTP API, health and metrics (default: none)")
	f.StringVar(&o.Advertise.Client, "advertise", "", "where clients reach it (default: --listen)")
	f.StringVar(&o.Advertise.Peer, "advertise-peer", "", "where other nodes reach it (default: --peer)")
	f.StringVar(&o.Advertise.HTTP, "advertise-http", "", "where its HTTP is reached (default: --http)")
	f.StringVar(&o.Listen.KurrentDB, "kurrentdb", "", "where KurrentDB's clients connect (default: none)")
	f.StringVar(&o.Advertise.KurrentDB, "advertise-kurrentdb", "", "where KurrentDB's clients reach it (default: --kurrentdb)")
	f.BoolVar(&o.KurrentDBShowDeleted, "kurrentdb-show-deleted", false, "as in KurrentDB, $all and its subscriptions have soft-deleted and expired events until a scavenge")
	local.AddHTTPFlags(f, &o.HTTP)
	local.AddBucketFlags(f, &o.Bucket)
	o.archive.add(f)
	flags.AddList(f, &o.bootstrap, "bootstrap", "the first nodes of a new cluster, id=peer-address")
	f.StringVar(&o.Join, "join", "", "the client address of a node of the cluster to join")
	f.BoolVar(&o.Replica, "replica", false, "join as a read replica, which has no vote until firn cluster promote gives it one")
	f.Var(&o.memory, "memory", "all of the node's memory, at least 1GiB (default: no limit)")
	f.Var(&o.cache, "cache", "memory for caches; with --memory, a quarter of it unless this is given")
	f.Lookup("cache").DefValue = "256MiB"
	f.IntVar(&o.MaxConnections, "max-connections", 20_000, "at most so many client connections")
	f.Var(&o.diskReserve, "disk-reserve", "refuse appends with less free disk than this (default: the larger of 512MiB and 2 % of the disk)")
	f.DurationVar(&o.Heartbeat, "heartbeat", heartbeatDefault, "after so long without its leader, a node stands for election; the same on all nodes, longer where disks are slow or nodes far apart")
	f.Var(&o.frame, "max-frame", "longest frame on a client connection (default 16MiB, which is also the most)")
	f.Var(&o.event, "max-event", "most data and metadata of one event (default 4MiB, which is also the most)")
	f.Var(&o.append, "max-append", "most bytes of one append's records (default 8MiB, which is also the most)")
	f.IntVar(&o.Limits.AppendEvents, "max-append-events", firn.AppendEventsMax, "most events in one append, up to 4096")
	f.IntVar(&o.Limits.NameBytes, "max-name", firn.StreamNameBytesMax, "longest stream name in bytes, up to 512")
	flags.AddDirectory(f, &o.TLS, "tls", "", "a directory with the node's certificate, its key and the authority's certificate (default: no TLS)")
	f.StringVar(&o.scavenge, "scavenge", "auto", "give back the space of what is hidden: auto (when it is worth it), off, or once a day between two times of day, UTC, as in 03:00-05:00")
	f.DurationVar(&o.PurgeWithin, "purge-within", 24*time.Hour, "how soon after an erasure the nodes have cleaned their files; the same on all nodes")
	f.StringVar(&o.scrub, "scrub", "8MiB/s", "read all of the node's data for damage once a week, at this rate at most, or off")
	f.BoolVar(&o.views, "views", true, "keep the rows of views, and answer SQL; --views=false saves this node the work")
	f.BoolVar(&o.Audit, "audit", false, "record sign-ins, refusals and reads by admins in the stream $audit")
	f.BoolVar(&o.RequireUsers, "require-users", false, "let nobody in before there is a user")
	f.StringVar(&o.Issuers, "issuers", "", "a YAML file with the OpenID Connect providers whose tokens act as users; implies --require-users")
	f.StringVar(&o.adminToken, "admin-token-file", "", "a file that holds a token: whoever presents it to this node is an admin, to add the first user, or when the last admin's token is lost")
	f.BoolVar(&o.Insecure, "insecure", false, "listen beyond loopback without TLS: everybody who reaches the ports can read and write everything")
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
	if err == nil && o.log.isJSON() && !o.check {
		c.log = o.Logger
	}
	if unread != nil || err != nil {
		return cmp.Or(unread, err)
	}
	config, err := o.complete(c, cmd.Flags())
	if err != nil || !o.check { // a misspelt variable may be what the error is about
		for _, warning := range o.Warnings {
			o.Logger.Warn(warning, "node", o.ID)
		}
	}
	if err != nil {
		return err
	}
	if o.check {
		return c.local(cmd, func(s *session) error { return settings.check(s, config) })
	}
	return c.local(cmd, func(s *session) error { return runServe(s, config, o.file) })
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
	if config.JoinToken, err = c.callerToken(); err != nil {
		return config, err
	}
	config.Archive, err = o.archive.config(f, o.Bucket.URL)
	return config, err
}

// checkLimits refuses limits that the node would not keep.
func (o *serveOptions) checkLimits(f *pflag.FlagSet) error {
	if o.PurgeWithin < time.Second {
		return usage("--purge-within %v; give at least 1s, as in 24h or 7d", o.PurgeWithin)
	}
	if o.SlowQuery <= 0 {
		return usage("--slow-query %v; give a time above 0, like 1s, or 1us to log every query", o.SlowQuery)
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
			return usage("--%s %s; give %d to %d", limit.flag, f.Lookup(limit.flag).Value, limit.least, limit.most)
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
			return config, usage("--%s is missing; usage: firn serve --id n1 --dir D --listen H:P --peer H:P", flag.name)
		}
	}
	for _, entry := range o.bootstrap {
		id, address, ok := strings.Cut(entry, "=")
		if !ok || id == "" || address == "" {
			return config, usage("--bootstrap %q: want id=peer-address, as in n1=127.0.0.1:7410,n2=127.0.0.1:7411", entry)
		}
		config.Bootstrap = append(config.Bootstrap, server.Member{ID: id, Peer: address})
	}
	if len(o.bootstrap) > 0 && o.Join != "" {
		return config, usage("both --bootstrap and --join are given; a node either begins a cluster or joins one")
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
		return 0, fmt.Errorf("%.40q is no rate; give off, or bytes a second, as in 8MiB/s", text)
	}
	return uint64(rate), nil
}

// closePatience is how long a node that has failed may take to stop. Its disk
// may be what hangs.
const closePatience = 10 * time.Second

func runServe(s *session, config server.Config, file string) error {
	n, err := s.launch.Start(config)
	if err != nil {
		return err
	}
	log := config.Logger.With("node", config.ID)
	if config.TLS == "" && config.Insecure {
		log.Warn("there is no TLS: whoever can listen to the network reads everything that is sent, tokens too")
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
	hangUps, ignore := reloadSignals(config.TLS != "" || config.Issuers != "" || file != "")
	defer ignore()
	for running := true; running; {
		select {
		case <-s.ctx.Done():
			log.Info("stopping")
			return n.Close()
		case <-hangUps:
			if file != "" {
				log.Info("SIGHUP reloads only certificates and issuers; changed settings need a restart", "config", file)
			}
			n.ReloadCertificates() // which the node's log has the outcome of
			_ = n.ReloadIssuers()  // likewise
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
	return errors.Join(n.Err(), err)
}

// reloadSignals are the signals that ask for certificates and issuers to be read again. A node
// without these and without a file of settings is ended by them, as every program is.
func reloadSignals(wanted bool) (signals <-chan os.Signal, ignore func()) {
	c := make(chan os.Signal, 1)
	if wanted {
		signal.Notify(c, syscall.SIGHUP)
	}
	return c, func() { signal.Stop(c) }
}
