package apply

import (
	"errors"
	"fmt"
	"slices"

	"github.com/firndb/firn"
	"github.com/firndb/firn/engine/command"
	"github.com/firndb/firn/engine/internal/keys"
	"github.com/firndb/firn/engine/internal/pebbledb"
	"github.com/firndb/firn/engine/internal/snapshots"
	"github.com/firndb/firn/internal/testing/planted"
)

// Entry is one entry of the Raft log.
type Entry struct {
	Index, Term uint64
	Data        []byte // made by command.AppendEntry; not kept
}

// Apply applies entries in the order of the log and returns the results of each entry's items.
func (a *Applier) Apply(entries []Entry) ([][]command.Result, error) {
	if err := a.store.Enter(); err != nil {
		return nil, err
	}
	defer a.store.Leave()
	if a.broken != nil {
		return nil, a.broken
	}
	parsed, err := parseEntries(a.progress.Index, a.store.Knows, entries)
	if err != nil {
		return nil, err // nothing was changed, so reads still work
	}
	results := make([][]command.Result, len(entries))
	if err := a.apply(entries, parsed, results); err != nil {
		a.broken = fmt.Errorf("engine: applying entries %d to %d: %w", entries[0].Index, entries[len(entries)-1].Index, pebbledb.WrapDamage(err))
		a.store.Failure.Set(a.broken)
		return nil, a.broken
	}
	a.publish()
	return results, nil
}

// parseEntries parses all entries above the applied index before any of them is
// applied. So an entry that cannot be read stops the node before it changes
// anything.
func parseEntries(applied, knows uint64, entries []Entry) ([]command.Entry, error) {
	parsed := make([]command.Entry, len(entries))
	for i := range entries {
		x := &entries[i]
		if x.Index <= applied {
			if i > 0 && entries[i-1].Index >= x.Index {
				return nil, firn.Errorf(firn.ErrInternal, "the entry of index %d comes after that of index %d; entries must come in the order of the log", x.Index, entries[i-1].Index)
			}
			continue
		}
		applied = x.Index
		var err error
		if parsed[i], err = command.ParseEntry(x.Data); err != nil {
			if errors.Is(err, command.ErrUnknownKind) {
				return nil, fmt.Errorf("engine: the entry of index %d needs a later release of Firn than this one; start the node with that release: %w", x.Index, err)
			}
			return nil, fmt.Errorf("engine: the entry of index %d is corrupt: %w", x.Index, err)
		}
		for _, item := range parsed[i].Items {
			if v, ok := item.(*command.Version); ok && v.To > knows {
				return nil, fmt.Errorf("engine: the entry of index %d moves the cluster to version %d, this release supports %d; start the node with a later release: %w",
					x.Index, v.To, knows, command.ErrUnknownKind)
			}
		}
	}
	return parsed, nil
}

func (a *Applier) apply(entries []Entry, parsed []command.Entry, results [][]command.Result) error {
	for len(entries) > 0 {
		n := 1
		for alone := needsOwnBatch(&parsed[0]); !alone && n < len(entries) && !needsOwnBatch(&parsed[n]); {
			n++
		}
		apply := a.applyBatch
		if erasesEvents(&parsed[0]) {
			apply = a.applyErasure
		}
		if err := apply(entries[:n], parsed, results); err != nil {
			return err
		}
		entries, parsed, results = entries[n:], parsed[n:], results[n:]
	}
	return nil
}

func needsOwnBatch(x *command.Entry) bool { return hasScavenge(x) || erasesEvents(x) }

// applyBatch applies entries in one batch.
func (a *Applier) applyBatch(entries []Entry, parsed []command.Entry, results [][]command.Result) error {
	before, sealed := a.progress.Index, len(a.pending)
	a.states.trim()
	clear(a.ended)
	a.batch, a.unsaved = a.store.DB.NewBatch(), a.store.Writer.Unsaved()
	a.snapshots = snapshots.Writer{DB: a.store.ApplyDB(), Batch: a.batch, Progress: &a.progress}
	defer a.release()
	for i := range entries {
		if entries[i].Index <= a.progress.Index {
			continue
		}
		var err error
		if results[i], err = a.entry(&entries[i], &parsed[i]); err != nil {
			return err
		}
	}
	if a.progress.Index == before {
		return nil
	}
	a.value = a.progress.Append(a.value[:0])
	if err := a.set(keys.Meta(keys.MetaApplied), a.value); err != nil {
		return err
	}
	if err := a.store.Writer.WaitForRoom(a.batch); err != nil {
		return err
	}
	return a.store.Writer.Commit(a.pending[sealed:], a.tail.Snapshot(), func() error {
		return a.batch.Commit()
	})
}

