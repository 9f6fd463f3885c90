package typecheck

import (
	"context"
	"sync/atomic"

	"github.com/firndb/firn"
	"github.com/firndb/firn/engine"
)

// typesMax limits the memory of a catalog. No type is taken for a misspelling of a later one.
const typesMax = 1 << 17

// catalog lists the stored types of all streams, whoever may read them. It only grows.
type catalog struct {
	latest atomic.Pointer[listing]

	updating chan struct{} // a lock for known, and for changes of latest
	known    map[string]bool
}

// listing is a state of the catalog. Later ones begin with its types.
type listing struct {
	types     []string
	isPartial bool // the store may have others
	end       engine.TypesCursor
}

func (c *catalog) init() {
	c.updating, c.known = make(chan struct{}, 1), map[string]bool{}
	c.latest.Store(new(listing))
}

// update returns the store as it is, and its types. After an error, the next call continues.
func (c *catalog) update(ctx context.Context, o *Options) (sight engine.Sight, _ listing, _ error) {
	select {
	case c.updating <- struct{}{}:
		defer func() { <-c.updating }()
	case <-ctx.Done():
		return sight, listing{}, ctx.Err()
	}
	sight = o.Engine.Sight(o.Now())
	for {
		listed := *c.latest.Load()
		if listed.end == sight.TypesEnd() || ctx.Err() != nil {
			return sight, listed, ctx.Err()
		}
		layer, err := sight.NextTypes(ctx, listed.end)
		if err != nil {
			return sight, listed, err
		}
		for _, typ := range layer.Types {
			if !c.known[typ] && !firn.IsSystem(typ) && len(c.known) < typesMax {
				c.known[typ], listed.types = true, append(listed.types, typ)
			}
		}
		listed.isPartial = listed.isPartial || layer.IsPartial || len(c.known) == typesMax
		listed.end = layer.Next
		c.latest.Store(&listed)
	}
}
