package erasure

import (
	"bytes"
	"context"
	"errors"
	"fmt"
	"maps"
	"slices"
	"strings"
	"time"

	"github.com/firndb/firn"
)

// namedStreamsMax is the number of streams that an erasure names in one list.
const namedStreamsMax = 100

// reach is whom the changes of a plan concern.
type reach struct {
	streams map[string]bool
	shared  uint64   // events of others
	tagged  []string // the streams with the subject's events, whether or not these change
	reasons int      // of consumers' failures

	categories map[string][]string // of the subject's events, by type
}

// noteCategory takes an event of the subject, whether or not it changes.
func (r *reach) noteCategory(e *firn.Event) {
	if category := firn.Category(e.Stream); !slices.Contains(r.categories[e.Type], category) {
		r.categories[e.Type] = append(r.categories[e.Type], category)
	}
}

func (r *reach) add(stream string, shared bool) {
	r.streams[stream] = true
	if shared {
		r.shared++
	}
}

// plan fills in what an erasure would change.
func (t *target) plan(ctx context.Context, e *firn.Erasure, now time.Time, groups *unhandled) error {
	t.reach = &reach{streams: map[string]bool{}, categories: map[string][]string{}}
	t.startActorCheck()
	for c, err := range t.schedules(ctx) {
		if err != nil {
			return err
		}
		e.Schedules++
		t.reach.shared += c.eventsOfOthers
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
		if err := groups.count(c.original); err != nil {
			return err
		}
		if t.balances != nil {
			t.balances.note(ctx, &c, false)
		}
		if t.subject == "" || seen[c.Stream] || len(e.NeedsForce) == namedStreamsMax {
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
	e.Unhandled = groups.result()
	if t.tenant != nil {
		for _, stream := range t.tenant.unerased {
			t.reach.add(stream, false)
		}
	}
	streams := slices.Sorted(maps.Keys(t.reach.streams))
	e.Streams, e.StreamCount, e.SharedEvents = streams[:min(len(streams), namedStreamsMax)], uint64(len(streams)), t.reach.shared
	check := t.newCheck(false, nil)
	findings, err := check.predict(ctx, e.Through)
	if err != nil {
		return err
	}
	reasons, inReasons, err := check.reasons(ctx)
	if err != nil {
		return err
	}
	if check != nil {
		t.reach.tagged, t.reach.reasons = check.Streams(), len(reasons)
	}
	inActors, err := t.finishActorCheck(ctx)
	findings = slices.Concat(findings, inActors, inReasons)
	e.Findings, e.Checked = t.withNoEvents(findings, t.found), true
	return err
}

// repeats reports whether an earlier erasure has done all that a planned one would, also for backups.
func (t *target) repeats(ctx context.Context, e, earlier *firn.Erasure) (bool, error) {
	if changesAnything(e) || t.reach.reasons > 0 || earlier.ID.IsZero() {
		return false, nil
	}
	covered := earlier.Through
	if !bytes.Equal(e.Rules, earlier.Rules) {
		covered = 0
	}
	elsewhere, err := t.mayBeElsewhere(ctx, covered)
	return !elsewhere, err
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

// changesAnything reports whether a plan has streams, events, schedules or snapshots.
func changesAnything(e *firn.Erasure) bool {
	return e.StreamCount+e.Events+e.Schedules > 0 || len(e.NeedsForce) > 0
}

// hasWork reports whether a planned erasure would change anything, here or in a backup.
func (t *target) hasWork(ctx context.Context, e *firn.Erasure, now time.Time) (bool, error) {
	erasedUnderOtherPrefix := t.found && len(t.history) > 0
	if changesAnything(e) || t.reach.reasons > 0 || erasedUnderOtherPrefix {
		return true, nil
	}
	if t.tenant != nil { // its streams were erased one by one, but backups may have others
		return true, nil
	}
	if t.stream == "" {
		return t.mayBeElsewhere(ctx, 0)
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
		return firn.Errorf(firn.ErrNotFound, "there is no stream %q and no schedule for it, so nothing was erased; check the name", e.Stream)
	case len(e.Unruled) == 0:
		return firn.Errorf(firn.ErrNotFound, "no event with the tag %q has personal fields, so nothing was erased; check the subject.%s", e.Subject, hints(e))
	}
	var types []string
	for _, t := range e.Unruled[:min(len(e.Unruled), 10)] {
		types = append(types, fmt.Sprintf("%q", t.Type))
	}
	return firn.Errorf(firn.ErrInvalid, "no rule matches the events with the tag %q, so nothing was erased; declare the personal fields of %s", e.Subject, strings.Join(types, ", "))
}

// hints returns further sentences on why nothing matches.
func hints(e *firn.Erasure) (text string) {
	if e.Prefix != "" {
		text = fmt.Sprintf(" Only streams that begin with %q were searched.", e.Prefix)
	}
	for _, f := range e.Findings[:min(len(e.Findings), 10)] {
		if f.Kind != firn.FindingNoEvents {
			text += fmt.Sprintf(" Finding: %s.", f)
		}
	}
	return text
}
