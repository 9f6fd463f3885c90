package service

import (
	"bytes"
	"cmp"
	"context"
	"errors"
	"slices"
	"time"

	"github.com/firndb/firn"
	"github.com/firndb/firn/engine"
	"github.com/firndb/firn/engine/command"
	"github.com/firndb/firn/internal/noevents"
)

// AppendOnce is like AppendDrafts, for ids that derive from one key, the stream and
// the place in the write. It also recognises a repetition that is older than the
// engine's window, as long as its events can be read. An append that has only some
// of its ids in common with an earlier one is an ErrIDReused.
func (g Guard) AppendOnce(ctx context.Context, writes ...firn.Write) (firn.Appended, error) {
	encoded, err := command.EncodeWrites(ctx, writes)
	if err != nil {
		return firn.Appended{}, err
	}
	who, err := g.requireAppend(ctx, encoded)
	if err != nil {
		return firn.Appended{}, err
	}
	r, err := g.s.current()
	if err != nil {
		return firn.Appended{}, err
	}
	k := keyed{engine: r.Engine, now: g.s.options.Now(), writes: writes}
	for i := range writes {
		k.events += len(writes[i].Drafts)
	}
	if old, err := k.findOld(ctx); err != nil {
		return firn.Appended{}, err
	} else if old != nil {
		done, err := k.compare(ctx, old)
		if err != nil {
			return done, err
		}
		return k.withSchedules(done, encoded)
	}
	done, err := g.s.Append(ctx, who.Name, encoded)
	if errors.Is(err, firn.ErrPartialRepeat) {
		return done, keyReused(asError(err).Stream)
	}
	if done.Repeated && !done.Hidden && len(done.Writes) > 0 { // the engine also takes a part of an append for its repetition
		w := &done.Writes[0]
		first, err := k.find(ctx, firn.Query{Stream: w.Stream, From: firn.RevisionPoint(w.FirstRevision), Limit: 1}, w.Stream, w.IDs[0])
		if err != nil || first != nil && int(first.Count) != k.events {
			return firn.Appended{}, cmp.Or(err, keyReused(w.Stream))
		}
	}
	return done, err
}

func keyReused(stream string) error {
	e := firn.Errorf(firn.ErrIDReused, "stream %q already has an append with the same key but different events; use a new key for a new append", stream)
	e.Stream = stream
	return e
}

// keyed is an append whose ids derive from a key.
type keyed struct {
	engine *engine.Engine
	now    time.Time
	writes []firn.Write
	events int
}

// firstWrites returns the first write with drafts of each stream.
func (k *keyed) firstWrites() (first []firn.Write) {
	seen := map[string]bool{}
	for _, w := range k.writes {
		if len(w.Drafts) > 0 && !seen[w.Stream] {
			first, seen[w.Stream] = append(first, w), true
		}
	}
	return first
}

// scanEventsMax is the length up to which a stream is searched for an id by reading
// it. The alternative costs a look-up in every layer.
const scanEventsMax = 256

// findOld returns an event of an earlier attempt that the engine may have forgotten
// when it applies this one, or nil.
func (k *keyed) findOld(ctx context.Context) (*firn.Event, error) {
	head, _ := k.engine.Head()
	recent := firn.Position(k.engine.Window() / 2) // the other half is for appends that come first
	if head <= recent {
		return nil, nil
	}
	old := firn.PositionPoint(head - recent)
	for _, w := range k.firstWrites() {
		if e, err := k.findFirst(ctx, w, old); e != nil || err != nil {
			return e, err
		}
	}
	return nil, nil
}

// findFirst returns the event with the id of a write's first draft, as of a point, or nil.
func (k *keyed) findFirst(ctx context.Context, w firn.Write, at firn.Point) (*firn.Event, error) {
	info, err := k.engine.Stream(ctx, w.Stream, at, k.now)
	if err != nil && !noevents.Is(err) {
		return nil, err
	}
	if info.Events == 0 {
		return nil, nil
	}
	q := firn.Query{Stream: w.Stream, Bound: at}
	if info.Events > scanEventsMax {
		q = firn.Query{ID: w.Drafts[0].ID, Bound: at, System: true}
	}
	return k.find(ctx, q, w.Stream, w.Drafts[0].ID)
}

// find returns the event with an id among those that q selects, or nil.
func (k *keyed) find(ctx context.Context, q firn.Query, stream string, id firn.ID) (found *firn.Event, err error) {
	err = engine.RetryAfterLoss(func() error {
		for e, err := range k.engine.Read(ctx, q, k.now) {
			if err != nil && !noevents.Is(err) {
				return err
			}
			if e.ID == id && e.Stream == stream {
				found = &e
				break
			}
		}
		return nil
	})
	if errors.Is(err, firn.ErrConflict) { // of this read; the append may be stored
		return nil, firn.Errorf(firn.ErrUnknown, "stream %q was truncated during each search for an earlier attempt of this append; retry with the same key", stream)
	}
	return found, err
}

// compare returns the result of the append that old belongs to, if this one repeats it.
func (k *keyed) compare(ctx context.Context, old *firn.Event) (firn.Appended, error) {
	first := old.Position - firn.Position(old.Index)
	done := firn.Appended{Position: first + firn.Position(old.Count) - 1, Time: old.Time, Repeated: true}
	stored := make(map[firn.ID]firn.Event, old.Count)
	whole := firn.Query{All: true, System: true, From: firn.PositionPoint(first), Bound: firn.PositionPoint(done.Position)}
	for e, err := range k.engine.Read(ctx, whole, k.now) {
		if err != nil {
			return firn.Appended{}, err
		}
		stored[e.ID] = e
	}
	if len(stored) < int(old.Count) {
		return firn.Appended{}, firn.Errorf(firn.ErrPartialRepeat, "an append with this key was stored at position %d, but cannot be compared, because some of its events were removed; this request appended nothing", first)
	}
	for _, w := range k.writes {
		var ids []firn.ID
		for _, d := range w.Drafts {
			if e, ok := stored[d.ID]; !ok || len(stored) != k.events || !isStoredAs(&d, &e) {
				return firn.Appended{}, keyReused(old.Stream)
			}
			ids = append(ids, d.ID)
		}
		if len(ids) > 0 {
			from, to := stored[ids[0]], stored[ids[len(ids)-1]]
			done.Writes = append(done.Writes, firn.Written{
				Stream: w.Stream, FirstRevision: from.Revision, LastRevision: to.Revision,
				FirstPosition: from.Position, LastPosition: to.Position, IDs: ids,
			})
		}
	}
	return done, nil
}

// withSchedules adds to the result of an old append those of its operations on schedules.
func (k *keyed) withSchedules(done firn.Appended, writes []command.Write) (_ firn.Appended, err error) {
	_, ops := command.SplitSchedules(writes)
	if len(ops) == 0 {
		return done, nil
	}
	done.Schedules, err = k.engine.RepeatedScheduleOps(ops, k.now)
	if err != nil || slices.Contains(done.Schedules, firn.ScheduleResult{}) {
		return firn.Appended{}, cmp.Or(err, keyReused(done.Writes[0].Stream))
	}
	return done, nil
}

func isStoredAs(d *firn.Draft, e *firn.Event) bool {
	return d.Type == e.Type && d.Schema == e.Schema && cmp.Or(d.ContentType, firn.JSON) == e.ContentType &&
		firn.SameCauses(d, e) && d.Occurred.UnixMicro() == e.Occurred.UnixMicro() &&
		slices.Equal(d.Tags, e.Tags) && bytes.Equal(d.Data, e.Data) && firn.SameMetadata(d.Metadata, e.Metadata)
}
