package engine

import (
	"context"
	"errors"
	"strings"

	"github.com/firndb/firn"
	"github.com/firndb/firn/engine/internal/store"
	"github.com/firndb/firn/engine/internal/verify"
	"github.com/firndb/firn/internal/scrub"
)

// ScrubPosition says how far a scrub has come. It is valid only for the files of the store that
// has reported it, and holds no names. The zero value is the beginning.
type ScrubPosition = verify.Position

// ScrubCourse says where a scrub begins, and who is told of its progress.
type ScrubCourse = verify.Course

// Scrub reads everything that the store has on disk, at the given pace and not
// from a cache, and checks it: first each block of each table, then every
// invariant, like [Engine.Verify]. It works on a copy made of hard links, in a
// directory that must not exist yet, and removes the copy at the end. Until
// then, files that the store has rewritten still take space. Damage is in the
// report, even with an error. The error only says why Scrub could not finish.
func (e *Engine) Scrub(ctx context.Context, dir string, pace scrub.Pace) (report Report, err error) {
	return NewScrubber(e, "").Continue(ctx, dir, pace, ScrubCourse{})
}

// Scrubber scrubs a store in parts, and keeps the record of how far it has come.
type Scrubber struct {
	store *store.Store
	owner string
}

// NewScrubber returns a scrubber that trusts only its owner's record. owner names a node and its disk.
func NewScrubber(e *Engine, owner string) Scrubber { return Scrubber{e.store, owner} }

// Continue is like [Engine.Scrub], but skips what an interrupted scrub has checked. If that
// includes events, it cannot compare the sums over all of them: the totals, and the postings of
// the tag index. The report's counts then cover only a part of the store.
func (s Scrubber) Continue(ctx context.Context, dir string, pace scrub.Pace, course ScrubCourse) (report Report, err error) {
	defer func() { err = errors.Join(err, s.store.FS.RemoveAll(dir)) }()
	if err := s.store.FS.RemoveAll(dir); err != nil {
		return Report{}, err
	}
	ctx, cancel := context.WithCancelCause(ctx)
	defer cancel(nil)
	if err = s.store.Checkpoint(dir); err == nil {
		report, err = verify.Files{Store: s.store.Local, Dir: dir, Pace: cancelOnError(pace, cancel)}.All(ctx, course)
	}
	if ctx.Err() != nil {
		err = context.Cause(ctx)
	} else if errors.Is(err, firn.ErrDamaged) {
		report.Faults, err = append(report.Faults, Fault{Invariant: 10, Text: err.Error()}), nil
	}
	for i := range report.Faults { // the copy's files are the store's
		report.Faults[i].Text = strings.ReplaceAll(report.Faults[i].Text, dir, s.store.DataDir)
	}
	return report, err
}

// cancelOnError lets the checks tell a read that the pace has refused from one that has failed.
func cancelOnError(pace scrub.Pace, cancel context.CancelCauseFunc) scrub.Pace {
	if pace == nil {
		return nil
	}
	return func(bytes int) error {
		err := pace(bytes)
		if err != nil {
			cancel(err)
		}
		return err
	}
}
