package server

import (
	"context"
	"fmt"
	"slices"
	"time"

	"github.com/firndb/firn"
	"github.com/firndb/firn/backup"
	"github.com/firndb/firn/engine"
	"github.com/firndb/firn/engine/command"
	"github.com/firndb/firn/engine/record"
	"github.com/firndb/firn/server/internal/erasure"
)

// CheckErasure returns an ErrInvalid if [Restore] cannot make an erasure again.
func CheckErasure(e *firn.Erasure) error { return erasure.CheckRecord(e) }

// ErasurePrefix returns the prefix within which [Restore] makes an erasure again. Unlike the field
// Prefix, it is also right for a record that an earlier release has copied.
func ErasurePrefix(e *firn.Erasure) string { return erasure.PrefixOf(e) }

// RestoredErasures says what a restore has done about the erasures that the store lacked.
type RestoredErasures struct {
	Made    []firn.Erasure // as the restored store records them, with the numbers of what has changed
	Skipped []firn.Erasure // by this restore, or by an earlier one of the same store

	// Unlisted are recorded in the store, but not in RestoreOptions.Erasures.
	Unlisted []firn.Erasure
}

// recordedErasures is what a store's ledger has.
type recordedErasures struct{ made, skipped []firn.Erasure }

func readErasures(ctx context.Context, l *erasure.Ledger) (r recordedErasures, err error) {
	if r.made, err = l.All(ctx, nil); err != nil {
		return r, err
	}
	r.skipped, err = l.Skipped(ctx)
	return r, err
}

func erasureKeys(lists ...[]firn.Erasure) map[backup.ErasureKey]bool {
	keys := map[backup.ErasureKey]bool{}
	for _, e := range slices.Concat(lists...) {
		keys[backup.KeyOf(&e)] = true
	}
	return keys
}

func erasuresExcept(all, these []firn.Erasure) []firn.Erasure {
	keys := erasureKeys(these)
	return slices.DeleteFunc(slices.Clone(all), func(e firn.Erasure) bool { return keys[backup.KeyOf(&e)] })
}

// missingErasures returns the erasures that a store lacks, the oldest first: those to make, and those
// to leave out. uncut is its ledger from before it was cut back.
func missingErasures(stored, uncut recordedErasures, o *RestoreOptions) (toMake, toSkip []firn.Erasure, _ error) {
	inFiles := erasureKeys(stored.made, uncut.made)
	for _, e := range o.SkipErasures {
		if inFiles[backup.KeyOf(&e)] {
			return nil, nil, firn.Errorf(firn.ErrInvalid, "the erasure %v of the %s cannot be left out, because the backup was taken after it; choose an earlier one with --backup", e.ID, e.Target())
		}
	}
	all := slices.Concat(uncut.made, o.Erasures, o.SkipErasures)
	slices.SortStableFunc(all, func(a, b firn.Erasure) int { return a.Requested.Compare(b.Requested) })
	seen, skipped := erasureKeys(stored.made), erasureKeys(stored.skipped, uncut.skipped, o.SkipErasures)
	for _, e := range all {
		key := backup.KeyOf(&e)
		switch {
		case seen[key]:
		case skipped[key] && !inFiles[key]:
			toSkip = append(toSkip, e)
		default:
			toMake = append(toMake, e)
		}
		seen[key] = true
	}
	return toMake, toSkip, checkNotContradicted(toMake, slices.Concat(stored.made, uncut.made), o.UncheckedErasures)
}

// checkNotContradicted fails if an erasure without a checksum would erase somebody else than the
// store has recorded under its id.
func checkNotContradicted(toMake, recorded, unchecked []firn.Erasure) error {
	keys, isUnchecked := backup.KeysOf(recorded), erasureKeys(unchecked)
	for _, e := range toMake {
		if isUnchecked[backup.KeyOf(&e)] && keys.Contradict(e) {
			known := recorded[slices.IndexFunc(recorded, func(r firn.Erasure) bool { return r.ID == e.ID })]
			return firn.Errorf(firn.ErrDamaged, "the backups' record of the erasure %v has no checksum and may be corrupt: it erases the %s, but the store has erased the %s under that id. "+
				"To restore without that record, add --skip-erasure %[1]v; if it is right, pass it with --erasures", e.ID, e.Target(), known.Target())
		}
	}
	return nil
}

