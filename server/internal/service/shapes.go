package service

import (
	"bytes"
	"context"
	"encoding/hex"
	"encoding/json"
	"errors"
	"fmt"
	"slices"
	"sync/atomic"

	"github.com/firndb/firn"
	"github.com/firndb/firn/engine"
	"github.com/firndb/firn/engine/command"
	"github.com/firndb/firn/engine/record"
	"github.com/firndb/firn/server/internal/constraints"
	"github.com/firndb/firn/server/internal/unique"
	"github.com/firndb/firn/snapshot"
	"github.com/firndb/firn/upcaster"
)

// shapes has the definitions in force in usable form: upcasters, schemas and
// folds. It does not change; when a definition changes, a new one is made.
type shapes struct {
	at        firn.Position // of the latest change of a definition
	upcasters *upcaster.Registry
	tags      *engine.TagRules
	any       bool // there are upcasters
	schemas   map[schemaFor]*upcaster.Schema
	folds     map[string]*snapshot.Declared
	versions  map[*snapshot.Declared]firn.FoldVersion // of folds, without upcasters
	unread    []*unread                               // upcasters that cannot be read
	unmade    []*unread                               // folds that cannot be read

	protections  engine.Protections
	statesAt     firn.Position                // see [engine.Engine.Protections]
	uniqueBuilds map[string]unique.BuildID    // by fold
	stateRules   map[string]constraints.Rules // by category

	exactFolds map[firn.FoldVersion]bool // the folds whose results have changed with command.VersionExactRules
}

// schemaFor says which events a schema applies to.
type schemaFor struct {
	category string // "": every category
	typ      string
	version  uint32
}

// shapeCache keeps the shapes of the latest definitions.
type shapeCache struct{ latest atomic.Pointer[shapes] }

// of returns the shapes for the engine's definitions.
func (c *shapeCache) of(e *engine.Engine) *shapes {
	_, at := e.Definitions(command.ClassUpcaster)
	held := c.latest.Load()
	if held != nil && held.at == at {
		return held
	}
	isOlder := held != nil && held.at < at
	if isOlder && e.ModelAt() <= held.at { // only users and roles have changed
		same := *held
		same.at = at
		c.latest.CompareAndSwap(held, &same)
		return &same
	}
	upcasters, at := e.Definitions(command.ClassUpcaster)
	schemas, _ := e.Definitions(command.ClassSchema)
	folds, _ := e.Definitions(command.ClassFold)
	tags := e.TagRules()
	protections, statesAt := e.Protections()
	if _, latest := e.Definitions(command.ClassFold); latest != at { // a new fold must not meet an old upcaster
		return c.of(e)
	}
	made := newShapes(at, upcasters, schemas, folds)
	made.tags, made.protections, made.statesAt = tags, protections, statesAt
	made.findUniqueBuilds()
	made.findStateRules()
	c.latest.Store(made)
	return made
}

func newShapes(at firn.Position, upcasters, schemas, folds []engine.Definition) *shapes {
	made := &shapes{at: at, tags: new(engine.TagRules), schemas: map[schemaFor]*upcaster.Schema{}, folds: map[string]*snapshot.Declared{}}
	made.exactFolds, made.versions = map[firn.FoldVersion]bool{}, map[*snapshot.Declared]firn.FoldVersion{}
	var err error
	if made.upcasters, made.unread, err = readUpcasters(upcasters); err != nil { // each upcaster was checked together with the others
		made.upcasters, _ = upcaster.NewRegistry()
		made.unread = append(made.unread, &unread{class: firn.UpcasterDefinition, name: "set", why: err})
	}
	made.any = len(upcasters) > 0
	for i := range schemas {
		text, err := sourceOf(&schemas[i])
		var of schemaFor
		var schema *upcaster.Schema
		if err == nil {
			of, schema, err = parseSchema(text)
		}
		if err != nil {
			schema = nil // events that need this schema are refused
		}
		if of.typ != "" {
			made.schemas[of] = schema
		}
	}
	for i := range folds {
		text, err := sourceOf(&folds[i])
		var f *snapshot.Declared
		if err == nil {
			f, err = snapshot.Parse(text, storedNumbers(&folds[i]))
		}
		if err != nil {
			made.unmade = append(made.unmade, newUnread(&folds[i], text, err))
		} else if made.versions[f] = f.Version(nil); f.Exact() {
			made.exactFolds[made.versions[f]] = true
		}
		made.folds[folds[i].Name] = f
	}
	return made
}

// ownVersion is [snapshot.Declared.Version] without upcasters, which is too slow for each load.
func (sh *shapes) ownVersion(f *snapshot.Declared) firn.FoldVersion {
	if version, known := sh.versions[f]; known {
		return version
	}
	return f.Version(nil)
}

// parseSchema parses the source of a schema's definition:
//
//	{"type": "OrderPlaced", "version": 2, "category": "order", "schema": {…}}
//
// Without a category it applies to every stream.
func parseSchema(text []byte) (of schemaFor, schema *upcaster.Schema, err error) {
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
	schema, err = upcaster.NewSchema(fields.Schema)
	return of, schema, err
}

