package engine

import (
	"context"
	"time"

	"github.com/firndb/firn"
	"github.com/firndb/firn/engine/command"
	"github.com/firndb/firn/engine/internal/groups"
	"github.com/firndb/firn/engine/internal/lookup"
	"github.com/firndb/firn/engine/record"
)

// Limits for a Settle command.
const (
	GroupsMax      = groups.Max       // groups that exist at the same time
	GroupOpenMax   = groups.OpenMax   // events that one group has neither settled nor set aside
	GroupAsidesMax = groups.AsidesMax // removed by one step, and added by one step
	GroupReasonMax = groups.ReasonMax // bytes
)

// GroupProgress says which events a group has settled.
type GroupProgress = groups.Progress

// AsidePage is one page of a group's asides.
type AsidePage = groups.Page

// GroupProgress returns the progress of a group.
func (e *Engine) GroupProgress(name string) (GroupProgress, bool) {
	all := e.published.Load().Groups
	if i, found := all.Find(name); found {
		return *all[i], true
	}
	return GroupProgress{}, false
}

// HeldBy returns the aside that holds a stream, if there is one.
func (e *Engine) HeldBy(group, stream string) (holder command.Aside, found bool, err error) {
	page, err := e.readAsides(func() (page AsidePage, err error) {
		if holder, found, err = groups.HeldBy(e.db, group, stream); found {
			page.Asides = []command.Aside{holder}
		}
		return page, err
	})
	if err != nil || !found {
		return command.Aside{}, false, err
	}
	return page.Asides[0], true, nil
}

// Asides returns at most limit of a group's asides in a state, in order of
// position. from is nil, or the Next of an earlier page.
func (e *Engine) Asides(group string, state command.AsideState, from []byte, limit int) (page AsidePage, err error) {
	return e.readAsides(func() (AsidePage, error) { return groups.Asides(e.db, group, state, from, limit) })
}

// AsidesFrom returns the start of the page that begins at a position.
func AsidesFrom(group string, state command.AsideState, p firn.Position) []byte {
	return groups.AsidesFrom(group, state, p)
}

// AsidesDue returns at most limit of a group's asides that are due at a moment,
// in order of their time.
func (e *Engine) AsidesDue(group string, at time.Time, from []byte, limit int) (page AsidePage, err error) {
	return e.readAsides(func() (AsidePage, error) { return groups.AsidesDue(e.db, group, at, from, limit) })
}

func (e *Engine) readAsides(read func() (AsidePage, error)) (page AsidePage, err error) {
	err = e.withNewest(func(l *lookup.Reader) (err error) {
		if _, err := l.Iterator(); err != nil {
			return err
		}
		if page, err = read(); err != nil {
			return err
		}
		return hideReasons(l, page.Asides)
	})
	return page, err
}

// NextDue returns when the next aside after a moment is due. ok is false if
// there is none.
func (e *Engine) NextDue(group string, after time.Time) (due time.Time, ok bool, err error) {
	if err := e.enter(); err != nil {
		return due, false, err
	}
	defer e.leave()
	return groups.NextDue(e.db, group, after)
}

// RecordAt returns the record at a position, even if readers can no longer see
// it. The caller may keep the bytes. ErrNotFound: the event was removed.
func (e *Engine) RecordAt(p firn.Position) (record.Stored, error) {
	return e.RecordAtContext(context.Background(), p)
}

// RecordAtContext is [Engine.RecordAt], which waits for the archive only as long as ctx lasts.
func (e *Engine) RecordAtContext(ctx context.Context, p firn.Position) (record.Stored, error) {
	var stored record.Stored
	err := e.withReader(ctx, e.published.Load(), func(l *lookup.Reader) (err error) {
		l.LastChunk = &e.lastChunk
		stored, err = e.recordAt(ctx, l, p)
		return err
	})
	return stored, err
}

func (e *Engine) recordAt(ctx context.Context, l *lookup.Reader, p firn.Position) (record.Stored, error) {
	if p == 0 || p > l.State.Progress.Head {
		return record.Stored{}, firn.Errorf(firn.ErrNotFound, "there is no event at position %d; the head is %d", p, l.State.Progress.Head)
	}
	found, err := l.At(p)
	if err != nil {
		return record.Stored{}, err
	}
	if found.Stored == nil {
		return record.Stored{}, firn.Errorf(firn.ErrNotFound, "the event at position %d, of stream %q, was hidden and has been scavenged", p, found.Stream)
	}
	stored, err := e.currentRecord(ctx, found.Stream, p, found.Stored)
	return record.Stored{Stream: found.Stream, Position: p, Bytes: stored}, err
}

// TimeAt returns the time of the event at a position, even if the event was
// removed.
func (e *Engine) TimeAt(p firn.Position) (time.Time, error) {
	var micros int64
	err := e.withNewest(func(l *lookup.Reader) (err error) {
		micros, err = l.TimeAt(p)
		return err
	})
	return record.Time(micros), err
}

// forgetReasons removes the reasons that consumers gave for failures with events that are gone
// or erased.
func (e *Engine) forgetReasons(ctx context.Context) error {
	for _, g := range e.published.Load().Groups {
		var from []byte
		for more := true; more; more = from != nil {
			if err := e.interrupted(ctx); err != nil {
				return err
			}
			err := e.withNewest(func(l *lookup.Reader) (err error) {
				from, err = e.forgetSomeReasons(l, g.Name, from)
				return err
			})
			if err != nil {
				return err
			}
		}
	}
	return nil
}

func (e *Engine) forgetSomeReasons(l *lookup.Reader, group string, from []byte) (next []byte, err error) {
	lost := func(a *command.Aside) (bool, error) {
		if pending, err := isPending(l, a.Position); pending || err != nil {
			return pending, err
		}
		gone, err := l.FirstKept(string(a.Stream))
		return a.Revision < gone, err
	}
	eraser := groups.Eraser{DB: e.db, Lost: lost, Exclusively: e.writer.Exclusively}
	return eraser.Step(group, from)
}
