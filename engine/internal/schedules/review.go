package schedules

import (
	"slices"

	"github.com/firndb/firn"
	"github.com/firndb/firn/engine/command"
	"github.com/firndb/firn/engine/internal/pebbledb"
)

// A review judges the conditions of all open schedules and notes each match as a [Stop],
// so that it still counts when its event is gone. There may be millions of schedules, so
// a review takes steps. The item that causes it takes the first, and the leader proposes
// the others, with other appends in between. No node sweeps a scavenge's events before a
// review has passed all schedules for that scavenge.

// One step ends at the first of these limits.
const (
	stepKeysMax   = 4096
	stepJudgedMax = 256
)

// Review is the progress of a review. It is stored only while one is under way.
type Review struct {
	Sweepable firn.Position // the scavenge up to which nodes may sweep meanwhile
	Goal      firn.Position // the newest scavenge when this round began
	Next      string        // the stored key of the next schedule
	Again     bool          // something has happened during this round, so another follows
}

// sweepable returns the position after which every node still has all events.
func (a *Applier) sweepable() firn.Position {
	if a.review != nil {
		return a.review.Sweepable
	}
	return a.log.Scavenged()
}

// BeginReview begins a review, and takes its first step. scavenge is the position of the
// newest scavenge, or of the one that the current item is about to write.
func (a *Applier) BeginReview(log Log, batch pebbledb.Batch, scavenge firn.Position) error {
	if a.review == nil && a.w.totals.open() == 0 {
		return nil
	}
	if err := a.use(log, batch); err != nil {
		return err
	}
	if a.review != nil {
		a.review.Again = true
		return a.saveReview()
	}
	a.review = &Review{Sweepable: log.Scavenged(), Goal: scavenge}
	return a.stepReview()
}

// ReviewAtOnce judges all open schedules with a condition that a change of the rules for
// types and tags concerns. Afterwards a match could no longer be found.
func (a *Applier) ReviewAtOnce(log Log, batch pebbledb.Batch, concerned func(*firn.Condition) bool) error {
	if a.w.totals.open() == 0 {
		return nil
	}
	err := a.use(log, batch)
	for next, more := "", true; more && err == nil; more = next != "" {
		next, err = a.reviewFrom(next, concerned)
	}
	return err
}

func (a *Applier) stepReview() (err error) {
	r := a.review
	if r == nil {
		return nil
	}
	if r.Next, err = a.reviewFrom(r.Next, func(*firn.Condition) bool { return true }); err != nil {
		return err
	}
	if r.Next == "" && r.Again {
		a.review = &Review{Sweepable: r.Goal, Goal: a.log.Scavenged()}
	} else if r.Next == "" {
		a.review = nil
	}
	return a.saveReview()
}

// reviewKey judges one schedule, apart from any review that is under way.
func (a *Applier) reviewKey(key string) error {
	if a.log.Version() < command.VersionSingleReviews {
		return firn.Errorf(firn.ErrInvalid, "the review of one schedule needs cluster version %d; upgrade and start every node first", command.VersionSingleReviews)
	}
	s, err := a.w.Latest(key)
	if err != nil || !s.open() || s.Stop.Since > 0 {
		return err
	}
	return a.reviewOne(s, func(*firn.Condition) bool { return true })
}

func (a *Applier) saveReview() error {
	a.w.put(prefix(kindReview), a.review.encode())
	return a.w.err
}

// reviewFrom takes one step from a stored key on. It returns where the next step begins,
// or "" at the end.
func (a *Applier) reviewFrom(from string, concerned func(*firn.Condition) bool) (next string, err error) {
	stored, err := a.w.keysFrom(from, stepKeysMax+1)
	if err != nil {
		return "", err
	}
	judged := 0
	for i, key := range stored {
		if i == stepKeysMax || judged == stepJudgedMax {
			return key, a.w.err
		}
		s, err := a.w.Latest(key)
		if err != nil {
			return "", err
		}
		if s.open() && s.Stop.Since == 0 {
			judged++
			if err := a.reviewOne(s, concerned); command.IsStale(err) {
				return key, a.w.err // the leader searches for the next step
			} else if err != nil {
				return "", err
			}
		}
	}
	return "", a.w.err
}

func (a *Applier) reviewOne(s *Schedule, concerned func(*firn.Condition) bool) error {
	for _, stream := range s.Streams { // it can never fire then, and this node may have erased its writes
		if ended, err := a.log.EndedSince(stream, s.Set); ended || err != nil {
			return err
		}
	}
	writes, err := a.w.writes(s)
	if err != nil || !slices.ContainsFunc(command.Conditions(writes), concerned) {
		return err
	}
	if s.Stop, err = a.findAppendedStop(s, writes); err == nil && s.Stop.Since == 0 {
		s.Stop, err = a.findStop(writes, a.log.FirstVisibleMatch) // an older event that a new rule or limit has brought in
	}
	if err == nil && s.Stop.Since > 0 {
		a.w.put(latestKey(s.Key), s.encode())
	}
	return err
}

// keysFrom returns the first stored keys of schedules from one on, in order. It includes
// those of the current batch, so the result does not depend on where the batch began.
func (w *writer) keysFrom(from string, limit int) (stored []string, err error) {
	_, err = w.scan(latestKey(from), prefix(kindLatest+1), func(key, _ []byte) error {
		if len(stored) == limit {
			return errEnough
		}
		stored = append(stored, string(key[kindBytes:]))
		return nil
	})
	for _, key := range w.added {
		if key >= from {
			stored = append(stored, key)
		}
	}
	slices.Sort(stored)
	return stored[:min(limit, len(stored))], err
}

// Review returns the review that is under way, or nil.
func (r *Reader) Review() (*Review, error) { return load(r, prefix(kindReview), readReview) }
