package schedules

import (
	"cmp"

	"github.com/firndb/firn"
	"github.com/firndb/firn/engine/internal/lookup"
)

// Eraser removes the writes of schedules, and the reasons of their failures, together
// with the events of their streams. As of the newest scavenge, it erases a schedule if
// one of its streams was tombstoned, or if it had ended and one of its streams has lost
// events. Neither can fire again. A failed one is kept to be set again, unless the
// stream was deleted since it was set.
type Eraser struct{ *Walk }

// NewEraser returns an eraser before its first step.
func NewEraser() Eraser { return Eraser{NewWalk()} }

// Step looks at the next schedules.
func (e Eraser) Step(remove func(key []byte) error, r *Reader, l *lookup.Reader) error {
	return e.page(r, func(s *Schedule) error {
		if erase, err := erasable(l, s); !erase || err != nil {
			return err
		}
		for _, key := range [][]byte{writesKey(s.Set), reasonKey(s.Set)} {
			value, err := r.get(key)
			if value != nil && err == nil {
				err = remove(key)
			}
			if err != nil {
				return err
			}
		}
		return nil
	})
}

func erasable(l *lookup.Reader, s *Schedule) (bool, error) {
	scavenged := l.State.ScavengedAt()
	for _, stream := range s.Streams {
		_, life, err := l.Life(stream, l.State.Progress.Head)
		if err != nil {
			return false, err
		}
		if life != nil && life.Tombstoned > 0 && life.Tombstoned < scavenged {
			return true, nil
		}
		if s.State == firn.ScheduleFailed && (life == nil || life.DeletedAt < s.Set) {
			continue
		}
		if !s.pending() && cmp.Or(s.Failed, s.Ended) < scavenged {
			if gone, err := l.Gone(stream, life); gone > 0 || err != nil {
				return true, err
			}
		}
	}
	return false, nil
}
