package importer

import (
	"slices"

	"github.com/firndb/firn"
)

// verdict says whether a row is in the store.
type verdict int

const (
	isNew       verdict = iota
	isStored            // with the same id and content
	isRewritten         // with the same content, but another id
	isChanged           // its id is stored, with other content
	isSimilar           // it may be a stored event
	isEcho              // it has the type and the data of a stored event, at a later time
)

// cursor follows a file's rows through the events that their stream had before the import.
type cursor struct {
	stream  string
	last    likeness      // its last event
	aligned bool          // a row was found in it, so next and ahead are set
	next    firn.Revision // after those that were read ahead
	ahead   []likeness    // the events after the last one that was found
	passed  *likeness     // the last imported event before that one which no row has matched
}

// pageEvents limits a read of stored events, which can be large.
const pageEvents = 64

// likenesses reads the events of a query.
func (im *importer) likenesses(q firn.Query) ([]likeness, error) {
	events, err := im.readEvents(q)
	all := make([]likeness, len(events))
	for i, e := range events {
		all[i] = likenessOf(e.ID, e.Type, e.Data, e.Metadata, e.Tags, e.Occurred)
		all[i].revision = e.Revision
	}
	return all, err
}

// find searches a stream for its first row in the file, from the end. It returns no cursor if
// the stream has no events.
func (im *importer) find(stream string, row *likeness) (*cursor, verdict, error) {
	c, result := &cursor{stream: stream}, isNew
	isExact := false
	q := firn.Query{Stream: stream, Backwards: true, Limit: 4}
	for {
		page, err := im.likenesses(q)
		if q.From == (firn.Point{}) {
			if len(page) == 0 {
				return nil, isNew, err
			}
			c.last = page[0]
		}
		for _, stored := range page {
			// Without a time, equal content proves nothing, unless both begin the stream.
			isSame := row.sameContent(&stored) && (row.micros != 0 || stored.revision == 0)
			switch {
			case isExact && isDerived(stored.id):
				c.passed = &stored
				return c, result, nil
			case stored.id == row.id:
				result, isExact = sameOrChanged(row, &stored), true
			case !isDerived(stored.id) || row.hasOwnUUID && row.micros == 0:
				continue
			case isSame && !row.hasOwnUUID:
				result = isRewritten
			case row.mayBe(&stored) && result != isRewritten:
				result = isSimilar
			case stored.micros != 0 && stored.micros < row.micros:
				if result == isNew && row.isEchoOf(&stored) {
					result = isEcho
				}
				c.passed = &stored
				return c, result, nil
			default:
				if c.aligned && c.passed == nil {
					c.passed = &stored
				}
				continue
			}
			c.aligned, c.next, c.passed = true, stored.revision+1, nil
		}
		if err != nil || len(page) < int(q.Limit) || page[len(page)-1].revision == 0 {
			return c, result, err
		}
		q.From, q.Limit = firn.RevisionPoint(page[len(page)-1].revision-1), min(2*q.Limit, pageEvents)
	}
}

func sameOrChanged(row, stored *likeness) verdict {
	switch {
	case !row.sameContent(stored):
		return isChanged
	case row.id != stored.id:
		return isRewritten
	}
	return isStored
}

// follow compares a later row of a stream with the next stored events, of which it keeps so many
// in memory. It passes an event that the row is, but not one that it is only similar to.
func (im *importer) follow(c *cursor, row *likeness, window int) (verdict, error) {
	for c.aligned && len(c.ahead) <= window/2 && c.next <= c.last.revision {
		page, err := im.likenesses(firn.Query{Stream: c.stream, From: firn.RevisionPoint(c.next), Limit: uint64(window)})
		if err != nil || len(page) == 0 {
			return isNew, err
		}
		c.next = page[len(page)-1].revision + 1
		if isDerived(row.id) { // the application may have written in between
			page = slices.DeleteFunc(page, func(l likeness) bool { return !isDerived(l.id) })
		}
		c.ahead = append(slices.Clip(c.ahead), page...)
	}
	for i, stored := range c.ahead {
		isSame := row.sameContent(&stored) && !row.hasOwnUUID && isDerived(stored.id) && (row.micros != 0 || i == 0)
		if isSame || stored.id == row.id {
			if i > 0 && isDerived(c.ahead[i-1].id) {
				passed := c.ahead[i-1]
				c.passed = &passed
			}
			c.ahead = c.ahead[i+1:]
			return sameOrChanged(row, &stored), nil
		}
	}
	if len(c.ahead) > 0 {
		next := &c.ahead[0]
		if isDerived(next.id) && (row.mayBe(next) || row.isEchoOf(next)) {
			return isSimilar, nil
		}
	}
	if c.passed != nil && row.mayBe(c.passed) {
		return isSimilar, nil
	}
	return isNew, nil
}

// pass moves over the next stored event.
func (c *cursor) pass() {
	if len(c.ahead) > 0 {
		c.ahead = c.ahead[1:]
	}
}
