package count

import (
	"context"
	"strings"

	"github.com/firndb/firn"
	"github.com/firndb/firn/engine/internal/keys"
	"github.com/firndb/firn/engine/internal/lookup"
)

// followedMax limits the positions that a count follows, unless it counts even more.
const followedMax = 1 << 20

// followChanges tells the cache what has changed up to the head. It holds no lock while it reads,
// so concurrent counts may follow the same positions.
func (c *counter) followChanges(ctx context.Context, counted lookup.Positions) error {
	for {
		left := c.Cache.unfollowed(c.State, firn.Position(max(followedMax, counted.Count())))
		if left.From > left.To {
			return nil
		}
		layer := layerAt(c.State, left.From)
		next, changed := left.Within(layer.First, layer.Last), map[uint32]bool{}
		if err := c.withReader(ctx, func(l *lookup.Reader) error { return c.findChanges(ctx, l, &layer, next, changed) }); err != nil {
			return err
		}
		c.Cache.noteChanges(changed, next.To)
	}
}

// findChanges adds the layers that the events at some positions change. Such an event records a change
// of a stream's life, or pushes an older one beyond a max count.
func (c *counter) findChanges(ctx context.Context, l *lookup.Reader, layer *keys.Layer, within lookup.Positions, changed map[uint32]bool) error {
	seen := map[string]bool{}
	return list(l, layer, within, func(_ firn.Position, stream string, _ uint64) error {
		stream = strings.TrimPrefix(stream, firn.LifeStream(""))
		if seen[stream] || firn.IsSystem(stream) {
			return nil
		}
		if plain, err := c.present.IsPlain(l, stream); plain || err != nil {
			return err
		}
		seen[stream] = true
		if err := c.Store.Interrupted(ctx); err != nil {
			return err
		}
		from, end, err := l.ChangedRevisions(stream, within.From-1, within.To)
		if err != nil {
			return err
		}
		for from < end {
			run, err := l.RunOf(stream, end-1)
			if err != nil || run == lookup.NoRun {
				return err
			}
			changed[run.Layer], end = true, run.First
		}
		return nil
	})
}
