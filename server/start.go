package server

import (
	"cmp"
	"context"
	"errors"
	"net"
	"strings"
	"time"

	"github.com/firndb/firn"
	"github.com/firndb/firn/internal/diskfs"
	"github.com/firndb/firn/internal/logqueue"
	"github.com/firndb/firn/internal/logrepeat"
	"github.com/firndb/firn/internal/openfiles"
	"github.com/firndb/firn/internal/plainlog"
	"github.com/firndb/firn/internal/socket"
	"github.com/firndb/firn/internal/task"
	"github.com/firndb/firn/replication/peer"
	"github.com/firndb/firn/server/internal/issuers"
	"github.com/firndb/firn/server/internal/kurrent"
	"github.com/firndb/firn/server/internal/metrics"
	"github.com/firndb/firn/server/internal/service"
	"github.com/firndb/firn/server/internal/tcp"
	"github.com/firndb/firn/server/internal/trends"
	"github.com/firndb/firn/server/internal/unique"
	"github.com/firndb/firn/server/internal/web"
	"github.com/firndb/firn/server/wire"
)

// Start starts a node. It returns once the ports are open and the data
// directory is loaded. At that time the cluster may not have a leader yet; see
// [Node.Ready].
//
// Errors: [firn.ErrInvalid] names everything that is wrong with the
// configuration. [firn.ErrUnavailable]: the directory or an address is in use.
// [firn.ErrDamaged] and [firn.ErrUnsupported] are about the content of the
// directory.
func Start(c Config) (*Node, error) { return StartIn(c, Surroundings{}) }

// StartIn is like [Start], with a simulated disk, network or clock.
func StartIn(c Config, s Surroundings) (*Node, error) {
	if err := c.check(); err != nil {
		return nil, err
	}
	return start(c, s)
}

// start starts a node whose configuration was checked. [Node.Close] undoes the
// steps that were done.
func start(c Config, s Surroundings) (*Node, error) {
	n := newNode(c, s)
	for _, step := range []func() error{
		n.limitMemory,
		n.limitConnections,
		n.openBucket,
		n.openIssuers,
		n.openDir,
		n.noticeCopy,
		n.openEarlierBucket,
		n.openCertificates,
		n.openPeerPort,
		n.openData,
		n.openDoors,
		n.answerForOthers,
		n.startTasks,
	} {
		if err := step(); err != nil {
			return nil, errors.Join(err, n.Close())
		}
	}
	return n, nil
}

// newNode returns a node that has nothing open yet. Its service refuses calls
// until there is a replica.
func newNode(c Config, s Surroundings) *Node {
	queued, logQueue := logqueue.Logger(c.Logger)
	counted, logRepeats := logrepeat.Logger(queued)
	c.Logger = plainlog.Logger(counted)
	n := &Node{
		config: c, env: s.withDefaults(&c), log: c.Logger.With("node", c.ID), logQueue: logQueue, logRepeats: logRepeats,
		realDisk: s.FS == nil, failed: make(chan struct{}), opening: make(chan struct{}, 1),
	}
	n.files = openfiles.Divide(c.openFiles())
	n.ctx, n.cancel = context.WithCancel(context.Background())
	n.metrics = metrics.New(n.figures)
	n.metrics.CountDroppedLines(logQueue.Dropped)
	n.trends = trends.NewRecorder(n.env.Now, n.reading)
	n.tasks = task.NewRunner(n.log)
	if c.Issuers != "" {
		n.issuers = issuers.New(n.ctx, c.Issuers, n.env.Now, n.log, func() { n.service.Callers.RecheckCalls() })
	}
	n.service = service.New(service.Options{
		EventBytesMax: c.Limits.EventBytes, AppendBytesMax: c.Limits.AppendBytes, AppendEventsMax: c.Limits.AppendEvents,
		Node: host{n}, Access: c.access(n.issuers), Scavenge: service.Schedule(c.Scavenge), PurgeWithin: c.PurgeWithin,
		Now: n.storeNow, TestClock: n.env.TestClock,
		Connections: &n.connections, Audit: c.auditRecorder(), GroupWithDeleted: c.groupWithDeleted,
		Appended: n.metrics.Appended, Refused: n.metrics.Refused, Logger: n.log,
		ConstraintRefused: n.metrics.ConstraintRefused, ConstraintLoaded: n.metrics.ConstraintLoaded,
		SlowQuery: cmp.Or(c.SlowQuery, SlowQueryDefault), Queried: n.metrics.Queried,
		Unique: unique.Disk{FS: writtenFS{n.env.FS, &n.written}, Dir: n.env.FS.PathJoin(c.Dir, uniqueDir), CacheBytes: c.CacheBytes / 16},
		Views:  n.viewOptions(), Tasks: n.tasks, OwnCores: n.env.OwnCores,
	})
	return n
}

// openDir locks the data directory. An empty one becomes this node's, if the
// configuration says where its data comes from.
func (n *Node) openDir() (err error) {
	c := &n.config
	if n.dir, err = openDir(writtenFS{n.env.FS, &n.written}, c.Dir, c.ID); err != nil {
		return err
	}
	if err := n.dir.watch(); err != nil {
		return err
	}
	if err := diskfs.MakePrivate(n.env.FS, c.Dir); err != nil {
		n.log.Warn("every user on this machine can access the data directory; as its owner, run chmod o-rwx on it", "dir", c.Dir, "error", err)
	}
	if n.dir.rewritten != "" {
		n.log.Error("corruption found and repaired", "repair", "identity", "file", n.dir.sub(n.dir.rewritten))
	}
	if c.DiskReserve == 0 {
		_, total := n.dir.space()
		c.DiskReserve = max(512<<20, total/50)
	}
	if n.dir.fresh {
		return n.claimDir()
	}
	return nil
}

