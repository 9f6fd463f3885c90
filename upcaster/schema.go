package upcaster

import (
	"bytes"
	"encoding/json"
	"errors"
	"fmt"
	"regexp"
	"regexp/syntax"
	"slices"
	"strconv"
	"strings"
	"sync"
	"unicode"

	"github.com/santhosh-tekuri/jsonschema/v6"
	"golang.org/x/text/language"
	"golang.org/x/text/message"

	"github.com/firndb/firn"
	"github.com/firndb/firn/internal/connect/cloudevents"
	"github.com/firndb/firn/internal/encoding/rawjson"
)

// Limits of a JSON Schema and of the data that it validates.
const (
	SchemaBytesMax       = 256 << 10
	SchemaValuesMax      = 50_000  // values in one event's data
	schemaPatternBytes   = 1_000   // length of one regular expression
	schemaPatternSizeMax = 100_000 // instructions of all regular expressions together
	schemaFaultsMax      = 5       // faults in one error message
)

// Schema is a JSON Schema for the data of one type and version. It is safe for
// concurrent use.
type Schema struct {
	text []byte

	mu   sync.Mutex
	idle []*budgeted // each can be used by one goroutine at a time; not a sync.Pool, which garbage collection empties
}

// idleCopiesMax limits the memory of a schema.
const idleCopiesMax = 8

// NewSchema compiles a JSON Schema. Without $schema it is one of draft 2020-12.
// Formats are checked. Nothing is loaded, so references must lead into the
// schema itself. The error is an ErrInvalid or ErrTooLarge.
func NewSchema(text []byte) (*Schema, error) {
	if len(text) > SchemaBytesMax {
		return nil, firn.Errorf(firn.ErrTooLarge, "the schema is %d bytes; the limit is %d", len(text), SchemaBytesMax)
	}
	s := &Schema{text: slices.Clone(text)}
	compiled, err := s.compile()
	if err != nil {
		return nil, firn.Errorf(firn.ErrInvalid, "the schema: %s", describe(err))
	}
	s.putCopy(compiled)
	return s, nil
}

// Validate checks an event's data against the schema. The error is an
// ErrInvalid with the first faults, their paths and reasons.
// The schema true accepts all data, also none, so that it can declare any type.
func (s *Schema) Validate(contentType string, data []byte) (err error) {
	if s.is("true") {
		return nil
	}
	if !cloudevents.IsJSON(contentType) {
		return firn.Errorf(firn.ErrInvalid, "the data is %s, but the schema of its type and version requires JSON", clip(contentType))
	}
	v, values, err := decodeForSchema(data, dataBytesMax)
	if err != nil {
		return firn.Errorf(firn.ErrInvalid, "the data: %v", err)
	}
	b := s.takeCopy()
	if b == nil {
		if b, err = s.compile(); err != nil {
			return firn.Errorf(firn.ErrInternal, "the schema could not be recompiled: %v", err)
		}
	}
	defer s.putCopy(b)
	if err := b.validate(v, values); err != nil {
		return firn.Errorf(firn.ErrInvalid, "the data does not match the schema of its type and version: %s", describe(err))
	}
	return nil
}

// takeCopy returns nil if all copies are in use. Nobody waits for one, because a validation may be slow.
func (s *Schema) takeCopy() (b *budgeted) {
	s.mu.Lock()
	defer s.mu.Unlock()
	if last := len(s.idle) - 1; last >= 0 {
		b, s.idle = s.idle[last], s.idle[:last]
	}
	return b
}

func (s *Schema) putCopy(b *budgeted) {
	s.mu.Lock()
	defer s.mu.Unlock()
	if len(s.idle) < idleCopiesMax {
		s.idle = append(s.idle, b)
	}
}

func (s *Schema) is(boolean string) bool { return string(bytes.TrimSpace(s.text)) == boolean }

func (s *Schema) compile() (*budgeted, error) {
	doc, _, err := decodeForSchema(s.text, SchemaBytesMax)
	if err != nil {
		return nil, err
	}
	if err := checkSchema(doc); err != nil {
		return nil, err
	}
	c := jsonschema.NewCompiler()
	c.DefaultDraft(jsonschema.Draft2020)
	c.UseLoader(noLoader{})
	patterns := patternCompiler{}
	c.UseRegexpEngine(patterns.compile)
	c.AssertFormat()
	c.RegisterFormat(&jsonschema.Format{Name: "uri-template", Validate: checkURITemplate})
	if err := c.AddResource(schemaURL, doc); err != nil {
		return nil, err
	}
	compiled, err := c.Compile(schemaURL)
	if err != nil {
		return nil, err
	}
	return newBudgeted(compiled), nil
}

const schemaURL = "firn:schema"

var pairedBraces = regexp.MustCompile(`^[^{}]*(\{[^{}]*\}[^{}]*)*$`)

// checkURITemplate replaces the library's check, which refuses a valid template such as /events{/id}.
func checkURITemplate(v any) error {
	if text, isText := v.(string); isText && !pairedBraces.MatchString(text) {
		return errors.New("its braces are not in pairs")
	}
	return nil
}