// fits validates a draft with the schema of its type and version, if there is
// one.
func (sh *shapes) fits(stream string, d *record.Draft) error {
	if len(sh.schemas) == 0 {
		return nil
	}
	of := schemaFor{typ: string(d.Type), version: max(d.Schema, 1)}
	refused := func(why error) error {
		e := firn.Errorf(firn.ErrInvalid, "an event of type %q, version %d, for stream %q is refused: %v", of.typ, of.version, stream, why)
		e.Stream = stream
		return e
	}
	undeclared := true
	for _, of.category = range []string{firn.Category(stream), ""} {
		schema, declared := sh.schemas[of]
		undeclared = undeclared && !declared
		if declared && schema == nil {
			return firn.Errorf(firn.ErrProgram, "the schema for events of type %q, version %d, cannot be read by this node; define it again, or delete it", of.typ, of.version)
		}
		if declared {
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
	if undeclared && sh.isClosed(stream) {
		return refused(fmt.Errorf("%w; correct the type or its version, or define a schema. firn schema list shows the existing ones", upcaster.ErrUndeclared()))
	}
	return nil
}

// isClosed reports whether a stream takes only events that have a schema.
func (sh *shapes) isClosed(stream string) bool {
	return !firn.IsSystem(stream) && slices.ContainsFunc([]string{firn.Category(stream), ""}, func(category string) bool {
		schema := sh.schemas[schemaFor{category, upcaster.Undeclared, 1}]
		return schema != nil && schema.Closes(upcaster.Undeclared)
	})
}

// asked returns the query for the engine, which selects at least everything
// that q selects after upcasting. If again is true, the results must be
// filtered after upcasting, because the types in q are those of today.
func (sh *shapes) asked(q firn.Query) (_ firn.Query, again bool) {
	if q.Raw || !sh.any || len(q.Types) == 0 && len(q.TypePrefixes) == 0 {
		return q, false
	}
	q.Limit = 0
	if len(sh.unread) > 0 { // events of any type could be wanted
		q.Types, q.TypePrefixes = nil, nil
		return q, true
	}
	q.Types = append(q.Types[:len(q.Types):len(q.Types)], sh.upcasters.StoredTypes(q.Types, q.TypePrefixes)...)
	return q, true
}

// wants reports whether a query selects an event after upcasting. An event that
// could not be upcast is never dropped, because its type should perhaps be
// another one. The engine has applied q.Match already.
func wants(q *firn.Query, e *firn.Event) bool {
	return e.Fault != nil || (&firn.Query{Types: q.Types, TypePrefixes: q.TypePrefixes}).WantsEvent(e)
}

// wantsStored is like wants, for a record whose type is typ today.
func wantsStored(q *firn.Query, typ string, stored *record.Stored) bool {
	return wants(q, &firn.Event{Type: typ, StoredType: stored.StoredType, TypesBetween: stored.TypesBetween, Fault: stored.Fault})
}

// Shape identifies the definitions with which this node shows the events of a
// stream; "" if it shows them as they are stored.
func (s *Service) Shape(stream string) string {
	r, err := s.current()
	if err != nil || firn.IsSystem(stream) {
		return ""
	}
	sh, category := s.shapes.of(r.Engine), firn.Category(stream)
	if touching(sh.unread, category) != nil {
		return fmt.Sprintf("unread%d", sh.at)
	}
	rules := sh.upcasters.For(category)
	if rules.Empty() {
		return sh.tags.Version()
	}
	hash := rules.Hash()
	return hex.EncodeToString(hash[:8]) + sh.tags.Version()
}

// event upcasts an event. If that fails, the event stays as it is, and Fault
// says why. An error is not the event's fault: the machine was too slow
// (ErrUnavailable), or the context has ended.
func (sh *shapes) event(ctx context.Context, e *firn.Event) error {
	sh.tags.AddTags(e)
	if u := touching(sh.unread, firn.Category(e.Stream)); u != nil && !firn.IsSystem(e.Stream) {
		e.Fault = u.err()
		e.Fault.Stream, e.Fault.Positions = e.Stream, []firn.Position{e.Position}
		return nil
	}
	_, err := sh.upcasters.Upcast(ctx, e)
	var failed *upcaster.Error
	if errors.As(err, &failed) {
		e.Fault = failed.Err()
		e.Fault.Stream, e.Fault.Positions = e.Stream, []firn.Position{e.Position}
		return nil
	}
	return err
}

// shaper upcasts records. Only one goroutine may use it at a time.
type shaper struct {
	sh      *shapes
	decoder record.Decoder
}

// record upcasts a record, and returns its new type.
func (p *shaper) record(ctx context.Context, stored record.Stored) (_ record.Stored, typ string, err error) {
	_, client, err := record.ParseNode(stored.Stream, stored.Bytes)
	if err != nil {
		return stored, "", err
	}
	d, err := record.ParseDraft(client)
	if err != nil {
		return stored, "", err
	}
	typ = string(d.Type)
	category := firn.Category(stored.Stream)
	if firn.IsSystem(stored.Stream) || !p.sh.upcasters.For(category).Applies(typ, d.Schema) && !p.sh.tags.Derives(typ) && touching(p.sh.unread, category) == nil {
		return stored, typ, nil
	}
	e, err := p.decoder.Event(stored.Stream, stored.Bytes)
	if err != nil {
		return stored, "", err
	}
	if err := p.sh.event(ctx, &e); err != nil {
		return stored, "", err
	}
	stored.StoredType, stored.TypesBetween, stored.Rounded, stored.Fault = e.StoredType, e.TypesBetween, e.Rounded, e.Fault
	if e.Fault == nil || len(e.Tags) > 0 {
		stored.Bytes = record.Encode(&e)
	}
	return stored, e.Type, nil
}
