package service

import (
	"bytes"
	"cmp"
	"encoding/json"
	"fmt"
	"slices"
	"sync"
	"sync/atomic"

	"github.com/firndb/firn"
	"github.com/firndb/firn/engine"
	"github.com/firndb/firn/engine/command"
	"github.com/firndb/firn/engine/record"
	"github.com/firndb/firn/upcaster"
)

// schemas has the schemas that are in force at a position. It does not change.
type schemas struct {
	at      firn.Position // of the latest change of a definition
	list    []*compiled[readSchema]
	byEvent map[schemaFor]readSchema
}

// schemaFor says which events a schema applies to.
type schemaFor struct {
	category string // "": every category
	typ      string
	version  uint32
}

// readSchema is a schema that is compiled when the first event needs it.
type readSchema struct {
	of      schemaFor
	text    json.RawMessage
	compile func() (*upcaster.Schema, error) // after an error, the events that need it are refused
}

// schemaCache keeps the latest schemas. It is apart from shapeCache, so that an append without
// constraints waits for no fold and no upcaster.
type schemaCache struct {
	updating sync.Mutex
	latest   atomic.Pointer[schemas]
}

// of returns the engine's schemas.
func (c *schemaCache) of(e *engine.Engine) *schemas {
	_, at := e.Definitions(command.ClassSchema)
	if held := c.latest.Load(); held != nil && held.at == at {
		return held
	}
	c.updating.Lock()
	defer c.updating.Unlock()
	defined, at := e.Definitions(command.ClassSchema)
	held := cmp.Or(c.latest.Load(), new(schemas))
	if held.at != at {
		held = held.next(at, defined)
	}
	c.latest.Store(held)
	return held
}

// next returns other schemas, which share the unchanged ones with all.
func (all *schemas) next(at firn.Position, defined []engine.Definition) *schemas {
	next := &schemas{at: at, byEvent: make(map[schemaFor]readSchema, len(defined))}
	next.list = recompile(all.list, defined, func(d *engine.Definition) readSchema {
		text, _ := sourceOf(d) // an empty text is for no events
		of, schema, err := parseSchema(text)
		return readSchema{of, schema, sync.OnceValues(func() (*upcaster.Schema, error) {
			if err != nil {
				return nil, err
			}
			return upcaster.NewSchema(schema)
		})}
	})
	for _, c := range next.list {
		if s := c.get(); s.of.typ != "" {
			next.byEvent[s.of] = s
		}
	}
	return next
}

// parseSchema parses the source of a schema's definition:
//
//	{"type": "OrderPlaced", "version": 2, "category": "order", "schema": {…}}
//
// Without a category it applies to every stream. The schema itself is not compiled.
func parseSchema(text []byte) (of schemaFor, schema json.RawMessage, err error) {
	var fields struct {
		Type     string          `json:"type"`
		Version  uint32          `json:"version"`
		Category string          `json:"category"`
		Schema   json.RawMessage `json:"schema"`
	}
	d := json.NewDecoder(bytes.NewReader(bytes.TrimPrefix(text, []byte("\uFEFF"))))
	d.DisallowUnknownFields()
	err = d.Decode(&fields)
	of = schemaFor{fields.Category, fields.Type, fields.Version}
	if err != nil || d.More() {
		return of, nil, firn.Errorf(firn.ErrInvalid, `a schema definition must have the form {"type":…, "version":…, "category":…, "schema":{…}}: %v`, err)
	}
	switch {
	case fields.Type == "":
		return of, nil, firn.Errorf(firn.ErrInvalid, "a schema definition requires a type")
	case fields.Version == 0:
		return of, nil, firn.Errorf(firn.ErrInvalid, "the schema definition for %q requires a version of 1 or more", fields.Type)
	case fields.Category != "":
		if err := firn.CheckCategory(fields.Category); err != nil {
			return of, nil, err
		}
	}
	return of, fields.Schema, nil
}

// fits validates a draft with the schema of its type and version, if there is
// one.
func (all *schemas) fits(stream string, d *record.Draft) error {
	of := schemaFor{typ: string(d.Type), version: max(d.Schema, 1)}
	refused := func(why error) error {
		e := firn.Errorf(firn.ErrInvalid, "an event of type %q, version %d, for stream %q is refused: %v", of.typ, of.version, stream, why)
		e.Stream = stream
		return e
	}
	undeclared := true
	for _, of.category = range []string{firn.Category(stream), ""} {
		if read, declared := all.byEvent[of]; declared {
			undeclared = false
			schema, err := read.compile()
			if err != nil {
				return firn.Errorf(firn.ErrProgram, "the schema for events of type %q, version %d, cannot be read by this node; define it again, or delete it", of.typ, of.version)
			}
			contentType := firn.JSON
			if len(d.ContentType) > 0 {
				contentType = string(d.ContentType)
			}
			if err := schema.Validate(contentType, d.Data); err != nil {
				return refused(err)
			}
		}
		if of.category == "" {
			break
		}
	}
	if undeclared && all.isClosed(stream) {
		return refused(fmt.Errorf("%w; correct the type or its version, or define a schema. firn schema list shows the existing ones", upcaster.ErrUndeclared()))
	}
	return nil
}

// isClosed reports whether a stream takes only events that have a schema.
func (all *schemas) isClosed(stream string) bool {
	return !firn.IsSystem(stream) && slices.ContainsFunc([]string{firn.Category(stream), ""}, func(category string) bool {
		read, declared := all.byEvent[schemaFor{category, upcaster.Undeclared, 1}]
		if !declared {
			return false
		}
		schema, err := read.compile()
		return err == nil && schema.Closes(upcaster.Undeclared)
	})
}
