package jq

import (
	"bytes"
	"context"
	"errors"
)

// Joined has the strings that an event's upcasters have joined from amounts. It takes them to the
// rules of a view, which get the event as JSON, and so can know them only by their text.
type Joined struct {
	stored   []byte
	joins    map[string]join
	searches int // of stored
}

// searchesMax bounds work that takes no steps.
const searchesMax = 100

type joinedKey struct{}

// NewJoined begins with an event's data as it is stored.
func NewJoined(stored []byte) *Joined { return &Joined{stored: stored} }

// In returns a context under which upcasters add to j, and a view's programs refuse to convert its
// strings. j may be nil.
func (j *Joined) In(ctx context.Context) context.Context {
	if j == nil {
		return ctx
	}
	return context.WithValue(ctx, joinedKey{}, j)
}

// Empty reports whether nothing was joined.
func (j *Joined) Empty() bool { return len(j.joins) == 0 }

// Check returns an error if a value that is about to become a number was joined. j may be nil.
func (j *Joined) Check(v any) error {
	if text, ok := v.(string); ok && j != nil {
		if how, joined := j.joins[text]; joined {
			return errors.New("in an upcaster, " + how.String())
		}
	}
	return nil
}

// add leaves out a text that the stored event has too, because that one may be an amount.
func (j *Joined) add(text string, how join) {
	if j == nil || j.searches == searchesMax {
		return
	}
	j.searches++
	if bytes.Contains(j.stored, []byte(`"`+text+`"`)) {
		return
	}
	if j.joins == nil {
		j.joins = map[string]join{}
	}
	j.joins[text] = how
}

func (m *machine) joinedBefore() *Joined {
	j, _ := m.budget.ctx.Value(joinedKey{}).(*Joined)
	return j
}
