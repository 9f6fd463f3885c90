package replication

import (
	"encoding/json"
	"errors"
	"log/slog"
	"time"

	"github.com/firndb/firn"
	"github.com/firndb/firn/internal/task"
	"github.com/firndb/firn/internal/testclock"
	"github.com/firndb/firn/replication/peer"
	"github.com/firndb/firn/replication/raftlog"
)

// Options configure a node. The fields of the first group must be set. The node
// uses Log, Port and Machine but does not close them. The caller closes them
// after Close.
type Options struct {
	ID      string
	Log     *raftlog.Log
	Port    *peer.Port
	Machine Machine

	// Bootstrap lists the first voters of a new cluster. It must be the same on
	// each of them. If the log is not empty, it only says where to look for members
	// that do not answer; see Node.Hint. A node with an empty log and no Bootstrap
	// waits until it is added to a cluster.
	Bootstrap []Server

	// NoFounding, unless it is nil, says why the nodes of Bootstrap must not found a cluster. This node
	// can still be a member of one that exists. It stops once a majority turns out to be new too.
	NoFounding error

	// Self is what this node reports about itself to the others.
	Self Self

	// Lost is the reason why the machine's data could not be opened. Machine is
	// then an empty replacement. Until an image was received (see RequestImage),
	// nothing is applied to it, and the node never leads. The log must be
	// undamaged.
	Lost error

	// OnFatal is called once, in its own goroutine, when this replica must stop.
	// It no longer takes part in the cluster, but the machine can still be read.
	OnFatal func(error)

	// OnRemoved, which may be nil, is called when this node learns that it was removed,
	// with the error of [Node.CheckMembership]. It must not block.
	OnRemoved func(error)

	// OnIdentity, which may be nil, is called with the identity that the port must show: during
	// Open if the node has one, and when it gets one. It must not block.
	OnIdentity func(peer.Identity)

	// OnDamage is called in its own goroutine when an entry cannot be applied
	// because the machine's data is damaged. The caller must close the replica and
	// open it again with Lost. Default: such damage is fatal.
	OnDamage func(error)

	// OnRestart is called in its own goroutine when the caller must close the
	// replica and open it again in this process: node, machine and log.
	OnRestart func(reason string)

	// Purge starts to remove data from this node's files, or continues, and
	// returns at once how far it has come. See AskPurge. Default: it cannot.
	Purge func(through firn.Position) Purging

	// AnswerOffer says which parts of an image this node has; see [Image]. damaged says
	// that the machine's data must not be used for it. Default: it has none.
	AnswerOffer func(offer []byte, damaged bool) ([]byte, error)

	Backup Backup // nil: there is none

	// Reluctance ranks a member by its [Backup.Report]. A leader hands its leadership to a voter of a
	// lower rank. Default: all are equal.
	Reluctance func(backupReport json.RawMessage) int

	// Refuses is asked before each item is proposed, and must not block. Default: it refuses none.
	Refuses func(item []byte) error

	Timing Timing
	Limits Limits

	// BeforeWrite is called before each write to the log, for tests with slow
	// disks. Default: nothing.
	BeforeWrite func()

	// BeforeStore is called on Raft's main goroutine before it stores entries, for
	// tests that pause a node. A slow write does not pause a leader. It may be nil.
	BeforeStore func()

	// Now is the wall clock that gives proposals their time. Default: time.Now.
	Now func() time.Time

	// Elapsed measures time, from any beginning: nobody can set it, and it runs on
	// while the machine sleeps. A jump of the wall clock is noticed by it.
	// Default: the machine's own measure.
	Elapsed func() time.Duration

	// TrustsClock accepts every jump of the wall clock at once. It is for a cluster on a developer's
	// machine, whose clock is set after each pause of a virtual machine. All members must share that clock.
	TrustsClock bool

	// TestClock, unless it is nil, adds the time that it has skipped to that of proposals. Clocks are
	// compared without it, so an advance is no jump. All members must share it.
	TestClock *testclock.Clock

	Logger  *slog.Logger
	Metrics Metrics
	Tasks   *task.Runner // of the node; default: a new one

	rules rules // only for tests of this package
}

// Server is a member of the cluster.
type Server struct {
	ID   string
	Peer string // address of its peer port
}

