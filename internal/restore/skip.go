package restore

import (
	"fmt"
	"slices"
	"strings"

	"github.com/firndb/firn"
	"github.com/firndb/firn/backup"
)

// SkipErasures splits erasures by the values of --skip-erasure, and sorts them by age. It is an error
// if one that is kept has an object that cannot be read. restored may be zero.
func SkipErasures(all []backup.KeptErasure, names []string, restored firn.ID) (kept, skipped []backup.KeptErasure, _ error) {
	slices.SortStableFunc(all, func(a, b backup.KeptErasure) int { return a.Erasure.Requested.Compare(b.Erasure.Requested) })
	isSkipped := map[backup.ErasureKey]bool{}
	for _, name := range names {
		e, err := findErasure(all, name, restored)
		if err != nil {
			return nil, nil, err
		}
		isSkipped[backup.KeyOf(e)] = true
	}
	var unreadable []backup.KeptErasure
	for _, e := range all {
		switch {
		case isSkipped[backup.KeyOf(&e.Erasure)]:
			skipped = append(skipped, e)
		case e.Err != nil && !e.Lost:
			unreadable = append(unreadable, e)
		default:
			kept = append(kept, e)
		}
	}
	if len(unreadable) > 0 {
		return nil, nil, fmt.Errorf("%w. To continue without an erasure, add --skip-erasure ID:%s", unreadable[0].Err, ErasureLines(unreadable))
	}
	return kept, skipped, nil
}

// findErasure returns the one erasure that a value of --skip-erasure means. The restored history's
// own erasures need their id, so that a name does not bring back a person whom both have erased.
func findErasure(all []backup.KeptErasure, name string, restored firn.ID) (*firn.Erasure, error) {
	hasID := func(e *firn.Erasure) bool { return strings.EqualFold(name, e.ID.String()) }
	var own, others []backup.KeptErasure
	for _, k := range all {
		hasTarget := name != "" && name == k.Erasure.Stream+k.Erasure.Subject
		if prefixes := k.Erasure.Request().StreamPrefixes; prefixes != nil {
			hasTarget = slices.Contains(*prefixes, name)
		}
		switch {
		case !hasTarget && !hasID(&k.Erasure):
		case k.Origin == restored:
			own = append(own, k)
		default:
			others = append(others, k)
		}
	}
	switch {
	case len(others) == 1:
		return &others[0].Erasure, nil
	case len(others) > 1:
		return nil, firn.Errorf(firn.ErrInvalid, "--skip-erasure %.100q matches several erasures; specify each one unambiguously:%s", name, ErasureLines(others))
	case len(own) == 0:
		return nil, firn.Errorf(firn.ErrInvalid, "--skip-erasure %.100q matches no erasure that can be skipped; use a full id, stream or subject, as listed by firn restore --dry-run", name)
	case !hasID(&own[0].Erasure):
		return nil, firn.Errorf(firn.ErrInvalid, "--skip-erasure %.100q matches only the restored history's own erasures; to bring that data back, use the id:%s", name, ErasureLines(own))
	}
	return &own[0].Erasure, nil
}
