package engine

import (
	"errors"

	"github.com/firndb/firn"
	"github.com/firndb/firn/engine/command"
	"github.com/firndb/firn/engine/internal/groups"
	"github.com/firndb/firn/engine/internal/lookup"
	"github.com/firndb/firn/engine/internal/pebbledb"
)

// GroupReader reads a group's progress and asides as of one step.
type GroupReader struct {
	group  string
	db     pebbledb.Reader
	lookup *lookup.Reader
}

// ReadGroup calls use with a reader. use must be quick, and must not call the engine.
func (e *Engine) ReadGroup(group string, use func(*GroupReader) error) error {
	return e.store.WithNewest(func(l *lookup.Reader) error {
		if _, err := l.Iterator(); err != nil { // see hideReasons
			return err
		}
		snapshot := e.store.DB.NewSnapshot()
		err := use(&GroupReader{group, snapshot, l})
		return errors.Join(err, snapshot.Close())
	})
}

// Progress returns the group's progress, or ErrNotFound.
func (r *GroupReader) Progress() (*GroupProgress, error) { return groups.ReadProgress(r.db, r.group) }

// Holder returns the aside that holds a stream, or nil.
func (r *GroupReader) Holder(stream string) (*command.Aside, error) {
	return r.shown(groups.HeldBy(r.db, r.group, stream))
}

// Find returns the stored aside with the state, position, stream and Queued of another, or nil.
func (r *GroupReader) Find(like command.Aside) (*command.Aside, error) {
	return r.shown(groups.Find(r.db, r.group, &like))
}

// Queue returns the first queued asides of a stream from a position on, in order.
func (r *GroupReader) Queue(stream string, from firn.Position, limit int) ([]command.Aside, error) {
	page, err := groups.Queue(r.db, r.group, stream, from, limit)
	return page.Asides, err
}

// Asides is like [Engine.Asides].
func (r *GroupReader) Asides(group string, state command.AsideState, from []byte, limit int) (AsidePage, error) {
	page, err := groups.Asides(r.db, group, state, from, limit)
	if err != nil {
		return page, err
	}
	return page, hideReasons(r.lookup, page.Asides)
}

func (r *GroupReader) shown(a command.Aside, found bool, err error) (*command.Aside, error) {
	if !found || err != nil {
		return nil, err
	}
	one := []command.Aside{a}
	return &one[0], hideReasons(r.lookup, one)
}
