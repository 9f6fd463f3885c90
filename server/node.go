package server

import (
	"context"
	"log/slog"
	"sync"
	"sync/atomic"

	"github.com/firndb/firn"
	"github.com/firndb/firn/internal/logqueue"
	"github.com/firndb/firn/internal/logrepeat"
	"github.com/firndb/firn/internal/openfiles"
	"github.com/firndb/firn/internal/task"
	"github.com/firndb/firn/replication/peer"
	"github.com/firndb/firn/server/internal/certs"
	"github.com/firndb/firn/server/internal/connections"
	"github.com/firndb/firn/server/internal/issuers"
	"github.com/firndb/firn/server/internal/metrics"
	"github.com/firndb/firn/server/internal/security"
	"github.com/firndb/firn/server/internal/service"
	"github.com/firndb/firn/server/internal/tcp"
	"github.com/firndb/firn/server/internal/trends"
)

// Node is a running node.
type Node struct {
	// Set by start, then only read.
	config     Config
	env        Surroundings // the disk, the network and the clock
	realDisk   bool         // the disk is not simulated
	dir        *dataDir
	files      openfiles.Shares
	log        *slog.Logger
	logQueue   *logqueue.Queue
	logRepeats *logrepeat.Counter
	metrics    *metrics.Metrics
	trends     *trends.Recorder
	service    *service.Service
	tasks      *task.Runner        // of all background work, also that of the service and the backup
	secure     *certs.Certificates // nil: no TLS
	issuers    *issuers.Issuers    // nil: none
	peer       *peer.Port          // for other nodes
	doors      []door              // for callers; none: embedded
	tcp        *tcp.Server         // one of the doors
	wasMember  bool                // this node belonged to a cluster before it was started
	ctx        context.Context     // ends when Close begins
	cancel     context.CancelFunc
	running    sync.WaitGroup // goroutines that join, reopen, scrub or serve HTTP
	failed     chan struct{}  // closed when the node cannot continue
	written    atomic.Uint64  // bytes written to the disk, in whole pages
	opening    chan struct{}  // holds one element while a replica is being opened

	connections      connections.Registry
	knownIdentity    atomic.Pointer[peer.Identity] // nil: none yet
	strangerWarnings atomic.Pointer[[]string]      // see strangersTask

	opensBuckets        bool                         // they are not simulated; set by start
	isFoundingUnchecked bool                         // see checkBucketUnused; used only while a replica is opened
	savedBucket         savedBucket                  // only the task bucket-settings and Close use it
	earlierBucket       atomic.Pointer[openedBucket] // nil: the node uses that of its flags

	notingBackup sync.Mutex // held while the time of a backup is saved

	reloadingIssuers sync.Mutex             // held until the outcome of a reload is in issuersFailure
	issuersFailure   atomic.Pointer[string] // why the last reload failed; nil: it succeeded

	yieldScrub atomic.Pointer[context.CancelFunc] // asks the current or last scrubRun to end soon

	// Guarded by mu, which is not held while a replica is opened or closed.
	mu      sync.Mutex
	replica *replica // nil while there is none
	closing bool
	failure error
}

// Ready returns nil once this node can answer linearizable calls, else an error
// that says why it cannot.
func (n *Node) Ready(ctx context.Context) error {
	return n.service.Guard().Ready(ctx)
}

// Store is everything that a node offers to callers in its process.
type Store interface {
	firn.Store
	firn.Snapshots
	firn.Groups
	firn.Definitions
	firn.History
	firn.Dated
}

// Store returns the node's store, for callers in this process. Events that they
// append have no Actor.
func (n *Node) Store() Store { return n.service.Store("") }

// ClusterID returns the id of the node's cluster. It is zero until a new cluster has chosen one.
func (n *Node) ClusterID() firn.ID { return n.identity().Cluster }

// Scheduler returns the schedules of the node's store, for callers in this process.
func (n *Node) Scheduler() firn.Scheduler { return n.service.Store("") }

// Eraser erases personal data from the node's store, for callers in this process.
func (n *Node) Eraser() firn.Eraser { return n.service.Store("") }

// Open reports whether anybody who reaches the node's ports may do everything,
// because there are no users.
func (n *Node) Open() bool {
	access, err := n.service.Callers.Asked()
	return err == nil && access == security.Open && !n.service.Callers.IsJoining()
}

// Failed returns a channel that is closed when the node cannot continue; Err
// then says why.
func (n *Node) Failed() <-chan struct{} { return n.failed }

// Err says why the node cannot continue, or returns nil.
func (n *Node) Err() error {
	n.mu.Lock()
	defer n.mu.Unlock()
	return n.failure
}

// fail records the first error after which the node cannot continue. Applied
// data can still be read locally. The owner of the node decides whether the
// process ends.
func (n *Node) fail(err error) {
	n.mu.Lock()
	first := n.failure == nil && !n.closing
	if first {
		n.failure = err
		close(n.failed)
	}
	n.mu.Unlock()
	if !first {
		return
	}
	n.logRepeats.Flush() // first, so that the last line is the cause
	n.log.Error("this node cannot continue", "error", err)
	if n.config.OnFatal != nil {
		n.logQueue.Flush() // the owner may end the process
		n.config.OnFatal(err)
	}
}

// use makes r the replica that answers calls; nil means none. It returns the
// previous one.
func (n *Node) use(r *replica) (before *replica) {
	n.mu.Lock()
	before, n.replica = n.replica, r
	n.mu.Unlock()
	if r == nil || r.lost != nil { // an empty engine that replaces a damaged store has no answers
		n.service.Use(nil)
	} else {
		n.service.Use(r.service())
	}
	return before
}

func (n *Node) current() (*replica, error) {
	n.mu.Lock()
	defer n.mu.Unlock()
	if n.replica == nil {
		return nil, firn.Errorf(firn.ErrUnavailable, "node %s is starting, stopping or being set up from a full copy; try again, or use another node", n.config.ID)
	}
	return n.replica, nil
}

// reopen closes a replica and opens it again, because an image was received or
// a part of the replica is damaged. why is the reason.
func (n *Node) reopen(r *replica, broken part, why error) {
	n.mu.Lock()
	defer n.mu.Unlock()
	if n.closing || r.reopening.Swap(true) {
		return
	}
	n.running.Go(func() {
		n.opening <- struct{}{} // the replica may still be in the middle of being opened
		defer func() { <-n.opening }()
		if now, _ := n.current(); now != r {
			return // it was never in use: its opener got the error, and may have opened another one
		}
		_ = n.checkDirectory(n.ctx) // a repair must not create a deleted directory again
		if n.dir.gone.Load() != nil {
			return
		}
		n.log.Info("reopening the replica", "reason", why)
		n.use(nil)
		if err := r.close(); err != nil {
			n.log.Warn("cannot close the replica", "error", err)
		}
		var next *replica
		var err error
		if broken == partNone {
			next, err = n.openReplica()
		} else {
			next, err = n.openRepaired(broken, why)
		}
		if err != nil {
			n.fail(err)
			return
		}
		n.use(next)
	})
}
