package verify

import (
	"context"

	"github.com/firndb/firn"
	"github.com/firndb/firn/engine/internal/erased"
	"github.com/firndb/firn/engine/internal/keys"
	"github.com/firndb/firn/engine/record"
)

// eachErased visits the x keys that can be read.
func (v *verifier) eachErased(ctx context.Context, visit func(key []byte, r *erased.Replacement) error) error {
	return v.each(ctx, []byte{keys.PrefixErased}, []byte{keys.PrefixErased + 1}, func(key, value []byte) error {
		r, err := erased.Parse(key, value)
		if err != nil {
			return v.fault(19, key, "", 0, "%v", err)
		}
		return visit(key, &r)
	})
}

// pendingErased notes which events have a replacement, for the check of the index of tags.
func (v *verifier) pendingErased(ctx context.Context) error {
	pending := map[firn.Position]bool{}
	v.tagIndex.Pending = func(p firn.Position) bool { return pending[p] || v.isDropped(p) }
	return v.eachErased(ctx, func(_ []byte, r *erased.Replacement) error {
		pending[r.Node.Position] = true
		return nil
	})
}

// replacements checks that each x key keeps the identity of the event that it replaces (19).
func (v *verifier) replacements(ctx context.Context) error {
	if len(v.report.Faults) > 0 {
		return nil // events cannot be found by position then
	}
	l := v.reader()
	defer l.Close()
	return v.eachErased(ctx, func(key []byte, r *erased.Replacement) error {
		p := r.Node.Position
		if p > v.state.Progress.Head {
			return v.fault(19, key, r.Stream, p, "a replacement for a position that is not there")
		}
		if v.isDropped(p) {
			revision, same, err := l.RevisionAt(r.Stream, p)
			if err == nil && (!same || revision != uint64(r.Node.Revision)) {
				return v.fault(19, key, r.Stream, p, "the replacement has another stream or revision than its event")
			}
			return v.unreadable(key, err)
		}
		found, err := l.At(p)
		if err != nil {
			return v.unreadable(key, err)
		}
		same := found.Stream == r.Stream && found.Node.Revision == r.Node.Revision && found.Node.Time == r.Node.Time
		if !same || found.Stored != nil && !sameIdentity(found.Stored, r.Record) {
			return v.fault(19, key, r.Stream, p, "the replacement has another stream, revision, time, id or type than its event")
		}
		return nil
	})
}

func sameIdentity(a, b []byte) bool {
	x, errA := record.PeekDraft(a)
	y, errB := record.PeekDraft(b)
	return errA == nil && errB == nil && x.ID == y.ID && string(x.Type) == string(y.Type)
}