// checkRecorded fails if a restore would need an erasure that is lost.
func checkRecorded(lost []firn.ID, recorded []firn.Erasure) error {
	isRecorded := make(map[firn.ID]bool, len(recorded))
	for i := range recorded {
		isRecorded[recorded[i].ID] = true
	}
	for _, id := range lost {
		if !isRecorded[id] {
			return firn.Errorf(firn.ErrDamaged, "the backups have lost the erasure %v, so the store would serve what it erased. "+
				"Run firn restore --erasures FILE, from firn erase list -o json on the cluster or on a restore of its newest state, or add --skip-erasure %[1]v", id)
		}
	}
	return nil
}

// eraseAgain makes the erasures that a restored store has not recorded, and cleans its files of all
// erasures. A store without any stays as it is.
func eraseAgain(ctx context.Context, e *engine.Engine, uncut recordedErasures, o *RestoreOptions, done *Restored) error {
	x := erasure.New(e, func(ctx context.Context, item command.Item) error { return applyWithoutLog(ctx, e, item) }, time.Now)
	stored, err := readErasures(ctx, x.Ledger)
	if err != nil {
		return err
	}
	if err := checkRecorded(o.LostErasures, slices.Concat(stored.made, uncut.made)); err != nil {
		return err
	}
	toMake, toSkip, err := missingErasures(stored, uncut, o)
	if err != nil || len(stored.made)+len(toMake)+len(toSkip) == 0 {
		return err
	}
	if o.BeforeErasing != nil {
		o.BeforeErasing(toMake)
	}
	if err := raiseVersion(ctx, e); err != nil {
		return err
	}
	if _, err := e.IndexTags(ctx); err != nil { // or each erasure would read the layers of the replayed log
		return err
	}
	if err := x.Finish(ctx); err != nil {
		return err
	}
	if err := recordSkipped(ctx, x, toSkip, erasureKeys(stored.skipped)); err != nil {
		return err
	}
	done.Erasures = &RestoredErasures{Skipped: toSkip, Unlisted: erasuresExcept(stored.made, o.Erasures)}
	for _, one := range toMake {
		if err := eraseUnlessRecorded(ctx, x, one); err != nil {
			return fmt.Errorf("erasing the %s again: %w", one.Target(), err)
		}
	}
	if done.Erasures.Made, err = x.After(ctx, len(stored.made)); err != nil {
		return err
	}
	done.ErasedAgain = uint64(len(done.Erasures.Made))
	if err := x.BeginPurge(ctx); err != nil {
		return err
	}
	return purgeRestored(ctx, e)
}

func recordSkipped(ctx context.Context, x *erasure.Eraser, skipped []firn.Erasure, recorded map[backup.ErasureKey]bool) error {
	for _, e := range skipped {
		if recorded[backup.KeyOf(&e)] {
			continue
		}
		if err := x.Skip(ctx, e); err != nil {
			return err
		}
	}
	return nil
}

func eraseUnlessRecorded(ctx context.Context, x *erasure.Eraser, e firn.Erasure) error {
	for {
		known, err := x.Find(ctx, e.ID, nil)
		switch {
		case err != nil:
			return err
		case known.ID.IsZero():
			_, err := x.Again(ctx, e)
			return err
		case backup.KeyOf(&known) == backup.KeyOf(&e):
			return nil
		}
		e.ID = firn.DeriveID(e.ID, 1) // callers choose ids, so two histories may have used one for different people
	}
}

// raiseVersion precedes what a restore adds to a store, so that this has one form.
func raiseVersion(ctx context.Context, e *engine.Engine) error {
	if e.ClusterVersion() >= command.VersionMin {
		return nil
	}
	return applyWithoutLog(ctx, e, &command.Version{To: command.VersionMin})
}

// purgeRestored cleans the files. Events that a scavenge has made gone are not erased, so these
// must be swept.
func purgeRestored(ctx context.Context, e *engine.Engine) error {
	for e.ReviewingSchedules() { // a sweep waits for that
		if err := applyWithoutLog(ctx, e, &command.ReviewSchedules{}); err != nil {
			return err
		}
	}
	if _, err := e.Sweep(ctx, func(context.Context, engine.Swept, uint64) error { return nil }); err != nil {
		return err
	}
	return e.Purge(ctx) // which also flushes
}

// applyWithoutLog applies an item as the store's next entry.
func applyWithoutLog(ctx context.Context, e *engine.Engine, item command.Item) error {
	if err := ctx.Err(); err != nil {
		return err
	}
	index, term := e.Applied()
	entry := command.AppendEntry(nil, record.Micros(time.Now()), command.AppendItem(nil, item))
	results, err := e.Apply([]engine.Entry{{Index: index + 1, Term: term, Data: entry}})
	if err == nil && results[0][0].Err != nil {
		return results[0][0].Err
	}
	return err
}
