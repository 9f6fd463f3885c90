package dryrun

import (
	"bytes"
	"context"
	"errors"
	"fmt"
	"maps"
	"slices"

	"github.com/firndb/firn"
	"github.com/firndb/firn/internal/jq"
	"github.com/firndb/firn/internal/namecheck"
	"github.com/firndb/firn/snapshot"
	"github.com/firndb/firn/upcaster"
)

// Event is an event as readers get it. If a step has failed, it has a Fault.
type Event struct {
	firn.Event
	Joined   *jq.Joined // nil: its upcasters have joined no amounts
	Reshaped bool       // it is erased, and upcasters have changed its data since
}

// shapes is a set of upcasters.
type shapes struct {
	upcasters []*upcaster.Definition
	registry  *upcaster.Registry
	tags      []upcaster.TagRule
}

func newShapes(upcasters []*upcaster.Definition) (_ *shapes, err error) {
	s := &shapes{upcasters: upcasters}
	for _, u := range upcasters {
		s.tags = append(s.tags, u.Tags...)
	}
	s.registry, err = upcaster.NewRegistry(upcasters...)
	return s, err
}

func (s *shapes) derivedTags(e *firn.Event) (tags []string) {
	for i := range s.tags {
		tags = s.tags[i].AppendTags(tags, e.Stream, upcaster.Shape{Type: e.Type, Schema: e.Schema, ContentType: e.ContentType, Data: e.Data})
	}
	return tags
}

// shown returns a stored event as readers get it.
func (s *shapes) shown(ctx context.Context, stored firn.Event) (Event, error) {
	e := Event{Event: stored}
	if derived := s.derivedTags(&stored); derived != nil {
		slices.Sort(derived)
		e.Tags = slices.Concat(e.Tags, slices.DeleteFunc(slices.Compact(derived), func(tag string) bool { return slices.Contains(e.Tags, tag) }))
	}
	joined := jq.NewJoined(e.Data)
	_, err := s.registry.Upcast(joined.In(ctx), &e.Event)
	e.Reshaped = e.Erased && !bytes.Equal(stored.Data, e.Data)
	if !joined.Empty() {
		e.Joined = joined
	}
	if failure, ok := errors.AsType[*upcaster.Error](err); ok {
		e.Fault, err = failure.Err(), nil
	}
	return e, err
}

// readUpcasters leaves out those that cannot be read: their events fail anyway.
func (o *Options) readUpcasters() (all []*upcaster.Definition, _ error) {
	defined, err := o.definitions(firn.UpcasterDefinition)
	for _, d := range defined {
		if u, err := upcaster.ParseStored(&d); err == nil {
			all = append(all, u)
		}
	}
	return all, err
}

// readers are the definitions that depend on the shape of events.
type readers struct {
	schemas   []Schema
	folds     map[string]*snapshot.Declared
	followers []*Follower // the folds, then the views
	notes     []string    // about those that cannot be read, and are left out
}

func (o *Options) readReaders(classes ...firn.DefinitionClass) (*readers, error) {
	r := &readers{folds: map[string]*snapshot.Declared{}}
	for _, class := range classes {
		defined, err := o.definitions(class)
		if err != nil {
			return nil, err
		}
		for i := range defined {
			if err := r.add(&defined[i], o.ParseView); err != nil {
				r.notes = append(r.notes, fmt.Sprintf("the %s %s cannot be read, and was not checked: %v", class, defined[i].Name, err))
			}
		}
	}
	for i := range r.schemas {
		r.schemas[i].others = r.schemas
	}
	return r, nil
}

// readerClasses has the folds before the views that may name them.
var readerClasses = []firn.DefinitionClass{firn.SchemaDefinition, firn.FoldDefinition, firn.ViewDefinition}

func (r *readers) add(d *firn.Definition, parseView ViewParser) error {
	switch d.Class {
	case firn.SchemaDefinition:
		s, err := parseSchema(d)
		if err == nil {
			r.schemas = append(r.schemas, s)
		}
		return err
	case firn.FoldDefinition:
		fold, err := snapshot.ParseStored(d)
		if err == nil {
			r.folds[d.Name], r.followers = fold, append(r.followers, foldFollower(fold))
		}
		return err
	}
	view, err := parseView(d, r.folds)
	if err == nil {
		r.followers = append(r.followers, view)
	}
	return err
}

// declaredWith returns what they say of types, together with some upcasters.
func (r *readers) declaredWith(registry *upcaster.Registry) namecheck.Declared {
	d := namecheck.Declared{Upcasters: registry, Schemas: namecheck.NewSchemas(registry)}
	for _, name := range slices.Sorted(maps.Keys(r.folds)) {
		d.Folds = append(d.Folds, r.folds[name])
	}
	for _, s := range r.schemas {
		d.Schemas.Add(s.Category, s.Type, s.Version, s.text)
	}
	return d
}

func (s side) declared() namecheck.Declared { return s.declaredWith(s.registry) }

// follower returns the one that has the class and name of another, or nil.
func (r *readers) follower(like *Follower) *Follower {
	if i := slices.IndexFunc(r.followers, func(f *Follower) bool { return f.Class == like.Class && f.Name == like.Name }); i >= 0 {
		return r.followers[i]
	}
	return nil
}
