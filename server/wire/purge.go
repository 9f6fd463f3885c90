package wire

import (
	"time"

	"github.com/firndb/firn"
)

// FeatureDropBackups says that a node knows Purge.DropBackups.
const FeatureDropBackups = "drop-backups"

// Purge is Scavenge, and then makes sure that no file of any member holds what was
// removed. The answer is Purged.
//
//	[id, drop backups bool]
type Purge struct {
	ID firn.ID // of the event that records the scavenge

	// DropBackups also replaces the cluster's backups in its bucket by a new one. It needs
	// FeatureDropBackups.
	DropBackups bool
}

func (*Purge) Kind() Kind { return KindPurge }

func (m *Purge) AppendBody(dst []byte) []byte { return appendFields(dst, m) }

func (m *Purge) fields(c *codec) {
	later := c.beginWith(1, oneIf(m.DropBackups))
	c.id(&m.ID)
	if later > 0 {
		c.bool(&m.DropBackups)
		later--
	}
	c.end(later)
}

// Purged answers Purge. The purge is complete if nothing is left on any member.
//
//	[position uint, time, layers uint, events uint, bytes uint, members array of purged, backups]
//	purged = [id str, left str]
//	backups = [until time, others array of id, dropped bool, not dropped str]
type Purged struct {
	Scavenged Scavenged
	Members   []PurgedMember
	Bucket    *PurgedBucket // nil: the cluster has none
}

// PurgedBucket says what the bucket of the continuous backup still holds after a purge.
type PurgedBucket struct {
	Until      time.Time // about when the last backup with what was removed expires; zero: there is none
	Others     []firn.ID // other histories in the bucket, which may hold it too and never expire
	Dropped    bool      // the earlier backups of this history are deleted
	NotDropped string    // why they are not, although that was asked for
}

// PurgedMember is what a purge has done on one member.
type PurgedMember struct {
	ID   string
	Left string // why its files may still hold what was removed; "": they do not
}

func (*Purged) Kind() Kind { return KindPurged }

func (m *Purged) AppendBody(dst []byte) []byte { return appendFields(dst, m) }

func (m *Purged) fields(c *codec) {
	later := c.beginWith(6, oneIf(m.Bucket != nil))
	c.scavenged(&m.Scavenged)
	list(c, &m.Members, 1024, func(p *PurgedMember) {
		later := c.begin(2)
		c.string(&p.ID)
		c.string(&p.Left)
		c.end(later)
	})
	if later > 0 {
		orNil(c, &m.Bucket, c.purgedBucket)
		later--
	}
	c.end(later)
}

func (c *codec) purgedBucket(b *PurgedBucket) {
	later := c.begin(4)
	c.time(&b.Until)
	list(c, &b.Others, anyNumber, c.id)
	c.bool(&b.Dropped)
	c.string(&b.NotDropped)
	c.end(later)
}
