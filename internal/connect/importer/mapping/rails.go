package mapping

import (
	"slices"
	"strconv"

	"github.com/firndb/firn/internal/connect/importer"
)

// linkIDColumn is, in an export of Rails Event Store, the id in event_store_events_in_streams.
const linkIDColumn = "link_id"

// orderByLink makes the id of an event's link its version. Rails reads a stream in that order,
// and a position is optional.
func (c *conversion) orderByLink() {
	text := c.cell(slices.Index(c.row.Columns, linkIDColumn))
	if c.row.Related != nil {
		text = c.row.Related.LinkID
	}
	if id, err := strconv.ParseUint(text, 10, 62); err == nil && c.options.Version == "" && c.options.Stream == "" {
		c.event.Version = importer.Version{Column: "the link's id", Number: int64(id), Sparse: true}
	}
}
