package storetest

import (
	"context"
	"fmt"
	"slices"

	"github.com/firndb/firn"
)

// tagsOf returns the tags of draft n: a busy one, and one that only its neighbours share.
func tagsOf(n uint64) []string {
	return []string{fmt.Sprint("busy:", n%2), fmt.Sprint("idle:", n/4)}[:min(2, n%7)]
}

func (g *generator) match() (m firn.Match) {
	for range 1 + g.IntN(2) {
		var item firn.MatchItem
		for _, typ := range []string{"Placed", "Paid", firn.TypeDeleted} {
			if g.chance(3) {
				item.Types = append(item.Types, typ)
			}
		}
		item.Tags = slices.DeleteFunc(tagsOf(g.Uint64N(g.count+8)), func(string) bool { return g.chance(3) })
		item.All = len(item.Types)+len(item.Tags) == 0
		m = append(m, item)
	}
	return m
}

// withConditions sometimes puts conditions among the writes.
func (g *generator) withConditions(ctx context.Context, writes []firn.Write) []firn.Write {
	for g.chance(4) {
		var read firn.Mark
		if !g.chance(4) {
			beyond := uint64(g.head(ctx)) + 1
			read.At = firn.Position(beyond - min(beyond, g.Uint64N(12)))
		}
		writes = slices.Insert(slices.Clone(writes), g.IntN(len(writes)+1), g.narrowed(firn.UnlessSince(g.match(), read)))
	}
	return writes
}

// narrowed limits half of the conditions to some streams.
func (g *generator) narrowed(condition firn.Write) firn.Write {
	switch stream := g.stream(); g.IntN(8) {
	case 0, 1:
		return condition.InStream(stream)
	case 2:
		return condition.InCategory(firn.Category(stream))
	case 3:
		return condition.InPrefix(stream[:g.IntN(len(stream)+1)])
	}
	return condition
}
