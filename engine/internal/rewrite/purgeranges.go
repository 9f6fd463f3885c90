package rewrite

import (
	"bytes"
	"errors"
	"os"
	"slices"

	"github.com/cockroachdb/pebble/v2"

	"github.com/firndb/firn/engine/internal/keys"
	"github.com/firndb/firn/engine/internal/pebbledb"
)

// rangesToPurge returns the ranges of keys whose tables may hold removed content. Where
// content was deleted, a table has deletions, or is only a part of its file. Where it was
// overwritten, there is no mark, and only the scope can tell. See [keys.Content].
func (rw *Rewriter) rangesToPurge(scope *purgeScope) (ranges []pebble.KeyRange, err error) {
	if err := rw.Enter(); err != nil {
		return nil, err
	}
	defer rw.Leave()
	// Events are removed from sealed layers only, and no others may be touched.
	open := keys.AppendLayerKey(nil, keys.PrefixEvent, rw.State().Progress.Layer)
	if err := rw.Writer.SaveSealed(); err != nil {
		return nil, err
	}
	levels, err := rw.DB.SSTables(pebble.WithProperties())
	if err != nil {
		return nil, err
	}
	tables := slices.Concat(levels...)
	changed := joinRanges(scope.changed, tables)
	for _, t := range tables {
		deleted, err := rw.deletedRanges(t)
		if err != nil {
			return nil, err
		}
		for _, p := range keys.Prefixes {
			all := pebble.KeyRange{Start: []byte{p.Byte}, End: []byte{p.Byte + 1}}
			if p.Byte == keys.PrefixEvent {
				all.End = open
			}
			all, ok := intersect(all, boundsOf(t))
			switch {
			case !ok || p.Content == keys.NoContent:
			case t.Virtual:
				ranges = append(ranges, all)
			case !scope.whole && slices.Contains(tracked, p.Byte):
				for _, lost := range slices.Concat(changed, deleted) {
					if r, ok := intersect(all, lost); ok {
						ranges = append(ranges, r)
					}
				}
			case p.Content == keys.ContentOverwritten || t.Properties.NumDeletions > 0:
				ranges = append(ranges, all)
			}
		}
	}
	return ranges, nil
}

// deletedRanges returns the ranges that a table deletes, such as the index of a rule for tags
// that is gone.
func (rw *Rewriter) deletedRanges(t pebble.SSTableInfo) ([]pebble.KeyRange, error) {
	if t.Virtual || t.Properties.NumRangeDeletions == 0 {
		return nil, nil
	}
	ranges, err := pebbledb.DeletedRanges(rw.FS, rw.DataDir, t)
	if errors.Is(err, os.ErrNotExist) { // a compaction has just moved them
		return []pebble.KeyRange{boundsOf(t)}, nil
	}
	return ranges, err
}

// joinRanges sorts ranges, and joins those of one prefix that have no whole table between them.
// So a table with many changed keys is rewritten once.
func joinRanges(ranges []pebble.KeyRange, tables []pebble.SSTableInfo) (joined []pebble.KeyRange) {
	byStart := func(a, b pebble.KeyRange) int { return bytes.Compare(a.Start, b.Start) }
	bounds := make([]pebble.KeyRange, len(tables))
	for i, t := range tables {
		bounds[i] = boundsOf(t)
	}
	slices.SortFunc(bounds, byStart)
	hasTable := func(gap pebble.KeyRange) bool {
		from, _ := slices.BinarySearchFunc(bounds, gap, byStart)
		to, _ := slices.BinarySearchFunc(bounds, pebble.KeyRange{Start: gap.End}, byStart)
		return from < to && slices.ContainsFunc(bounds[from:to], func(t pebble.KeyRange) bool { return bytes.Compare(t.End, gap.End) <= 0 })
	}
	for _, r := range slices.SortedFunc(slices.Values(ranges), byStart) {
		last := len(joined) - 1
		if last < 0 || joined[last].Start[0] != r.Start[0] || hasTable(pebble.KeyRange{Start: joined[last].End, End: r.Start}) {
			joined = append(joined, r)
		} else if bytes.Compare(r.End, joined[last].End) > 0 {
			joined[last].End = r.End
		}
	}
	return joined
}

func boundsOf(t pebble.SSTableInfo) pebble.KeyRange {
	return pebble.KeyRange{Start: t.Smallest.UserKey, End: append(bytes.Clone(t.Largest.UserKey), 0)}
}

func intersect(a, b pebble.KeyRange) (both pebble.KeyRange, ok bool) {
	if bytes.Compare(b.Start, a.Start) > 0 {
		a.Start = b.Start
	}
	if bytes.Compare(b.End, a.End) < 0 {
		a.End = b.End
	}
	return a, bytes.Compare(a.Start, a.End) < 0
}
