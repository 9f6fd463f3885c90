package wire

import "github.com/firndb/firn"

// The numbers of the changes to a stream.
const (
	lifeDelete    = 1
	lifeTombstone = 2
	lifeTruncate  = 3
	lifeLimits    = 4
	lifeMetadata  = 5
)

// life is nil, or the number of a change and its fields.
func (c *codec) life(life *firn.Life) {
	if c.isNil(*life == nil) {
		return
	}
	number, fields := lifeNumber(*life)
	outer := c.begin(1 + fields)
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
		read = l
	case lifeLimits:
		l, _ := (*life).(firn.Limits)
		c.string(&l.Category)
		c.duration(&l.MaxAge)
		c.uint(&l.MaxCount)
		read = l
	case lifeMetadata:
		l, _ := (*life).(firn.Metadata)
		c.bin(&l.Data)
		read = l
	default:
		c.fail("lifecycle change: unknown kind")
	}
	c.end(outer)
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
