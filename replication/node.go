package replication

import (
	"context"
	"errors"
	"fmt"
	"log/slog"
	"sync"
	"sync/atomic"
	"time"

	"github.com/hashicorp/raft"

	"github.com/firndb/firn"
	"github.com/firndb/firn/internal/task"
	"github.com/firndb/firn/replication/raftlog"
)

// Node is this process's member of the Raft group. All methods are safe for
// concurrent use.
type Node struct {
	Queue Queue

	// Set by Open, then only read.
	o         Options
	log       *slog.Logger
	raft      *raft.Raft
	transport *transport
	disk      *disk
	fsm       *fsm
	images    *images
	queue     *coalescer
	reads     *reads
	ctx       context.Context // ends when Close starts to shut Raft down
	cancel    context.CancelFunc
	closing   chan struct{} // closed at the same time
	opened    time.Duration // by Options.Elapsed

	// Each of these is safe for concurrent use.
	vet        vetter
	recent     recentHashes
	replicas   replicas
	exchange   exchange
	addresses  addresses
	space      space
	refusal    refusal
	transfers  transfers
	leadership leadership
	clock      clock
	progress   progress
	stepDown   stepDown
	outage     outage
	changing   chan struct{}          // holds a value while the voters are being changed; see beginChange
	wanted     chan raft.Server       // members that have asked for an image
	damage     atomic.Pointer[string] // to the machine's data; nil: none is known
	purge      atomic.Uint64          // the index through which PurgeLog wants the log removed; 0: it does not run
	purgeBegun atomic.Int64           // by Options.Elapsed
	lastBackup atomic.Int64           // see NoteBackup; µs since 1970

	confirmed atomic.Bool // this node was a member at the last check, and the members have not changed
	isFounder atomic.Bool // it has proposed the cluster's identity
	stopping  atomic.Bool // Close was called
	failed    atomic.Pointer[firn.Error]
	diverged  atomic.Pointer[firn.Error]

	// Used only by runExchange.
	committedBefore uint64

	indexed       atomic.Uint64 // see SetIndexed
	looked        look          // reading of the clock before the others were asked
	removalLogged bool
	clockWarned   bool
	reachWarned   string
	catchUp       catchUp // used only by runExchange
	copiesLogged  map[copyID]copyLine

	closeOnce sync.Once
	closed    error
	running   sync.WaitGroup
}

