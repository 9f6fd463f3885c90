package server

import (
	"cmp"
	"context"
	"encoding/json"
	"errors"
	"time"

	"github.com/cockroachdb/pebble/v2/vfs"

	"github.com/firndb/firn"
	"github.com/firndb/firn/backup/continuous"
	"github.com/firndb/firn/engine"
	"github.com/firndb/firn/engine/command"
	"github.com/firndb/firn/internal/ancestry"
	"github.com/firndb/firn/internal/diskfs"
	"github.com/firndb/firn/internal/restore/target"
	"github.com/firndb/firn/server/internal/erasure"
)

// RestoreOptions configure [Restore]. Dir, Fill and Progress must be set.
type RestoreOptions struct {
	Dir string // the data directory to create; it must be empty or not exist

	// Fill writes the files of a store into an existing directory, and makes them
	// durable.
	Fill func(dir string) error

	// Replay, which may be nil, applies further entries of the log to those files.
	Replay func(*engine.Engine) error

	// ReplayBeyond, which may be nil, follows Replay with the entries that go beyond At. Consumer
	// groups continue from their progress between the two.
	ReplayBeyond func(*engine.Engine) error

	// At cuts the store back to a moment, or to a position, which must be the end
	// of an append. The zero point restores all of it.
	At firn.Point

	// Before writes the files of an older copy, without events after At, into a
	// directory. Consumer groups then continue from their progress in that copy.
	// Without Before and ReplayBeyond, they keep their progress in the restored store,
	// limited to At, and are paused.
	Before func(dir string) error

	// Erasures are made again, unless the restored store has recorded them. So are those that
	// its files have recorded after At.
	Erasures []firn.Erasure

	// SkipErasures are not made again. The store records that, and later restores of it leave them
	// out too. It is an ErrInvalid if its files have already made one of them.
	SkipErasures []firn.Erasure

	// LostErasures are known only by their ids. It is an ErrDamaged unless the store's files have
	// recorded each.
	LostErasures []firn.ID

	// UncheckedErasures are those of Erasures whose records have no checksum. It is an ErrDamaged if the
	// store's files have the id of one for another target.
	UncheckedErasures []firn.Erasure

	// BeforeErasing, which may be nil, is told of the erasures that are about to be made again.
	BeforeErasing func([]firn.Erasure)

	// LaterAccess has the last versions of the users and roles in each later history. What these have
	// lost since the restored point is revoked again, except for SkipRevocations; see [RevocationKey].
	LaterAccess     []LaterAccess
	SkipRevocations []string
	AddLaterAdmins  bool // also to a store that has users

	// Copy makes a store that runs beside its parent. It is another cluster, which the parent's
	// directories and prefixes of backups refuse. Its groups and schedules are paused, and
	// KeepArchived is ignored.
	Copy bool

	// BucketURL is the bucket that is restored from, if any. A copy takes it for its parent's, unless
	// the store remembers one.
	BucketURL string

	// Archive reads the objects of the store's archived layers, if it has any. They are brought back
	// to the disk, unless KeepArchived is set.
	Archive engine.Objects

	// KeepArchived leaves the layers in the archive, except those that At cuts. It is called last, if
	// any are left, and must see to it that their objects stay for the new history.
	KeepArchived func(history firn.ID, objects []ArchivedObject) error

	// VerifyArchived reads and checks every event of the layers that KeepArchived has accepted.
	VerifyArchived bool

	// Progress is called with the number of events that were verified, and of all
	// events.
	Progress func(done, total uint64)
}

// Restored describes a store that was restored.
type Restored struct {
	Position         firn.Position // of the last event from the copy; those that record erasures may follow
	Events, Streams  uint64        // that it holds, including those of the system
	Cluster, History firn.ID       // History is the new one
	Before           firn.ID       // the history of the copy; the new one shares it up to Position

	Paused       *PausedSchedules // nil: schedules were not paused
	PausedGroups int
	GroupsAhead  []string // are paused, because their progress is from after Position

	Revocations []Revocation

	ErasedAgain uint64            // erasures that the copy had not recorded up to Position
	Erasures    *RestoredErasures // nil: there were none

	ArchivedLayers int // that the store reads from the bucket

	BucketKeep time.Duration // the retention that the store remembers; 0: none

	Time time.Time // of the event at Position
}