// entry applies the items of one entry in order. Each item is evaluated on the
// state that the items before it have left.
func (a *Applier) entry(x *Entry, parsed *command.Entry) ([]command.Result, error) {
	a.preparer.Begin(parsed.Items)
	defer a.preparer.End()
	clear(a.tickets)
	a.beginChain(x)
	if !a.stored {
		a.value = a.settings.Append(a.value[:0])
		if err := a.set(keys.Meta(keys.MetaSettings), a.value); err != nil {
			return nil, err
		}
		a.stored = true
	}
	// The leader's clock proposes the time, but time never goes back, so that each
	// moment belongs to one position.
	micros := max(parsed.Micros, a.progress.Time)
	if planted.Is(planted.TimeGoesBack) { // a leader's clock may be slower than that of the previous leader
		micros = parsed.Micros
	}
	a.proposed, a.index, a.term = parsed.Micros, x.Index, x.Term
	if err := a.recordTermEnd(); err != nil {
		return nil, err
	}
	results := make([]command.Result, len(parsed.Items))
	for i, item := range parsed.Items {
		var err error
		if results[i], err = a.resultOf(micros, item); err != nil {
			return nil, err
		}
		if err := a.reviewRevealed(micros); err != nil {
			return nil, err
		}
		a.step()
		if err := a.sealIfFull(); err != nil {
			return nil, err
		}
	}
	return results, a.extendChain(x)
}

// resultOf is item with the refusal in the result. Its error is fatal.
func (a *Applier) resultOf(micros int64, item command.Item) (command.Result, error) {
	result, err := a.item(micros, item)
	if err == nil {
		return result, nil
	}
	if refused, ok := errors.AsType[*firn.Error](err); ok && !command.IsFatal(refused) {
		return command.Result{Err: refused}, nil
	}
	return command.Result{}, err
}

// item applies one item. A *firn.Error is the result of this item, which then
// has changed nothing. Errors that mean corruption, and all other errors, are
// fatal.
func (a *Applier) item(micros int64, item command.Item) (command.Result, error) {
	switch item := item.(type) {
	case *command.Append:
		return a.append(micros, nil, item)
	case *command.AppendAt:
		return a.append(micros, slices.Repeat([]int64{item.Micros}, len(item.Writes)), &item.Append)
	case *command.AppendHistory:
		if err := a.needVersion3("an append with several times"); err != nil {
			return command.Result{}, err
		}
		return a.append(micros, item.Micros, &item.Append)
	case *command.Archive, *command.ReleaseArchive, *command.ForgetObjects:
		return command.Result{}, a.applyArchive(item)
	case *command.Searched:
		return a.searched(micros, item)
	case *command.Checked:
		return a.checked(micros, item)
	case *command.Change:
		return a.change(micros, item)
	case *command.ChangeAll:
		return a.changeAll(micros, item)
	case *command.Copy:
		return a.copyParts(micros, item)
	case *command.Define:
		return a.define(micros, item)
	case *command.DefineAll:
		return a.defineAll(micros, item)
	case *command.Erase:
		return a.erase(micros, item)
	case *command.Fire, *command.PauseSchedules, *command.ReviewSchedules:
		return a.applySchedules(micros, nil, nil, item)
	case *command.Settle:
		return command.Result{}, a.groups.Settle(a.batch, item, a.progress.Head, micros, a.version)
	case *command.SetBucketRecord:
		return command.Result{}, a.setBucketRecord(item)
	case *command.SetIdentity:
		return command.Result{Appended: firn.Appended{Position: a.progress.Head}}, a.setIdentity(item)
	case *command.Version:
		if item.To < a.version {
			return command.Result{}, firn.Errorf(firn.ErrInvalid, "the cluster is at version %d and cannot be downgraded to %d", a.version, item.To)
		}
		if a.version < command.VersionHolds && item.To >= command.VersionHolds {
			if err := a.beginHolds(micros); err != nil {
				return command.Result{}, err
			}
		}
		a.revealed = a.version < command.VersionDeadlines // earlier settings have noted no match
		a.version = item.To
		a.value = keys.AppendNumber(a.value[:0], a.version)
		return command.Result{Appended: firn.Appended{Position: a.progress.Head}}, a.set(keys.Meta(keys.MetaVersion), a.value)
	case *command.RemoveSnapshots:
		return command.Result{}, a.snapshots.Remove(item)
	case *command.Snapshot:
		return a.snapshot(item)
	case *command.Scavenge:
		return a.scavenge(micros, 0, item, nil)
	case *command.ScavengeAt:
		a.salted = a.salted || !item.Salt.IsZero()
		result, err := a.scavenge(micros, item.Micros, &item.Scavenge, item.Kept)
		if err == nil && !item.Salt.IsZero() {
			err = a.outdateFindings(true)
		}
		return result, err
	}
	return command.Result{}, fmt.Errorf("an item of type %T: %w", item, command.ErrUnknownKind)
}
