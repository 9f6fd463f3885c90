package definition

import (
	"context"
	"strings"

	"github.com/firndb/firn"
	"github.com/firndb/firn/internal/jq"
)

// LikelyKeys returns the keys that an event may have been meant for, although they could not be computed:
// those of the event as it is stored, and each value in its data.
func (p *Plan) LikelyKeys(ctx context.Context, stored firn.Event) ([]Target, error) {
	var values []Target
	var add func(value any)
	add = func(value any) {
		switch value := value.(type) {
		case map[string]any:
			for _, field := range value {
				add(field)
			}
		case []any:
			for _, item := range value {
				add(item)
			}
		case nil, bool:
		default:
			values = append(values, Target{Key: jq.AsText(value)})
		}
	}
	if data, err := jq.Decode(stored.Data); err == nil { // or it is no JSON
		add(data)
	}
	if p.Tenants != nil && p.Tenants.qualify(stored.Stream, values) != nil {
		return nil, nil // no row is without a tenant
	}
	if p.Remembers() {
		return values, nil
	}
	route, err := p.RouteOf(ctx, &Entry{Event: stored}, nil)
	return append(values, route.Targets...), err
}

// NamesStream reports whether a key is of a stream's tenant, and contains the stream's name.
func (p *Plan) NamesStream(key, stream string) bool {
	empty := []Target{{}}
	if p.Tenants != nil && p.Tenants.qualify(stream, empty) != nil {
		return false
	}
	key, isOfTenant := strings.CutPrefix(key, empty[0].Key)
	return isOfTenant && hasWholeName(key, stream)
}
