package dryrun

import (
	"bytes"
	"encoding/json"
	"slices"
	"sync"

	"github.com/firndb/firn"
	"github.com/firndb/firn/upcaster"
)

// Schema is a JSON Schema with the events that it is for.
type Schema struct {
	Compile func() (*upcaster.Schema, error) // compiles it once; most dry runs need few schemas, or only their texts

	Name     string
	Category string // "": all
	Type     string
	Version  uint32

	text   []byte
	others []Schema // which declare the types that a closing schema lets in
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
	s = Schema{Name: d.Name, Category: source.Category, Type: source.Type, Version: source.Version, text: source.Schema}
	s.Compile = sync.OnceValues(func() (*upcaster.Schema, error) { return upcaster.NewSchema(source.Schema) })
	return s, nil
}

func (s *Schema) closes() bool {
	if s.Type != upcaster.Undeclared {
		return false
	}
	schema, err := s.Compile()
	return err == nil && schema.Closes(s.Type)
}

// Covers reports whether the schema is for some events of a stream.
func (s *Schema) Covers(stream string) bool {
	return s.Category == "" || s.Category == firn.Category(stream)
}

// IsFor reports whether events of a stream, type and schema version must fit the schema.
func (s *Schema) IsFor(stream, typ string, version uint32) bool {
	declares := func(s Schema) bool { return typ == s.Type && max(version, 1) == s.Version && s.Covers(stream) }
	if s.closes() {
		return s.Covers(stream) && !firn.IsSystem(stream) && !slices.ContainsFunc(s.others, declares)
	}
	return declares(*s)
}

// Types returns those to which a read of the schema's events can be narrowed; nil: all.
func (s *Schema) Types() []string {
	if s.closes() {
		return nil
	}
	return []string{s.Type}
}

// Filter returns the names by which the schema selects events.
func (s *Schema) Filter() Filter {
	return Filter{Categories: []string{s.Category}, Types: s.Types(), ofSchema: true}
}

// Validate returns why an event that the schema is for does not fit.
func (s *Schema) Validate(contentType string, data []byte) error {
	if s.closes() {
		return upcaster.ErrUndeclared()
	}
	schema, err := s.Compile()
	if err != nil {
		return err
	}
	return schema.Validate(contentType, data)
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