// claimDir marks an empty directory as this node's.
func (n *Node) claimDir() error {
	c := &n.config
	_, restored, err := n.dir.restored()
	if err != nil {
		return err
	}
	if restored && len(c.Bootstrap) != 1 {
		return firn.Errorf(firn.ErrInvalid, "the data directory %s holds a restored store, which must start as a one-node cluster: start it with --bootstrap %s=%s, and have other nodes --join it with empty directories",
			c.Dir, c.ID, c.Advertise.Peer)
	}
	if len(c.Bootstrap) == 0 && c.Join == "" {
		return n.errNoSource()
	}
	if err := c.checkOwnEntry(); err != nil {
		return err
	}
	if len(c.Bootstrap) == 1 && !restored { // one of several may be a member that starts late; see open
		if err := n.checkBucketUnused(); err != nil {
			return err
		}
	}
	return n.dir.claim(c.ID, c.Replica)
}

// errNoSource is the error for a node that has no data, and does not know where
// to get it.
func (n *Node) errNoSource() error {
	c := &n.config
	return firn.Errorf(firn.ErrInvalid, "the data directory %s has no data yet, so --bootstrap or --join is required; create a cluster with --bootstrap %s=%s (for several initial nodes, use the same id=peer-address list on each), or join one with --join host:port, the client address of any of its nodes",
		c.Dir, c.ID, c.Advertise.Peer)
}

// openPeerPort opens the port for other nodes. They get no answers before the
// replica is open.
func (n *Node) openPeerPort() (err error) {
	n.peer, err = peer.Listen(n.peerOptions())
	return err
}

// openData opens the replica: the Raft log, the storage engine, and the Raft
// node (replica.go). The service then answers calls.
func (n *Node) openData() error {
	n.opening <- struct{}{}
	defer func() { <-n.opening }()
	r, err := n.openReplica()
	if err != nil {
		return err
	}
	n.use(r)
	c := &n.config
	if n.wasMember = r.raft.Joined(); !n.wasMember && c.Join == "" { // an earlier start was interrupted
		return n.errNoSource()
	}
	if n.wasMember && !n.dir.fresh && (len(c.Bootstrap) > 0 || c.Join != "") {
		n.log.Info("this node already belongs to a cluster; --bootstrap and --join are only used to find members that have moved", "dir", c.Dir)
	}
	if c.Replica && !n.dir.replica {
		n.log.Warn("--replica is ignored: this directory belongs to a current or future voter; a read replica must join with an empty directory", "dir", c.Dir)
	}
	n.keepBallast(true)
	return nil
}

// door is an open port for callers.
type door struct {
	name     string
	server   doorServer
	closeMax time.Duration // how long calls in flight may take when the node stops
}

type doorServer interface {
	// Close waits for the calls in flight. When the context ends, it cuts them off.
	Close(context.Context) error
}

// openDoors opens the ports for callers, one for each protocol. An embedded node
// has none.
func (n *Node) openDoors() error {
	for _, d := range []struct {
		name, address string
		serve         func(net.Listener) (doorServer, error)
		closeMax      time.Duration
	}{
		{"client", n.config.Listen.Client, n.serveTCP, closeTimeout},
		{"HTTP", n.config.Listen.HTTP, n.serveHTTP, httpCloseTimeout},
		{"KurrentDB", n.config.Listen.KurrentDB, n.serveKurrentDB, httpCloseTimeout},
	} {
		if d.address == "" {
			continue
		}
		l, err := n.env.Clients.Listen(d.address)
		if err != nil {
			err = firn.Errorf(firn.ErrUnavailable, "cannot listen on the %s address %s: %v", d.name, d.address, err)
			return &socket.ListenError{Address: d.address, Err: err}
		}
		s, err := d.serve(n.connections.Listener(strings.ToLower(d.name), l))
		if err != nil {
			l.Close()
			return err
		}
		n.doors = append(n.doors, door{d.name, s, d.closeMax})
	}
	if n.service.Callers.IsJoining() {
		n.log.Info("access: only health checks, until this node has caught up with its cluster")
	} else if access, err := n.service.Callers.Asked(); err == nil && len(n.doors) > 0 {
		n.log.Info("access: " + access.Words())
	}
	return nil
}

// advertisedDoors returns where other nodes send callers of each door but the first.
func (n *Node) advertisedDoors() map[string]string {
	return map[string]string{web.DoorName: n.config.Advertise.HTTP, kurrent.DoorName: n.config.Advertise.KurrentDB}
}

// serveTCP answers the Go client and the command line.
func (n *Node) serveTCP(l net.Listener) (_ doorServer, err error) {
	n.tcp, err = tcp.Serve(l, n.service.Guard(), tcp.Options{
		Limits: n.config.Limits.wire(), MaxConnections: n.config.MaxConnections, MaxBytesSending: n.config.answerBytes(),
		TLS: n.clientTLS(wire.ALPN), Logger: n.log,
	})
	return n.tcp, err
}

// keepBallast writes the ballast if there is room for it, or removes it.
func (n *Node) keepBallast(keep bool) {
	if !keep {
		n.dir.dropBallast()
	} else if err := n.dir.takeBallast(n.config.DiskReserve); err != nil {
		n.log.Warn("cannot write the ballast file that reserves disk space", "error", err)
	}
}
