package server

import (
	"encoding/json"
	"errors"
	"fmt"
	"slices"
	"sync/atomic"
	"time"

	"github.com/cockroachdb/pebble/v2/vfs"

	"github.com/firndb/firn"
	"github.com/firndb/firn/backup/continuous"
	"github.com/firndb/firn/engine"
	"github.com/firndb/firn/replication"
	"github.com/firndb/firn/replication/peer"
	"github.com/firndb/firn/replication/raftlog"
	"github.com/firndb/firn/server/internal/service"
)

var errAborted = errors.New("the sender aborted the full copy")

func errOtherImage(info engine.ImageInfo, index, term uint64) error {
	return firn.Errorf(firn.ErrDamaged, "received a full copy at index %d, term %d, but expected index %d, term %d", info.Index, info.Term, index, term)
}

// replica is the part of a node that can be closed and opened again while the
// node's ports stay open: the Raft log, the engine, and the Raft node that
// drives both.
type replica struct {
	log    *raftlog.Log
	engine *engine.Engine
	images *machine // the engine, as replication sees it
	raft   *replication.Node
	backer *continuous.Backer // nil: there is no continuous backup
	gate   *continuous.Gate
	lost   error // why an empty engine in memory replaces the node's own; nil: it does not

	joining *service.Joining // nil: it knew the users when it was opened

	reopening atomic.Bool // it is about to be closed and opened again
	damage    error       // known damage to its data; guarded by the node's mu

	purging purging
	scrubs  scrubRecord
}

// part names the part of a replica's data that is too damaged to be opened.
type part uint8

const (
	partNone part = iota // none, or nothing can be done about it here
	partLog
	partStore
)

// damagedPart returns the part that caused an error after the log was opened.
func damagedPart(err error) part {
	switch {
	case errors.Is(err, replication.ErrLogEnd):
		return partLog
	case errors.Is(err, firn.ErrDamaged):
		return partStore
	}
	return partNone
}

// openReplica opens the replica. A part that is too damaged to be opened is
// replaced from the other members, if there are any.
func (n *Node) openReplica() (*replica, error) {
	r, broken, err := n.open(nil)
	if broken != partNone {
		return n.openRepaired(broken, err)
	}
	return r, err
}

// open opens the data in the directory: the Raft log, the engine, and then the
// Raft node. If a new log or an image was received, it puts that in place first.
// lost says what is wrong with a store that cannot be opened: its files then stay
// where they are, and an empty store replaces it until an image has arrived.
func (n *Node) open(lost error) (_ *replica, broken part, err error) {
	r := &replica{lost: lost}
	n.metrics.Damaged(false) // this was about the replica before
	defer func() {
		if err != nil {
			err = errors.Join(err, r.close())
		}
	}()
	if err := n.dir.placeLog(); err != nil {
		return nil, partNone, fmt.Errorf("putting the new Raft log in place: %w", err)
	}
	opened := n.announce("opening the Raft log")
	r.log, err = raftlog.Open(n.dir.sub(raftDir), raftlog.Options{
		FS: n.dir.fs, Logger: n.log, OnFatal: func(err error) { n.partFailed(r, partLog, err) }, ObserveSync: n.metrics.Synced,
		CacheBytes: n.config.CacheBytes / 16, SegmentBytes: n.env.LogFile,
	})
	opened()
	if errors.Is(err, firn.ErrDamaged) {
		broken = partLog
	}
	if err != nil {
		return nil, broken, fmt.Errorf("the Raft log: %w", err)
	}
	if err := n.dir.beginRestored(r.log, replication.Server{ID: n.config.ID, Peer: n.config.Advertise.Peer}); err != nil {
		return nil, partNone, fmt.Errorf("the restored store: %w", err)
	}
	if err := n.prepareEmptyLog(r.log); err != nil {
		return nil, partNone, err
	}
	if lost != nil {
		if alone, err := replication.Alone(r.log, n.config.ID); alone || err != nil {
			return nil, partNone, errors.Join(lost, err) // nobody has another copy
		}
	}
	_, _, received := r.log.Received()
	if err := r.openEngine(n); err != nil {
		return nil, damagedPart(err), fmt.Errorf("the store: %w", err)
	}
	n.loadScrubs(r)
	if r.joining, err = n.joiningOf(r); err != nil {
		return nil, partNone, fmt.Errorf("recording that the node must catch up: %w", err)
	}
	r.images = &machine{
		Engine: r.engine, fs: n.dir.fs, before: n.env.BeforeApply, found: func(err error) { n.damaged(r, err) },
		engine: n.dir.sub(engineDir), outbox: n.dir.sub(outboxDir), sending: n.service.SendingImage,
	}
	var noFounding error
	if last, err := r.log.LastIndex(); err == nil && last <= 1 && len(n.config.Bootstrap) > 1 { // entry 1 lists the first members
		noFounding = n.checkBucketUnused()
	}
	r.backer = n.newBacker(r)
	r.gate = &continuous.Gate{Engine: r.engine, Backer: r.backer, Members: func() []continuous.Member { return r.backedUp().Members() }}
	r.raft, err = replication.Open(replication.Options{
		ID: n.config.ID, Log: r.log, Port: n.peer, Machine: r.images,
		Bootstrap: n.firstMembers(), NoFounding: noFounding, Lost: lost,
		Self: replication.Self{
			Client: n.config.Advertise.Client, Doors: n.advertisedDoors(), Version: Version(), Replica: n.dir.replica,
			Issuers: n.issuersDigest, HoldVersion: n.config.HoldVersion,
			Warnings:  func() []string { return slices.Concat(n.flagWarnings(), n.scrubWarnings(r)) },
			LastScrub: func() time.Time { return r.scrubs.get().Completed },
			Access:    func() replication.Access { return n.accessReport(reportedWarningsMax) },
			Close:     func() error { return n.awaitFirstUser(r) },
			DiskFree:  n.diskFree, DiskReserve: n.config.DiskReserve, ViewBytes: n.viewBytes, KeepBallast: n.keepBallast,
		},
		OnFatal:     func(err error) { n.replicaFailed(r, err) },
		OnIdentity:  func(id peer.Identity) { n.knownIdentity.Store(&id) },
		OnRemoved:   n.service.Callers.EndCalls,
		OnDamage:    func(err error) { n.reopen(r, partStore, err) },
		OnRestart:   func(reason string) { n.reopen(r, partNone, errors.New(reason)) },
		Purge:       func(through firn.Position) replication.Purging { return n.purge(r, through) },
		AnswerOffer: r.images.answerOffer,
		Backup:      r.backupHooks(),
		Reluctance:  func(report json.RawMessage) int { return continuous.Reluctance(r.engine, report) },
		Refuses:     r.refusesItem,
		Timing:      replication.Timing{Heartbeat: n.config.Heartbeat, Stall: n.env.Stall},
		Limits: replication.Limits{
			SnapshotBytes: n.config.RaftLog.SnapshotBytes, TrailingBytes: n.config.RaftLog.TrailingBytes,
		},
		BeforeWrite: n.env.BeforeWrite, BeforeStore: n.env.BeforeStore, Now: n.env.Now, Elapsed: n.env.Elapsed,
		TrustsClock: n.env.TrustsClock, TestClock: n.env.TestClock,
		Tasks:  n.tasks,
		Logger: n.config.Logger, // replication adds the node's id itself
	})
	if err != nil {
		return nil, damagedPart(err), fmt.Errorf("the Raft group: %w", err)
	}
	r.raft.NoteBackup(n.dir.lastBackup())
	if r.backer != nil {
		n.startBacker(r)
	}
	return r, partNone, n.resumeRepair(r, received)
}

