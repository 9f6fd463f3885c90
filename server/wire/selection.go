package wire

import "github.com/firndb/firn"

// typesMax is the most types in one query, and the most prefixes of each kind.
const typesMax = 4096

// CheckSelection returns an error if a query or a group selects by more types or
// prefixes than a frame may hold.
func CheckSelection(types, typePrefixes, streamPrefixes []string) error {
	for _, list := range []struct {
		noun  string
		items []string
	}{{"types", types}, {"prefixes of types", typePrefixes}, {"prefixes of streams", streamPrefixes}} {
		if n := len(list.items); n > typesMax {
			return firn.Errorf(firn.ErrTooLarge, "%d %s are selected; the limit is %d", n, list.noun, typesMax)
		}
	}
	return nil
}

// namesMax limits the memory that is allocated for the items, types and tags in a request.
// It is higher than the limit of a query, so that a slightly larger one gets a proper error.
const namesMax = 4 * firn.MatchNamesMax

// match takes its items, types and tags from room.
//
//	match = nil, or array of [types array of str, tags array of str, all bool]
func (c *codec) match(m *firn.Match, room *int) {
	if c.isNil(*m == nil) {
		return
	}
	if c.reading {
		*m = firn.Match{} // an empty query is invalid, whereas nil selects everything
	}
	list(c, (*[]firn.MatchItem)(m), *room, func(item *firn.MatchItem) {
		outer := c.begin(3)
		c.strings(&item.Types, *room)
		c.strings(&item.Tags, *room)
		c.bool(&item.All)
		*room -= 1 + len(item.Types) + len(item.Tags)
		c.end(outer)
	})
}

// condition has the second form if it is narrowed.
//
//	condition = [match, after uint, history id] or
//	            [nil, after uint, history id, match, stream str, category str, prefix str]
func (c *codec) condition(v *firn.Condition, room *int) {
	const plainFields, narrowedFields = 3, 7
	n := plainFields
	if v.Narrowed() {
		n = narrowedFields
	}
	outer := c.begin(n)
	if c.left <= plainFields {
		c.match(&v.FailIfEventsMatch, room)
	} else if !c.isNil(true) {
		c.fail("conditions: one has two queries")
	}
	c.position(&v.After)
	c.id(&v.History)
	c.match(&v.FailIfEventsMatch, room)
	c.string(&v.Stream)
	c.string(&v.Category)
	c.string(&v.Prefix)
	c.end(outer)
}
