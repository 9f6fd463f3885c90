package erasure

import (
	"context"
	"errors"
	"fmt"
	"maps"
	"slices"
	"strings"
	"time"

	"github.com/firndb/firn"
	"github.com/firndb/firn/engine/command"
)

// Whether a category is permanent counts when an erasure is requested. Apply refuses the request if a
// definition has changed since its plan, so there is no race. An erasure that is recorded always
// finishes, and every restore repeats it: it must be neither stuck nor half done.

// checkPermanent refuses a new erasure that can reach whole streams of a permanent category.
func (t *target) checkPermanent(ctx context.Context, e *firn.Erasure, now time.Time) error {
	all, _ := t.engine.Protections()
	if t.tenant != nil {
		for _, category := range slices.Sorted(maps.Keys(all)) {
			if prefix, reaches := t.tenant.prefixIn(category); reaches && all[category].Permanent != "" {
				return all[category].CheckErasure(fmt.Sprintf("streams that begin with %q", prefix), category)
			}
		}
		return nil
	}
	category := firn.Category(t.stream)
	if all[category].Permanent == "" {
		return nil
	}
	info, err := t.engine.Stream(ctx, t.stream, firn.Point{}, now)
	if err != nil && !errors.Is(err, firn.ErrNotFound) {
		return err
	}
	if err == nil && info.State == firn.Tombstoned { // it has nothing to lose
		return nil
	}
	return all[category].CheckErasure(e.Target(), category)
}

// prefixIn returns a prefix that streams of a category can have, whether or not there are any yet.
func (t *tenant) prefixIn(category string) (string, bool) {
	for _, prefix := range t.prefixes {
		if strings.HasPrefix(prefix, category+"-") || strings.HasPrefix(category, prefix) {
			return prefix, true
		}
	}
	return "", false
}

// admitPermanent lets a step of an erasure that was accepted earlier tombstone permanent streams. Other
// steps keep the bytes that earlier cluster versions read.
func (s *steps) admitPermanent(item *command.Erase) {
	all, _ := s.Engine.Protections()
	isPermanent := func(stream []byte) bool { return all[firn.Category(string(stream))].Permanent != "" }
	item.Accepted = isPermanent(item.Tombstone) || slices.ContainsFunc(item.Tombstones, isPermanent)
}
