package backup

import (
	"slices"
	"time"

	"github.com/firndb/firn"
)

// Chosen are the backups that a store as of a point in time is made from.
type Chosen struct {
	Cut    *Manifest // the backup to cut back to the point: the oldest one that has everything up to it
	Before *Manifest // the newest backup without events after the point; nil: there is none
}

// Choose returns the backups from which a store can be restored as of a
// position or a moment. It uses the backups that share their history with the
// backup called name, or for "" with the newest one. If a name is given, that
// backup is the one to cut. If history is given, only the history whose id
// begins with it is considered.
//
// Errors: ErrNotFound if the point is after all backups, ErrInvalid for a point
// of another kind.
func (p *Place) Choose(history string, at firn.Point, name string) (Chosen, error) {
	if at.Kind() != firn.PointPosition && at.Kind() != firn.PointMoment {
		return Chosen{}, firn.Errorf(firn.ErrInvalid, "cannot restore as of %v; use a position or a time", at)
	}
	named, err := p.FindIn(history, name)
	if err != nil {
		return Chosen{}, err
	}
	list, err := p.List()
	if err != nil {
		return Chosen{}, err
	}
	list = slices.DeleteFunc(list, func(b Listed) bool { return b.Err != nil || b.History != named.History })
	newest, reached := firn.Position(0), false
	for i := range list {
		newest = max(newest, list[i].Position)
		reached = reached || list[i].reaches(at)
	}
	holds := func(m *Manifest) bool { return m.goesBeyond(at) || reached && m.Position == newest }
	var c Chosen
	for i := range list {
		m := &list[i].Manifest
		if holds(m) && (c.Cut == nil || m.Position < c.Cut.Position) {
			c.Cut = m
		}
		if m.endsWithin(at) && (c.Before == nil || m.Position >= c.Before.Position) {
			c.Before = m
		}
	}
	if name != "" {
		c.Cut = nil
		if holds(named) {
			c.Cut = named
		}
	}
	if c.Cut == nil && named.Local && named.takenAfter(at) {
		return Chosen{}, firn.Errorf(firn.ErrNotFound, "the backup %s (position %d) was taken from node %s at %s with --local, so it may lack events up to %v; restore it without --at, or choose another backup", named.Name, named.Position, named.Node, named.Taken.UTC().Format(time.RFC3339), at)
	}
	if c.Cut == nil {
		return Chosen{}, firn.Errorf(firn.ErrNotFound, "the backup %s (position %d) was taken at %s, before %v; take a new backup, or choose a later one", named.Name, named.Position, named.Taken.UTC().Format(time.RFC3339), at)
	}
	return c, nil
}

// goesBeyond reports whether the backup's events prove that it has everything
// up to a point: it has the point's last event, or an event after the moment.
func (m *Manifest) goesBeyond(at firn.Point) bool {
	if at.Kind() == firn.PointPosition {
		return m.Position >= at.Position()
	}
	return m.Time.After(at.Moment())
}

// reaches reports whether the backup was taken after a moment, so that no later
// event can fall before that moment. This relies on the clock of the machine
// that took the backup, while the times of events come from the leader, and on
// the node having asked the leader. So it is only used if no backup has an
// event after the moment.
func (m *Manifest) reaches(at firn.Point) bool { return !m.Local && m.takenAfter(at) }

func (m *Manifest) takenAfter(at firn.Point) bool {
	return at.Kind() == firn.PointMoment && !m.Taken.Before(at.Moment())
}

// endsWithin reports whether the backup has no event after a point.
func (m *Manifest) endsWithin(at firn.Point) bool {
	if at.Kind() == firn.PointPosition {
		return m.Position <= at.Position()
	}
	return !m.Time.After(at.Moment())
}
