package snapshots

import (
	"cmp"
	"slices"
)

// This is the rule for which snapshots of a stream are kept, for each version
// of a fold. All are kept until there are keptMax of them, or their states
// take keptBytesMax. After that, each new one replaces those that are
// needed least. So snapshots always cover the whole past of a stream evenly,
// with wider gaps as the stream grows, and their number and size stay limited:
//
//   - The newest one always stays.
//   - Of the others, the one is removed that leaves the smallest gap; among
//     equals, the oldest. If snapshots are saved at regular intervals, no gap
//     is ever wider than four times the gap of an even distribution
//     (TestThinning).
//   - If a single state takes more than half of the bytes, only the newest
//     stays.
//   - Since command.VersionWholeSnapshots, the rule applies to the whole ones
//     first, and then to the partial ones with the room that is left. So the
//     newest partial one may be beyond the limits.
//
// All replicas must use the same rule, so changing it needs a new cluster
// version.
const (
	keptMax         = 1024
	keptBytesMax    = 16 << 20
	oldFoldVersions = 1 // number of other versions of a fold that are kept besides the newest
)

// thin removes snapshots from kept according to the rule, and returns the
// remaining and the removed ones. It reuses the slice.
func thin(kept []Kept, most int, bytesMost uint64) (stay, gone []Kept) {
	bytes := totalBytes(kept)
	for len(kept) > 1 && (len(kept) > most || bytes > bytesMost) {
		out, least := 0, ^uint64(0)
		for i := range len(kept) - 1 {
			before := uint64(0)
			if i > 0 {
				before = kept[i-1].Revision + 1
			}
			if gap := kept[i+1].Revision - before; gap < least {
				out, least = i, gap
			}
		}
		bytes -= kept[out].Bytes
		gone = append(gone, kept[out])
		kept = slices.Delete(kept, out, out+1)
	}
	return kept, gone
}

// thinPartialFirst is like thin, but removes no whole snapshot to make room for a partial one.
func thinPartialFirst(whole, partial []Kept, most int, bytesMost uint64) (stay, gone []Kept) {
	whole, wholeGone := thin(whole, most, bytesMost)
	partial, partialGone := thin(partial, most-len(whole), bytesMost-min(bytesMost, totalBytes(whole)))
	stay = slices.Concat(whole, partial)
	slices.SortFunc(stay, byRevision)
	return stay, slices.Concat(wholeGone, partialGone)
}

func totalBytes(kept []Kept) (bytes uint64) {
	for _, k := range kept {
		bytes += k.Bytes
	}
	return bytes
}

func byRevision(a, b Kept) int { return cmp.Compare(a.Revision, b.Revision) }
