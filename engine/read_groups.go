package engine

import (
	"time"

	"github.com/firndb/firn"
	"github.com/firndb/firn/engine/command"
	"github.com/firndb/firn/engine/internal/erased"
	"github.com/firndb/firn/engine/internal/groups"
	"github.com/firndb/firn/engine/internal/lookup"
)

// Limits for a Settle command.
const (
	GroupsMax      = groups.Max       // groups that exist at the same time
	GroupOpenMax   = groups.OpenMax   // events that one group has neither settled nor set aside
	GroupReasonMax = groups.ReasonMax // bytes
)

// GroupProgress says which events a group has settled.
type GroupProgress = groups.Progress

// AsidePage is one page of a group's asides.
type AsidePage = groups.Page

// GroupProgress returns the progress of a group.
func (e *Engine) GroupProgress(name string) (GroupProgress, bool) {
	all := e.store.State().Groups
	if i, found := all.Find(name); found {
		return *all[i], true
	}
	return GroupProgress{}, false
}

// HeldBy returns the aside that holds a stream, if there is one.
func (e *Engine) HeldBy(group, stream string) (holder command.Aside, found bool, err error) {
	page, err := e.readAsides(func() (page AsidePage, err error) {
		if holder, found, err = groups.HeldBy(e.store.DB, group, stream); found {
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
	return e.readAsides(func() (AsidePage, error) { return groups.Asides(e.store.DB, group, state, from, limit) })
}

// AsidesFrom returns the start of the page that begins at a position.
func AsidesFrom(group string, state command.AsideState, p firn.Position) []byte {
	return groups.AsidesFrom(group, state, p)
}

// AsidesDue returns at most limit of a group's asides that are due at a moment,
// in order of their time.
func (e *Engine) AsidesDue(group string, at time.Time, from []byte, limit int) (page AsidePage, err error) {
	return e.readAsides(func() (AsidePage, error) { return groups.AsidesDue(e.store.DB, group, at, from, limit) })
}

func (e *Engine) readAsides(read func() (AsidePage, error)) (page AsidePage, err error) {
	err = e.store.WithNewest(func(l *lookup.Reader) (err error) {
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
	if err := e.store.Enter(); err != nil {
		return due, false, err
	}
	defer e.store.Leave()
	return groups.NextDue(e.store.DB, group, after)
}

// hideReasons takes from a page the reasons that consumers gave for erased events, until a purge
// has removed them. The reader's iterator must be older than the page.
func hideReasons(l *lookup.Reader, asides []command.Aside) error {
	for i := range asides {
		pending, err := erased.IsPending(l, asides[i].Position)
		if err != nil {
			return err
		}
		if pending {
			asides[i].Reason = nil
		}
	}
	return nil
}
