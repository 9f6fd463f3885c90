package dryrun

import (
	"bytes"
	"context"
	"encoding/json"

	"github.com/firndb/firn"
	"github.com/firndb/firn/upcaster"
)

// Schema is a JSON Schema with the events that it is for.
type Schema struct {
	*upcaster.Schema
	Name     string
	Category string // "": all
	Type     string
	Version  uint32
}

// ErasedSchema tries a schema on the events as the rules in force would erase them.
func ErasedSchema(ctx context.Context, store Store, s Schema, o Options) (ErasureReport, error) {
	r, err := runInForce(store, o)
	if r == nil || err != nil {
		return ErasureReport{}, err
	}
	err = r.eachStored(ctx, s.Category, func(_ context.Context, stored *firn.Event, c *change) error {
		if c.rules == "" {
			return nil
		}
		if why := s.newFault(stored, &c.Event); why != nil {
			r.fail(stored, c.rules, why.Error())
		}
		return nil
	})
	return r.finish(), err
}

func parseSchema(d *firn.Definition) (s Schema, err error) {
	var source struct {
		Type, Category string
		Version        uint32
		Schema         json.RawMessage
	}
	if err := json.Unmarshal(bytes.TrimPrefix(d.Source, []byte("\uFEFF")), &source); err != nil {
		return s, err
	}
	s = Schema{Name: d.Name, Category: source.Category, Type: source.Type, Version: source.Version}
	s.Schema, err = upcaster.NewSchema(source.Schema)
	return s, err
}

// IsFor reports whether events of a stream, type and schema version must fit the schema.
func (s *Schema) IsFor(stream, typ string, version uint32) bool {
	return typ == s.Type && max(version, 1) == s.Version && (s.Category == "" || s.Category == firn.Category(stream))
}

// newFault returns why an erased event does not fit, if it did before.
func (s *Schema) newFault(before, after *firn.Event) error {
	if !s.IsFor(after.Stream, after.Type, after.Schema) {
		return nil
	}
	why := s.Validate(after.ContentType, after.Data)
	if why == nil || s.Validate(before.ContentType, before.Data) != nil {
		return nil
	}
	return why
}
