package schematype

import (
	"bytes"
	"cmp"
	"encoding/json"
	"maps"
	"math/big"
	"net/url"
	"path"
	"regexp"
	"slices"
	"strconv"
	"strings"

	"github.com/santhosh-tekuri/jsonschema/v6"

	"github.com/firndb/firn/internal/encoding/rawjson"
	"github.com/firndb/firn/upcaster"
)

// Parse returns the type of a JSON Schema. It loads nothing. The type is Unknown if it takes too many
// steps. For a schema from a user, call upcaster.NewSchema first, which has better messages.
func Parse(text []byte) (*Type, error) {
	const name = "firn:schema"
	if err := upcaster.CheckSchemaCost(text); err != nil {
		return nil, err
	}
	document, err := jsonschema.UnmarshalJSON(bytes.NewReader(text))
	if err != nil {
		return nil, err
	}
	c := jsonschema.NewCompiler()
	c.DefaultDraft(jsonschema.Draft2020)
	c.UseLoader(jsonschema.SchemeURLLoader{})
	c.UseRegexpEngine(func(string) (jsonschema.Regexp, error) { return new(regexp.Regexp), nil }) // no pattern is run
	if err := c.AddResource(name, document); err != nil {
		return nil, err
	}
	schema, err := c.Compile(name)
	if err != nil {
		return nil, err
	}
	root, err := rawjson.Parse(text, len(text))
	if err != nil {
		return nil, err
	}
	r := &reducer{order: map[string]int{}, formats: map[string]string{}, targets: map[*jsonschema.Schema]*Type{schema: Of(Unknown)}, stepsLeft: stepsMax}
	r.index(&root, "")
	return r.result(r.reduce(schema)), nil
}

// reducer makes the types of one schema.
type reducer struct {
	// What the library does not keep, by JSON Pointer: the order of the text, and formats that it does not check.
	order   map[string]int
	formats map[string]string

	targets   map[*jsonschema.Schema]*Type // of references; Unknown while one is being reduced
	stepsLeft int
}

func (r *reducer) index(v *rawjson.Value, pointer string) {
	r.order[pointer] = len(r.order)
	switch v.Kind() {
	case rawjson.Array:
		for i := range v.Len() {
			if item := v.Item(i); item.Kind() == rawjson.Object || item.Kind() == rawjson.Array {
				r.index(item, pointer+"/"+strconv.Itoa(i))
			}
		}
	case rawjson.Object:
		for name, field := range v.Members() {
			if name.String() == "format" && field.Kind() == rawjson.String {
				r.formats[pointer] = field.Text()
			}
			r.index(field, pointer+"/"+rawjson.EscapeToken(name.String()))
		}
	default:
	}
}

func pointerOf(s *jsonschema.Schema) string {
	_, fragment, _ := strings.Cut(s.Location, "#")
	pointer, _ := url.PathUnescape(fragment) // the library has escaped it
	return pointer
}

func (r *reducer) reduce(s *jsonschema.Schema) *Type {
	switch {
	case s == nil || !r.spend(1):
		return Of(Unknown)
	case s.Bool != nil && *s.Bool:
		return Of(Unknown)
	case s.Bool != nil:
		return Of(Never)
	}
	t := r.own(s)
	if s.Ref != nil {
		t = r.intersect(t, r.target(s.Ref))
	}
	for _, part := range s.AllOf {
		t = r.intersect(t, r.reduce(part))
	}
	for _, choices := range [][]*jsonschema.Schema{s.AnyOf, s.OneOf} {
		if len(choices) > 0 {
			t = r.intersect(t, r.union(r.reduceAll(choices)...))
		}
	}
	if s.UnevaluatedProperties != nil && s.UnevaluatedProperties.Bool != nil && !*s.UnevaluatedProperties.Bool {
		t = r.closed(t, s)
	}
	return t
}

func (r *reducer) reduceAll(schemas []*jsonschema.Schema) (types []*Type) {
	for _, s := range schemas {
		types = append(types, r.reduce(s))
	}
	return types
}

// closed applies unevaluatedProperties: false, where it is certain which fields are evaluated.
func (r *reducer) closed(t *Type, s *jsonschema.Schema) *Type {
	if t.Kind != Object || t.Others.Kind != Unknown || r.mayEvaluateOthers(s, map[*jsonschema.Schema]bool{}) {
		return t
	}
	return &Type{Kind: Object, Description: t.Description, Fields: t.Fields, Others: Of(Never)}
}

