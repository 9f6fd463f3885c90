package restore

import (
	"context"
	"errors"
	"fmt"
	"slices"

	"github.com/firndb/firn"
	"github.com/firndb/firn/backup"
	"github.com/firndb/firn/engine"
	"github.com/firndb/firn/internal/ancestry"
	"github.com/firndb/firn/server"
)

func (p *Plan) chooseRevocationsInDirectory(ctx context.Context, list []backup.Listed) error {
	var lost error
	var ends []backup.HistoryEnd
	for _, b := range list { // the furthest of each history comes last
		if b.Err != nil || b.History == p.Base.History {
			lost = b.Err
		}
		if b.Err == nil {
			read := func(ctx context.Context) (*engine.Access, error) {
				return backup.ReadAccess(ctx, p.storage, &b.Manifest)
			}
			ends = slices.DeleteFunc(ends, func(e backup.HistoryEnd) bool { return e.History == b.History })
			ends = append(ends, backup.HistoryEnd{History: b.History, Index: b.Index, Active: b.Taken, ReadAccess: read})
		}
	}
	return p.chooseRevocations(ctx, ends, p.Base.Index, lost)
}

// countedHistories returns the restored history with its successors, and the others that may be
// production. One that those have outlasted or replaced was a drill, or is a predecessor.
func countedHistories(ends []backup.HistoryEnd, own firn.ID) (line, unclaimed []backup.HistoryEnd) {
	ids := []firn.ID{own}
	if at := slices.IndexFunc(ends, func(e backup.HistoryEnd) bool { return e.History == own }); at >= 0 {
		ids = append(ids, ends[at].Successors...)
	}
	line = slices.DeleteFunc(slices.Clone(ends), func(e backup.HistoryEnd) bool { return !slices.Contains(ids, e.History) })
	slices.SortFunc(line, func(a, b backup.HistoryEnd) int { return slices.Index(ids, a.History) - slices.Index(ids, b.History) })
	return line, slices.DeleteFunc(slices.Clone(ends), func(e backup.HistoryEnd) bool {
		isOutlasted := slices.ContainsFunc(line, func(l backup.HistoryEnd) bool { return l.Active.After(e.Active) })
		return isOutlasted || slices.Contains(ids, e.History) || slices.Contains(e.Successors, own)
	})
}

// isUnreadable reports whether trying again would not help. An ErrInvalid asks for another key.
func isUnreadable(err error) bool {
	return errors.Is(err, firn.ErrDamaged) || errors.Is(err, firn.ErrUnsupported) || errors.Is(err, firn.ErrInvalid)
}

// chooseRevocations reads the users and roles that are later than the base and its log, which end at an
// index. lost, if not nil, says why some are unknown.
func (p *Plan) chooseRevocations(ctx context.Context, ends []backup.HistoryEnd, index uint64, lost error) error {
	o, own := &p.options, p.Base.History
	if o.SkipAllRevocations {
		return nil
	}
	var keys []string
	for _, e := range ends {
		keys = append(keys, server.RevocationHistoryKey(e.History))
	}
	line, unclaimed := countedHistories(ends, own)
	counted := slices.Concat(line, unclaimed)
	for _, e := range ends {
		if ancestry.Descends(e.History, own) && !slices.ContainsFunc(counted, func(c backup.HistoryEnd) bool { return c.History == e.History }) {
			p.notef("the history %v is taken for a drill, because production ran after it; its changes of users and roles are not repeated", e.History)
		}
	}
	for i, e := range counted {
		isRestored := e.History == own && e.Index <= index && includes(p.At, p.last())
		if isRestored || slices.Contains(o.SkipRevocations, server.RevocationHistoryKey(e.History)) {
			continue
		}
		access, err := e.ReadAccess(ctx)
		switch {
		case err == nil:
		case !isUnreadable(err):
			return err
		case i < len(line):
			lost = err
		case lost == nil:
			lost = fmt.Errorf("%w (if that history is a drill, add --skip-revocation %s)", err, server.RevocationHistoryKey(e.History))
		}
		if access != nil && len(access.Latest) > 0 {
			p.laterAccess = append(p.laterAccess, server.LaterAccess{History: e.History, Versions: access.Latest, IsOwn: e.History == own, Grants: i < len(line)})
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
	hasUsers := len(p.laterAccess) > 0
	if !hasUsers { // if the base cannot be read either, Run says what to do
		base, err := backup.ReadAccess(ctx, p.storage, p.Base)
		hasUsers = err == nil && len(base.Latest) > 0
	}
	if hasUsers && !o.IgnoreLostRevocations {
		return firn.Errorf(firn.ErrDamaged, "%v. That is after the restored point, but it may revoke a user's access. To restore without it, add --ignore-lost-revocations, and then check firn user list", lost)
	}
	p.notef("warning: later changes of users and roles may be missing, so check firn user list: %v", lost)
	return nil
}
