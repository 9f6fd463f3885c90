package match

import (
	"crypto/sha256"
	"slices"
	"strings"

	"github.com/firndb/firn"
	"github.com/firndb/firn/engine/record"
	"github.com/firndb/firn/internal/encoding/codec"
	"github.com/firndb/firn/upcaster"
)

// Query is a [firn.Match] in terms of stored events. A nil Query matches every event.
type Query struct {
	Items []Item

	renames *upcaster.Registry
}

// Item is one alternative of a query. It has types or tags.
type Item struct {
	StoredTypes []string // a matching event is stored under one of these; none: any
	Tags        []Tag

	types     []string      // as asked for
	renamedAt firn.Position // of the newest upcaster that adds to StoredTypes; 0: none
}

// Digest identifies the item among those of the same rules.
func (item *Item) Digest() [sha256.Size]byte {
	b := make([]byte, 0, 256)
	for _, typ := range item.types {
		b = codec.AppendBytes(append(b, 0), typ)
	}
	for _, tag := range item.Tags {
		b = codec.AppendBytes(append(b, 1), tag.Text)
	}
	return sha256.Sum256(b)
}

// Tag is a tag that an event must have, stored or derived.
type Tag struct {
	Text    string
	Derived *Derivation // nil: no rule gives such tags
}

// Compile translates a valid match. It refuses tags whose rules are not in force yet.
func (r *Rules) Compile(m firn.Match) (*Query, error) { return r.compile(m, true) }

// CompileInForce is like Compile, but such tags match only where they are stored.
func (r *Rules) CompileInForce(m firn.Match) *Query {
	q, _ := r.compile(m, false)
	return q
}

func (r *Rules) compile(m firn.Match, refuse bool) (*Query, error) {
	if m == nil || slices.ContainsFunc(m, func(item firn.MatchItem) bool { return item.All }) {
		return nil, nil
	}
	q := &Query{Items: make([]Item, len(m)), renames: r.renames}
	for i, asked := range m {
		item := Item{types: asked.Types, StoredTypes: asked.Types, Tags: make([]Tag, len(asked.Tags))}
		if r.renames != nil && len(asked.Types) > 0 {
			item.StoredTypes = slices.Concat(asked.Types, r.renames.StoredTypes(asked.Types, nil))
			for _, typ := range item.StoredTypes {
				item.renamedAt = max(item.renamedAt, r.renamedAt[typ])
			}
		}
		for j, text := range asked.Tags {
			tag := Tag{Text: text}
			if key, _, ok := strings.Cut(text, ":"); ok {
				tag.Derived = r.Derivation(key)
			}
			if d := tag.Derived; d != nil && d.Since == 0 && !refuse {
				tag.Derived = nil
			} else if d != nil && d.Since == 0 {
				return nil, firn.Errorf(firn.ErrUnavailable, "the rules that derive the tags %q are not in force until every node has indexed the history; try again later, and check that all nodes are up (firn cluster status)", d.Key+":…")
			}
			item.Tags[j] = tag
		}
		q.Items[i] = item
	}
	return q, nil
}

// Before returns the query without the rules for tags, and without the renames of an item's
// types, that have changed after a position; q itself if there are none.
func (q *Query) Before(p firn.Position) *Query {
	later := func(tag Tag) bool { return tag.Derived != nil && tag.Derived.Since > p }
	if q == nil || !slices.ContainsFunc(q.Items, func(item Item) bool { return item.renamedAt > p || slices.ContainsFunc(item.Tags, later) }) {
		return q
	}
	old := &Query{renames: q.renames}
	for _, item := range q.Items {
		if item.renamedAt > p {
			item.StoredTypes = item.types
		}
		item.Tags = slices.Clone(item.Tags)
		for i, tag := range item.Tags {
			if later(tag) {
				item.Tags[i].Derived = nil
			}
		}
		old.Items = append(old.Items, item)
	}
	return old
}

// Matches reports whether a stored event matches.
func (q *Query) Matches(stream string, e *record.Draft) bool {
	if q == nil {
		return true
	}
	derived := map[*Derivation][]string{}
	lacks := func(tag Tag) bool {
		if has := e.Tags.Has(tag.Text); has || tag.Derived == nil {
			return !has
		}
		tags, known := derived[tag.Derived]
		if !known {
			tags = tag.Derived.Tags(stream, e)
			derived[tag.Derived] = tags
		}
		_, found := slices.BinarySearch(tags, tag.Text)
		return !found
	}
	for i := range q.Items {
		if item := &q.Items[i]; q.hasType(item, stream, e) && !slices.ContainsFunc(item.Tags, lacks) {
			return true
		}
	}
	return false
}

func (q *Query) hasType(item *Item, stream string, e *record.Draft) bool {
	i := slices.IndexFunc(item.StoredTypes, func(typ string) bool { return typ == string(e.Type) })
	if i < 0 || q.renames == nil {
		return i >= 0 || len(item.types) == 0
	}
	names := q.renames.Names(stream, item.StoredTypes[i], e.Schema)
	return slices.ContainsFunc(names, func(name string) bool { return slices.Contains(item.types, name) })
}
