package engine

import (
	"context"
	"errors"
	"time"

	"github.com/cockroachdb/pebble/v2/vfs"

	"github.com/firndb/firn"
	"github.com/firndb/firn/engine/internal/groups"
	"github.com/firndb/firn/engine/internal/lookup"
	"github.com/firndb/firn/engine/internal/pebbledb"
	"github.com/firndb/firn/engine/internal/rewrite"
	"github.com/firndb/firn/engine/record"
)

// Cut takes the store in a directory back to the time when a position was its
// head. It removes all later events and every key that was written because of
// them. The result is, byte for byte, what the store would hold if its log had
// ended there. Cut is for a copy of a store that no replica uses. Some things
// do not follow from events:
//
//   - The applied index stays, and the hash chain gets a new value, because it
//     is not known which entries the log had up to the position.
//   - Consumer groups get the progress that saved contains, see [Groups].
//   - Events that a later scavenge has removed from this copy do not come back.
//     If they would be visible at the position, Cut refuses it.
//   - Events that were erased after the position stay erased.
//   - Snapshots of revisions that still exist stay, unless they may be
//     incomplete. Snapshots that were removed since, alone or with their
//     stream, do not come back.
//
// An interrupted Cut leaves an unusable store, which the caller must delete.
// Errors: ErrInvalid for a position that is not the end of an append, is after
// the head, needs [BringBack] first, or would need events that were scavenged and removed.
func Cut(dir string, o Options, to firn.Position, saved *Groups) error {
	return rewriteCopy(dir, o, func(rw *rewrite.Rewriter) error { return rw.Cut(to, saved) })
}

// CheckCut returns the time of the event at a position, or the reason why [Cut] would refuse that
// position. It changes nothing. Only Cut notices an archived object that is ahead of this node's sweep.
func (e *Engine) CheckCut(to firn.Position) (last time.Time, err error) {
	err = e.store.WithNewest(func(l *lookup.Reader) error {
		micros, err := e.rewriter.CheckCut(l, to)
		last = record.Time(micros)
		return err
	})
	return last, err
}

// BringBack makes the archived layers of the store in a directory local again, as far as a [Cut]
// at a position needs them: those within the window of repetitions before it, and all later ones.
// They are no longer archived then, and their objects are not retired. So it is for a copy of a
// store that no replica uses. After an error the caller must delete the store.
func BringBack(ctx context.Context, dir string, o Options, from firn.Position) error {
	return rewriteCopy(dir, o, func(rw *rewrite.Rewriter) error { return rw.BringBack(ctx, from) })
}

func rewriteCopy(dir string, o Options, change func(*rewrite.Rewriter) error) error {
	e, err := Open(dir, o)
	if err != nil {
		return err
	}
	if err := change(e.rewriter); err != nil {
		_ = e.Close() // the caller deletes the store
		return pebbledb.WrapDamage(err)
	}
	return e.Close()
}

// Groups is the progress of all consumer groups of a store at one time. [Cut]
// needs it from a copy that is older than the position, because no key records
// what the progress was in between. A group continues from its progress in the
// older copy, and events that it settled later are delivered again. A group
// that was created later starts at its beginning. So no group skips an event
// that it has not settled.
//
// Without Groups (nil), a group keeps its progress in the store that is cut,
// limited to the position. That progress may include events that were settled
// only after the position.
type Groups = groups.Saved

// ReadGroups reads the groups from the files of a checkpoint, without changing
// the files.
func ReadGroups(fs vfs.FS, dir string) (*Groups, error) {
	db, err := pebbledb.OpenCopy(fs, dir)
	if err != nil {
		return nil, pebbledb.WrapDamage(err)
	}
	g, err := groups.Save(db)
	if closing := db.Close(); err == nil {
		err = closing
	}
	return g, pebbledb.WrapDamage(err)
}

// GroupsOf reads the groups of an open store, while nothing is applied to it.
func GroupsOf(e *Engine) (*Groups, error) {
	g, err := groups.Save(e.store.DB)
	return g, pebbledb.WrapDamage(err)
}

// ForgetErasedReasons takes from the groups of an older copy what consumers said about events that
// this store has erased or removed since. [Cut] would bring that back, and no purge would find it.
func (e *Engine) ForgetErasedReasons(ctx context.Context, g *Groups) error {
	var decoder record.Decoder
	return g.ForgetReasons(func(p firn.Position) (bool, error) {
		stored, err := e.RecordAt(ctx, p)
		if errors.Is(err, firn.ErrNotFound) {
			return true, nil
		} else if err != nil {
			return false, err
		}
		event, err := decoder.Stored(&stored)
		return event.Erased, err
	})
}
