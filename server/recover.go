package server

import (
	"cmp"
	"context"
	"errors"
	"log/slog"
	"os"
	"slices"
	"time"

	"github.com/cockroachdb/pebble/v2/vfs"

	"github.com/firndb/firn"
	"github.com/firndb/firn/engine"
	"github.com/firndb/firn/internal/diskfs"
	"github.com/firndb/firn/replication"
	"github.com/firndb/firn/replication/raftlog"
)

// Remains describes a node whose cluster has lost its majority.
type Remains struct {
	Index, Term     uint64        // of the last entry in the node's log; entries after it that the others acknowledged are lost
	Position        firn.Position // of the last event in its store
	Time            time.Time     // of that event; zero: there is none
	Pending         int           // entries that are in the log but not in the store; nobody knows whether they were committed
	Voters          []string      // the voters of the cluster, as this node knows them
	Cluster, Before firn.ID       // Before is the history up to the last entry
}

// Recovered is the result of [Recover]. Position and Time include the pending
// entries.
type Recovered struct {
	Remains
	History firn.ID // the new one

	Paused *PausedSchedules // by [RecoverSnapshot]; nil: none were pending
}

// LookAtRemains describes the stopped node in a data directory, and changes
// nothing. Errors are those of [Recover].
func LookAtRemains(dir, id string) (r Remains, err error) {
	return lookAtRemains(diskfs.Private, dir, id, afterLostQuorum)
}

// recoveryCause is why a node is recovered.
type recoveryCause uint8

const (
	afterLostQuorum recoveryCause = iota
	afterSnapshot
)

func lookAtRemains(fs vfs.FS, dir, id string, cause recoveryCause) (r Remains, err error) {
	d := &dataDir{fs: fs, path: dir}
	if err := d.isNode(id); err != nil {
		return r, err
	}
	lock, err := d.hold("stop that first")
	if err != nil {
		return r, err
	}
	defer lock.Close()
	log, e, err := d.openBoth(true, slog.New(slog.DiscardHandler), func(error) {})
	if err != nil {
		return r, err
	}
	defer func() { err = errors.Join(err, e.Close(), log.Close()) }()
	if r, _, err = remains(log, e, id); err != nil {
		return r, err
	}
	if len(r.Voters) == 1 && cause == afterLostQuorum && !d.isRecovering() { // a new history would only stop those who follow the old one
		return r, firn.Errorf(firn.ErrInvalid, "the node %s is the only voter of its cluster, so it has a quorum or was already recovered; start it with firn serve. "+
			"If its directory is a volume snapshot that you have just restored, use --yes-i-restored-a-snapshot", id)
	}
	return r, nil
}

// Recover makes a stopped node continue without the majority of its cluster.
// The node becomes the only member, keeps everything that is in its log, and
// begins a new history. All of this is durable on return. If Recover is
// interrupted, the node refuses to start until Recover is run again. If root runs it,
// the files keep their owner.
//
// Entries that the lost nodes acknowledged and this one never received are
// lost. The other nodes must never be started again with their old directories.
// If they are, they refuse appends once they have reached this one.
//
// Errors: ErrInvalid if the directory does not belong to the node, or the node
// has no vote or is the only voter; ErrUnavailable if it runs; ErrDamaged.
func Recover(dir, id string, log *slog.Logger) (r Recovered, err error) {
	return RecoverIn(diskfs.Private, dir, id, log)
}

// RecoverSnapshot is like [Recover], for a directory that was put back to an earlier state. The node
// may be the only voter. As after a restore, pending schedules are paused.
func RecoverSnapshot(dir, id string, log *slog.Logger) (r Recovered, err error) {
	return recoverDir(diskfs.Private, dir, id, afterSnapshot, log)
}

// RecoverIn is like [Recover], on a simulated disk.
func RecoverIn(fs vfs.FS, dir, id string, log *slog.Logger) (r Recovered, err error) {
	return recoverDir(fs, dir, id, afterLostQuorum, log)
}

// recoverDir changes the store and then the log. The file "recovering" exists while they may disagree.
func recoverDir(fs vfs.FS, dir, id string, cause recoveryCause, log *slog.Logger) (r Recovered, err error) {
	if _, err := lookAtRemains(fs, dir, id, cause); err != nil {
		return r, err // fail before anything is changed
	}
	d, err := lockDir(fs, dir, id)
	if err != nil {
		return r, err
	}
	defer func() { err = errors.Join(err, d.close()) }()
	if err := d.beginRecovery(); err != nil {
		return r, err
	}
	var fatal error
	raft, e, err := d.openBoth(false, log, func(err error) { fatal = err })
	if err != nil {
		return r, err
	}
	r, err = recoverNode(raft, e, id, cause, log)
	if err := errors.Join(err, e.Close(), raft.Close(), fatal); err != nil {
		return r, err
	}
	return r, d.endRecovery()
}

