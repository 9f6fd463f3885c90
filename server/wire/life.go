package wire

import "github.com/firndb/firn"

// The changes of a stream; Change draws their fields.
const (
	lifeDelete    = 1
	lifeTombstone = 2
	lifeTruncate  = 3
	lifeLimits    = 4
	lifeMetadata  = 5
)

func (c *codec) life(life *firn.Life) {
	number, fields := lifeNumber(*life)
	if !c.reading && number == 0 {
		c.end(c.begin(0)) // the other side refuses it as malformed
		return
	}
	later := c.beginWith(1, fields)
	c.uint(&number)
	var read firn.Life
	switch number {
	case lifeDelete:
		read = firn.Delete{}
	case lifeTombstone:
		read = firn.Tombstone{}
	case lifeTruncate:
		l, _ := (*life).(firn.Truncate)
		c.revision(&l.Before)
		read, fields = l, 1
	case lifeLimits:
		l, _ := (*life).(firn.Limits)
		c.string(&l.Category)
		c.duration(&l.MaxAge)
		c.uint(&l.MaxCount)
		read, fields = l, 3
	case lifeMetadata:
		l, _ := (*life).(firn.Metadata)
		c.bin(&l.Data)
		read, fields = l, 1
	default:
		c.fail("lifecycle change: unknown kind")
	}
	if later < fields {
		c.fail("lifecycle change: fields are missing")
	}
	c.end(max(later-fields, 0))
	if c.reading {
		*life = read
	}
}

// lifeNumber returns the number of a change, and how many fields follow it.
func lifeNumber(life firn.Life) (number uint64, fields int) {
	switch life.(type) {
	case firn.Delete:
		return lifeDelete, 0
	case firn.Tombstone:
		return lifeTombstone, 0
	case firn.Truncate:
		return lifeTruncate, 1
	case firn.Limits:
		return lifeLimits, 3
	case firn.Metadata:
		return lifeMetadata, 1
	}
	return 0, 0
}
