package tagindex

import (
	"cmp"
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
			all.tags = append(all.tags, rankedTag{cursor: c})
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

// allOf has the events with all tags of an item and one of its types. The rarest tag leads. Its
// postings have the type, so the other tags are asked only about events of the right type.
type allOf struct {
	search     *Search
	item       *match.Item
	tags       []rankedTag // the rarest first
	typeHashes []uint16
	types      cursor // made when first needed
	turns      int
	found      keys.Posting
}

// rankedTag is the cursor of a tag, with a measure of how rare the tag is.
type rankedTag struct {
	cursor
	skipped uint64 // positions, since the tags were last ranked
}

func (t *rankedTag) seek(p firn.Position) keys.Posting {
	found := t.cursor.seek(p)
	t.skipped += distance(p, found.Position)
	return found
}

func (c *allOf) seek(p firn.Position) keys.Posting {
	if c.found.Position != 0 && !c.search.before(c.found.Position, p) {
		return c.found
	}
	for otherTypes := 0; p != 0; {
		if c.turns++; c.turns%tagBlock == 1 && len(c.tags) > 1 {
			p = c.rankTags(p)
			continue
		}
		found := c.tags[0].seek(p)
		if found.Position == 0 {
			break
		}
		if len(c.typeHashes) > 0 && !slices.Contains(c.typeHashes, keys.ShortType(found.Type)) {
			p = c.search.after(found.Position)
			if otherTypes++; otherTypes%tagBlock == 0 { // the types may be rarer than the tags
				p = c.seekTypes(p)
			}
		} else if p = c.seekTags(found.Position); p == found.Position {
			c.found = found
			return found
		}
	}
	return keys.Posting{}
}

// rankTags puts first the tags that have skipped most. It returns the first position from p on that
// may have all tags, or 0.
func (c *allOf) rankTags(p firn.Position) firn.Position {
	furthest := p
	for i := range c.tags {
		next := c.tags[i].seek(p).Position
		if next == 0 {
			return 0
		}
		if c.search.before(furthest, next) {
			furthest = next
		}
	}
	slices.SortStableFunc(c.tags, func(a, b rankedTag) int { return cmp.Compare(b.skipped, a.skipped) })
	for i := range c.tags {
		c.tags[i].skipped = 0
	}
	return furthest
}

// seekTags returns p if the tags after the first have it. Otherwise it returns where to continue, or 0.
func (c *allOf) seekTags(p firn.Position) firn.Position {
	for i := 1; i < len(c.tags); i++ {
		if next := c.tags[i].seek(p).Position; next != p {
			return next
		}
	}
	return p
}

func (c *allOf) seekTypes(p firn.Position) firn.Position {
	if c.types == nil {
		c.types = c.search.types(c.item)
	}
	return c.types.seek(p).Position
}
