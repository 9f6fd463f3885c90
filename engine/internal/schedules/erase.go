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
type Eraser struct{ ranges [][2][]byte }

// NewEraser returns an eraser before its first step.
func NewEraser() *Eraser {
	// Schedules move from k to h, so in this order none is missed.
	return &Eraser{[][2][]byte{{prefix(kindLatest), prefix(kindLatest + 1)}, {prefix(kindReplaced), prefix(kindReplaced + 1)}}}
}

// More reports whether there is another step.
func (e *Eraser) More() bool { return len(e.ranges) > 0 }

// Step looks at the next schedules.
func (e *Eraser) Step(remove func(key []byte) error, r *Reader, l *lookup.Reader) error {
	next, err := r.page(e.ranges[0][0], e.ranges[0][1], func(key, value []byte) error {
		s, err := parse(key, value, readSchedule)
		if err != nil {
			return err
		}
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
	if e.ranges[0][0] = next; next == nil {
		e.ranges = e.ranges[1:]
	}
	return err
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
