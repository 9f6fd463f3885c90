package history

import (
	"context"
	"errors"
	"fmt"
	"iter"
	"strings"
	"unicode"

	"github.com/firndb/firn"
	"github.com/firndb/firn/internal/encoding/jsonline"
)

// Entry is an event and what it changed.
type Entry struct {
	Event  firn.Event
	Change Patch // from the state before the event to the state after it

	// Partial says that both states lack the stream's hidden first events, so the real change may differ.
	Partial bool
}

// Log yields the events from a revision on, each with what it changed.
func (p *Past) Log(ctx context.Context, from uint64) iter.Seq2[Entry, error] {
	return func(yield func(Entry, error) bool) {
		enough := errors.New("enough")
		err := p.changesFrom(ctx, max(from, p.Begin), func(s *step) error {
			change, err := diff(&s.before, &s.after)
			if err != nil {
				return err
			}
			if !yield(Entry{Event: *s.event, Change: change, Partial: s.partial}, nil) {
				return enough
			}
			return nil
		})
		if err != nil && err != enough {
			yield(Entry{}, err)
		}
	}
}

// changesFrom is like changes, up to p.End. It switches from partial states to the first whole one.
func (p *Past) changesFrom(ctx context.Context, from uint64, visit func(*step) error) error {
	if from >= p.End {
		return nil
	}
	known, err := p.anchored(ctx, from)
	if err != nil {
		return err
	}
	if err := p.changes(ctx, from, known.Begin, visit); err != nil {
		return err
	}
	return known.changes(ctx, known.Begin, p.End, visit)
}

// Line describes an event on one line: revision, time, type, who caused it, and
// its data, shortened if necessary. The result is safe to print on a terminal.
func Line(e *firn.Event) string {
	line := fmt.Sprintf("%d  %s  %s", e.Revision, jsonline.FormatTime(e.Time), Clean(e.Type))
	if actor := Author(e.Actor, ClaimedActor(e)); actor != "" {
		line += "  " + Clean(actor)
	}
	switch {
	case len(e.Data) == 0:
	case jsonline.Valid(e.Data):
		line += "  " + Shown(jsonline.Compact(nil, e.Data))
	default:
		line += fmt.Sprintf("  (%d bytes of %s)", len(e.Data), Clean(e.ContentType))
	}
	return line
}

// Clean replaces control characters and invalid UTF-8, so that the text is safe
// to print on a terminal.
func Clean(s string) string {
	return strings.Map(func(r rune) rune {
		if unicode.IsControl(r) {
			return unicode.ReplacementChar
		}
		return r
	}, strings.ToValidUTF8(s, "\uFFFD"))
}
