package schematype

import (
	"bytes"
	"cmp"
	"encoding/json"
	"maps"
	"math/big"
	"net/url"
	"path"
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
	c.UseRegexpEngine(func(text string) (jsonschema.Regexp, error) { return newPattern(text), nil })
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
	r := &reducer{order: map[string]int{}, formats: map[string]string{}, targets: map[*jsonschema.Schema]*Type{schema: mentioning(anyField)}, stepsLeft: stepsMax}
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
	hasAnyOf  bool // so far; a value may then have the fields of several options of a union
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
	r.hasAnyOf = r.hasAnyOf || len(s.AnyOf) > 1
	for _, choices := range [][]*jsonschema.Schema{s.AnyOf, s.OneOf} {
		if len(choices) > 0 {
			t = r.intersect(t, r.union(r.reduceAll(choices)...))
		}
	}
	t = r.mention(t, r.conditions(s)...)
	if rest := r.reduce(s.UnevaluatedProperties); rest.Kind == Never {
		t = r.closed(t)
	} else if s.UnevaluatedProperties != nil {
		t = r.mention(t, &Type{Kind: Object, Others: rest, HasOthers: true})
	}
	return t
}

func (r *reducer) reduceAll(schemas []*jsonschema.Schema) (types []*Type) {
	for _, s := range schemas {
		types = append(types, r.reduce(s))
	}
	return types
}

func (r *reducer) target(s *jsonschema.Schema) *Type {
	if r.targets[s] == nil {
		r.targets[s] = mentioning(anyField)
		named := *r.reduce(s)
		named.Name = cmp.Or(named.Name, path.Base(pointerOf(s)))
		r.targets[s] = &named
	}
	return r.targets[s]
}

var kinds = map[string]Kind{"null": Null, "boolean": Boolean, "integer": Integer, "number": Number, "string": String, "array": Array, "object": Object}

// own returns what a schema says without its references and combinations.
func (r *reducer) own(s *jsonschema.Schema) *Type {
	var t *Type
	switch {
	case s.Types != nil:
		var options []*Type
		for _, name := range s.Types.ToStrings() {
			options = append(options, r.ofKind(s, kinds[name]))
		}
		t = r.union(options...)
	case len(s.Properties) > 0:
		t = r.ofKind(s, Object)
		t.IsTypeless = true
	default:
		t = &Type{Bounds: boundsOf(s)}
		if object := r.ofKind(s, Object); object.Fields != nil || object.HasOthers {
			t.mentions = append(t.mentions, object)
		}
		if array := r.ofKind(s, Array); !array.Items.saysNothing() {
			t.mentions = append(t.mentions, array)
		}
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
	return mentioning(anyField)
}

func (r *reducer) ofKind(s *jsonschema.Schema, kind Kind) *Type {
	t := Of(kind)
	t.Description, t.Format, t.Bounds = s.Description, r.formats[pointerOf(s)], boundsOf(s)
	switch kind {
	case Object:
		allowsOthers := s.AdditionalProperties != nil && s.AdditionalProperties != false
		t.HasOthers = allowsOthers || len(s.PatternProperties) > 0 || s.PropertyNames != nil || s.MinProperties != nil
		t.Fields, t.Others = r.fields(s)
	case Array:
		t.Items = r.mention(r.items(s), r.reduce(s.Contains), r.reduce(s.UnevaluatedItems))
	default:
	}
	return t
}

// items returns Unknown for a tuple.
func (r *reducer) items(s *jsonschema.Schema) *Type {
	switch items := s.Items.(type) {
	case *jsonschema.Schema:
		return r.reduce(items)
	case []*jsonschema.Schema:
		rest, _ := s.AdditionalItems.(*jsonschema.Schema)
		return mentioning(append(r.reduceAll(items), r.reduce(rest))...)
	}
	if s.PrefixItems != nil {
		return mentioning(append(r.reduceAll(s.PrefixItems), r.reduce(s.Items2020))...)
	}
	return r.reduce(s.Items2020)
}

func (r *reducer) inOrder(a, b *jsonschema.Schema) int {
	return r.order[pointerOf(a)] - r.order[pointerOf(b)]
}

// fields also returns the type of all other fields.
func (r *reducer) fields(s *jsonschema.Schema) (all []Field, others *Type) {
	additional, _ := s.AdditionalProperties.(*jsonschema.Schema)
	if others = r.reduce(additional); s.AdditionalProperties == false {
		others = Of(Never)
	}
	patterns := slices.SortedFunc(maps.Keys(s.PatternProperties), func(a, b jsonschema.Regexp) int {
		return r.inOrder(s.PatternProperties[a], s.PatternProperties[b])
	})
	var patternTypes []*Type
	for _, pattern := range patterns {
		patternTypes = append(patternTypes, r.reduce(s.PatternProperties[pattern]))
	}
	if patterns != nil {
		others = r.union(append(slices.Clip(patternTypes), others)...)
	}
	if !r.spendOn(s.Required...) {
		return nil, others
	}
	required := setOf(s.Required)
	for _, name := range r.propertiesOf(s) {
		t := r.reduce(s.Properties[name])
		for i, pattern := range patterns {
			if r.spend(1+len(name)*len(pattern.String())/64) && pattern.MatchString(name) {
				t = r.intersect(t, patternTypes[i])
			}
		}
		if t.Kind != Never {
			all = append(all, Field{Name: name, Description: s.Properties[name].Description, Type: t, Required: required[name]})
		}
	}
	for _, name := range s.Required {
		if s.Properties[name] == nil && others.Kind != Never {
			all = append(all, Field{Name: name, Type: others, Required: true, IsMentioned: true})
		}
	}
	return all, others
}

func (r *reducer) propertiesOf(s *jsonschema.Schema) []string {
	if !r.spend(len(s.Properties)) {
		return nil
	}
	return slices.SortedFunc(maps.Keys(s.Properties), func(a, b string) int {
		return cmp.Or(r.inOrder(s.Properties[a], s.Properties[b]), strings.Compare(a, b))
	})
}
