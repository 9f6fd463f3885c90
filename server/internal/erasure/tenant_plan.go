package erasure

import (
	"context"
	"fmt"
	"maps"
	"slices"
	"strings"

	"github.com/firndb/firn"
	"github.com/firndb/firn/internal/access"
)

// plan lists and counts the streams. It refuses a prefix that looks like a slip, also in a dry run.
func (t *tenant) plan(ctx context.Context, e *firn.Erasure, r *firn.EraseRequest) (err error) {
	if err := t.list(ctx); err != nil {
		return err
	}
	if len(t.streams) == 0 {
		return firn.Errorf(firn.ErrNotFound, "there are no %s and no schedules for them, so nothing was erased; check the prefix", r.Target())
	}
	for _, prefix := range t.prefixes {
		matches := t.matches(prefix)
		switch {
		case len(matches) == 0 && !r.Force:
			return firn.Errorf(firn.ErrNotFound, "no stream begins with %q, so nothing was erased under any prefix; correct it, leave it out, or force the erasure", prefix)
		case access.EndsInWord(prefix) && !r.Force:
			return errEndsInWord(prefix, matches)
		case prefix == firn.Category(prefix)+"-" && !r.Force: // as "order-$tenant" is with an empty variable
			return firn.Errorf(firn.ErrInvalid, "nothing was erased: the prefix %q is a whole category (streams: %d), which tenants may share; add the tenant's id, or force the erasure", prefix, matches[0].Streams)
		case len(matches) == 0:
			matches = []firn.ErasureMatch{{Prefix: prefix}}
		}
		e.Matches = append(e.Matches, matches...)
	}
	if r.DryRun {
		e.NearMisses, err = t.nearMisses(ctx)
	}
	return err
}

func (t *tenant) matches(prefix string) []firn.ErasureMatch {
	counts := prefixCounts{}
	for i, _ := slices.BinarySearch(t.streams, prefix); i < len(t.streams) && strings.HasPrefix(t.streams[i], prefix); i++ {
		if access.EndsInWord(prefix) {
			counts.add(access.ThroughSeparator(t.streams[i], len(prefix)))
		} else {
			counts.add(prefix)
		}
	}
	return counts.sorted()
}

func errEndsInWord(prefix string, matches []firn.ErasureMatch) error {
	var names []string
	for _, m := range matches[:min(len(matches), 10)] {
		names = append(names, fmt.Sprintf("%q (%d)", m.Prefix, m.Streams))
	}
	return firn.Errorf(firn.ErrInvalid, "nothing was erased: the prefix %q does not end in a separator, so it can match other tenants. It matches streams such as %s; add the separator, or force the erasure", prefix, strings.Join(names, ", "))
}

// nearMisses counts the other streams whose names resemble the prefixes.
// For invoice-acme- these are invoice-acme, invoice-acme2-1, invoice-ACME-1 and order-acme-1.
func (t *tenant) nearMisses(ctx context.Context) ([]firn.ErasureMatch, error) {
	var ids []string
	for _, prefix := range t.prefixes {
		if id := withoutCategory(strings.TrimRightFunc(prefix, access.IsSeparator)); id != "" && !slices.Contains(ids, id) {
			ids = append(ids, id)
		}
	}
	counts := prefixCounts{}
	for stream, err := range t.engine.StreamNames(ctx, firn.StreamQuery{}) {
		if err != nil {
			return nil, err
		}
		end := endOfID(stream, ids)
		if end == 0 || t.covers(stream) {
			continue
		}
		erased, err := t.engine.ErasedWhole(stream)
		if err != nil {
			return nil, err
		}
		if !erased {
			counts.add(access.ThroughSeparator(stream, end))
		}
	}
	return counts.sorted(), nil
}

// endOfID returns where one of the ids ends in a name, if it comes first or after the category, or 0.
func endOfID(stream string, ids []string) int {
	for _, rest := range []string{withoutCategory(stream), stream} {
		for _, id := range ids {
			if len(rest) >= len(id) && strings.EqualFold(rest[:len(id)], id) {
				return len(stream) - len(rest) + len(id)
			}
		}
	}
	return 0
}

func withoutCategory(name string) string { return name[strings.IndexByte(name, '-')+1:] }

// prefixCounts counts streams under the first namedStreamsMax prefixes.
type prefixCounts map[string]uint64

func (c prefixCounts) add(prefix string) {
	if c[prefix] > 0 || len(c) < namedStreamsMax {
		c[prefix]++
	}
}

func (c prefixCounts) sorted() (all []firn.ErasureMatch) {
	for _, prefix := range slices.Sorted(maps.Keys(c)) {
		all = append(all, firn.ErasureMatch{Prefix: prefix, Streams: c[prefix]})
	}
	return all
}
