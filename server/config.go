package server

import (
	"errors"
	"fmt"
	"log/slog"
	"net"
	"regexp"
	"slices"
	"strings"
	"time"

	"github.com/firndb/firn"
	"github.com/firndb/firn/replication/peer"
	"github.com/firndb/firn/server/internal/issuers"
	"github.com/firndb/firn/server/internal/security"
	"github.com/firndb/firn/server/wire"
)

// Config configures a node. [Start] checks it. Zero means the default unless a
// field says otherwise.
type Config struct {
	ID        string    // identifies the node in its cluster and never changes: 1 to 64 letters, digits, '.', '_', '-'
	Dir       string    // the data directory; created if it does not exist
	Listen    Addresses // the addresses that the node listens on
	Advertise Addresses // the addresses at which others reach it; default Listen

	// Where an empty data directory gets its data from. If the directory has data,
	// Bootstrap and Join only say where to look for members that have moved.
	Bootstrap []Member // begin a cluster with these members; the list must be the same on each of them
	Join      string   // join a cluster: the client address of any of its nodes
	JoinToken string   // the token of an admin of that cluster; default AdminToken
	Replica   bool     // join as a read replica, which has no vote until it is promoted

	JoinClusterID firn.ID // the id that the cluster at Join must have; zero: any

	MemoryBytes    int64  // all memory, at least 1 GiB; it sets Go's memory limit for the whole process; default: no limit
	CacheBytes     int64  // memory for caches; default a quarter of MemoryBytes, or 256 MiB
	MaxConnections int    // client connections; default 20,000
	OpenFiles      int    // file descriptors that this node may use, if it shares its process; default: the limit of the process
	DiskReserve    uint64 // bytes to keep free; default the larger of 512 MiB and 2 % of the disk
	Limits         Limits // lower than the defaults
	Insecure       bool   // listen beyond loopback without TLS: anybody who reaches the ports may do everything

	// TLS is a directory with this node's certificate, its key and the certificate
	// authorities that it trusts. Package internal/certificate has the file names.
	// All three ports then accept only TLS 1.3. "": no TLS.
	TLS string

	HTTP HTTPConfig // which hosts, web pages and proxies the HTTP port trusts

	// KurrentDBShowDeleted keeps soft-deleted and expired events in $all and its
	// subscriptions until a scavenge, as KurrentDB does. It needs Listen.KurrentDB, and
	// should be the same on all nodes.
	KurrentDBShowDeleted bool

	// RequireUsers refuses every call without the AdminToken until there is a
	// user.
	RequireUsers bool

	// Issuers is a YAML file with the identity providers whose tokens act as users; see
	// docs/guides/single-sign-on.md. It implies RequireUsers. "": none.
	Issuers string

	// NoViews stops updating views on this node, which then answers no SQL. Their rows stay until a purge.
	NoViews bool

	// Audit records sign-ins, refusals and reads by admins in [firn.AuditStream].
	Audit bool
	// AdminToken makes every caller that presents it to this node an admin,
	// whatever users there are: to add the first user, or when no other admin is
	// left. At least 32 bytes; "": none.
	AdminToken string

	// Heartbeat is how long a node waits for a sign of its leader before it starts
	// an election. It must be the same on all nodes: 20 ms to 1 min, default 300
	// ms.
	Heartbeat time.Duration

	// HoldVersion keeps the cluster version from rising above it, so that the previous release can
	// run again; see docs/guides/upgrading.md. One member with it is enough. 0: no hold.
	HoldVersion uint64

	Bucket  Bucket  // the continuous backup; default: there is none
	Archive Archive // which layers move to that bucket; default: none

	Scavenge Scavenge // when the leader scavenges by itself; default: when it is worth it

	PurgeWithin time.Duration          // within which the nodes clean their files after an erasure; default: 24 hours
	RaftLog     RaftLog                // how much of the Raft log is kept
	Scrub       Scrub                  // how the node checks its data for damage in the background; default: not at all
	DiskFree    func() (uint64, error) // free bytes on the disk; default: ask the file system
	Peers       peer.Network           // how nodes reach each other; default [peer.TCP]; tests use a simulated network

	// SlowQuery is the time from which an SQL query is logged and listed; default [SlowQueryDefault].
	SlowQuery time.Duration

	// MaxQueryTime is the longest time limit that an SQL query can ask for; default [MaxQueryTimeDefault].
	MaxQueryTime time.Duration

	Logger  *slog.Logger // default slog.Default(); if it blocks, lines are queued, and then dropped
	OnFatal func(error)  // called when the node cannot continue; see also [Node.Failed]
}

