package dryrun

import (
	"slices"
	"strings"

	"github.com/firndb/firn"
	"github.com/firndb/firn/upcaster"
)

// AffectedGroups returns the names of the groups to which an upcaster would show
// events in another way, or under another type.
func AffectedGroups(groups []firn.Group, u *upcaster.Definition) []string {
	var names []string
	for i := range groups {
		g := &groups[i]
		wants := func(typ string) bool { return followsType(g, typ) }
		if u.Category != "" && !followsCategory(g, u.Category) || !slices.ContainsFunc(u.Types(), wants) {
			continue
		}
		names = append(names, g.Name)
	}
	return names
}

// followsType reports whether a group may get events of the type.
func followsType(g *firn.Group, typ string) bool {
	q := firn.Query{Types: g.Types, TypePrefixes: g.TypePrefixes}
	return q.WantsType(typ) && (g.Match == nil || slices.ContainsFunc(g.Match, func(item firn.MatchItem) bool {
		return len(item.Types) == 0 || slices.Contains(item.Types, typ)
	}))
}

// followsCategory reports whether a group may get events of the category.
func followsCategory(g *firn.Group, category string) bool {
	streams := category + "-"
	switch {
	case g.Stream != "":
		return firn.Category(g.Stream) == category
	case g.Category != "" && g.Category != category:
		return false
	}
	return len(g.StreamPrefixes) == 0 || slices.ContainsFunc(g.StreamPrefixes, func(p string) bool {
		return strings.HasPrefix(p, streams) || strings.HasPrefix(streams, p)
	})
}
