package count

import (
	"context"
	"slices"

	"github.com/firndb/firn"
	"github.com/firndb/firn/engine/internal/keys"
	"github.com/firndb/firn/engine/internal/lookup"
)

// countPart counts the events at some positions of a layer.
func (c *counter) countPart(ctx context.Context, layer *layerReader, part lookup.Positions) (*tally, error) {
	t := &tallier{tally: tally{head: c.State.Progress.Head, ages: agesIn(c.State)}, index: map[groupKey]int{}}
	var unread []firn.Position
	err := c.withReader(ctx, func(l *lookup.Reader) (err error) {
		if !layer.opened {
			err = layer.open(l, c)
		}
		if err != nil || layer.unwanted {
			return err
		}
		if unread, err = c.countListed(ctx, l, layer, part, t); err != nil || len(unread) == 0 {
			return err
		}
		return layer.expect(l, c, len(unread), part)
	})
	if err != nil {
		return nil, err
	}
	if err := c.countByReading(ctx, layer, unread, t); err != nil {
		return nil, err
	}
	return t.finish(), nil
}

// checkEvents is how many events are listed between two checks of the context.
const checkEvents = 256

// countListed counts the events that need not be read, and returns the positions of the others.
func (c *counter) countListed(ctx context.Context, l *lookup.Reader, layer *layerReader, part lookup.Positions, t *tallier) (unread []firn.Position, err error) {
	if err := c.findTypes(layer, part); err != nil {
		return nil, err
	}
	if layer.majority != nil {
		unread = c.countMajority(layer, part, t)
	}
	first, last, err := layer.times(l, part)
	if err != nil {
		return nil, err
	}
	err = layer.list(l, part, func(p firn.Position, stream string, revision uint64) error {
		if p%checkEvents == 0 {
			if err := c.Store.Interrupted(ctx); err != nil {
				return err
			}
		}
		typ := ""
		if len(c.types) > 0 && c.types[p-part.From] > 0 {
			typ = layer.summary.Types.List[c.types[p-part.From]-1]
			if !c.wantsType(typ) {
				return nil
			}
		}
		if !c.Wants(stream) {
			return nil
		}
		if c.State.MayHide() {
			horizon, err := c.ranks.Horizon(l, stream)
			if err != nil {
				return err
			}
			if horizon.MaxAge > 0 {
				t.ages.add(int64(horizon.MaxAge), first, last, c.Now)
			}
			if hidden, err := horizon.HidesAt(l, revision, p); hidden || err != nil {
				return err
			}
		}
		if c.ByType && (typ == "" || c.upcasts(stream, typ, 0)) {
			unread = append(unread, p)
		} else {
			t.add(Group{Category: c.categoryOf(stream), Type: typ, Events: 1, First: p})
		}
		return nil
	})
	return unread, err
}

// findTypes sets types, or leaves it empty if the index is of no use.
func (c *counter) findTypes(layer *layerReader, part lookup.Positions) error {
	c.types = c.types[:0]
	if !c.ByType || layer.summary == nil || layer.small {
		return nil
	}
	c.types = append(c.types, make([]uint16, part.Count())...)
	return c.Store.TagIndex.EachType(&layer.summary.Types, part, func(p firn.Position, typ int) { c.types[p-part.From] = uint16(typ + 1) })
}

func (c *counter) wantsType(stored string) bool {
	return len(c.Types) == 0 || slices.Contains(c.Types, stored)
}

func (c *counter) upcasts(stream, typ string, schema uint32) bool {
	return c.Upcaster != nil && c.Upcaster.Applies(firn.Category(stream), typ, schema)
}

// upcastTypes returns the wanted types of a layer to which upcasters may apply in a category.
func (c *counter) upcastTypes(sum *keys.Summary, category string) (types []string) {
	if c.Upcaster == nil {
		return nil
	}
	for _, typ := range sum.Types.List {
		if c.wantsType(typ) && c.Upcaster.Applies(category, typ, 0) {
			types = append(types, typ)
		}
	}
	return types
}

func (c *counter) categoryOf(stream string) string {
	if !c.ByCategory {
		return ""
	}
	return firn.Category(stream)
}
