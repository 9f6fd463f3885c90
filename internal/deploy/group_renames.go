package deploy

import (
	"fmt"
	"slices"

	"github.com/firndb/firn"
	"github.com/firndb/firn/internal/deploy/dryrun"
	"github.com/firndb/firn/upcaster"
)

// A renamed event matches a filter by either name, but one that is appended under the new name only by that.

// renames returns those of some items. An upcaster that cannot be read has none.
func renames(items []*Item) (all []upcaster.Rename) {
	for _, item := range items {
		if item.Kind != Upcaster {
			continue
		}
		if u, err := upcaster.ParseOutline(item.source); err == nil {
			all = append(all, u.Renames()...)
		}
	}
	return all
}

// withOldTypes returns a group that also names the types which are renamed to those that it selects.
func withOldTypes(g firn.Group, renamed []upcaster.Rename) *firn.Group {
	for _, r := range renamed {
		appliesToAll := r.Category == "" || r.Category == categoryOf(&g)
		if appliesToAll && len(g.Types)+len(g.TypePrefixes) > 0 && selectsType(&g, r.To) {
			g.Types = append(slices.Clip(g.Types), r.From)
		}
	}
	return &g
}

// categoryOf returns "" for a group of all streams.
func categoryOf(g *firn.Group) string {
	if g.Stream != "" {
		return firn.Category(g.Stream)
	}
	return g.Category
}

func selectsType(g *firn.Group, typ string) bool {
	q := firn.Query{Types: g.Types, TypePrefixes: g.TypePrefixes}
	return q.WantsType(typ) && (g.Match == nil || slices.ContainsFunc(g.Match, func(item firn.MatchItem) bool {
		return len(item.Types) == 0 || slices.Contains(item.Types, typ)
	}))
}

// missedRenames finds the groups that select a type only by a name that the change replaces.
func missedRenames(before, after []*Item) (all []dryrun.Finding) {
	known := renames(before)
	for _, r := range renames(after) {
		if slices.Contains(known, r) {
			continue
		}
		known = append(known, r)
		for _, item := range after {
			g := &item.group
			mayFollow := r.Category == "" || categoryOf(g) == "" || categoryOf(g) == r.Category
			if item.Kind == Group && mayFollow && selectsType(g, r.From) && !selectsType(g, r.To) {
				text := fmt.Sprintf("it selects %s, and would miss the events that are appended as %s; add that type", r.From, r.To)
				all = append(all, dryrun.Finding{Kind: dryrun.Progress, Subject: item.String(), Harmful: true, Text: text})
			}
		}
	}
	return all
}
