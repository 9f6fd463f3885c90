package wire

import (
	"time"

	"github.com/firndb/firn"
)

// BucketStatus is the state of a cluster's continuous backup.
//
//	bucket = [url str, endpoint str, keep duration, lag duration, upload time, base time, spans array of span,
//	          stranded bool, trouble str, advice str, archive, check]
//	span = [from uint, from time, to uint, to time]
//	check = [checked time, unopened uint, loss str, loss found time, claim id]
//
// The last two are left out from the end if they are empty.
type BucketStatus struct {
	URL      string // "" for callers who may neither back up nor operate
	Endpoint string
	Keep     time.Duration

	Lag    time.Duration // for how long the node has had entries that the bucket lacks
	Upload time.Time     // of the newest object
	Base   time.Time     // when the newest base was taken; zero: there is none yet
	Spans  []BucketSpan  // the newest ones, the oldest first; between two is a gap

	// Stranded says that the newest entries cannot be restored before a base is finished.
	Stranded bool

	Trouble string // why the backup does not advance; "": it does
	Advice  string // about settings of the bucket that harm backups

	Archive *ArchiveStatus // nil: there is none, and the node is not told to make one

	Checked  time.Time // when the leader last read the bucket; zero: never
	Unopened uint64    // objects that it has listed then, and not opened yet

	// Loss describes the last objects that were found missing or unreadable. It outlasts their repair.
	Loss      string
	LossFound time.Time

	Claim firn.ID // the leader's, while it has proof that the history is its cluster's own
}

// BucketSpan is a part of the history in which every point can be restored.
type BucketSpan struct {
	From, To         firn.Position
	FromTime, ToTime time.Time // of these events; zero: not known
}

func (c *codec) bucketStatus(b *BucketStatus) {
	hasCheck := !b.Checked.IsZero() || b.Unopened > 0 || b.Loss != "" || !b.LossFound.IsZero() || !b.Claim.IsZero()
	later := c.beginWith(10, oneIf(b.Archive != nil || hasCheck)+oneIf(hasCheck))
	c.string(&b.URL)
	c.string(&b.Endpoint)
	c.duration(&b.Keep)
	c.duration(&b.Lag)
	c.time(&b.Upload)
	c.time(&b.Base)
	list(c, &b.Spans, 1024, func(s *BucketSpan) {
		later := c.begin(4)
		c.position(&s.From)
		c.time(&s.FromTime)
		c.position(&s.To)
		c.time(&s.ToTime)
		c.end(later)
	})
	c.bool(&b.Stranded)
	c.string(&b.Trouble)
	c.string(&b.Advice)
	if later > 0 {
		orNil(c, &b.Archive, c.archiveStatus)
		later--
	}
	if later > 0 {
		c.bucketCheck(b)
		later--
	}
	c.end(later)
}

func (c *codec) bucketCheck(b *BucketStatus) {
	later := c.begin(5)
	c.time(&b.Checked)
	c.uint(&b.Unopened)
	c.string(&b.Loss)
	c.time(&b.LossFound)
	c.id(&b.Claim)
	c.end(later)
}
