package restore

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"time"

	"github.com/firndb/firn"
	"github.com/firndb/firn/backup"
	"github.com/firndb/firn/backup/bucket"
	"github.com/firndb/firn/backup/continuous"
	"github.com/firndb/firn/engine"
	"github.com/firndb/firn/server"
)

// historyEnd is the last state of a history in the location. See [continuous.Tail] for the fields.
type historyEnd struct {
	id         firn.ID
	index      uint64
	active     time.Time
	successors []firn.ID
	read       func(context.Context) (*engine.Access, error)
}

func (p *Plan) chooseRevocationsInBucket(ctx context.Context, store *continuous.Store) error {
	tails, err := store.Tails(ctx)
	if err != nil {
		return err
	}
	var ends []historyEnd
	for _, t := range tails {
		ends = append(ends, historyEnd{t.History, t.Index, t.Active, t.Successors, t.ReadAccess})
	}
	return p.chooseRevocations(ctx, ends, p.Log.Index(), nil)
}

func (p *Plan) chooseRevocationsInDirectory(ctx context.Context, list []backup.Listed) error {
	var ends []historyEnd
	var lost error
	for _, b := range slices.Backward(list) { // the furthest of each history comes first
		at := slices.IndexFunc(ends, func(e historyEnd) bool { return e.id == b.History })
		switch {
		case b.Err != nil:
			if !slices.ContainsFunc(ends, func(e historyEnd) bool { return e.id == p.Base.History }) {
				lost = b.Err
			}
		case at < 0:
			read := func(ctx context.Context) (*engine.Access, error) {
				return backup.ReadAccess(ctx, p.storage, &b.Manifest)
			}
			ends = append(ends, historyEnd{id: b.History, index: b.Index, active: b.Taken, read: read})
		case b.Taken.After(ends[at].active):
			ends[at].active = b.Taken
		}
	}
	return p.chooseRevocations(ctx, ends, p.Base.Index, lost)
}

// countedHistories returns the restored history and its successors, and then the others that may be
// production. One that those have outlasted or replaced was a drill, or is a predecessor.
func countedHistories(ends []historyEnd, own firn.ID) (line, unclaimed []historyEnd) {
	var active time.Time
	for ids := []firn.ID{own}; len(ids) > 0; ids = ids[1:] {
		at := slices.IndexFunc(ends, func(e historyEnd) bool { return e.id == ids[0] })
		if at < 0 {
			continue
		}
		if len(line) == 0 {
			ids = append(ids, ends[at].successors...)
		}
		if ends[at].active.After(active) {
			active = ends[at].active
		}
		line, ends = append(line, ends[at]), slices.Concat(ends[:at], ends[at+1:])
	}
	return line, slices.DeleteFunc(ends, func(e historyEnd) bool { return active.After(e.active) || slices.Contains(e.successors, own) })
}

// chooseRevocations reads the users and roles that are later than the base and its log, which end at an
// index. lost, if not nil, says why some are unknown.
func (p *Plan) chooseRevocations(ctx context.Context, ends []historyEnd, index uint64, lost error) error {
	o, own := &p.options, p.Base.History
	if o.SkipAllRevocations {
		return nil
	}
	var keys []string
	for _, e := range ends {
		keys = append(keys, server.RevocationHistoryKey(e.id))
	}
	line, unclaimed := countedHistories(ends, own)
	for i, e := range slices.Concat(line, unclaimed) {
		isRestored := e.id == own && e.index <= index && includes(p.At, p.last())
		if isRestored || slices.Contains(o.SkipRevocations, server.RevocationHistoryKey(e.id)) {
			continue
		}
		access, err := e.read(ctx)
		switch {
		case err == nil:
		case !errors.Is(err, firn.ErrDamaged) && !errors.Is(err, firn.ErrUnsupported) && !errors.Is(err, firn.ErrInvalid) && !bucket.IsKeyError(err):
			return err
		case i < len(line):
			lost = err
		case lost == nil:
			lost = fmt.Errorf("%w (if that history is a drill, add --skip-revocation %s)", err, server.RevocationHistoryKey(e.id))
		}
		if access != nil && len(access.Latest) > 0 {
			p.laterAccess = append(p.laterAccess, server.LaterAccess{History: e.id, Versions: access.Latest, IsOwn: e.id == own, Grants: i < len(line)})
			for _, v := range access.Latest {
				keys = append(keys, server.RevocationKey(v.Class, v.Name))
			}
		}
	}
	for _, key := range o.SkipRevocations {
		if !slices.Contains(keys, key) {
			return firn.Errorf(firn.ErrInvalid, "--skip-revocation %.100q matches no user, role or history in the later backups; use NAME, role:NAME or history:ID, as listed by firn restore --dry-run", key)
		}
	}
	if lost == nil {
		return nil
	}
	return p.checkLostRevocations(ctx, lost)
}

func (p *Plan) checkLostRevocations(ctx context.Context, lost error) error {
	hasUsers := len(p.laterAccess) > 0
	if !hasUsers { // if the base cannot be read either, Run says what to do
		own, err := backup.ReadAccess(ctx, p.storage, p.Base)
		hasUsers = err == nil && len(own.Latest) > 0
	}
	if hasUsers && !p.options.IgnoreLostRevocations {
		return firn.Errorf(firn.ErrDamaged, "%v. That is after the restored point, but it may revoke a user's access. To restore without it, add --ignore-lost-revocations, and then check firn user list", lost)
	}
	p.notef("warning: later changes of users and roles may be missing, so check firn user list: %v", lost)
	return nil
}
