package continuous

import (
	"context"
	"errors"
	"slices"
	"strings"

	"github.com/firndb/firn"
	"github.com/firndb/firn/backup/bucket"
	"github.com/firndb/firn/engine/command"
	"github.com/firndb/firn/internal/testing/planted"
)

// A restored or recovered history begins with the objects of its parents. Its hold on a parent says
// that none of the parent's archived objects may be deleted.
//
//	a restore   writes its holds, and then checks that its base is still there
//	a parent    sees that no base needs an object, then lists the holds, and deletes if there is none
//
// Whichever is second sees the other. A hold lasts until neither a member nor a base of the child
// names an object of the parent, which is later than the end of the copying.

func holdName(parent, child firn.ID) string { return parent.String() + holdsDir + child.String() }

func holdsOn(ctx context.Context, b bucket.Bucket, parent firn.ID) (children []firn.ID, _ error) {
	prefix := parent.String() + holdsDir
	for o, err := range b.List(ctx, prefix, "") {
		if err != nil {
			return nil, err
		}
		var child firn.ID
		if child.UnmarshalText([]byte(strings.TrimPrefix(o.Name, prefix))) == nil {
			children = append(children, child)
		}
	}
	return children, nil
}

// Holds lists the histories that need this one's archived objects.
func (s *Store) Holds(ctx context.Context) ([]firn.ID, error) {
	if planted.Is(planted.HoldIgnored) {
		return nil, nil
	}
	return holdsOn(ctx, s.bucket, s.ID)
}

// HeldBy lists the histories on which one has a hold. That one need not have any backups.
func HeldBy(ctx context.Context, b bucket.Bucket, child firn.ID) (parents []firn.ID, _ error) {
	all, err := Histories(ctx, b)
	if err != nil {
		return nil, err
	}
	for _, h := range all {
		if h.ID == child {
			continue
		}
		children, err := holdsOn(ctx, b, h.ID)
		if err != nil {
			return nil, err
		}
		if slices.Contains(children, child) {
			parents = append(parents, h.ID)
		}
	}
	return parents, nil
}

// LiftHolds removes a history's holds on some others.
func LiftHolds(ctx context.Context, b bucket.Bucket, child firn.ID, parents []firn.ID) error {
	for _, parent := range parents {
		if err := b.Delete(ctx, holdName(parent, child)); err != nil {
			return err
		}
	}
	return nil
}

func putHolds(ctx context.Context, b bucket.Bucket, child firn.ID, parents []firn.ID) error {
	for _, parent := range parents {
		if err := put(ctx, b, holdName(parent, child), []byte("{}\n")); err != nil {
			return err
		}
	}
	return nil
}

// parentsIn returns the other histories to which some of a history's objects belong.
func parentsIn(objects []command.Object, child firn.ID) (parents []firn.ID) {
	for _, o := range objects {
		if h := historyOf(o.Name); h != child && !slices.Contains(parents, h) {
			parents = append(parents, h)
		}
	}
	return parents
}

// Hold keeps the objects that a restored store needs from being deleted.
func (p *Plan) Hold(ctx context.Context, child firn.ID, objects []command.Object) error {
	s, parents := p.store, parentsIn(objects, child)
	if err := putHolds(ctx, s.bucket, child, parents); err != nil {
		_ = LiftHolds(ctx, s.bucket, child, parents) // which is probably refused too
		return firn.Errorf(firn.ErrUnavailable, "cannot write the hold that keeps the archived layers for the restored store: %v; with --unarchive a restore copies them, and writes nothing", err)
	}
	bases, err := s.Bases(ctx)
	isKept := slices.ContainsFunc(bases, func(b Base) bool { return b.Name == p.Base.Name })
	if err == nil && !isKept && !planted.Is(planted.HeldTooLate) {
		err = firn.Errorf(firn.ErrConflict, "the base backup %s was removed during the restore, and its archived layers may be too; restore again", p.Base.Name)
	}
	if err != nil {
		return errors.Join(err, LiftHolds(ctx, s.bucket, child, parents))
	}
	return nil
}

// holdParents writes the holds that no restore has written: those of a recovered cluster.
func (l *lead) holdParents(ctx context.Context) error {
	parents := parentsIn(l.Engine.ArchivedObjects(), l.store.ID)
	if len(parents) == 0 {
		return nil
	}
	if err := l.checkPlace(ctx); err != nil {
		return err
	}
	held, err := HeldBy(ctx, l.Bucket, l.store.ID)
	if err != nil {
		return err
	}
	return putHolds(ctx, l.Bucket, l.store.ID, slices.DeleteFunc(parents, func(h firn.ID) bool { return slices.Contains(held, h) }))
}

// liftHolds lifts this history's holds on the parents that it no longer needs.
func (c *collector) liftHolds(ctx context.Context) error {
	if len(c.lead.store.Others) == 0 {
		return nil
	}
	parents, err := HeldBy(ctx, c.Bucket, c.lead.store.ID)
	if err != nil || len(parents) == 0 {
		return err
	}
	keep := func(name string) {
		parents = slices.DeleteFunc(parents, func(h firn.ID) bool { return h == historyOf(name) })
	}
	for _, o := range c.Engine.ArchivedObjects() {
		keep(o.Name)
	}
	if planted.Is(planted.HoldLiftedEarly) { // as soon as the layers are copied
		return LiftHolds(ctx, c.Bucket, c.lead.store.ID, parents)
	}
	retired, err := c.Engine.RetiredObjects()
	for _, o := range retired {
		keep(o.Name)
	}
	if err == nil && len(parents) > 0 {
		_, err = c.lead.store.eachArchived(ctx, func(_ Base, name string) { keep(name) })
	}
	if err != nil {
		return err
	}
	return LiftHolds(ctx, c.Bucket, c.lead.store.ID, parents)
}

// checkNotHeld returns an ErrConflict if another history needs this one's archived objects.
func (s *Store) checkNotHeld(ctx context.Context) error {
	children, err := s.Holds(ctx)
	if err == nil && len(children) > 0 {
		return s.errHeld(children[0])
	}
	return err
}

func (s *Store) errHeld(child firn.ID) error {
	return firn.Errorf(firn.ErrConflict, "the history %v was restored from %v, and needs its archived layers until it has copied them and its earlier backups have expired; "+
		"if that store is no longer needed, run firn bucket delete %s %[1]v --force", child, s.ID, s.bucket)
}

// HasArchive reports whether the history has archived objects, or holds those of another. A cluster
// that has this history loses events if it is removed.
func (s *Store) HasArchive(ctx context.Context) (bool, error) {
	for _, err := range s.bucket.List(ctx, s.ID.String()+layersDir, "") {
		return err == nil, err
	}
	parents, err := HeldBy(ctx, s.bucket, s.ID)
	return len(parents) > 0, err
}