// Addresses are the addresses of a node's three ports, each as host:port.
type Addresses struct {
	Client string // for clients, over the TCP protocol
	Peer   string // for other nodes
	HTTP   string // for HTTP: events, health and metrics; "": none

	KurrentDB string // for KurrentDB's clients, over gRPC; "": none
}

// Limits restrict what a client may send. Zero, or more than the defaults (see
// [wire.DefaultLimits]), means the default.
type Limits struct {
	FrameBytes   int // at least 1,024
	EventBytes   int
	AppendBytes  int
	AppendEvents int
	NameBytes    int // of a stream
}

func (l *Limits) check() error {
	for _, limit := range []struct {
		name         string
		value, least int
	}{
		{"frames", l.FrameBytes, 1024}, {"events", l.EventBytes, 1}, {"appends", l.AppendBytes, 1},
		{"the number of events in an append", l.AppendEvents, 1}, {"stream names", l.NameBytes, 1},
	} {
		if limit.value != 0 && limit.value < limit.least {
			return fmt.Errorf("a limit of %d on %s is too low; use at least %d", limit.value, limit.name, limit.least)
		}
	}
	return nil
}

func (l *Limits) wire() wire.Limits {
	return wire.Limits{
		FrameBytes: uint64(l.FrameBytes), EventBytes: uint64(l.EventBytes), AppendBytes: uint64(l.AppendBytes),
		AppendEvents: uint64(l.AppendEvents), NameBytes: uint64(l.NameBytes),
	}
}

// RaftLog says how much of the Raft log a node keeps. A replica that lags
// further behind gets an image of the store instead. Zero means the default.
type RaftLog struct {
	SnapshotBytes uint64 // the log is truncated each time it has grown by this; default 64 MiB
	TrailingBytes uint64 // what a truncation keeps; default 128 MiB
}

// Scavenge says when a leader scavenges by itself. With Off it never does. With
// From and To it does so once a day between these times of day (UTC), if
// anything can be freed. By default it does so when it frees a twentieth of the
// store, or 1 GiB.
type Scavenge struct {
	Off      bool
	From, To time.Duration
}

// ParseScavenge parses auto, off, or two times of day such as 03:00-05:00.
func ParseScavenge(s string) (Scavenge, error) {
	switch s {
	case "", "auto":
		return Scavenge{}, nil
	case "off":
		return Scavenge{Off: true}, nil
	}
	from, to, ok := strings.Cut(s, "-")
	begin, err1 := time.Parse("15:04", from)
	end, err2 := time.Parse("15:04", to)
	if !ok || err1 != nil || err2 != nil || begin.Equal(end) {
		return Scavenge{}, firn.Errorf(firn.ErrInvalid, "%.40q is not a valid scavenge setting; use auto, off, or a UTC time window such as 03:00-05:00", s)
	}
	midnight := begin.Truncate(24 * time.Hour)
	return Scavenge{From: begin.Sub(midnight), To: end.Sub(midnight)}, nil
}

// Member is one of the first members of a cluster.
type Member struct {
	ID   string
	Peer string // the address at which others reach its peer port
}

// SlowQueryDefault is the default of Config.SlowQuery.
const SlowQueryDefault = time.Second

// MaxQueryTimeDefault is the default of Config.MaxQueryTime.
const MaxQueryTimeDefault = 5 * time.Minute

