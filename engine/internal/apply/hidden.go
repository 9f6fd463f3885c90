package apply

import (
	"cmp"

	"github.com/firndb/firn"
	"github.com/firndb/firn/engine/command"
	"github.com/firndb/firn/engine/internal/keys"
	"github.com/firndb/firn/engine/internal/lookup"
)

// hidden reports whether a stored event, which an append repeats, can no longer be
// read at a time. Where the append expects a new stream, and the stream was
// deleted after the event, it is an error: the caller wants to begin it again.
func (a *Applier) hidden(s *streamState, expect firn.Expectation, h *storedEvent, id firn.ID, micros int64) (bool, error) {
	if a.version < command.Version3 {
		return false, nil
	}
	revision := uint64(h.node.Revision)
	var own keys.Life
	if s.life != nil {
		own = *s.life
	}
	since := own.Tombstoned
	if since == 0 && revision < own.Deleted {
		since = own.DeletedAt
	}
	if since > 0 {
		if expect == firn.None {
			return true, firn.DeletedSince(s.name, id, h.node.Position, since)
		}
		return true, nil
	}
	age, count, err := a.limits(s)
	if err != nil {
		return false, err
	}
	if revision < own.Truncated || count > 0 && revision+count < s.next {
		return true, nil
	}
	if moment := micros - int64(age); age > 0 && moment <= micros && h.node.Time <= moment {
		return true, nil
	}
	gone, err := a.gone(s.name)
	return revision < gone, err
}

// limits returns the limits in force for a stream: its own or, where it has
// none, those of its category.
func (a *Applier) limits(s *streamState) (age, count uint64, err error) {
	if s.life != nil {
		age, count = s.life.MaxAge, s.life.MaxCount
	}
	category := firn.Category(s.name)
	if a.progress.Totals.Shared == 0 || category == "" || age > 0 && count > 0 {
		return age, count, nil
	}
	return a.orCategoryLimits(category, age, count)
}

// orCategoryLimits fills in the limits of a category for those that are 0.
func (a *Applier) orCategoryLimits(category string, age, count uint64) (uint64, uint64, error) {
	shared := a.categoryLimits[category]
	if shared == nil {
		it, err := a.iterator()
		if err != nil {
			return 0, 0, err
		}
		if shared, err = lookup.LifeAt(it, a.key, keys.CategoryLimit+category, keys.MaxPosition); err != nil || shared == nil {
			return age, count, err
		}
	}
	return cmp.Or(age, shared.MaxAge), cmp.Or(count, shared.MaxCount), nil
}

// loosens reports whether new limits, of a stream or of a category, may bring events back.
func (a *Applier) loosens(s *streamState, next firn.Limits) (bool, error) {
	age, count, err := a.limits(s)
	if next.Category != "" {
		age, count, err = a.orCategoryLimits(next.Category, 0, 0)
	}
	return s.next > 0 && (isLooser(age, uint64(next.MaxAge.Microseconds())) || isLooser(count, next.MaxCount)), err
}

func isLooser(before, after uint64) bool { return before > 0 && (after == 0 || after > before) }
