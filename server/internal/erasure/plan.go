package erasure

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"strings"
	"time"

	"github.com/firndb/firn"
)

// namedStreamsMax is the number of streams that an erasure names in one list.
const namedStreamsMax = 100

// plan fills in what an erasure would change.
func (t *target) plan(ctx context.Context, e *firn.Erasure, now time.Time) error {
	for _, err := range t.schedules(ctx) {
		if err != nil {
			return err
		}
		e.Schedules++
	}
	e.Through, _ = t.engine.Head()
	seen := map[string]bool{}
	for s, err := range t.outliving(ctx) {
		if err != nil {
			return err
		}
		if seen[string(s.Stream)] = true; len(e.NeedsForce) < namedStreamsMax {
			e.NeedsForce = append(e.NeedsForce, string(s.Stream))
		}
	}
	for c, err := range t.changes(ctx, e.Through) {
		if err != nil {
			return err
		}
		e.Events++
		e.Types = tally(e.Types, firn.ErasureType{Type: c.Type, Events: 1, Fields: c.fields})
		if t.stream != "" || seen[c.Stream] || len(e.NeedsForce) == namedStreamsMax {
			continue
		}
		seen[c.Stream] = true
		if needed, err := t.losesNeededSnapshot(ctx, &c.Event, now); err != nil {
			return err
		} else if needed {
			e.NeedsForce = append(e.NeedsForce, c.Stream)
		}
	}
	e.Unruled, e.Unattributed = t.unruled, t.unattributed
	return nil
}

// losesNeededSnapshot reports whether an event is in a snapshot that cannot be computed again.
func (t *target) losesNeededSnapshot(ctx context.Context, e *firn.Event, now time.Time) (bool, error) {
	for s, err := range t.engine.Snapshots(ctx, e.Stream, now) {
		if err != nil || s.Needed && s.Revision >= e.Revision {
			return true, err
		}
	}
	return false, nil
}

// changesAnything reports whether a plan has events, schedules or snapshots.
func changesAnything(e *firn.Erasure) bool { return e.Events+e.Schedules > 0 || len(e.NeedsForce) > 0 }

// hasWork reports whether a planned erasure would change anything.
func (t *target) hasWork(ctx context.Context, e *firn.Erasure, now time.Time) (bool, error) {
	if changesAnything(e) || t.stream == "" {
		return changesAnything(e), nil
	}
	// A scavenge may have removed its events. Then they can still be in files and backups.
	_, err := t.engine.Stream(ctx, t.stream, firn.Point{}, now)
	if errors.Is(err, firn.ErrNotFound) {
		return false, nil
	}
	return true, err
}

// errNothingMatches is the refusal of an erasure without work.
func errNothingMatches(e *firn.Erasure) error {
	switch {
	case e.Stream != "":
		return firn.Errorf(firn.ErrNotFound, "there is no stream %q and no schedule for it, so nothing was erased; is the name right?", e.Stream)
	case len(e.Unruled) == 0 && len(e.Unattributed) > 0:
		return firn.Errorf(firn.ErrNotFound, "no event with the tag %q has personal fields, so nothing was erased. If its events were scavenged, snapshots of streams such as %q may still have the values; erase such a stream, or delete its snapshots", e.Subject, e.Unattributed[:min(len(e.Unattributed), 10)])
	case len(e.Unruled) == 0:
		return firn.Errorf(firn.ErrNotFound, "no event with the tag %q has personal fields, so nothing was erased; is the subject right?", e.Subject)
	}
	var types []string
	for _, t := range e.Unruled[:min(len(e.Unruled), 10)] {
		types = append(types, fmt.Sprintf("%q", t.Type))
	}
	return firn.Errorf(firn.ErrInvalid, "no rule fits the events with the tag %q, so nothing was erased; declare the personal fields of %s", e.Subject, strings.Join(types, ", "))
}

func errNeedsForce(e *firn.Erasure) error {
	err := firn.Errorf(firn.ErrConflict, "nothing was erased: the values may be in a snapshot of %q that also covers hidden events, and the stream's state would lose those. Force the erasure to accept that; a dry run lists all such streams", slices.Min(e.NeedsForce))
	err.Stream = slices.Min(e.NeedsForce)
	return err
}
