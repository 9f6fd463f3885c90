package mapping

import (
	"slices"
	"strings"

	"github.com/firndb/firn/internal/encoding/jsonline"
)

// keptName is the member of the metadata with the columns that have no other place in an event.
const keptName = "imported"

// metadata sets the event's metadata: the row's own, and the columns that are kept.
func (c *conversion) metadata() (err error) {
	d, v := &c.event.Draft, c.get(fieldMetadata)
	switch {
	case c.get(fieldBinaryMetadata).Kind != Null:
		d.Metadata, err = c.binary(fieldBinaryMetadata)
		return err
	case v.Kind == Null, v == Value{"null", Cell}:
	case v.Kind == Bytes && !jsonline.Valid([]byte(v.Text)):
		d.Metadata = []byte(v.Text)
		return nil
	case c.is(axon) && strings.HasPrefix(v.Text, "<"):
		c.keep(fieldMetadata)
	default:
		if d.Metadata, err = compactJSON(v); err != nil {
			return c.wrong(fieldMetadata, err)
		}
	}
	for _, i := range c.layout.others {
		name, text := c.row.Columns[i], c.row.Values[i].Text
		isUnsetFlag := c.is(marten) && strings.HasPrefix(name, "is_") && isFalse(text)
		if text != "" && !isUnsetFlag {
			c.keepColumn(i)
		}
	}
	if len(c.kept) > 0 {
		d.Metadata = withKept(d.Metadata, c.kept)
	}
	return nil
}

// withKept adds the kept columns to metadata. Metadata that has no room for them becomes the
// member "metadata" of a new object.
func withKept(metadata []byte, kept []jsonline.Member) []byte {
	var all, columns jsonline.Object
	members, err := jsonline.Members(metadata)
	isTaken := slices.ContainsFunc(members, func(m jsonline.Member) bool { return m.Name == keptName })
	if len(metadata) > 0 && (err != nil || isTaken) {
		members = []jsonline.Member{{Name: "metadata", Value: metadata}}
	}
	for _, m := range members {
		all.JSON(m.Name, m.Value)
	}
	for _, m := range kept {
		columns.JSON(m.Name, m.Value)
	}
	all.JSON(keptName, columns.Bytes())
	return all.Bytes()
}
