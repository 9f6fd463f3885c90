package rewrite

import (
	"bytes"
	"errors"
	"os"
	"slices"

	"github.com/firndb/firn/engine/internal/keys"
	"github.com/firndb/firn/engine/internal/pebbledb"
)

// rangesToPurge returns the ranges of keys whose tables may hold removed content. Where
// content was deleted, a table has deletions, or is only a part of its file. Where it was
// overwritten, there is no mark, and only the scope can tell. See [keys.Content].
func (rw *Rewriter) rangesToPurge(scope *purgeScope) (ranges []pebbledb.KeyRange, err error) {
	if err := rw.Enter(); err != nil {
		return nil, err
	}
	defer rw.Leave()
	// Events are removed from sealed layers only, and no others may be touched.
	open := keys.AppendLayerKey(nil, keys.PrefixEvent, rw.State().Progress.Layer)
	if err := rw.Writer.SaveSealed(); err != nil {
		return nil, err
	}
	tables, err := rw.DB.Tables(pebbledb.TableQuery{CountDeletions: true})
	if err != nil {
		return nil, err
	}
	changed := joinRanges(scope.changed, tables)
	for _, t := range tables {
		deleted, err := rw.deletedRanges(t)
		if err != nil {
			return nil, err
		}
		for _, p := range keys.Prefixes {
			all := pebbledb.KeyRange{Start: []byte{p.Byte}, End: []byte{p.Byte + 1}}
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
			case p.Content == keys.ContentOverwritten || t.Deletions > 0:
				ranges = append(ranges, all)
			}
		}
	}
	return ranges, nil
}

// deletedRanges returns the ranges that a table deletes, such as the index of a rule for tags
// that is gone.
func (rw *Rewriter) deletedRanges(t pebbledb.Table) ([]pebbledb.KeyRange, error) {
	if t.Virtual || t.RangeDeletions == 0 {
		return nil, nil
	}
	ranges, err := pebbledb.DeletedRanges(rw.FS, rw.DataDir, t)
	if errors.Is(err, os.ErrNotExist) { // a compaction has just moved them
		return []pebbledb.KeyRange{boundsOf(t)}, nil
	}
	return ranges, err
}

// joinRanges sorts ranges, and joins those of one prefix that have no whole table between them.
// So a table with many changed keys is rewritten once.
func joinRanges(ranges []pebbledb.KeyRange, tables []pebbledb.Table) (joined []pebbledb.KeyRange) {
	byStart := func(a, b pebbledb.KeyRange) int { return bytes.Compare(a.Start, b.Start) }
	bounds := make([]pebbledb.KeyRange, len(tables))
	for i, t := range tables {
		bounds[i] = boundsOf(t)
	}
	slices.SortFunc(bounds, byStart)
	hasTable := func(gap pebbledb.KeyRange) bool {
		from, _ := slices.BinarySearchFunc(bounds, gap, byStart)
		to, _ := slices.BinarySearchFunc(bounds, pebbledb.KeyRange{Start: gap.End}, byStart)
		return from < to && slices.ContainsFunc(bounds[from:to], func(t pebbledb.KeyRange) bool { return bytes.Compare(t.End, gap.End) <= 0 })
	}
	for _, r := range slices.SortedFunc(slices.Values(ranges), byStart) {
		last := len(joined) - 1
		if last < 0 || joined[last].Start[0] != r.Start[0] || hasTable(pebbledb.KeyRange{Start: joined[last].End, End: r.Start}) {
			joined = append(joined, r)
		} else if bytes.Compare(r.End, joined[last].End) > 0 {
			joined[last].End = r.End
		}
	}
	return joined
}

func boundsOf(t pebbledb.Table) pebbledb.KeyRange {
	return pebbledb.KeyRange{Start: t.Smallest, End: append(bytes.Clone(t.Largest), 0)}
}

func intersect(a, b pebbledb.KeyRange) (both pebbledb.KeyRange, ok bool) {
	if bytes.Compare(b.Start, a.Start) > 0 {
		a.Start = b.Start
	}
	if bytes.Compare(b.End, a.End) < 0 {
		a.End = b.End
	}
	return a, bytes.Compare(a.Start, a.End) < 0
}
