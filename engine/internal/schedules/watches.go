package schedules

import (
	"github.com/firndb/firn"
	"github.com/firndb/firn/engine/command"
)

// Watch is what Apply searches for when it fires or reviews a schedule, so that the leader can
// search the archive for it first.
type Watch struct {
	Conditions []*firn.Condition
	After      firn.Position // of [Log.FirstAppendedMatch]
}

// Watch returns that of the latest schedule with a stored key. scavenged is [Log.Scavenged].
func (r *Reader) Watch(key string, scavenged firn.Position) (Watch, error) {
	s, err := r.Latest(key)
	if err != nil || !s.open() {
		return Watch{}, err
	}
	return r.watch(s, scavenged)
}

func (r *Reader) watch(s *Schedule, scavenged firn.Position) (Watch, error) {
	review, err := r.Review()
	if err != nil {
		return Watch{}, err
	}
	if review != nil {
		scavenged = review.Sweepable
	}
	writes, err := r.writes(s)
	return Watch{command.Conditions(writes), max(s.watchedFrom(), scavenged)}, err
}

// Watches returns those that a step of a review judges from a stored key on, and where the next
// step begins; "" at the end.
func (r *Reader) Watches(from string, scavenged firn.Position) (all []Watch, next string, err error) {
	seen := 0
	key, err := r.scan(latestKey(from), prefix(kindLatest+1), func(key, value []byte) error {
		if seen++; seen > stepKeysMax || len(all) == stepJudgedMax {
			return errEnough
		}
		s, err := parse(key, value, readSchedule)
		if err != nil || !s.open() || s.Stop.Since > 0 {
			return err
		}
		w, err := r.watch(s, scavenged)
		all = append(all, w)
		return err
	})
	if key != nil {
		next = string(key[kindBytes:])
	}
	return all, next, err
}