// Self is what a node reports about itself to the others.
type Self struct {
	Client  string            // address for clients, which ErrNotLeader names
	Doors   map[string]string // further addresses by name; they are only passed on
	Version string            // of the software, for display

	// HoldVersion is the highest cluster version to which this node agrees; 0: any that it supports.
	// It must not be below command.VersionMin.
	HoldVersion uint64

	// Warnings returns what is passed on to the other members, for their status. It must not block. nil: none.
	Warnings func() []string

	// Issuers returns a digest of whose tokens the node accepts, which the other members compare
	// with theirs. nil: none.
	Issuers func() string

	// LastScrub returns when the node last completed a check of all its data. nil or zero: never.
	LastScrub func() time.Time

	// Access is called for each report and status, and must not block. nil: none.
	Access func() Access

	// Close makes the node ask the leader before it admits a caller, for as long as it knows no user.
	// That outlasts a restart. nil: none.
	Close func() error

	// Replica says that this node only serves reads. It becomes a voter only
	// through Promote.
	Replica bool

	// DiskFree is called every second and returns the number of free bytes where
	// the log and the machine are. Default: free space is not checked.
	DiskFree func() (uint64, error)

	// DiskReserve is the number of bytes that must be free for a node to take
	// part. After it fell below that, it takes part again above twice the number.
	DiskReserve uint64

	// ViewBytes returns how much of the disk deleting all views would free. Default: nothing.
	ViewBytes func() uint64

	// KeepBallast is called with false when the node needs some megabytes so that a view can be
	// deleted on a full disk, and with true when there is room again. It may be nil.
	KeepBallast func(keep bool)
}

// Timing contains time limits and intervals. Zero means the default.
type Timing struct {
	Heartbeat time.Duration // a follower without a heartbeat for this long starts an election; 300 ms
	Stall     time.Duration // a node stops if a write to the log takes longer, or an apply makes no progress for so long; 4 s
	Refusal   time.Duration // a leader stops if it refuses appends for longer; 3 s
	Exchange  time.Duration // interval at which nodes ask each other for their status; 1 s
}

// Limits limit memory and disk space. Zero means the default.
type Limits struct {
	QueueBytes    int64  // size of appends that wait or are in flight; 128 MiB
	SnapshotBytes uint64 // growth after which the log is shortened; 64 MiB
	TrailingBytes uint64 // how much of the log is kept for replicas that are behind; 128 MiB
}

// Metrics are functions that are called for events. Each may be nil.
type Metrics struct {
	Entry  func(items, bytes int, took time.Duration) // a Raft entry of this leader was applied
	Leader func(bool)                                 // this node became the leader, or stopped being it
	Round  func(reads int, took time.Duration)        // one confirmation was enough for this number of reads
}

func (o *Options) setDefaults() error {
	var faults []error
	fault := func(bad bool, text string) {
		if bad {
			faults = append(faults, errors.New(text))
		}
	}
	fault(o.ID == "" || len(o.ID) > 64, "ID must have 1 to 64 bytes")
	fault(o.Log == nil, "Log must be set")
	fault(o.Port == nil, "Port must be set")
	fault(o.Machine == nil, "Machine must be set")
	fault(o.OnFatal == nil, "OnFatal must be set")
	fault(o.OnRestart == nil, "OnRestart must be set")
	fault(o.Timing.Heartbeat < 0 || o.Timing.Heartbeat > 0 && o.Timing.Heartbeat < 20*time.Millisecond, "Timing.Heartbeat must be at least 20 ms")
	named := len(o.Bootstrap) == 0
	for _, s := range o.Bootstrap {
		fault(s.ID == "" || s.Peer == "", "Bootstrap has a server without id or peer address")
		named = named || s.ID == o.ID
	}
	fault(!named, "Bootstrap does not list this node")
	if err := errors.Join(faults...); err != nil {
		return firn.Errorf(firn.ErrInvalid, "replication: %v", err)
	}
	orDuration(&o.Timing.Heartbeat, 300*time.Millisecond)
	orDuration(&o.Timing.Stall, 4*time.Second)
	orDuration(&o.Timing.Refusal, 3*time.Second)
	orDuration(&o.Timing.Exchange, time.Second)
	if o.Limits.QueueBytes == 0 {
		o.Limits.QueueBytes = 128 << 20
	}
	if o.Limits.SnapshotBytes == 0 {
		o.Limits.SnapshotBytes = 64 << 20
	}
	if o.Limits.TrailingBytes == 0 {
		o.Limits.TrailingBytes = 128 << 20
	}
	if o.BeforeWrite == nil {
		o.BeforeWrite = func() {}
	}
	if o.Reluctance == nil {
		o.Reluctance = func(json.RawMessage) int { return 0 }
	}
	if o.Refuses == nil {
		o.Refuses = func([]byte) error { return nil }
	}
	if o.Now == nil {
		o.Now = time.Now
	}
	if o.Elapsed == nil {
		o.Elapsed = elapsed(asleep)
	}
	if o.Purge == nil {
		o.Purge = func(firn.Position) Purging { return Purging{Left: "this node cannot remove data from its files"} }
	}
	if o.Logger == nil {
		o.Logger = slog.New(slog.DiscardHandler)
	}
	if o.Tasks == nil {
		o.Tasks = task.NewRunner(o.Logger.With("node", o.ID))
	}
	return nil
}

func orDuration(d *time.Duration, otherwise time.Duration) {
	if *d == 0 {
		*d = otherwise
	}
}