const cacheBytesDefault = 256 << 20

const adminTokenBytesMin = 32

// access returns the rules for who may call the node.
func (c *Config) access(trusted *issuers.Issuers) security.Rules {
	r := security.Rules{Require: c.RequireUsers, Certificates: c.TLS != "", Issuers: trusted}
	if c.AdminToken != "" {
		hash := security.HashToken(c.AdminToken)
		r.Operator = &hash
	}
	return r
}

// Limits of Config.Heartbeat. A longer one could leave a cluster without a
// leader for minutes.
const (
	heartbeatMin = 20 * time.Millisecond
	heartbeatMax = time.Minute
)

var validID = regexp.MustCompile(`^[A-Za-z0-9._-]{1,64}$`)

// check fills in defaults. Its error names everything that is wrong.
func (c *Config) check() error {
	var faults []error
	fault := func(format string, args ...any) { faults = append(faults, fmt.Errorf(format, args...)) }
	if !validID.MatchString(c.ID) {
		fault("%.80q is not a valid node id; use 1 to 64 letters, digits, '.', '_' or '-'", c.ID)
	}
	if c.Heartbeat != 0 && (c.Heartbeat < heartbeatMin || c.Heartbeat > heartbeatMax) {
		fault("a heartbeat of %v is out of range; use %v to %v", c.Heartbeat, heartbeatMin, heartbeatMax)
	}
	if err := checkHoldVersion(c.HoldVersion); err != nil {
		faults = append(faults, err)
	}
	if c.Dir == "" {
		fault("a data directory is required")
	}
	if c.KurrentDBShowDeleted && c.Listen.KurrentDB == "" {
		fault("--kurrentdb-show-deleted requires --kurrentdb host:port")
	}
	for _, port := range []struct {
		name               string
		listen             string
		advertise          *string
		required, loopback bool
	}{
		{"client", c.Listen.Client, &c.Advertise.Client, true, false},
		{"peer", c.Listen.Peer, &c.Advertise.Peer, true, false},
		{"HTTP", c.Listen.HTTP, &c.Advertise.HTTP, false, false},
		{"KurrentDB", c.Listen.KurrentDB, &c.Advertise.KurrentDB, false, false},
	} {
		if port.listen == "" {
			if port.required {
				fault("the %s address to listen on is required; use host:port", port.name)
			}
			continue
		}
		if *port.advertise == "" {
			*port.advertise = port.listen
		}
		if err := checkAddress(port.listen); err != nil {
			fault("%s address %q: %w", port.name, port.listen, err)
			continue
		}
		if c.TLS == "" && !c.Insecure && !isLoopback(port.listen) {
			fault("%s address %q is not loopback, and without TLS anyone who can reach it may read and write everything; use --tls (create certificates with firn cert), listen on 127.0.0.1, or use --insecure on a trusted network",
				port.name, port.listen)
		}
		if host, _, err := net.SplitHostPort(*port.advertise); err != nil || isUnspecified(host) {
			fault("the %s address %q is not reachable from other machines; advertise a reachable address", port.name, *port.advertise)
		}
	}
	faults = append(faults, c.HTTP.check()...)
	if c.TLS != "" && c.Insecure {
		fault("--tls cannot be combined with --insecure")
	}
	faults = append(faults, c.checkBootstrap()...)
	if err := c.Limits.check(); err != nil {
		faults = append(faults, err)
	}
	if err := c.checkMemory(); err != nil {
		faults = append(faults, err)
	}
	if c.CacheBytes == 0 {
		c.CacheBytes = cacheBytesDefault
	}
	if c.CacheBytes < 8<<20 {
		fault("a cache of %d bytes is too small; use at least 8 MiB", c.CacheBytes)
	}
	faults = append(faults, c.Archive.check()...)
	if c.PurgeWithin < 0 {
		fault("--purge-within is %v; it must be positive", c.PurgeWithin)
	}
	if c.SlowQuery < 0 {
		fault("--slow-query is %v; it must be positive", c.SlowQuery)
	}
	if c.MaxQueryTime < 0 {
		fault("--max-query-time is %v; it must be positive", c.MaxQueryTime)
	}
	if c.MaxConnections == 0 {
		c.MaxConnections = maxConnectionsDefault
	}
	if c.MaxConnections < 0 {
		fault("--max-connections is %d; it must be positive", c.MaxConnections)
	}
	if c.OpenFiles < 0 {
		fault("the open file limit is %d; it must be positive", c.OpenFiles)
	}
	if n := len(c.AdminToken); n > 0 && n < adminTokenBytesMin {
		fault("an admin token of %d bytes is too short; use at least %d bytes, or generate one with firn user token", n, adminTokenBytesMin)
	}
	if c.Issuers != "" { // an open store admits everybody before it looks at a token
		c.RequireUsers = true
	}
	if c.JoinToken == "" {
		c.JoinToken = c.AdminToken
	}
	if c.Logger == nil {
		c.Logger = slog.Default()
	}
	if c.Peers == nil {
		c.Peers = peer.TCP{}
	}
	if err := errors.Join(faults...); err != nil {
		return firn.Errorf(firn.ErrInvalid, "invalid node configuration: %s", strings.ReplaceAll(err.Error(), "\n", "; and "))
	}
	return nil
}

