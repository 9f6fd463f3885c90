package views

import (
	"context"
	"errors"
	"fmt"

	"github.com/firndb/firn"
	"github.com/firndb/firn/internal/jq"
	"github.com/firndb/firn/snapshot"
)

const keyBytesMax = 1024

// rowKey says into which row an event goes.
type rowKey struct {
	text    string
	skip    bool  // into none
	keyless bool  // because the key is null, although the event has a rule
	failure error // because computing the key has failed
}

// keysOf upcasts events and returns their keys. It records those that fail or have none.
func (b *build) keysOf(ctx context.Context, entries []*entry) ([]rowKey, error) {
	keys := make([]rowKey, len(entries))
	err := b.inParallel(len(entries), func(i int) (err error) {
		if err = b.upcast(ctx, entries[i]); err == nil {
			keys[i], err = b.keyOf(ctx, &entries[i].Event)
		}
		return err
	})
	for i := 0; i < len(entries) && err == nil && b.key != nil; i++ {
		if e := &entries[i].Event; keys[i].failure != nil {
			err = b.recordFailure(nil, e, keys[i].failure)
		} else if keys[i].keyless {
			err = b.recordKeyless(e)
		}
	}
	return keys, err
}

// restoreSource records the key of an old event. The caller must reset its row.
func (b *build) restoreSource(ctx context.Context, e *entry) error {
	keys, err := b.keysOf(ctx, []*entry{e})
	if err != nil || keys[0].skip {
		return err
	}
	return b.addSource(keys[0].text, &e.Event)
}

func (p *plan) upcast(ctx context.Context, e *entry) error {
	if !p.upcasts || !p.checksJoins {
		return p.shapes.Upcast(ctx, &e.Event)
	}
	joined := jq.NewJoined(e.Data)
	err := p.shapes.Upcast(joined.In(ctx), &e.Event)
	if !joined.Empty() {
		e.joined = joined
	}
	return err
}

func (p *plan) keyOf(ctx context.Context, e *firn.Event) (rowKey, error) {
	if p.key == nil {
		return rowKey{text: e.Stream}, nil
	}
	if e.Fault != nil {
		return rowKey{skip: true, failure: e.Fault}, nil
	}
	value, err := snapshot.RunWithEvent(ctx, p.key, e)
	if jq.GaveNoValue(err) { // which is how a key skips an event on purpose
		return rowKey{skip: true}, nil
	}
	text := jq.AsText(value)
	if len(text) > keyBytesMax {
		err = fmt.Errorf("it has %d bytes; at most %d are allowed", len(text), keyBytesMax)
	}
	switch {
	case err == nil:
		return rowKey{text: text, skip: value == nil, keyless: value == nil && p.fold.HasRule(e)}, nil
	case isPassing(ctx, err):
		return rowKey{}, err
	}
	return rowKey{skip: true, failure: fmt.Errorf("the key: %w", err)}, nil
}

// isPassing reports whether an error of a program is this node's and not the event's. Recording
// it would make the nodes differ.
func isPassing(ctx context.Context, err error) bool {
	return ctx.Err() != nil || errors.Is(err, firn.ErrUnavailable)
}
