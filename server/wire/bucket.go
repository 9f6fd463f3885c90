package wire

import (
	"time"

	"github.com/firndb/firn"
)

// BucketStatus is the state of a cluster's continuous backup.
type BucketStatus struct {
	URL      string // "" for callers who may neither back up nor operate
	Endpoint string
	Keep     time.Duration

	Lag    time.Duration // for how long the node has had entries that the bucket lacks
	Upload time.Time     // of the newest object
	Base   time.Time     // when the newest base was taken; zero: there is none yet
	Spans  []BucketSpan  `wire:"max=1024"` // the newest ones, the oldest first; between two is a gap

	// Stranded says that the newest entries cannot be restored before a base is finished.
	Stranded bool

	Trouble string // why the backup does not advance; "": it does
	Advice  string // about settings of the bucket that harm backups

	Archive *ArchiveStatus `wire:"optional"` // nil: there is none, and the node is not told to make one

	Checked  time.Time `wire:"11.0"` // when the leader last read the bucket; zero: never
	Unopened uint64    `wire:"11.1"` // objects that it has listed then, and not opened yet

	// Loss describes the last objects that were found missing or unreadable. It outlasts their repair.
	Loss      string    `wire:"11.2"`
	LossFound time.Time `wire:"11.3"`

	Claim firn.ID `wire:"11.4"` // the leader's, while it has proof that the history is its cluster's own
}

// BucketSpan is a part of the history in which every point can be restored.
type BucketSpan struct {
	From, To firn.Position
	FromTime time.Time `wire:"1"` // of these events; zero: not known
	ToTime   time.Time
}
