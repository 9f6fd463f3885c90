package mapping

import (
	"cmp"
	"fmt"
	"strings"

	"github.com/firndb/firn"
	"github.com/firndb/firn/internal/connect/importer"
)

// categorise returns the stream for a name to which the row's aggregate gives no category.
func (c *conversion) categorise(name, aggregate string) string {
	stream := c.withCategory(name)
	if outbox := c.outboxAggregate(); outbox != "" && c.options.Stream == "" {
		stream = prefixed(cmp.Or(c.options.Category, categoryOf(outbox), "stream"), name)
	}
	c.noteCategory(cmp.Or(c.sentKey, name), stream, &c.event)
	if aggregate != "" && c.is(generic) && c.options.Category == "" && !strings.EqualFold(firn.Category(stream), categoryOf(aggregate)) {
		c.warn("the stream's name has a '-', so it does not get its aggregate's type as a category; --stream COLUMN --category NAME gives it one")
	}
	if key := c.sentKey; key != "" && key != name && c.options.Category != "" { // with its quotes
		c.event.Identity.FormerStream = prefixedIfBare(c.options.Category, key)
	}
	return stream
}

// withCategory puts the user's category before a name. The column that --stream names holds ids,
// such as 2026-17; any other can hold whole names, such as invoice-17.
func (m *Mapper) withCategory(name string) string {
	switch {
	case m.options.Category == "":
		return name
	case m.options.Stream != "":
		return prefixed(m.options.Category, name)
	}
	return prefixedIfBare(m.options.Category, name)
}

func prefixed(category, name string) string {
	if strings.HasPrefix(name, category+"-") && !isGUID(name) {
		return name
	}
	return category + "-" + name
}

func prefixedIfBare(category, name string) string {
	if isGUID(name) || firn.Category(name) == "" {
		return category + "-" + name
	}
	return name
}

// noteCategory records in an event what --category has made of its name.
func (m *Mapper) noteCategory(name, stream string, e *importer.Event) {
	if stream != name {
		e.Identity.FormerStream = name
	}
	if category := m.options.Category; category != "" && stream != "" && firn.Category(stream) != category {
		e.Warnings = append(e.Warnings, fmt.Sprintf("the stream's name has a '-', so it does not get the category %s; with --stream COLUMN every name gets it", category))
	}
}
