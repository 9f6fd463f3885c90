package query

import (
	"slices"
	"sort"
	"strings"

	"github.com/firndb/firn/server/internal/views/definition"
)

// keyRange is the texts from one to before another, in the order of their bytes.
type keyRange struct{ from, to string }

// allKeys ends after every key, even one that is not UTF-8.
var allKeys = keyRange{"", strings.Repeat("\xff", definition.KeyBytesMax+1)}

// prefixRange returns the texts that begin with a prefix, whose last byte is not 0xff.
func prefixRange(prefix string) keyRange {
	if prefix == "" {
		return allKeys
	}
	last := len(prefix) - 1
	return keyRange{prefix, prefix[:last] + string([]byte{prefix[last] + 1})}
}

// narrow applies a comparison with a key. The key itself always stays in the range.
func (r *keyRange) narrow(how byte, key string) {
	if how != atMost && how != below {
		r.from = max(r.from, key)
	}
	if how != atLeast && how != above {
		r.to = min(r.to, key+"\x00")
	}
}

// keyRanges is sorted, and its ranges are neither empty nor touch each other.
type keyRanges []keyRange

// rangesOf returns the texts that begin with any of some prefixes.
func rangesOf(prefixes []string) (all keyRanges) {
	for _, prefix := range slices.Sorted(slices.Values(prefixes)) {
		r := prefixRange(prefix)
		if last := len(all) - 1; last >= 0 && r.from <= all[last].to {
			all[last].to = max(all[last].to, r.to)
		} else {
			all = append(all, r)
		}
	}
	return all
}

// first returns the number of the first range that ends after a key.
func (all keyRanges) first(key string) int {
	return sort.Search(len(all), func(i int) bool { return all[i].to > key })
}

func (all keyRanges) has(key string) bool {
	i := all.first(key)
	return i < len(all) && all[i].from <= key
}

// within returns a new slice with the texts that are also in one of the bounds, which are sorted.
func (all keyRanges) within(bounds ...keyRange) (both keyRanges) {
	for _, b := range bounds {
		for i := all.first(b.from); i < len(all) && all[i].from < b.to && b.from < b.to; i++ {
			both = append(both, keyRange{max(all[i].from, b.from), min(all[i].to, b.to)})
		}
	}
	return both
}

func (all keyRanges) without(others keyRanges) keyRanges {
	gaps := []keyRange{allKeys}
	for _, r := range others {
		gaps[len(gaps)-1].to = r.from
		gaps = append(gaps, keyRange{r.to, allKeys.to})
	}
	return all.within(gaps...)
}

// pop takes the first or the last range.
func (all keyRanges) pop(last bool) (keyRange, keyRanges) {
	if last {
		return all[len(all)-1], all[:len(all)-1]
	}
	return all[0], all[1:]
}