func (r *reducer) mayEvaluateOthers(s *jsonschema.Schema, seen map[*jsonschema.Schema]bool) bool {
	if s == nil || seen[s] {
		return false
	}
	isPart := len(seen) > 0
	seen[s] = true
	hasConditions := s.If != nil || len(s.AnyOf)+len(s.OneOf)+len(s.DependentSchemas)+len(s.Dependencies) > 0
	allowsOthers := s.AdditionalProperties != nil || len(s.PatternProperties) > 0 || isPart && s.UnevaluatedProperties != nil
	return hasConditions || !r.spend(1+len(s.AllOf)) || allowsOthers ||
		slices.ContainsFunc(append(slices.Clip(s.AllOf), s.Ref), func(part *jsonschema.Schema) bool { return r.mayEvaluateOthers(part, seen) })
}

func (r *reducer) target(s *jsonschema.Schema) *Type {
	if r.targets[s] == nil {
		r.targets[s] = Of(Unknown)
		named := *r.reduce(s)
		named.Name = cmp.Or(named.Name, path.Base(pointerOf(s)))
		r.targets[s] = &named
	}
	return r.targets[s]
}

var kinds = map[string]Kind{"null": Null, "boolean": Boolean, "integer": Integer, "number": Number, "string": String, "array": Array, "object": Object}

// own returns what a schema says without its references and combinations.
func (r *reducer) own(s *jsonschema.Schema) *Type {
	var names []string
	switch {
	case s.Types != nil:
		names = s.Types.ToStrings()
	case len(s.Properties) > 0:
		names = []string{"object"}
	}
	var options []*Type
	for _, name := range names {
		options = append(options, r.ofKind(s, kinds[name]))
	}
	t := Of(Unknown)
	if options != nil {
		t = r.union(options...)
	}
	if s.Const != nil {
		t = r.intersect(t, ofValue(*s.Const))
	}
	if s.Enum != nil && r.spend(len(s.Enum.Values)) {
		values := make([]*Type, len(s.Enum.Values))
		for i, value := range s.Enum.Values {
			values[i] = ofValue(value)
		}
		t = r.intersect(t, r.union(values...))
	}
	return t
}

func ofValue(value any) *Type {
	switch value := value.(type) {
	case nil:
		return Of(Null)
	case bool:
		return Of(Boolean)
	case string:
		return &Type{Kind: String, Values: []string{value}}
	case json.Number:
		if n, ok := new(big.Rat).SetString(value.String()); ok && n.IsInt() {
			return Of(Integer)
		}
		return Of(Number)
	}
	return Of(Unknown)
}

func (r *reducer) ofKind(s *jsonschema.Schema, kind Kind) *Type {
	t := Of(kind)
	t.Description, t.Format = s.Description, r.formats[pointerOf(s)]
	switch items, isOneSchema := s.Items.(*jsonschema.Schema); {
	case kind == Object:
		t.Fields, t.Others = r.fields(s), r.others(s)
	case kind == Array && isOneSchema:
		t.Items = r.reduce(items)
	case kind == Array && s.PrefixItems == nil:
		t.Items = r.reduce(s.Items2020)
	}
	return t
}

func (r *reducer) inOrder(a, b *jsonschema.Schema) int {
	return r.order[pointerOf(a)] - r.order[pointerOf(b)]
}

func (r *reducer) others(s *jsonschema.Schema) *Type {
	others := Of(Unknown)
	switch additional := s.AdditionalProperties.(type) {
	case *jsonschema.Schema:
		others = r.reduce(additional)
	case bool:
		if !additional {
			others = Of(Never)
		}
	}
	return r.union(append(r.reduceAll(slices.SortedFunc(maps.Values(s.PatternProperties), r.inOrder)), others)...)
}

func (r *reducer) fields(s *jsonschema.Schema) (all []Field) {
	if !r.spendOn(s.Required...) {
		return nil
	}
	required, added := setOf(s.Required), map[string]bool{}
	for _, name := range r.propertiesOf(s) {
		property := s.Properties[name]
		if t := r.reduce(property); t.Kind != Never {
			all = append(all, Field{Name: name, Description: property.Description, Type: t, Required: required[name]})
		}
	}
	// A schema also names a field by requiring it, or under a condition.
	named := slices.Concat(s.Required, r.propertiesOf(s.If), r.propertiesOf(s.Then), r.propertiesOf(s.Else))
	for _, name := range named {
		if s.Properties[name] == nil && s.AdditionalProperties != false && !added[name] {
			added[name] = true
			all = append(all, Field{Name: name, Type: Of(Unknown), Required: required[name]})
		}
	}
	return all
}

func (r *reducer) propertiesOf(s *jsonschema.Schema) []string {
	if s == nil || !r.spend(len(s.Properties)) {
		return nil
	}
	return slices.SortedFunc(maps.Keys(s.Properties), func(a, b string) int {
		return cmp.Or(r.inOrder(s.Properties[a], s.Properties[b]), strings.Compare(a, b))
	})
}
