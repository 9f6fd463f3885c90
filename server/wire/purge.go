package wire

import (
	"time"

	"github.com/firndb/firn"
)

// Purge is Scavenge, and then makes sure that no file of any member holds what was
// removed. The answer is Purged.
type Purge struct {
	ID firn.ID // of the event that records the scavenge

	// DropBackups also replaces the cluster's backups in its bucket by a new one.
	DropBackups bool `wire:"optional"`
}

func (*Purge) Kind() Kind { return KindPurge }

// Purged answers Purge. The purge is complete if nothing is left on any member.
type Purged struct {
	Scavenged Scavenged      `wire:"inline"`
	Members   []PurgedMember `wire:"max=1024"`
	Bucket    *PurgedBucket  `wire:"optional"` // nil: the cluster has none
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
