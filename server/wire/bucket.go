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
	URL      string        `json:"url,omitzero"`
	Endpoint string        `json:"endpoint,omitzero"`
	Keep     time.Duration `json:"keep" openapi:"type: string"` // How far back point-in-time recovery can reach

	Lag    time.Duration `json:"lag_seconds"`     // How long this node has had changes that are not in the bucket
	Upload time.Time     `json:"upload,omitzero"` // The upload time of the newest object
	Base   time.Time     `json:"base,omitzero"`   // When the newest base backup was taken
	Spans  []BucketSpan  `json:"spans"`           // The newest spans, oldest first. There is a gap between any two

	Stranded bool   `json:"stranded"`         // The newest events cannot be restored until a base backup finishes
	Trouble  string `json:"trouble,omitzero"` // Why the backup is not advancing or cannot be restored
	Advice   string `json:"advice,omitzero"`  // Advice about bucket settings that harm backups

	Archive *ArchiveStatus `json:"archive,omitzero"` // nil: there is none, and the node is not told to make one

	Checked  time.Time `json:"checked,omitzero"`          // When the leader last read the bucket. It is not set if it never has
	Unopened uint64    `json:"unopened_objects,omitzero"` // Objects that the leader has listed but not yet opened

	// The last objects that were found missing or unreadable. This is still reported after they are repaired
	Loss      string    `json:"loss,omitzero"`
	LossFound time.Time `json:"loss_found,omitzero"`

	Claim firn.ID `json:"-"` // the leader's, while it has proof that the history is its cluster's own
}

// BucketSpan is a part of the history in which every point can be restored.
type BucketSpan struct {
	From     firn.Position `json:"from"`
	To       firn.Position `json:"to"`
	FromTime time.Time     `json:"from_time,omitzero"` // The time of that event, if it is known
	ToTime   time.Time     `json:"to_time,omitzero"`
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
