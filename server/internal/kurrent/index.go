package kurrent

import (
	"slices"
	"strings"

	"github.com/firndb/firn"
)

const indexPrefix = "$idx-"

// index is one of KurrentDB's secondary indexes. Clients ask for it as a filter of $all
// whose only stream prefix is the index's name. The zero value is $idx-all.
type index struct{ category, typ string }

// indexOf returns nil if the filter names no index.
func indexOf(o filterOptions) (*index, error) {
	isIndex := func(prefix string) bool { return strings.HasPrefix(prefix, indexPrefix) }
	if !o.ByStream || !slices.ContainsFunc(o.Prefixes, isIndex) {
		return nil, nil
	}
	if len(o.Prefixes) > 1 {
		return nil, invalid("the filter has an index among its %d prefixes; an index must be the only prefix", len(o.Prefixes))
	}
	name := o.Prefixes[0]
	switch kind, key, _ := strings.Cut(strings.TrimPrefix(name, indexPrefix), "-"); {
	case name == indexPrefix+"all":
		return &index{}, nil
	case kind == "ce" && isCategory(key):
		return &index{category: key}, nil
	case kind == "et" && key != "" && !firn.IsSystem(key):
		return &index{typ: key}, nil
	}
	return nil, unsupported("Firn has no index %.80q; it has $idx-all, $idx-et-TYPE, and $idx-ce-CATEGORY for what comes before a stream's first '-'", name)
}

func (x *index) query() firn.Query {
	q := firn.Query{All: true}
	if x.category != "" {
		q.StreamPrefixes = []string{x.category}
	}
	if x.typ != "" {
		q.Types = []string{x.typ}
	}
	return q
}

// has follows KurrentDB: an index leaves out links and other types named $…, and a name
// without '-' is its own category.
func (x *index) has(e *firn.Event) bool {
	category, _, _ := strings.Cut(e.Stream, "-")
	q := firn.Query{}
	if x.typ != "" {
		q.Types = []string{x.typ}
	}
	return !firn.IsSystem(e.Type) && (x.category == "" || category == x.category) && q.WantsEvent(e)
}
