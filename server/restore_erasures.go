package server

import (
	"context"
	"fmt"
	"slices"
	"time"

	"github.com/firndb/firn"
	"github.com/firndb/firn/engine"
	"github.com/firndb/firn/engine/command"
	"github.com/firndb/firn/engine/record"
	"github.com/firndb/firn/server/internal/erasure"
)

// CheckErasure returns an ErrInvalid if [Restore] cannot make an erasure again.
func CheckErasure(e *firn.Erasure) error {
	if err := (&firn.EraseRequest{Stream: e.Stream, Subject: e.Subject, Prefix: e.Prefix}).Check(); err != nil {
		return err
	}
	switch {
	case e.ID.IsZero():
		return firn.Errorf(firn.ErrInvalid, "the erasure of %q has no id", e.Stream+e.Subject)
	case e.Subject == "":
		return nil
	case len(e.Rules) == 0:
		return firn.Errorf(firn.ErrInvalid, "the erasure of %q has no rules, which say what fields to replace", e.Subject)
	}
	if _, err := erasure.ParseRules(e); err != nil {
		return firn.Errorf(firn.ErrInvalid, "the rules of the erasure of %q cannot be used: %v", e.Subject, err)
	}
	return nil
}

// ErasurePrefix returns the prefix within which [Restore] makes an erasure again. Unlike the field
// Prefix, it is also right for a record that an earlier release has copied.
func ErasurePrefix(e *firn.Erasure) string { return erasure.PrefixOf(e) }

// eraseAgain makes the erasures that a restored store has not recorded, and cleans its files of all
// erasures. A store without any stays as it is.
func eraseAgain(ctx context.Context, e *engine.Engine, erasures []firn.Erasure, done *Restored) error {
	apply := func(ctx context.Context, item command.Item) error { return applyWithoutLog(ctx, e, item) }
	x := erasure.New(e, apply, time.Now)
	if recorded, err := x.All(ctx, nil); err != nil || len(recorded)+len(erasures) == 0 {
		return err
	}
	if version := versionFor(erasures); e.ClusterVersion() < version {
		if err := apply(ctx, &command.Version{To: version}); err != nil {
			return err
		}
	}
	if _, err := e.IndexTags(ctx); err != nil { // or each erasure would read the layers of the replayed log
		return err
	}
	if err := x.Finish(ctx); err != nil {
		return err
	}
	slices.SortStableFunc(erasures, func(a, b firn.Erasure) int { return a.Requested.Compare(b.Requested) })
	for _, one := range erasures {
		made, err := eraseUnlessRecorded(ctx, x, one)
		if err != nil {
			return fmt.Errorf("erasing %q again: %w", one.Stream+one.Subject, err)
		}
		if made {
			done.ErasedAgain++
		}
	}
	if err := x.BeginPurge(ctx); err != nil {
		return err
	}
	return purgeRestored(ctx, e)
}

// versionFor returns the cluster version that a store needs to record some erasures.
func versionFor(erasures []firn.Erasure) uint64 {
	if slices.ContainsFunc(erasures, func(e firn.Erasure) bool { return ErasurePrefix(&e) != "" }) {
		return command.Version5
	}
	return command.VersionErasure
}

func eraseUnlessRecorded(ctx context.Context, x *erasure.Eraser, e firn.Erasure) (made bool, err error) {
	for {
		known, err := x.Find(ctx, e.ID, nil)
		switch {
		case err != nil:
			return false, err
		case known.ID.IsZero():
			return x.Again(ctx, e)
		case known.Stream == e.Stream && known.Subject == e.Subject && known.Prefix == ErasurePrefix(&e):
			return false, nil
		}
		e.ID = firn.DeriveID(e.ID, 1) // callers choose ids, so two histories may have used one for different people
	}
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
