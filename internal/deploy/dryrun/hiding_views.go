package dryrun

import (
	"context"
	"errors"
	"slices"

	"github.com/firndb/firn"
)

// quickEventsMax is how many events a view replays for [Hiding.Quick].
const quickEventsMax = 2000

var errTooManyEvents = errors.New("its rows may change, but only --dry-run and --confirm replay that many events")

func (c *hidingComparison) compareViews(ctx context.Context) {
	c.hiddenBefore = map[string]firn.Revision{}
	for _, h := range c.hiding.Streams {
		c.hiddenBefore[h.Stream] = h.Before
	}
	for _, f := range c.before.followers {
		if f.Class == firn.ViewDefinition && c.touches(f.follows) {
			c.try(f.String(), c.compareView(ctx, f))
		}
	}
}

// compareView replays a view with and without the hidden events. A row with a key may have events of
// any stream. If not all of them can be replayed, its values are unknown, and are not shown.
func (c *hidingComparison) compareView(ctx context.Context, view *Follower) (err error) {
	t := c.newTally(view, view)
	r := c.newReplay(t, nil)
	isWhole, sampled := false, false
	if view.Route != nil {
		if isWhole, err = c.replayIfSmall(ctx, r, view); err != nil {
			return err
		}
	}
	if !isWhole {
		if sampled, err = c.replayHidden(ctx, r, view); err != nil {
			return err
		}
	}
	if err := r.addTo(t); err != nil {
		return err
	}
	f := t.finding()
	if view.Route != nil && !isWhole {
		f = Finding{Kind: Rows, Subject: f.Subject, Harmful: t.total > 0, Total: t.total, Text: "up to " + Count(t.total, "row") + " may change"}
	}
	f.Sampled = sampled
	c.Findings = append(c.Findings, f)
	return nil
}

// replayIfSmall replays all events of a view, if they fit into a sample and the caller may read them.
func (c *hidingComparison) replayIfSmall(ctx context.Context, r *replay, view *Follower) (done bool, _ error) {
	if c.hiding.Sampled || slices.ContainsFunc(view.Prefixes, func(prefix string) bool { return !c.mayRead(prefix) }) {
		return false, nil
	}
	most := prefixEventsMax
	if c.hiding.Quick {
		most = quickEventsMax
	}
	var all []firn.Event
	reader := sampler{Options: &c.Options, store: c.db}
	for _, prefix := range view.Prefixes {
		events, more, err := reader.read(ctx, prefixQuery(prefix), most-len(all), sampleBytes/len(view.Prefixes))
		if more || err != nil {
			return false, err
		}
		all = append(all, events...)
	}
	for _, e := range sampleOf(all).events {
		if err := r.apply(ctx, &e); err != nil {
			return false, err
		}
	}
	return true, nil
}

// replayHidden replays the streams that lose events, and reports whether they are only a sample.
func (c *hidingComparison) replayHidden(ctx context.Context, r *replay, view *Follower) (sampled bool, _ error) {
	var replayed uint64
	skipped := false
	sampled, err := c.eachHidden(view.follows, func(h HiddenEvents) error {
		if c.hiding.Quick && replayed+h.Visible > quickEventsMax {
			skipped = true
			return nil
		}
		replayed += h.Visible
		return c.replayStream(ctx, r, h.Stream)
	})
	if skipped && replayed == 0 {
		return false, errTooManyEvents
	}
	return sampled || skipped, err
}

func (c *hidingComparison) replayStream(ctx context.Context, r *replay, stream string) error {
	for e, err := range c.db.Read(ctx, firn.Query{Stream: stream, Raw: true}) {
		if err == nil {
			err = r.apply(ctx, &e)
		}
		if err != nil {
			return err
		}
	}
	return nil
}