func (d *dataDir) isRecovering() bool { return exists(d, d.sub(recoveringFile)) }

func (d *dataDir) beginRecovery() error {
	if d.isRecovering() { // writing it again would first remove it
		return d.sync()
	}
	if err := d.write(recoveringFile, nil); err != nil {
		return err
	}
	return d.sync()
}

func (d *dataDir) endRecovery() error {
	if err := d.saveBucket(savedBucket{}); err != nil { // the new history may be a drill
		return err
	}
	if err := d.lock.giveToOwner(); err != nil {
		return err
	}
	if err := d.fs.Remove(d.sub(recoveringFile)); err != nil {
		return err
	}
	return d.sync()
}

func recoverNode(raft *raftlog.Log, e *engine.Engine, id string, cause recoveryCause, log *slog.Logger) (r Recovered, err error) {
	var self replication.Server
	if r.Remains, self, err = remains(raft, e, id); err != nil {
		return r, err
	}
	applied, _ := e.Applied()
	err = replication.ApplyPending(raft, applied, func(entry replication.Entry) error {
		_, err := e.Apply([]engine.Entry{engine.Entry(entry)})
		return err
	})
	if err != nil {
		return r, err
	}
	if _, history := e.Identity(); history != (firn.ID{}) {
		if err := replication.NoteRecovery(raft, id, history); err != nil {
			return r, err
		}
	}
	var done Restored
	if cause == afterSnapshot {
		if err := pauseRestored(e, &done); err != nil {
			return r, err
		}
	}
	if r.Paused = done.Paused; r.Paused != nil {
		if err := r.Paused.count(context.Background(), e); err != nil {
			return r, err
		}
	}
	at, err := beginHistoryBehind(e, r.Index, r.Term, &done)
	if err != nil {
		return r, err
	}
	r.Position, r.Time = e.Head()
	r.Cluster, r.History, r.Before = done.Cluster, done.History, done.Before
	warning := "this node continues without its cluster's quorum; writes that the other nodes acknowledged after its last entry are lost"
	if cause == afterSnapshot {
		warning = "this node continues from a snapshot; writes after its last entry are lost, including erasures"
	}
	log.Warn(warning, "node", id, "index", r.Index, "term", r.Term, "position", r.Position, "time", r.Time, "pending", r.Pending, "voters", r.Voters, "history", r.History, "history_before", r.Before)
	return r, replication.Restart(raft, at.Index, at.Term, self)
}

// remains compares the store with the log. It also returns the node's own entry
// in the log's list of voters.
func remains(log *raftlog.Log, e *engine.Engine, id string) (r Remains, self replication.Server, err error) {
	if _, _, received := log.Received(); received {
		return r, self, firn.Errorf(firn.ErrUnavailable, "the node received a full copy that is not installed yet; start it once (firn serve), stop it, and then recover it")
	}
	applied, _ := e.Applied()
	left, err := replication.Remain(log, applied)
	if err != nil {
		return r, self, err
	}
	r.Index, r.Term, r.Pending = left.Index, left.Term, left.Pending
	r.Position, r.Time = e.Head()
	cluster, history := e.Identity()
	r.Cluster, r.Before = cmp.Or(cluster, left.Cluster), history
	for _, v := range left.Voters {
		r.Voters = append(r.Voters, v.ID)
	}
	at := slices.Index(r.Voters, id)
	if at < 0 {
		return r, self, firn.Errorf(firn.ErrInvalid, "the node %s is not a voter in its cluster of %q; recover a voter instead", id, r.Voters)
	}
	return r, left.Voters[at], nil
}

// openBoth opens the log and the store of a stopped node.
func (d *dataDir) openBoth(readOnly bool, logger *slog.Logger, onFatal func(error)) (*raftlog.Log, *engine.Engine, error) {
	log, err := raftlog.Open(d.sub(raftDir), raftlog.Options{FS: d.fs, OnFatal: onFatal, ReadOnly: readOnly})
	if err != nil {
		return nil, nil, damaged("the Raft log", err)
	}
	e, err := engine.Open(d.sub(engineDir), engine.Options{FS: d.fs, OnFatal: onFatal, Logger: logger, ReadOnly: readOnly})
	if err != nil {
		return nil, nil, errors.Join(damaged("the store", err), log.Close())
	}
	return log, e, nil
}

// isNode returns an error if the directory is not the data directory of the
// node called id ("": of any node). It changes nothing.
func (d *dataDir) isNode(id string) error {
	who, err := d.identity(identityFile)
	if err != nil {
		copied, copyErr := d.identity(identityCopy)
		switch {
		case copyErr == nil:
			who = copied
		case errors.Is(err, os.ErrNotExist) && errors.Is(copyErr, os.ErrNotExist):
			return d.errNoNode()
		default:
			return err
		}
	}
	return d.fits(who, id)
}
