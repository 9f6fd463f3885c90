package typed

import (
	"bytes"
	"encoding/json"
	"errors"
	"fmt"
	"maps"
	"reflect"
	"slices"

	"github.com/firndb/firn"
)

// ErrUndeclaredType is the cause of a [DecodeError] for a type of which no version is declared.
// A reader that wants only some types can skip such events.
var ErrUndeclaredType = errors.New("its type is not declared; declare it, or select other types")

// DecodeError says that a stored event does not fit the declarations. It matches ErrProgram.
type DecodeError struct {
	Stream   string
	Revision firn.Revision
	Type     string
	Schema   uint32 // 1 if the event has none
	Err      error
}

func (e *DecodeError) Error() string {
	return fmt.Sprintf("the event %s at revision %d of %q: %v", e.Type, e.Revision, e.Stream, e.Err)
}

func (e *DecodeError) Unwrap() []error { return []error{e.Err, firn.ErrProgram} }

// Decode returns the event's data as the struct of its type and schema version. The error is the
// event's Fault if it could not be upcast, and otherwise a [*DecodeError].
func (s *Set[E]) Decode(e firn.Event) (E, error) {
	var data E
	if e.Fault != nil {
		return data, e.Fault
	}
	schema := max(e.Schema, 1)
	failed := func(cause error) error {
		return &DecodeError{Stream: e.Stream, Revision: e.Revision, Type: e.Type, Schema: schema, Err: cause}
	}
	d, err := s.find(e.Type, schema)
	if err != nil {
		return data, failed(err)
	}
	value, err := d.decode(e.Data)
	if err != nil {
		if e.Erased {
			err = fmt.Errorf("it is erased, and %w", err)
		}
		return data, failed(err)
	}
	reflect.ValueOf(&data).Elem().Set(value)
	return data, nil
}

func (s *Set[E]) find(name string, schema uint32) (Declaration, error) {
	versions := s.byName[name]
	if d, ok := versions[schema]; ok {
		return d, nil
	}
	if versions == nil {
		return Declaration{}, ErrUndeclaredType
	}
	declared := slices.Sorted(maps.Keys(versions))
	advice := "declare a struct for it too, and deploy that before an upcaster or a writer produces it"
	if schema < slices.Max(declared) {
		advice = "add an upcaster, or declare a struct for it too"
	}
	return Declaration{}, fmt.Errorf("it has schema version %d, but the declared versions are %v; %s", schema, declared, advice)
}

func (d Declaration) decode(data []byte) (reflect.Value, error) {
	// Clients store an event without data as no bytes, as null or as {}.
	if data = bytes.TrimSpace(data); len(data) == 0 || string(data) == "null" {
		data = []byte("{}")
	}
	if !json.Valid(data) {
		return reflect.Value{}, errors.New("its data is not JSON; use Event.Data as it is")
	}
	pointer, decoder := reflect.New(d.data), newDecoder(data)
	if !d.ignoreExtra {
		decoder.DisallowUnknownFields()
	}
	if err := decoder.Decode(pointer.Interface()); err != nil {
		advice := "correct the data or the struct"
		// The error for an unknown field has no type of its own.
		if newDecoder(data).Decode(reflect.New(d.data).Interface()) == nil {
			advice = "add the field, or declare the struct with IgnoreExtra"
		}
		return reflect.Value{}, fmt.Errorf("its data does not fit %v: %w; %s", d.data, err, advice)
	}
	if err := checkComplete(data, pointer.Interface()); err != nil {
		return reflect.Value{}, fmt.Errorf("its data does not fit %v: %w", d.data, err)
	}
	return pointer.Elem(), nil
}

// newDecoder returns a decoder that keeps all digits of a number in an interface.
func newDecoder(data []byte) *json.Decoder {
	decoder := json.NewDecoder(bytes.NewReader(data))
	decoder.UseNumber()
	return decoder
}
