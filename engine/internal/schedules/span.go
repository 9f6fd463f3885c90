package schedules

import (
	"github.com/firndb/firn"
	"github.com/firndb/firn/engine/internal/lookup"
)

// Span says where the events about a schedule are in [firn.SchedulesStream], and what scavenges
// have left of it.
type Span struct {
	ID          firn.ID
	First, Last firn.Position
	Streams     []string

	WritesGone bool // see [Eraser]
	EventsGone bool // and, if it has fired, so is all that it appended to one of its streams
}

// NextSpans returns those of the next schedules.
func (w *Walk) NextSpans(r *Reader, l *lookup.Reader) (spans []Span, err error) {
	err = w.page(r, func(s *Schedule) (err error) {
		span := Span{ID: s.ID, First: s.Set, Last: max(s.Moved, s.Ended), Streams: s.Streams}
		if l.State.ScavengedAt() > 0 {
			span.WritesGone, err = erasable(l, s)
		}
		span.EventsGone = span.WritesGone
		hasFired := s.State == firn.ScheduleFired || s.Fired > 0
		if err == nil && span.WritesGone && hasFired {
			span.EventsGone, err = appendedAreGone(l, s)
		}
		spans = append(spans, span)
		return err
	})
	return spans, err
}

func appendedAreGone(l *lookup.Reader, s *Schedule) (bool, error) {
	for _, stream := range s.Streams {
		_, life, err := l.Life(stream, l.State.Progress.Head)
		if err != nil {
			return false, err
		}
		gone, err := l.Gone(stream, life)
		if err != nil {
			return false, err
		}
		next, err := l.NextAt(stream, s.position())
		if err != nil || gone >= next {
			return err == nil, err
		}
	}
	return false, nil
}