func (c *Config) checkBootstrap() (faults []error) {
	if len(c.Bootstrap) == 0 {
		return nil
	}
	if c.Replica {
		faults = append(faults, errors.New("--bootstrap cannot be combined with --replica; a cluster's initial nodes are voters, and a read replica uses --join"))
	}
	if c.Join != "" {
		faults = append(faults, errors.New("--bootstrap cannot be combined with --join; a node either creates a cluster or joins one"))
	}
	seen := map[string]bool{}
	for _, m := range c.Bootstrap {
		if !validID.MatchString(m.ID) || seen[m.ID] || seen[m.Peer] {
			faults = append(faults, fmt.Errorf("bootstrap entry %s=%s: ids and addresses must be valid and unique", m.ID, m.Peer))
		}
		if err := checkAddress(m.Peer); err != nil {
			faults = append(faults, fmt.Errorf("bootstrap entry %s=%s: %w", m.ID, m.Peer, err))
		}
		seen[m.ID], seen[m.Peer] = true, true
	}
	return faults
}

// checkOwnEntry is for an empty directory. For one with data the list may be outdated.
func (c *Config) checkOwnEntry() error {
	const invalid = "invalid node configuration: the bootstrap list "
	switch self := slices.IndexFunc(c.Bootstrap, func(m Member) bool { return m.ID == c.ID }); {
	case len(c.Bootstrap) == 0:
	case self < 0:
		return firn.Errorf(firn.ErrInvalid, invalid+"does not include this node, %q; use the same complete list on every initial node", c.ID)
	case c.Bootstrap[self].Peer != c.Advertise.Peer && c.Advertise.Peer != "":
		return firn.Errorf(firn.ErrInvalid, invalid+"has %s=%s, but this node's peer address is %s", c.ID, c.Bootstrap[self].Peer, c.Advertise.Peer)
	}
	return nil
}

func checkAddress(address string) error {
	_, port, err := net.SplitHostPort(address)
	if err == nil && port == "" {
		err = errors.New("no port")
	}
	if err != nil {
		return errors.New("not of the form host:port")
	}
	if _, err := net.LookupPort("tcp", port); err != nil {
		return fmt.Errorf("%q is not a port", port)
	}
	return nil
}

func isLoopback(address string) bool {
	host, _, _ := net.SplitHostPort(address)
	ip := net.ParseIP(host)
	return host == "localhost" || ip != nil && ip.IsLoopback()
}

func isUnspecified(host string) bool {
	ip := net.ParseIP(host)
	return host == "" || ip != nil && ip.IsUnspecified()
}
