package dryrun

import (
	"context"
	"fmt"
	"slices"
	"sync"

	"github.com/firndb/firn"
	"github.com/firndb/firn/internal/noevents"
)

// compareRows computes a follower's rows before and after the change. before is nil for a new one.
func (c *comparison) compareRows(ctx context.Context, before, after *Follower) error {
	prefixes := c.followed(after)
	t, err := c.replayRows(ctx, before, after, prefixes)
	if err != nil {
		return err
	}
	if f := t.finding(); c.recomputes(after) { // else only its text changes
		f.Sampled = c.sample.lacks(prefixes)
		c.Findings = append(c.Findings, f)
	}
	if w := c.observeFollower(after); after.Class == firn.ViewDefinition {
		if t.firstTruncated, err = c.firstTruncated(ctx, after); err != nil {
			return err
		}
		w.more = t.viewNotes(w.events, c.NoValues)
		if note := t.after.RefoldNote; note != "" && t.stats.LongestEvents < WideRowEvents {
			c.Notes = append(c.Notes, t.after.String()+": "+note)
		}
	}
	return nil
}

// replayRows computes the rows of the streams with some prefixes, and shows after's observer their events.
func (c *comparison) replayRows(ctx context.Context, before, after *Follower, prefixes []string) (*tally, error) {
	t := c.newTally(before, after)
	if after.Route != nil || before != nil && before.Route != nil {
		return t, c.replayTogether(ctx, t, prefixes)
	}
	return t, c.replayByStream(ctx, t, prefixes)
}

func (c *comparison) newTally(before, after *Follower) *tally {
	return &tally{
		before: before, after: after, observer: c.observeFollower(after).observer, examplesMax: c.Samples,
		filled: map[string]bool{}, fields: map[changeKind]map[string]bool{},
	}
}

// noteLostAnswers notes the kinds of queries that a view refuses only after the change. before may be nil.
func (c *comparison) noteLostAnswers(before, after *Follower) {
	for i := 0; before != nil && i < len(before.Answers); i++ {
		if !slices.Contains(after.Answers, before.Answers[i]) {
			c.Notes = append(c.Notes, fmt.Sprintf("the %s will refuse %s", after, before.Answers[i]))
		}
	}
}

// replay has the rows that some events leave on both sides.
type replay struct {
	*comparison
	rows    [2]rows                   // before and after
	unkeyed [2]map[firn.Position]*row // the events whose keys have failed
}

func (c *comparison) newReplay(t *tally) *replay {
	r := &replay{c, [2]rows{newRows(t.before), newRows(t.after)}, [2]map[firn.Position]*row{{}, {}}}
	r.rows[1].observer, r.rows[1].isPartial = t.observer, map[string]bool{}
	return r
}

func (r *replay) apply(ctx context.Context, stored *firn.Event) error {
	for i, s := range []side{r.before, r.after} {
		if f := r.rows[i].Follower; f == nil || !f.follows(stored.Stream) {
			continue
		}
		if i == 1 && stored.Revision < r.hiddenBefore[stored.Stream] {
			continue
		}
		e, err := s.shown(ctx, *stored)
		if err != nil {
			return err
		}
		_, failed, err := r.rows[i].apply(ctx, &e, "")
		if err != nil {
			return err
		}
		if len(failed) > 0 && failed[0].ofKeys {
			failed[0].key, r.unkeyed[i][e.Position] = e.Stream, failed[0]
		}
	}
	return nil
}

func (r *replay) addTo(t *tally) error {
	t.keyless += r.rows[1].keyless - min(r.rows[0].keyless, r.rows[1].keyless)
	for i := range r.rows {
		for key := range r.rows[i].byKey {
			if i == 1 && r.rows[0].byKey[key] != nil {
				continue
			}
			if err := t.add(key, r.rows[0].byKey[key], r.rows[1].byKey[key]); err != nil {
				return err
			}
		}
	}
	for position, w := range r.unkeyed[1] {
		if r.unkeyed[0][position] == nil {
			t.addFailure(w)
		}
	}
	for position := range r.unkeyed[0] {
		if r.unkeyed[1][position] == nil {
			t.repaired++
		}
	}
	return nil
}

// replayTogether keeps all rows in memory, because any event may belong to any of them.
func (c *comparison) replayTogether(ctx context.Context, t *tally, prefixes []string) error {
	r, q := c.newReplay(t), firn.Query{All: true, StreamPrefixes: prefixes}
	if len(prefixes) == 1 {
		q = prefixQuery(prefixes[0])
	}
	if err := c.eachEvent(ctx, t.after.String(), q, func(e *firn.Event) error { return r.apply(ctx, e) }); err != nil {
		return err
	}
	return r.addTo(t)
}

// replayByStream keeps one row in memory for each worker.
func (c *comparison) replayByStream(ctx context.Context, t *tally, prefixes []string) error {
	var mu sync.Mutex
	var done, total uint64
	for i := 0; i < len(prefixes) && c.All; i++ {
		if err := c.eachStream(ctx, c.events, prefixes[i], func(string) error { total++; return nil }); err != nil {
			return err
		}
	}
	progress := c.progress(t.after.String())
	replayStream := func(ctx context.Context, stream string) error {
		r := c.newReplay(t)
		for e, err := range c.events.Read(ctx, c.query(firn.Query{Stream: stream, Raw: true})) {
			if noevents.Is(err) {
				return nil
			}
			if err == nil {
				err = r.apply(ctx, &e)
			}
			if err != nil {
				return err
			}
		}
		mu.Lock()
		defer mu.Unlock()
		done++
		progress(done, max(done, total))
		return r.addTo(t)
	}
	for _, prefix := range prefixes {
		if err := c.eachStreamInParallel(ctx, c.events, prefix, replayStream); err != nil {
			return err
		}
	}
	return nil
}
