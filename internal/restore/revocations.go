package restore

import (
	"context"
	"errors"
	"slices"

	"github.com/firndb/firn"
	"github.com/firndb/firn/backup"
	"github.com/firndb/firn/backup/continuous"
	"github.com/firndb/firn/engine"
	"github.com/firndb/firn/server"
)

// earliestEnd returns a point that the restored store will reach at least.
func (p *Plan) earliestEnd() continuous.Point {
	switch last := p.last(); {
	case includes(p.At, last):
		return last
	case p.LogObjects() > 0:
		within, _ := p.Log.Split()
		return within.To
	}
	return continuous.Point{Time: p.At.Moment()} // zero for a position
}

// laterAccessInDirectory is like [continuous.Store.LaterAccess]. It reads the furthest intact backup of
// each history.
func (p *Plan) laterAccessInDirectory(ctx context.Context, list []backup.Listed) (all [][]engine.Definition, lost []error, _ error) {
	after, isRead, furthest := p.earliestEnd(), map[firn.ID]bool{}, p.Base.Name
	for _, b := range slices.Backward(list) {
		isLater := !b.Time.Before(after.Time)
		if b.History == p.Base.History {
			isLater, furthest = b.Position > after.Position, max(furthest, b.Name)
		}
		if b.Err != nil || isRead[b.History] || !isLater {
			continue
		}
		switch access, err := backup.ReadAccess(ctx, p.storage, &b.Manifest); {
		case err == nil:
			all, isRead[b.History] = append(all, access.Latest), true
		case errors.Is(err, firn.ErrDamaged), errors.Is(err, firn.ErrUnsupported):
			lost = append(lost, err)
		default:
			return nil, nil, err
		}
	}
	for _, b := range list {
		if b.Err != nil && b.Name > furthest { // names sort by time
			lost = append(lost, b.Err)
		}
	}
	return all, lost, nil
}

// chooseRevocations takes the users and roles of the later backups.
func (p *Plan) chooseRevocations(ctx context.Context, later [][]engine.Definition, lost []error) error {
	p.laterAccess = slices.DeleteFunc(later, func(versions []engine.Definition) bool { return len(versions) == 0 })
	all := slices.Concat(p.laterAccess...)
	for _, key := range p.options.SkipRevocations {
		if !slices.ContainsFunc(all, func(v engine.Definition) bool { return server.RevocationKey(v.Class, v.Name) == key }) {
			return firn.Errorf(firn.ErrInvalid, "--skip-revocation %.100q matches no user or role in the later backups; use NAME or role:NAME, as listed by firn restore --dry-run", key)
		}
	}
	if len(lost) == 0 {
		return nil
	}
	hasUsers := len(all) > 0
	if !hasUsers { // if the base cannot be read either, Run says what to do
		own, err := backup.ReadAccess(ctx, p.storage, p.Base)
		hasUsers = err == nil && len(own.Latest) > 0
	}
	if hasUsers && !p.options.IgnoreLostRevocations {
		return firn.Errorf(firn.ErrDamaged, "%v. That is after the restored point, but it may revoke a user's access. To restore without it, add --ignore-lost-revocations, and then check firn user list", lost[0])
	}
	p.notef("warning: later changes of users and roles may be missing, so check firn user list: %v", lost[0])
	return nil
}
