package firing

import (
	"github.com/cespare/xxhash/v2"

	"github.com/firndb/firn"
	"github.com/firndb/firn/engine/internal/schedules"
	"github.com/firndb/firn/engine/record"
)

// Only its check tells whether a schedule changes unique values, and most do not. So a schedule passes
// others of its category on trial: its batch names it in [Batch.OnTrial], and the check leaves it
// pending if it does change any. From then on, schedules like it keep their place.

// claimers are the kinds of schedules that have changed unique values. A kind is the hash of the
// categories and types of a schedule's events.
type claimers struct {
	kinds map[uint64]bool
	all   bool // nothing passes on trial
}

const claimersMax = 4096

func (c *claimers) has(e *schedules.Entry) bool {
	return c.all || len(c.kinds) > 0 && c.kinds[kindOf(e)]
}

func (c *claimers) add(e *schedules.Entry) {
	if c.kinds == nil {
		c.kinds = map[uint64]bool{}
	}
	c.kinds[kindOf(e)] = true
	c.all = c.all || len(c.kinds) >= claimersMax
}

func kindOf(e *schedules.Entry) (kind uint64) {
	for i := range e.Writes {
		category := xxhash.Sum64String(firn.Category(string(e.Writes[i].Stream)))
		for _, encoded := range e.Writes[i].Records {
			if draft, err := record.ParseDraft(encoded); err == nil {
				kind += category ^ xxhash.Sum64(draft.Type)
			}
		}
	}
	return kind
}

// OnTrial returns the keys of the schedules that must not fire in this batch if they change unique values.
func (b *Batch) OnTrial() map[string]bool { return b.onTrial }

// FailTrial notes that the schedule with such a key does change them. It is called before [Picker.End].
func (b *Batch) FailTrial(key string) { b.failedTrial = key }