// CheckRestore returns an error if [Restore] cannot use the directory.
func CheckRestore(dir string) error {
	_, err := target.Resolve(dir)
	return err
}

// Restore creates the data directory of a node from the files of a store. It
// begins a new history, revokes and erases again, verifies every invariant and makes the
// result durable. Only then does it move the store into place. So a restore
// that fails or is interrupted leaves only a work directory, and no node starts
// until a restore has succeeded. Then start the node as the only member of its
// cluster. If root restores, the files go to the owner of the directory, or of its parent.
//
// Errors: ErrInvalid if the directory is not empty, or [CheckErasure] refuses an
// erasure; ErrDamaged if the files are not those of a store, or an invariant is
// violated.
func Restore(ctx context.Context, o RestoreOptions) (Restored, error) {
	to, err := target.Resolve(o.Dir)
	if err != nil {
		return Restored{}, err
	}
	for i := range o.Erasures {
		if err := CheckErasure(&o.Erasures[i]); err != nil {
			return Restored{}, err
		}
	}
	if o.Copy {
		o.KeepArchived = nil
	}
	ctx, endRequests := context.WithCancel(ctx)
	defer endRequests()
	if o.Archive != nil {
		o.Archive = interruptibleArchive{o.Archive, ctx}
	}
	var done Restored
	err = to.Fill(func(work string) (err error) {
		done, err = restore(ctx, diskfs.Private, work, &o)
		return err
	})
	if err != nil {
		return Restored{}, err
	}
	return done, nil
}

func restore(ctx context.Context, fs vfs.FS, work string, o *RestoreOptions) (done Restored, err error) {
	d := &dataDir{fs: fs, path: work}
	data := engine.DataDir(fs, d.sub(engineDir))
	if err := fs.MkdirAll(data, 0o755); err != nil {
		return done, err
	}
	if err := o.Fill(data); err != nil {
		return done, err
	}
	if err := errors.Join(diskfs.SyncDir(fs, d.sub(engineDir)), diskfs.SyncDir(fs, work)); err != nil {
		return done, err
	}
	var then *engine.Groups
	if o.Replay != nil {
		if then, err = replay(d, o); err != nil {
			return done, damaged("the store", err)
		}
	}
	if err := unarchive(ctx, d, o); err != nil {
		return done, damaged("the store", err)
	}
	var recorded recordedErasures
	var groupsAreAhead bool
	if !o.At.IsZero() {
		if recorded, groupsAreAhead, err = cutBack(ctx, fs, d, then, o); err != nil {
			return done, damaged("the store", err)
		}
	}
	var fatal error
	options := o.engineOptions(d)
	options.OnFatal = func(err error) { fatal = err }
	e, err := engine.Open(d.sub(engineDir), options)
	if err != nil {
		return done, damaged("the store", err)
	}
	var at restoredStore
	if err = pauseRestored(e, &done); err == nil {
		at, err = beginHistory(e, &done)
	}
	if err == nil && groupsAreAhead {
		err = pauseGroupsAhead(ctx, e, &done)
	}
	if err == nil {
		err = revokeAgain(ctx, e, o, &done)
	}
	if err == nil && o.Copy {
		err = becomeCopy(ctx, e, o.BucketURL, &done)
	}
	if err == nil { // in the new history, because the old one has other events at these positions
		err = eraseAgain(ctx, e, recorded, o, &done)
		at.Index, _ = e.Applied()
	}
	if err == nil && done.Paused != nil { // only here, because an erasure cancels schedules
		err = done.Paused.count(ctx, e)
	}
	if err == nil {
		var settings continuous.Settings
		settings, err = continuous.Remembered(e)
		done.BucketKeep = settings.Keep
	}
	if err == nil {
		err = verifyRestored(ctx, e, o.Progress, &done)
	}
	if err == nil {
		err = keepArchived(ctx, e, o, &done)
	}
	if err = errors.Join(err, e.Close(), fatal); err != nil {
		return done, damaged("the store", err)
	}
	if err := removeCachedPages(d); err != nil {
		return done, err
	}
	b, err := json.Marshal(at)
	if err != nil {
		return done, err
	}
	if err := d.write(restoredFile, append(b, '\n')); err != nil {
		return done, err
	}
	return done, d.sync()
}