// checkSchema refuses keywords whose target depends on how the schema was
// reached: their cost cannot be limited by counting visits.
func checkSchema(doc any) error {
	switch v := doc.(type) {
	case map[string]any:
		for name, inner := range v {
			if name == "$dynamicRef" || name == "$recursiveRef" {
				if _, ok := inner.(string); ok {
					return fmt.Errorf("%s is not supported; use $ref", name)
				}
			}
			if err := checkSchema(inner); err != nil {
				return err
			}
		}
	case []any:
		for _, inner := range v {
			if err := checkSchema(inner); err != nil {
				return err
			}
		}
	}
	return nil
}

type noLoader struct{}

func (noLoader) Load(url string) (any, error) {
	return nil, errors.New("external references are not supported, because a node reads no files; save the schema as a local file, and use firn apply or firn schema create")
}

var errPatternsTooLarge = errors.New("the regular expressions of the schema are too large together")

// patternCompiler compiles the regular expressions of one schema.
type patternCompiler struct{ size int }

func (p *patternCompiler) compile(pattern string) (jsonschema.Regexp, error) {
	if len(pattern) > schemaPatternBytes {
		return nil, fmt.Errorf("the regular expression is %d bytes; the limit is %d", len(pattern), schemaPatternBytes)
	}
	if p.size > schemaPatternSizeMax { // the library continues after an error
		return nil, errPatternsTooLarge
	}
	parsed, err := syntax.Parse(pattern, syntax.Perl)
	if err != nil {
		return nil, err
	}
	program, err := syntax.Compile(parsed.Simplify())
	if err != nil {
		return nil, err
	}
	if p.size += len(program.Inst); p.size > schemaPatternSizeMax {
		return nil, errPatternsTooLarge
	}
	return regexp.Compile(pattern)
}

// decodeForSchema decodes JSON as the library needs it. Numbers keep their
// text. It refuses numbers that the library would expand to very many digits.
func decodeForSchema(text []byte, bytesMax int) (v any, values int, err error) {
	doc, err := rawjson.Parse(text, bytesMax)
	if err != nil {
		return nil, 0, err
	}
	left := SchemaValuesMax
	v, err = decode(&doc, &left)
	return v, SchemaValuesMax - left, err
}

func decode(v *rawjson.Value, left *int) (any, error) {
	if *left--; *left < 0 {
		return nil, fmt.Errorf("it has more than %d values, which is the limit for schema validation", SchemaValuesMax)
	}
	switch v.Kind() {
	case rawjson.Bool:
		return v.Bytes()[0] == 't', nil
	case rawjson.String:
		return v.Text(), nil
	case rawjson.Number:
		if _, err := decimalOf(string(v.Bytes())); err != nil {
			return nil, fmt.Errorf("the number %s: %w", shown(v), errDigits)
		}
		return json.Number(v.Bytes()), nil
	case rawjson.Array:
		array := make([]any, v.Len())
		for i := range array {
			item, err := decode(v.Item(i), left)
			if err != nil {
				return nil, err
			}
			array[i] = item
		}
		return array, nil
	case rawjson.Object:
		object := make(map[string]any, v.Len())
		for name, member := range v.Members() {
			inner, err := decode(member, left)
			if err != nil {
				return nil, err
			}
			object[name.String()] = inner
		}
		return object, nil
	}
	return nil, nil
}

var printer = message.NewPrinter(language.English)

// describe returns path and reason of the first faults.
func describe(err error) string {
	var invalid *jsonschema.ValidationError
	if wrong := (*jsonschema.SchemaValidationError)(nil); errors.As(err, &wrong) {
		err = wrong.Err
	}
	if !errors.As(err, &invalid) {
		return strings.ReplaceAll(err.Error(), schemaURL, "")
	}
	var faults []string
	more := 0
	var walk func(e *jsonschema.ValidationError)
	walk = func(e *jsonschema.ValidationError) {
		for _, cause := range e.Causes {
			walk(cause)
		}
		if len(e.Causes) > 0 {
			return
		}
		if len(faults) == schemaFaultsMax {
			more++
			return
		}
		where := "the root value"
		if len(e.InstanceLocation) > 0 {
			where = ""
			for _, name := range e.InstanceLocation {
				where += "/" + rawjson.EscapeToken(name)
			}
		}
		if strings.ContainsFunc(where, unicode.IsControl) { // a member's name must not start a line
			where = strconv.Quote(where)
		}
		reason := e.ErrorKind.LocalizedString(printer)
		if len(reason) > 300 {
			reason = strings.ToValidUTF8(reason[:100]+"…"+reason[len(reason)-200:], "") // the beginning has the value, the end the reason
		}
		faults = append(faults, where+": "+reason)
	}
	walk(invalid)
	slices.Sort(faults)
	text := strings.Join(faults, "; ")
	if more > 0 {
		text += fmt.Sprintf("; and %d more", more)
	}
	return text
}
