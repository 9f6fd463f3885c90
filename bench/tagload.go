package bench

import (
	"context"
	"errors"
	"fmt"
	"math/rand/v2"
	"slices"
	"strconv"

	"github.com/firndb/firn"
)

// TagLayout says where the events of a tag are in the log. Each tag has [StreamEvents] events.
// The first Interleaved tags take turns until they have all of theirs, then the next ones do.
type TagLayout struct {
	Tags        int
	Interleaved int // 1: the events of a tag are consecutive
}

func (o *Options) tagLayout() TagLayout {
	return TagLayout{Tags: o.streamsOf(StreamEvents), Interleaved: max(1, Shapes[o.Shape].Alive)}
}

// tagOf returns the number of an event's tag. Both count from 0.
func (l TagLayout) tagOf(event int) int {
	first := event / (StreamEvents * l.Interleaved) * l.Interleaved
	return first + event%min(l.Interleaved, l.Tags-first)
}

// taggedEvents are what tag-load reads. Each append of them is a stream, so with a shape the
// events of a tag are in as many streams as it has events.
type taggedEvents struct {
	*bench
	TagLayout
	name string // says size and layout, so that a later run finds the events of an earlier one
}

func (b *bench) loadingTags(name string) workload {
	l := b.o.tagLayout()
	t := &taggedEvents{b, l, fmt.Sprintf("%db%dx%d", b.o.Size, l.Tags, l.Interleaved)}
	w := b.reading(name, b.readable(StreamEvents), StreamEvents, t.newLoader)
	w.prepare = t.fill
	return w
}

func (t *taggedEvents) tag(n int) []string { return []string{t.name + ":" + strconv.Itoa(n)} }

func (t *taggedEvents) stream(batch int) string { return fmt.Sprintf("benchtags-%s-%d", t.name, batch) }

// fill writes the events unless they are there. The last batch waits for all others, and so
// shows that they are complete.
func (t *taggedEvents) fill(ctx context.Context, doing func(string)) error {
	last := t.Tags*StreamEvents/BatchEvents - 1
	if _, err := t.store(0).Stream(ctx, t.stream(last), firn.Point{}); !errors.Is(err, firn.ErrNotFound) {
		return err
	}
	doing(fmt.Sprintf("write %s events to read", Grouped(float64(t.Tags*StreamEvents))))
	if err := InParallel(ctx, last, fillClients, t.writeBatch); err != nil {
		return err
	}
	return t.writeBatch(ctx, last)
}

func (t *taggedEvents) writeBatch(ctx context.Context, batch int) error {
	drafts := make([]firn.Draft, BatchEvents)
	for i := range drafts {
		drafts[i] = firn.Draft{Type: EventType, Data: t.data.Next(), Tags: t.tag(t.tagOf(batch*BatchEvents + i))}
	}
	_, err := t.store(batch).Append(ctx, firn.To(t.stream(batch), firn.None, drafts...))
	if err != nil && !errors.Is(err, firn.ErrConflict) { // a conflict: an interrupted run has written it
		return fmt.Errorf("write the events to read: %w", err)
	}
	return nil
}

// newLoader returns a client that reads the events of a random tag, and the mark that a
// decision would need.
func (t *taggedEvents) newLoader(client int) call {
	t.draws++
	tags := draw{random: rand.New(rand.NewPCG(1, t.draws)), skew: t.o.Skew}
	return func(ctx context.Context, lap func(events int) bool) error {
		tag, events := t.tag(tags.below(t.Tags)), 0
		var last firn.Position
		var mark firn.Mark
		for e, err := range t.store(client).Read(ctx, firn.Query{Match: firn.Match{{Tags: tag}}, Mark: &mark}) {
			if err != nil {
				return err
			}
			if e.Position <= last || e.ID.IsZero() || e.Type != EventType || !slices.Equal(e.Tags, tag) || !t.data.intact(e.Data) {
				return firn.Errorf(firn.ErrDamaged, "a read of %q returned position %d after %d, with tags %q: not what was written", tag, e.Position, last, e.Tags)
			}
			last = e.Position
			events++
		}
		if events != StreamEvents || mark.At < last {
			return firn.Errorf(firn.ErrDamaged, "%q came with %d events of %d up to position %d, and the mark %d", tag, events, StreamEvents, last, mark.At)
		}
		lap(events)
		return nil
	}
}
