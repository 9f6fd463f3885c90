package tagindex

import (
	"slices"

	"github.com/firndb/firn"
	"github.com/firndb/firn/engine/internal/keys"
	"github.com/firndb/firn/engine/internal/match"
)

// cursor goes through postings of one segment, in the direction of the search.
type cursor interface {
	// seek returns the first posting at or after p; the zero posting if there is none.
	// p never goes back from one call to the next.
	seek(p firn.Position) keys.Posting
}

// cursor returns the cursor of the whole query.
func (s *Search) cursor() cursor {
	items := make([]cursor, len(s.Items))
	for i := range s.Items {
		item := &s.Items[i]
		if len(item.Tags) == 0 {
			items[i] = s.skipping(i, s.types(item))
			continue
		}
		all := &allOf{search: s, item: item}
		for _, tag := range item.Tags {
			hash := keys.HashTag([]byte(tag.Text))
			c := s.term(nil, hash)
			if tag.Derived != nil {
				c = s.anyOf([]cursor{c, s.term(tag.Derived, hash)})
			}
			all.tags = append(all.tags, c)
		}
		for _, typ := range item.StoredTypes {
			all.typeHashes = append(all.typeHashes, keys.ShortType(uint32(keys.HashType([]byte(typ)))))
		}
		items[i] = s.skipping(i, all)
	}
	return s.anyOf(items)
}

func (s *Search) types(item *match.Item) cursor {
	types := make([]cursor, len(item.StoredTypes))
	for i, typ := range item.StoredTypes {
		types[i] = s.term(nil, keys.HashType([]byte(typ)))
	}
	return s.anyOf(types)
}

// everything has every position.
type everything struct{ search *Search }

func (c everything) seek(p firn.Position) keys.Posting {
	c.search.step()
	if !c.search.inSegment(p) {
		p = 0
	}
	return keys.Posting{Position: p}
}

// anyOf is the union of cursors.
type anyOf struct {
	search *Search
	of     []cursor // those that have not ended
}

func (s *Search) anyOf(of []cursor) cursor {
	if len(of) == 1 {
		return of[0]
	}
	return &anyOf{s, of}
}

func (c *anyOf) seek(p firn.Position) (first keys.Posting) {
	c.of = slices.DeleteFunc(c.of, func(one cursor) bool {
		found := one.seek(p)
		if found.Position != 0 && (first.Position == 0 || c.search.before(found.Position, first.Position)) {
			first = found
		}
		return found.Position == 0
	})
	return first
}

// allOf has the events with all tags of an item and one of its types. Each tag skips to
// where the others are, so the rarest one decides the cost.
type allOf struct {
	search     *Search
	item       *match.Item
	tags       []cursor
	typeHashes []uint16
	types      cursor // made when first needed
	found      keys.Posting
}

func (c *allOf) seek(p firn.Position) keys.Posting {
	if c.found.Position != 0 && !c.search.before(c.found.Position, p) {
		return c.found
	}
	for misses := 1; ; misses++ {
		c.found = c.seekTags(p)
		if c.found.Position == 0 || len(c.typeHashes) == 0 || slices.Contains(c.typeHashes, keys.ShortType(c.found.Type)) {
			return c.found
		}
		if p = c.search.after(c.found.Position); misses%tagBlock == 0 { // the types may be rarer than the tags
			if c.types == nil {
				c.types = c.search.types(c.item)
			}
			if p = c.types.seek(p).Position; p == 0 {
				return keys.Posting{}
			}
		}
	}
}

func (c *allOf) seekTags(p firn.Position) (found keys.Posting) {
	for i, agreed := 0, 0; agreed < len(c.tags); i = (i + 1) % len(c.tags) {
		if found = c.tags[i].seek(p); found.Position == 0 {
			break
		}
		if agreed++; found.Position != p {
			p, agreed = found.Position, 1
		}
	}
	return found
}