// replay returns the groups from before o.ReplayBeyond, if that is set.
func replay(d *dataDir, o *RestoreOptions) (then *engine.Groups, _ error) {
	e, err := engine.Open(d.sub(engineDir), o.engineOptions(d))
	if err != nil {
		return nil, err
	}
	if err = o.Replay(e); err == nil && o.ReplayBeyond != nil {
		if then, err = engine.GroupsOf(e); err == nil {
			err = o.ReplayBeyond(e)
		}
	}
	if err == nil {
		_, _, err = e.Flush()
	}
	return then, cmp.Or(err, e.Close())
}

// cutBack cuts the store back to the point o.At. It returns the erasures that it had before, and whether
// the groups have kept their later progress. then may be nil.
func cutBack(ctx context.Context, fs vfs.FS, d *dataDir, then *engine.Groups, o *RestoreOptions) (recorded recordedErasures, groupsAreAhead bool, err error) {
	options := o.engineOptions(d)
	e, err := engine.Open(d.sub(engineDir), options)
	if err != nil {
		return recorded, false, err
	}
	head, _ := e.Head()
	to, _, err := resolveCut(e, o.At)
	if err == nil {
		recorded, err = readErasures(ctx, &erasure.Ledger{Engine: e})
	}
	if err == nil && o.Before != nil {
		then, err = groupsBefore(fs, d.sub(target.Before), o.Before)
	}
	if err == nil && then != nil && len(recorded.made) > 0 {
		err = e.ForgetErasedReasons(ctx, then)
	}
	hasArchive := len(e.ArchivedObjects()) > 0
	if err = errors.Join(err, e.Close()); err == nil && hasArchive { // only local layers can be cut
		err = engine.BringBack(ctx, d.sub(engineDir), options, max(to, 1))
	}
	if err != nil {
		return recorded, false, err
	}
	return recorded, then == nil && to < head, engine.Cut(d.sub(engineDir), options, to, then)
}

// groupsBefore reads the groups of the older copy, which fill writes into a directory.
func groupsBefore(fs vfs.FS, dir string, fill func(dir string) error) (*engine.Groups, error) {
	if err := fill(dir); err != nil {
		return nil, err
	}
	then, err := engine.ReadGroups(fs, dir)
	if err != nil {
		return nil, err
	}
	return then, fs.RemoveAll(dir)
}

// beginHistory gives the store a new history, with an entry as in its log.
func beginHistory(e *engine.Engine, done *Restored) (at restoredStore, err error) {
	return beginHistoryBehind(e, 0, 0, done)
}

// beginHistoryBehind does the same after an entry that is in the log but may
// not be in the store.
func beginHistoryBehind(e *engine.Engine, index, term uint64, done *Restored) (at restoredStore, err error) {
	if applied, in := e.Applied(); applied >= index {
		index, term = applied, max(in, term)
	}
	cluster, history := e.Identity()
	if index == 0 || cluster == ([16]byte{}) {
		return at, firn.Errorf(firn.ErrInvalid, "the store is empty: no cluster was initialized in it")
	}
	found := command.SetIdentity{Cluster: cluster, History: ancestry.Next(history)}
	at = restoredStore{Format: dirFormat, Index: index + 1, Term: term}
	entry := command.AppendEntry(nil, 0, command.AppendItem(nil, &found))
	if _, err := e.Apply([]engine.Entry{{Index: at.Index, Term: at.Term, Data: entry}}); err != nil {
		return at, err
	}
	done.Cluster, done.History, done.Before = found.Cluster, found.History, history
	done.Position, done.Time = e.Head()
	_, _, err = e.Flush()
	return at, err
}

func verifyRestored(ctx context.Context, e *engine.Engine, progress func(done, total uint64), done *Restored) error {
	report, err := e.Verify(ctx, progress)
	if err != nil {
		return err
	}
	done.Events, done.Streams = report.Events, report.Streams
	if len(report.Faults) > 0 {
		return firn.Errorf(firn.ErrDamaged, "verification failed: %v (and %d more)", report.Faults[0], len(report.Faults)-1)
	}
	return nil
}
