package check

import (
	"errors"
	"fmt"
	"slices"

	"github.com/firndb/firn"
)

// Miss is a connection that has ended with ErrMissed.
type Miss struct {
	After firn.Position // of the last message
	Err   *firn.Error
}

// End notes the error that has ended a connection. It reports whether that was ErrMissed. The next
// connection then accepts missed events.
func (h *Heard) End(err error) (missed bool) {
	e, ok := errors.AsType[*firn.Error](err)
	if !ok || e.Kind != firn.ErrMissed {
		return false
	}
	after := h.Start - 1
	if n := len(h.Messages); n > 0 {
		after = h.At(n - 1)
	}
	h.Misses, h.hasMissed = append(h.Misses, Miss{after, e}), true
	return true
}

// began returns the beginning that the marks name, or zero.
func (h *Heard) began() firn.Beginning {
	if len(h.Messages) == 0 || h.Messages[0].Mark == nil {
		return firn.Beginning{}
	}
	return h.Messages[0].Mark.Began
}

// accepts reports whether message n came from a connection that accepts missed events.
func (h *Heard) accepts(n int) bool {
	for _, c := range slices.Backward(h.Connections) {
		if c.From <= n {
			return c.AcceptsMissed
		}
	}
	return false
}

// changed reports whether a stream has had such a change up to a position.
func (l *Log) changed(stream string, through firn.Position, is func(firn.Life) bool) bool {
	for i := range l.Events[:min(int(through), len(l.Events))] {
		if e := &l.Events[i]; e.Stream == firn.LifeStream(stream) || e.Stream == firn.CategoriesStream {
			if _, life, ok := firn.LifeOf(e); ok && is(life) {
				return true
			}
		}
	}
	return false
}

func (l *Log) isTruncated(e *firn.Event) bool {
	return l.changed(e.Stream, firn.Position(len(l.Events)), func(life firn.Life) bool {
		truncation, _ := life.(firn.Truncate)
		return e.Revision < truncation.Before
	})
}

// isExcused reports whether a subscriber may be left without an event that it selects.
func (h *Heard) isExcused(l *Log, e *firn.Event, accepts bool) bool {
	if !l.hidden(e.Position) {
		return false
	}
	began := h.began().Position
	hides := func(life firn.Life) bool {
		_, isMetadata := life.(firn.Metadata)
		return !isMetadata
	}
	mayHaveBeenHidden := e.Position <= began && l.changed(e.Stream, began, hides)
	isTombstone := func(life firn.Life) bool { return life == firn.Tombstone{} }
	return mayHaveBeenHidden || accepts && l.isTruncated(e) || l.changed(e.Stream, firn.Position(len(l.Events)), isTombstone)
}

// checkMisses returns a fault unless each miss names the next event, and that was truncated.
func (h *Heard) checkMisses(l *Log) error {
	for _, miss := range h.Misses {
		p := miss.Err.Positions[0]
		if p <= miss.After || int(p) > len(l.Events) {
			return &Fault{Missed, fmt.Sprintf("%s: after position %d: %v", h, miss.After, miss.Err)}
		}
		if e := &l.Events[p-1]; e.Stream != miss.Err.Stream || !wantsEvent(&h.Query, e) || !l.isTruncated(e) {
			return &Fault{Missed, fmt.Sprintf("%s: it has not missed %s@%d: %v", h, e.Stream, e.Revision, miss.Err)}
		}
		if text := h.missed(l, miss.After, p-1, false); text != "" {
			return &Fault{Gap, fmt.Sprintf("%s: before it missed position %d: %s", h, p, text)}
		}
	}
	return nil
}
