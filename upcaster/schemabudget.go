package upcaster

import (
	"fmt"
	"reflect"

	"github.com/santhosh-tekuri/jsonschema/v6"
)

// budgeted is a compiled schema that stops when a validation costs too much. A
// schema may visit the same value any number of times ({"anyOf": [S, S]} within
// S doubles the visits at every level), and the library cannot be interrupted.
// But it checks the format of a value before it continues with subschemas. So
// each subschema gets a format that counts the visit, and then does what its
// own format does.
type budgeted struct {
	schema *jsonschema.Schema
	visits int // remaining visits; each may leave a fault, which takes memory
	work   int // remaining work: the comparisons of all visits
}

// Limits of one validation.
const (
	schemaVisitsBase = 20_000
	schemaVisitsEach = 8 // more for each value in the data
	schemaWorkMax    = 4_000_000
)

// exhausted is the panic that ends a validation that costs too much.
type exhausted struct{}

func newBudgeted(s *jsonschema.Schema) *budgeted {
	b := &budgeted{schema: s}
	b.count(reflect.ValueOf(s), map[uintptr]bool{})
	return b
}

func (b *budgeted) validate(v any, values int) (err error) {
	b.visits, b.work = schemaVisitsBase+schemaVisitsEach*values, schemaWorkMax
	defer func() {
		switch r := recover(); r.(type) {
		case nil:
		case exhausted:
			err = fmt.Errorf("the schema needs too many steps to validate %d values; check it for multiple recursive references", values)
		default:
			err = fmt.Errorf("the schema validator failed: %v", r)
		}
	}()
	return b.schema.Validate(v)
}

// count adds a counting format to every schema that can be reached from v.
func (b *budgeted) count(v reflect.Value, seen map[uintptr]bool) {
	switch v.Kind() {
	case reflect.Pointer:
		if v.IsNil() {
			return
		}
		s, isSchema := v.Interface().(*jsonschema.Schema)
		if !isSchema || seen[v.Pointer()] {
			return
		}
		seen[v.Pointer()] = true
		if s.Bool == nil {
			b.charge(s)
		}
		for i := range v.Elem().NumField() {
			if v.Elem().Type().Field(i).IsExported() {
				b.count(v.Elem().Field(i), seen)
			}
		}
	case reflect.Interface:
		b.count(v.Elem(), seen)
	case reflect.Slice:
		for i := range v.Len() {
			b.count(v.Index(i), seen)
		}
	case reflect.Map:
		for it := v.MapRange(); it.Next(); {
			b.count(it.Value(), seen)
		}
	}
}

// charge makes a schema count its visits and their work. The work is the number
// of things that it lists, and for an object or an array each part, as often as
// it is compared with a pattern.
func (b *budgeted) charge(s *jsonschema.Schema) {
	listed := 1 + len(s.AllOf) + len(s.AnyOf) + len(s.OneOf) + len(s.Required) + len(s.Properties) +
		len(s.PrefixItems) + len(s.Dependencies) + len(s.DependentRequired) + len(s.DependentSchemas)
	if s.Enum != nil {
		listed += len(s.Enum.Values)
	}
	each := 1 + len(s.PatternProperties)
	named := &jsonschema.Format{}
	if s.Format != nil {
		*named = *s.Format
	}
	check := named.Validate
	named.Validate = func(v any) error {
		parts := 0
		switch v := v.(type) {
		case map[string]any:
			parts = len(v)
		case []any:
			parts = len(v)
		case string:
			parts = len(v) / 64
		}
		b.visits--
		b.work -= listed + parts*each
		if b.visits < 0 || b.work < 0 {
			panic(exhausted{})
		}
		if check == nil {
			return nil
		}
		return check(v)
	}
	s.Format = named
}
