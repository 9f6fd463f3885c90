package definition

import (
	"context"
	"encoding/json"
	"maps"
	"slices"
	"strings"

	"github.com/firndb/firn"
	"github.com/firndb/firn/internal/jq"
	"github.com/firndb/firn/snapshot"
)

const (
	unknownValue  = "\x01" // replaces the fields of an item that each has not returned
	itemsTriedMax = 4096   // for one event
)

// LikelyKeys returns the keys that an event may have been meant for, although they could not be computed:
// those of the event as it is stored, each value in its data, and the keys of items made of these values.
func (p *Plan) LikelyKeys(ctx context.Context, stored firn.Event) ([]Target, error) {
	var values []string
	if data, err := jq.Decode(stored.Data); err == nil { // or it is no JSON
		values = appendScalars(nil, data)
	}
	keys := values
	if p.HasEach() && !p.Remembers() {
		e := &Entry{Event: stored}
		if err := p.Upcast(ctx, e); err != nil {
			return nil, err
		}
		keys = append(p.keysOfItems(ctx, e, values), values...)
	}
	likely := make([]Target, len(keys))
	for i, key := range keys {
		likely[i].Key = key
	}
	if p.Tenants != nil && p.Tenants.qualify(stored.Stream, likely) != nil {
		return nil, nil // no row is without a tenant
	}
	if p.Remembers() {
		return likely, nil
	}
	route, err := p.RouteOf(ctx, &Entry{Event: stored}, nil)
	return append(likely, route.Targets...), err
}

func appendScalars(texts []string, value any) []string {
	switch value := value.(type) {
	case map[string]any:
		for _, name := range slices.Sorted(maps.Keys(value)) {
			texts = appendScalars(texts, value[name])
		}
	case []any:
		for _, item := range value {
			texts = appendScalars(texts, item)
		}
	case nil, bool:
	default:
		texts = append(texts, jq.AsText(value))
	}
	return texts
}

// keysOfItems computes the key of an unknown first item, and puts the values into its gaps.
func (p *Plan) keysOfItems(ctx context.Context, e *Entry, values []string) []string {
	event, err := snapshot.EventFor(p.key, &e.Event)
	if err != nil {
		return nil
	}
	key, ok, _ := keyText(p.key.Run(ctx, nil, p.values(event, e, unknownItem(p.key.Reach("$item")), json.Number("0"))...))
	if !ok {
		return nil
	}
	known := strings.Split(key, unknownValue)
	keys := known[:1]
	for _, after := range known[1:] {
		var longer []string
		for i := range min(len(keys)*len(values), itemsTriedMax) {
			longer = append(longer, keys[i/len(values)]+values[i%len(values)]+after)
		}
		keys = longer
	}
	return keys
}

// unknownItem returns a value with the fields that a program reads.
func unknownItem(read *jq.Reach) any {
	if read == nil || read.Whole {
		return unknownValue
	}
	fields := map[string]any{}
	for _, field := range read.Members {
		fields[field.Name] = unknownItem(&field.Reach)
	}
	return fields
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
