package subscription

import (
	"bytes"

	"github.com/firndb/firn"
	"github.com/firndb/firn/engine"
)

// change returns the mark for an event that records a change of life, or nil if
// the change does not concern the subscription. A tombstone ends the
// subscription to its stream.
func (s *Subscription) change(e *engine.Followed) (*firn.Mark, error) {
	event, err := s.decoder.Event(e.Stream, bytes.Clone(e.Bytes)) // the subscriber may keep the mark
	if err != nil {
		return nil, err
	}
	if stream, erased, ok := firn.ErasedOf(&event); ok {
		return &firn.Mark{
			Kind: firn.ErasureMark, At: event.Position, History: s.history,
			Stream: stream, Erased: &erased, Time: event.Time, Actor: event.Actor,
		}, nil
	}
	stream, life, ok := firn.LifeOf(&event)
	if !ok || !s.follows(stream, life) {
		return nil, nil
	}
	if _, tombstone := life.(firn.Tombstone); tombstone && s.q.Stream == stream {
		if err := s.e.Tombstoned(stream); err != nil {
			s.ended = err
		}
	}
	return &firn.Mark{
		Kind: firn.LifeMark, At: event.Position, History: s.history,
		Stream: stream, Life: life, Time: event.Time, Actor: event.Actor,
	}, nil
}

// follows reports whether limits of a category concern the subscription.
// Changes of streams always do, because the engine returns no others.
func (s *Subscription) follows(stream string, life firn.Life) bool {
	limits, ok := life.(firn.Limits)
	return !ok || stream != firn.CategoriesStream || s.q.Category == "" || limits.Category == s.q.Category
}