// Open starts this replica's part in the Raft group. The package comment says
// what must be open before. If the log and the machine's data do not match, it
// returns [firn.ErrDamaged], before the node can vote.
func Open(o Options) (*Node, error) {
	if err := o.setDefaults(); err != nil {
		return nil, err
	}
	if o.Lost != nil { // the machine is empty, and the log is used without it
	} else if err := adoptImage(o.Log, o.Machine); err != nil {
		return nil, err
	} else if !o.rules.unchecked {
		if err := checkStart(o.Log, o.Machine); err != nil {
			return nil, err
		}
	}
	n := &Node{o: o, log: o.Logger.With("node", o.ID), closing: make(chan struct{}), wanted: make(chan raft.Server, 1), copiesLogged: make(map[copyID]copyLine)}
	if o.Lost != nil {
		n.Damaged(o.Lost)
	}
	n.ctx, n.cancel = context.WithCancel(context.Background())
	n.opened = o.Elapsed()
	n.outage.end()
	n.clock.open(o.Now, o.Elapsed, o.TrustsClock)
	if err := errors.Join(n.replicas.load(o.Log), n.vet.load(n)); err != nil {
		n.cancel()
		return nil, fmt.Errorf("replication: %w", err)
	}
	n.exchange.peers = make(map[string]*peerState)
	n.changing = make(chan struct{}, 1)
	n.exchange.poke = make(chan struct{}, 1)
	n.addresses.hints, n.addresses.found = make(map[string][]string), make(map[string]found)
	n.addresses.recorded, n.addresses.left = make(map[string]string), make(map[Server]bool)
	for _, s := range o.Bootstrap {
		n.addresses.hint(s.ID, s.Peer)
	}
	n.leadership.changed = make(chan struct{})
	n.space.probe, n.space.reserve = o.Self.DiskFree, o.Self.DiskReserve
	n.space.viewBytes, n.space.keepBallast = o.Self.ViewBytes, o.Self.KeepBallast
	n.reads = &reads{node: n, wake: make(chan struct{}, 1)}
	n.queue = &coalescer{
		limit: o.Limits.QueueBytes, build: n.buildEntry, send: n.send, entry: o.Metrics.Entry, wake: make(chan struct{}, 1),
		note: n.refusal.note, fail: n.explain,
	}
	n.Queue = Queue{n.queue}
	if err := n.openRaft(); err != nil {
		n.cancel()
		return nil, err
	}
	n.logReplay(n.fsm.start)
	n.addresses.noteRecorded(n.others())
	o.Port.Handle(callStatus, n.answerStatus)
	o.Port.Handle(callReadIndex, n.answerReadIndex)
	o.Port.Handle(callImage, n.answerImage)
	o.Port.Handle(callResign, n.answerResign)
	o.Port.Handle(callLayer, n.answerLayer)
	o.Port.Handle(callPurge, n.answerPurge)
	o.Port.Handle(callClose, n.answerClose)
	o.Port.Handle(callOffer, n.answerOffer)
	o.Port.Handle(callAudit, n.answerAudit)
	o.Port.Handle(callTerms, n.vet.answerTerms)
	n.running.Go(func() { n.queue.run(n.closing) })
	n.running.Go(n.reads.run)
	n.running.Go(n.watchLeadership)
	n.running.Go(n.runExchange)
	n.running.Go(n.vet.watchForTwin)
	n.running.Go(n.vet.saveRecords)
	n.running.Go(func() { o.Tasks.Run(n.ctx, task.Replica, n.trimTask()) })
	n.running.Go(n.runImages)
	n.running.Go(n.watchOutage)
	if !o.rules.noWatchdogs {
		n.running.Go(n.watch)
		n.running.Go(n.watchCommits)
	}
	return n, nil
}

func (n *Node) openRaft() error {
	o := &n.o
	n.disk = &disk{LogStore: o.Log, kept: o.Log, before: o.BeforeWrite, beforeStore: o.BeforeStore, stored: n.queue.stored, failed: n.diskFailed, uncovered: o.rules.uncovered}
	n.disk.storing, n.disk.checkRemoval = n.vet.noteStoring, n.vet.checkRemoval
	if o.rules.wrapLog != nil {
		n.disk.LogStore = o.rules.wrapLog(o.Log)
	}
	done, _ := o.Machine.Applied()
	n.fsm = &fsm{ctx: n.ctx, machine: o.Machine, disk: n.disk, fatal: n.applyFailed, restart: n.restart, joined: n.membersChanged, applied: n.noteApplied, answer: n.queue.answerLone, start: done}
	if o.Lost != nil {
		n.fsm.over = errLost
	}
	if err := n.fsm.configurations.collect(o.Log, done); err != nil {
		return err
	}
	n.transport = newTransport(o, n)
	n.transport.mute, n.transport.where = o.Lost != nil, n.addresses.of
	if n.vet.admission.admitted.Load() || o.rules.anyDisk {
		n.transport.admit(gateAdmission)
	}
	n.images = &images{log: o.Log, machine: o.Machine, configurations: &n.fsm.configurations, damaged: n.damaged, askOffer: n.askOffer, spare: n.spareBytes}
	config, snapshots := o.config(), raftlog.NewSnapshots(o.Log, n.images)
	err := n.bootstrap(config, snapshots)
	if err == nil {
		n.raft, err = raft.NewRaft(config, n.fsm, n.disk, o.Log, snapshots, n.transport)
	}
	if err != nil {
		_ = n.transport.Close()
		return fmt.Errorf("replication: start Raft: %w", err)
	}
	n.transport.raft.Store(n.raft)
	if o.rules.wrapLog == nil { // a write in the background would bypass the wrapper
		n.disk.raft.Store(n.raft)
	}
	o.Log.Running()
	return nil
}

