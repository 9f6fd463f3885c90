package continuous

import (
	"context"
	"encoding/json"
	"errors"
	"slices"
	"strings"
	"time"

	"golang.org/x/sync/errgroup"

	"github.com/firndb/firn"
	"github.com/firndb/firn/engine/record"
)

const (
	erasureBytesMax = 64 << 20
	erasuresAtOnce  = 32
)

func erasureName(history, id firn.ID) string { return history.String() + erasuresDir + id.String() }

// erasureIDs lists the erasures of a history, except for some.
func (s *Store) erasureIDs(ctx context.Context, history firn.ID, except map[firn.ID]bool) (ids []firn.ID, _ error) {
	prefix := history.String() + erasuresDir
	for o, err := range s.bucket.List(ctx, prefix, "") {
		if err != nil {
			return nil, err
		}
		var id firn.ID
		if id.UnmarshalText([]byte(strings.TrimPrefix(o.Name, prefix))) == nil && !except[id] {
			ids = append(ids, id)
		}
	}
	return ids, nil
}

func setOf(ids []firn.ID) map[firn.ID]bool {
	set := make(map[firn.ID]bool, len(ids))
	for _, id := range ids {
		set[id] = true
	}
	return set
}

// AddErasures uploads those of some erasures that the history does not have.
func (s *Store) AddErasures(ctx context.Context, erasures []firn.Erasure) error {
	if len(erasures) == 0 {
		return nil
	}
	ids, err := s.erasureIDs(ctx, s.ID, nil)
	if err != nil {
		return err
	}
	there := setOf(ids)
	return s.putErasures(ctx, s.ID, slices.DeleteFunc(slices.Clone(erasures), func(e firn.Erasure) bool { return there[e.ID] }))
}

// putErasures leaves out what changes during an erasure, so that every writer makes the same object.
func (s *Store) putErasures(ctx context.Context, history firn.ID, erasures []firn.Erasure) error {
	g, ctx := errgroup.WithContext(ctx)
	g.SetLimit(erasuresAtOnce)
	for _, e := range erasures {
		g.Go(func() error {
			text, err := json.Marshal(firn.Erasure{ID: e.ID, Stream: e.Stream, Subject: e.Subject, Prefix: e.Prefix, Rules: e.Rules, Actor: e.Actor, Requested: e.Requested})
			if err != nil {
				return err
			}
			return put(ctx, s.bucket, erasureName(history, e.ID), append(text, '\n'))
		})
	}
	return g.Wait()
}

// getErasures reads the erasures of a history, except for some.
func (s *Store) getErasures(ctx context.Context, history firn.ID, except map[firn.ID]bool) ([]firn.Erasure, error) {
	ids, err := s.erasureIDs(ctx, history, except)
	if err != nil {
		return nil, err
	}
	all := make([]firn.Erasure, len(ids))
	g, ctx := errgroup.WithContext(ctx)
	g.SetLimit(erasuresAtOnce)
	for i, id := range ids {
		g.Go(func() error {
			name := erasureName(history, id)
			text, err := s.get(ctx, name, erasureBytesMax)
			if err == nil && (json.Unmarshal(text, &all[i]) != nil || all[i].ID != id) {
				return s.errDamaged(name, "it is not the JSON of that erasure")
			}
			return err
		})
	}
	if err = g.Wait(); errors.Is(err, firn.ErrDamaged) {
		err = firn.Errorf(firn.ErrDamaged, "%v; delete it, and a running cluster uploads it again, or give that erasure to firn restore with --erasures", err)
	}
	return all, err
}

// relatives returns the other histories of the same cluster, the oldest first.
func (s *Store) relatives() []History {
	return slices.DeleteFunc(slices.Clone(s.Others), func(h History) bool { return h.Cluster != s.Cluster })
}

// Erasures adds the erasures of all the cluster's histories to some that are given, whose objects it
// does not read. The bucket has every erasure that was made before until.
func (s *Store) Erasures(ctx context.Context, given []firn.Erasure) (all []firn.Erasure, until time.Time, err error) {
	all, known := slices.Clone(given), map[firn.ID]bool{}
	for _, h := range append([]History{s.History}, s.relatives()...) {
		for _, e := range all {
			known[e.ID] = true
		}
		end, err := (&Store{History: h, bucket: s.bucket}).newestMoment(ctx) // before the list, which may grow
		if err != nil {
			return nil, until, err
		}
		more, err := s.getErasures(ctx, h.ID, known)
		if err != nil {
			return nil, until, err
		}
		all, until = append(all, more...), later(until, end)
	}
	return all, until, nil
}

// newestMoment returns the latest time up to which the history is known to have all that happened.
func (s *Store) newestMoment(ctx context.Context) (end time.Time, _ error) {
	bases, err := s.Bases(ctx)
	if err != nil || len(bases) == 0 {
		return end, err
	}
	for _, b := range slices.Backward(bases) {
		if m, err := s.head(ctx, b); err == nil && !m.Local { // without it the answer is only earlier
			end = m.Taken
			break
		}
	}
	for o, err := range s.logAfter(ctx, bases[len(bases)-1].Index) {
		if err != nil {
			return end, err
		}
		if o.marked {
			end = later(end, record.Time(o.micros))
		}
	}
	return end, nil
}

// handOnErasures copies the history's erasures to the newest other one, unless that has them.
func (s *Store) handOnErasures(ctx context.Context) error {
	others := s.relatives()
	if len(others) == 0 {
		return nil
	}
	heir := others[len(others)-1].ID
	there, err := s.erasureIDs(ctx, heir, nil)
	if err != nil {
		return err
	}
	missing, err := s.getErasures(ctx, s.ID, setOf(there))
	if err != nil {
		return err
	}
	return s.putErasures(ctx, heir, missing)
}
