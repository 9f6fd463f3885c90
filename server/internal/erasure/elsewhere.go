package erasure

import (
	"context"
	"slices"

	"github.com/firndb/firn"
	"github.com/firndb/firn/engine"
)

// mayBeElsewhere reports whether backups or the log may have events of the subject that came after
// a position, and that the store does not have. Nothing says whose a scavenged event was, so any
// counts that a rule could have applied to.
func (t *target) mayBeElsewhere(ctx context.Context, after firn.Position) (bool, error) {
	if t.subject == "" {
		return false, nil
	}
	// The history that a restore has left may have gone on.
	if slices.ContainsFunc(t.engine.Forks(), func(f engine.Fork) bool { return f.After >= after }) {
		return true, nil
	}
	if scavenged, _ := t.engine.Scavenged(); scavenged <= after {
		return false, nil
	}
	// A restore erases an erased stream again, with all its subjects.
	mayReturn := func(stream string) bool {
		return t.appliesTo(stream) && len(t.finished.ofStream(t.engine, stream)) == 0
	}
	for stream, err := range t.engine.StreamNames(ctx, firn.StreamQuery{Prefix: t.prefix}) {
		if err != nil {
			return false, err
		}
		if !mayReturn(stream) {
			continue
		}
		if lost, err := t.engine.ScavengedAfter(stream, after); lost || err != nil {
			return lost, err
		}
	}
	for s, err := range t.engine.ScheduleSpans(ctx) {
		if err != nil {
			return false, err
		}
		if s.WritesGone && s.First > after && slices.ContainsFunc(s.Streams, mayReturn) {
			return true, nil
		}
	}
	return false, nil
}
