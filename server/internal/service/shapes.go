package service

import (
	"cmp"
	"context"
	"encoding/hex"
	"errors"
	"fmt"
	"slices"
	"sync"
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

// shapes has the upcasters and folds in force in usable form. It does not change; when a definition
// changes, a new one is made.
type shapes struct {
	at          firn.Position // of the latest change of a definition
	model       *model
	upcasters   *upcaster.Registry
	tags        *engine.TagRules
	any         bool // there are upcasters
	folds       map[string]*snapshot.Declared
	byCategory  map[string][]*snapshot.Declared         // the folds, sorted by name
	versions    map[*snapshot.Declared]firn.FoldVersion // of folds, without upcasters
	unread      []*unread                               // upcasters that cannot be read
	unmade      []*unread                               // folds that cannot be read
	protections engine.Protections

	foldMarks map[*snapshot.Declared]command.SnapshotMarks // of all folds; see marksOf

	// Set only by [model.only].
	uniqueBuild unique.BuildID    // zero: the fold has no unique values
	stateRules  constraints.Rules // 0: the fold or its upcasters cannot be read
}

// shapeCache keeps the latest definitions in usable form.
type shapeCache struct {
	schemas schemaCache
	fields  fieldCache
	latest  atomic.Pointer[shapes]

	updating sync.Mutex
	current  atomic.Pointer[model]
	checked  atomic.Pointer[model] // of the last change that was checked here, which has compiled its definitions
}

// of returns the shapes for the engine's definitions.
func (c *shapeCache) of(e *engine.Engine) *shapes {
	for {
		held := c.latest.Load()
		_, at := e.Definitions(command.ClassFold)
		if held != nil && held.at == at {
			return held
		}
		made := *c.model(e).all()
		made.at = at
		if _, latest := e.Definitions(command.ClassFold); latest == at && c.latest.CompareAndSwap(held, &made) {
			return &made
		}
	}
}

// model returns the model of the engine's definitions. It compiles none of them.
func (c *shapeCache) model(e *engine.Engine) *model {
	_, statesAt := e.Protections()
	if held := c.current.Load(); held != nil && held.statesAt == statesAt {
		return held
	}
	c.updating.Lock()
	defer c.updating.Unlock()
	for {
		held := c.current.Load()
		protections, statesAt := e.Protections()
		if held != nil && held.statesAt == statesAt {
			return held
		}
		upcasters, _ := e.Definitions(command.ClassUpcaster)
		folds, _ := e.Definitions(command.ClassFold)
		made := cmp.Or(c.checked.Swap(nil), held, new(model)).next(upcasters, folds)
		made.tags, made.protections, made.statesAt = e.TagRules(), protections, statesAt
		if _, latest := e.Protections(); latest == statesAt { // a new fold must not meet an old upcaster
			c.current.Store(made)
			return made
		}
	}
}

// ownVersion is [snapshot.Declared.Version] without upcasters, which is too slow for each load.
func (sh *shapes) ownVersion(f *snapshot.Declared) firn.FoldVersion {
	if version, known := sh.versions[f]; known {
		return version
	}
	return f.Version(nil)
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

// wants reports whether a query selects an event after upcasting. An event with a Fault is never
// dropped, because its type is unknown; see [shapes.renamed]. The engine has applied q.Match already.
func wants(q *firn.Query, e *firn.Event) bool {
	return e.Fault != nil || (&firn.Query{Types: q.Types, TypePrefixes: q.TypePrefixes}).WantsEvent(e)
}

// wantsStored is like wants, for a record whose type is typ today.
func wantsStored(q *firn.Query, typ string, stored *record.Stored) bool {
	return wants(q, cmp.Or(stored.Renamed, &firn.Event{Type: typ, StoredType: stored.StoredType, TypesBetween: stored.TypesBetween}))
}

// renamed returns what filters see of an event that could not be upcast, and nil for others. The
// result has the names that the event would get, and no Fault, unless an upcaster cannot be read.
func (sh *shapes) renamed(e *firn.Event) *firn.Event {
	if e.Fault == nil {
		return nil
	}
	renamed := *e
	if touching(sh.unread, firn.Category(e.Stream)) == nil {
		sh.upcasters.Rename(&renamed)
		renamed.Fault = nil
	}
	return &renamed
}

// maySelect reports whether upcasting may give an event of a stream and a stored type a type that q selects.
func (sh *shapes) maySelect(q *firn.Query, stream, typ string) bool {
	category := firn.Category(stream)
	return q.WantsType(typ) || touching(sh.unread, category) != nil ||
		slices.Contains(sh.upcasters.For(category).StoredTypes(q.Types, q.TypePrefixes), typ)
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
	stored.StoredType, stored.TypesBetween, stored.LostDigits, stored.Fault = e.StoredType, e.TypesBetween, e.LostDigits, e.Fault
	if e.Fault == nil || len(e.Tags) > 0 {
		stored.Bytes = record.Encode(&e)
	}
	stored.Renamed = p.sh.renamed(&e)
	return stored, e.Type, nil
}