// closeWait limits each step of Close, so that a node can be closed even if its
// disk hangs.
const closeWait = 2 * time.Second

// Close transfers leadership, waits for the entries in flight, and leaves Raft.
// Queued items are refused; nothing of them was done. Afterwards the caller can
// close the machine, the log and the port.
func (n *Node) Close() error {
	n.closeOnce.Do(func() { n.closed = n.close(true) })
	return n.closed
}

func (n *Node) close(handOn bool) error {
	ctx, cancel := context.WithTimeout(n.ctx, closeWait)
	defer cancel()
	if _, needed := n.quorum(); handOn && needed > 0 {
		if _, leads := n.leading(); leads && n.failure() == nil {
			if err := n.Transfer(ctx, ""); err != nil {
				n.log.Info("stopping without transferring leadership", "error", err)
			}
		}
	}
	n.stopping.Store(true)
	n.queue.stop(errClosed)
	n.queue.drain(closeWait)
	n.queue.abandon(n.explain(raft.ErrRaftShutdown))
	n.cancel()
	close(n.closing)
	done := make(chan error, 1)
	ended := n.raft.Shutdown()
	err := n.transport.Close() // so that current calls end now, not at their timeout
	go func() {
		_ = ended.Error()
		n.running.Wait()
		if n.failure() == nil {
			n.vet.noteCommitted()
			n.vet.writeRecords()
		}
		done <- err
	}()
	return n.awaitStopped(done)
}

func (n *Node) isClosing() bool { return n.stopping.Load() }

// fatal ends this node's part in the cluster. The gate closes, so that the
// others elect another leader, and nothing more is proposed. OnFatal decides
// what happens to the process.
func (n *Node) fatal(err error) {
	known, ok := err.(*firn.Error)
	if !ok {
		known = firn.Errorf(firn.ErrInternal, "%v", err)
	}
	if !n.failed.CompareAndSwap(nil, known) {
		return
	}
	n.log.Error("this node must not continue", "error", err)
	if n.transport != nil {
		n.transport.bar(gateFatal)
	}
	n.queue.stop(firn.Errorf(firn.ErrUnavailable, "this node no longer participates in the cluster: %v; nothing was done", err))
	n.queue.abandon(n.explain(err))
	go n.o.OnFatal(known)
}

// Fail ends this node's part in the cluster for a reason that only its owner can see.
func (n *Node) Fail(err error) { n.fatal(err) }

func (n *Node) failure() *firn.Error { return n.failed.Load() }

// diskFailed is called when the log has refused a write. After an image was
// received, that is intended until the replica is opened again.
func (n *Node) diskFailed(err error) {
	if _, _, waiting := n.o.Log.Received(); waiting || n.isClosing() || n.o.rules.noWatchdogs {
		return
	}
	n.fatal(err)
}

// answerWait is how long a replica stays open after it has received an image,
// so that the sender gets the answer. Without it, the sender would send the
// image again.
const answerWait = 100 * time.Millisecond

// restart asks for this replica to be opened again. Until then the gate is
// closed. Otherwise a leader whose entries are refused would assume that this
// replica lacks earlier entries. If the leader's log no longer has those, it
// would send the image again and again.
func (n *Node) restart(reason string) {
	n.transport.bar(gateRestart)
	n.log.Info("this replica must be opened again", "reason", reason)
	go func() {
		select {
		case <-time.After(answerWait):
			n.o.OnRestart(reason)
		case <-n.closing:
		}
	}()
}
