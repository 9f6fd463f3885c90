package typed

import (
	"encoding/json"
	"reflect"

	"github.com/firndb/firn"
	"github.com/firndb/firn/client/internal/jsonfield"
)

// Declaration ties a struct to one schema version of an event type.
type Declaration struct {
	name        string
	schema      uint32
	data        reflect.Type
	ignoreExtra bool
}

// Declare declares the struct T as the data of an event type in a schema version, counted from 1.
func Declare[T any](name string, schema uint32) Declaration {
	return Declaration{name: name, schema: schema, data: reflect.TypeFor[T]()}
}

// IgnoreExtra returns a declaration that skips the stored fields that its struct lacks.
func (d Declaration) IgnoreExtra() Declaration {
	d.ignoreExtra = true
	return d
}

// Set holds declarations. E is an interface that all their structs implement, or any.
// A Set is safe for concurrent use.
type Set[E any] struct {
	byName   map[string]map[uint32]Declaration
	byStruct map[reflect.Type]Declaration
}

// NewSet fails with ErrInvalid if a declaration is invalid, or repeats a struct or a version.
func NewSet[E any](declarations ...Declaration) (*Set[E], error) {
	s := &Set[E]{byName: map[string]map[uint32]Declaration{}, byStruct: map[reflect.Type]Declaration{}}
	for _, d := range declarations {
		if err := s.check(d); err != nil {
			return nil, err
		}
		if s.byName[d.name] == nil {
			s.byName[d.name] = map[uint32]Declaration{}
		}
		s.byName[d.name][d.schema], s.byStruct[d.data] = d, d
	}
	return s, nil
}

// MustSet is like [NewSet], but panics. It is for package variables.
func MustSet[E any](declarations ...Declaration) *Set[E] {
	s, err := NewSet[E](declarations...)
	if err != nil {
		panic(err)
	}
	return s
}

func (s *Set[E]) check(d Declaration) error {
	switch {
	case d.name == "":
		return firn.Errorf(firn.ErrInvalid, "%v has no event type; specify the name under which its events are stored", d.data)
	case d.schema == 0:
		return firn.Errorf(firn.ErrInvalid, "the schema version of %s is 0; versions count from 1", d.name)
	case d.data.Kind() != reflect.Struct:
		return firn.Errorf(firn.ErrInvalid, "the data of %s is %v; declare a struct", d.name, d.data)
	case !d.data.AssignableTo(reflect.TypeFor[E]()):
		return firn.Errorf(firn.ErrInvalid, "%v does not implement %v; add the methods, with a value receiver", d.data, reflect.TypeFor[E]())
	}
	if _, ok := s.byStruct[d.data]; ok {
		return firn.Errorf(firn.ErrInvalid, "%v is declared twice; give each type and version its own struct", d.data)
	}
	if other, ok := s.byName[d.name][d.schema]; ok {
		return firn.Errorf(firn.ErrInvalid, "%v and %v are both %s in version %d; give each its own version", other.data, d.data, d.name, d.schema)
	}
	return nil
}

// Draft returns an event with the type and the schema version of the struct.
func (s *Set[E]) Draft(data E) (firn.Draft, error) {
	d, ok := s.byStruct[reflect.TypeOf(data)]
	if !ok {
		return firn.Draft{}, firn.Errorf(firn.ErrInvalid, "%T is not declared; pass a declared struct, by value", data)
	}
	// Through a pointer, encoding/json also finds the marshalers that have a pointer receiver.
	pointer := reflect.New(d.data)
	pointer.Elem().Set(reflect.ValueOf(data))
	encoded, err := json.Marshal(pointer.Interface())
	if err != nil {
		return firn.Draft{}, firn.Errorf(firn.ErrInvalid, "%T cannot be stored as JSON: %v", data, err)
	}
	if field := jsonfield.Hidden(pointer); field != "" {
		return firn.Draft{}, firn.Errorf(firn.ErrInvalid, `the event's JSON would lack %s; export the field, or give it the tag json:"-"`, field)
	}
	if _, misfit := d.decode(encoded); misfit != nil {
		return firn.Draft{}, firn.Errorf(firn.ErrInvalid, "%T could not be read back: %v", data, misfit)
	}
	draft := firn.Draft{Type: d.name, Data: encoded}
	if d.schema > 1 { // version 1 goes without, so that it can repeat an untyped append
		draft.Schema = d.schema
	}
	return draft, nil
}

// Drafts calls [Set.Draft] for each struct. A decision can return its results.
func (s *Set[E]) Drafts(data ...E) ([]firn.Draft, error) {
	drafts := make([]firn.Draft, 0, len(data))
	for _, one := range data {
		draft, err := s.Draft(one)
		if err != nil {
			return nil, err
		}
		drafts = append(drafts, draft)
	}
	return drafts, nil
}