// prepareEmptyLog treats a directory that has never been part of a cluster like an empty one.
func (n *Node) prepareEmptyLog(log *raftlog.Log) error {
	if n.config.Join != "" {
		wasUnused, err := replication.ForgetFirstMembers(log)
		if err != nil || !wasUnused || !n.config.Replica {
			return err
		}
		return n.dir.claim(n.config.ID, true)
	}
	last, err := log.LastIndex()
	if _, hasSnapshot := log.Snapshot(); err != nil || last > 0 || hasSnapshot {
		return err
	}
	return n.config.checkOwnEntry() // an earlier start was interrupted
}

// firstMembers returns the first members of the cluster, if this node began one.
func (n *Node) firstMembers() (first []replication.Server) {
	for _, m := range n.config.Bootstrap {
		first = append(first, replication.Server{ID: m.ID, Peer: m.Peer})
	}
	return first
}

// openEngine opens the engine. A received image is used only if the log records
// that it was received completely. When Raft is opened, the log continues after
// the image.
func (r *replica) openEngine(n *Node) (err error) {
	dir := n.dir.sub(engineDir)
	if r.lost != nil {
		if err := r.log.GiveUp(); err != nil {
			return err
		}
		r.engine, err = engine.Open(dir, engine.Options{FS: vfs.NewMem(), Logger: n.log, CacheBytes: emptyStoreCacheBytes, Settings: n.env.Store, Knows: n.env.Knows})
		return err
	}
	step := "opening the store"
	if _, _, received := r.log.Received(); received {
		step = "installing the full copy of the store"
	} else if err := engine.DropImage(n.dir.fs, dir); err != nil {
		return err
	}
	defer n.announce(step)()
	r.engine, err = engine.Open(dir, engine.Options{
		FS: n.dir.fs, Logger: n.log, OnFatal: func(err error) { n.partFailed(r, partStore, err) }, OnDamage: func(err error) { n.damaged(r, err) }, CacheBytes: n.config.engineCacheBytes(),
		FollowerLayers: n.config.followerLayers(), Settings: n.env.Store, Knows: n.env.Knows,
		Archive: n.archiveObjects(), ArchiveCacheBytes: n.config.Archive.CacheBytes, OpenFiles: n.files.Tables,
	})
	return err
}

// emptyStoreCacheBytes is the cache size of an empty engine that replaces a damaged
// store.
const emptyStoreCacheBytes = 1 << 20

// service returns what the service needs of the replica.
func (r *replica) service() *service.Replica {
	return &service.Replica{Engine: r.engine, Log: r.raft, Entries: r.backedUp().Command, Joining: r.joining}
}

// close closes what is open, beginning with Raft, so that a leader can hand on
// its leadership.
func (r *replica) close() error {
	r.purging.stop()
	if r.backer != nil {
		r.backer.Close()
	}
	var errs []error
	if r.raft != nil {
		errs = append(errs, r.raft.Close())
	}
	if r.engine != nil {
		errs = append(errs, r.engine.Close())
	}
	if r.log != nil {
		errs = append(errs, r.log.Close())
	}
	return errors.Join(errs...)
}
