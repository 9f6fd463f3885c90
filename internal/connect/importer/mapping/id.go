package mapping

import (
	"cmp"
	"encoding/hex"
	"fmt"
	"strings"

	"github.com/firndb/firn"
	"github.com/firndb/firn/internal/connect/cloudevents"
)

// idNamespace is the namespace of derived ids. If it changed, or the names that are hashed in it,
// a repeated import would store its events twice.
var idNamespace = cloudevents.DeriveID("firn", "import")

// parseGUID reads a UUID with or without its dashes and braces.
func parseGUID(text string) (id firn.ID, ok bool) {
	var err error
	switch text = strings.Trim(text, "{}"); len(text) {
	case 32:
		_, err = hex.Decode(id[:], []byte(text))
	case 36:
		id, err = firn.ParseID(text)
	default:
		return id, false
	}
	return id, err == nil
}

// givenID sets the event's id if the row has one. An id that is no UUID is kept in the metadata.
func (c *conversion) givenID() error {
	text := c.text(fieldID)
	if text == "{}" { // all events would get the same id
		return c.wrong(fieldID, needs("--id =", "{} is not a valid id (export a .NET Uuid with ToString)"))
	}
	id, ok := parseGUID(text)
	if !ok && text != "" {
		id = firn.NameID(idNamespace, text)
		c.event.Identity.HashedID = true
		c.keep(fieldID)
	}
	c.event.Draft.ID = id
	return nil
}

// run counts the events of a stream since the one with the highest version and time. Counting
// from there, and not from the top of the file, gives a row the same id in exports that overlap.
type run struct{ version, micros, events int64 }

// contentID returns an id for a row without one. The same row gets the same id in each import,
// and equal rows in one input get different ones.
func (c *conversion) contentID() firn.ID {
	e := &c.event
	next := run{version: e.Version.Number, micros: e.Time.UnixMicro()}
	if last, ok := c.runs[e.Stream]; ok && cmp.Or(cmp.Compare(next.version, last.version), cmp.Compare(next.micros, last.micros)) <= 0 {
		next = last
		next.events++
	}
	c.runs[strings.Clone(e.Stream)] = next
	return firn.NameID(idNamespace, fmt.Sprintf("%s\n%d %d %d\n%s\n%s\n%s", e.Stream, next.version, next.micros, next.events, e.Draft.Type, e.Draft.Metadata, e.Draft.Data))
}
