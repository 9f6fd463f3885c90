package typegen

import (
	"fmt"
	"strings"
	"testing"

	"github.com/firndb/firn/internal/deploy"
)

func setOf(t *testing.T, documents ...string) *deploy.Set {
	t.Helper()
	set, err := deploy.Load([]deploy.File{{Path: "a.yaml", Text: []byte(strings.Join(documents, "\n---\n"))}}, deploy.Parsers{})
	if err != nil {
		t.Fatal(err)
	}
	return set
}

func moduleOf(t *testing.T, documents ...string) *Module {
	t.Helper()
	m, err := NewModule(setOf(t, documents...), nil, nil)
	if err != nil {
		t.Fatal(err)
	}
	return m
}

func contains(t *testing.T, module []byte, part string) {
	t.Helper()
	if !strings.Contains(string(module), part) {
		t.Errorf("the module lacks %s:\n%s", part, module)
	}
}

func TestShapes(t *testing.T) {
	const closed = "additionalProperties: false"
	for _, c := range []struct{ schema, typeScript, python string }{
		{`{minimum: 1}`, "field.unknown", "object"},
		{`{$ref: "#"}`, "field.unknown", "object"},
		{`{type: object}`, "field.record(field.unknown)", "dict[str, object]"},
		{`{properties: {a: true}, additionalProperties: {type: string}}`, "EX", "EX"},
		{`{enum: [a, 1, null]}`, `field.nullable(field.union(field.oneOf("a"), field.anyInteger))`, `Literal["a"] | int | None`},
		{`{type: integer, minimum: 0, maximum: 9}`, "field.integer", "int"},
		{`{anyOf: [{type: integer, format: int64, maximum: 0}, {type: integer, format: int64, minimum: 5}]}`, "field.bigint", "int"},
		{`{type: number, format: double}`, "field.double", "firn.Double"},
		{`{oneOf: [{type: array, items: {type: string}}, {type: array, items: {type: boolean}}]}`,
			"field.array(field.union(field.string, field.boolean))", "list[str | bool]"},

		// A value of the second object would fit the first, and lose a field. So they become one.
		{`{anyOf: [{properties: {a: true}}, {properties: {b: true}}]}`, "EX", "EX"},
		{`{anyOf: [{properties: {a: true}, required: [a]}, {properties: {b: true}, required: [b]}]}`, "EX", "EX"},
		{`{anyOf: [{properties: {a: true}, required: [a], ` + closed + `}, {properties: {b: true}, required: [b], ` + closed + `}]}`, "EX", "EX"},

		{`{anyOf: [{properties: {a: true}, ` + closed + `}, {properties: {a: true, b: {const: 1}}, required: [b]}]}`, "field.union(EXB, EX)", "EXB | EX"},
	} {
		m := moduleOf(t, `{type: E, schema: {required: [x], properties: {x: `+c.schema+`}}}`)
		contains(t, m.TypeScript(), "  x: "+c.typeScript+",\n")
		contains(t, m.Python(), "    x: "+c.python+"\n")
	}
}

func TestOptionsThatCannotBeToldApartKeepTheirCommonFields(t *testing.T) {
	m := moduleOf(t, `{type: E, schema: {type: object, required: [id], properties: {id: {type: string}},
		oneOf: [{required: [a], properties: {a: {type: string}}}, {required: [b], properties: {b: {type: string}}}]}}`)
	contains(t, m.TypeScript(), "E = field.openObject({\n  id: field.string,\n  a: field.unknown,\n  b: field.unknown,\n})")
	contains(t, m.Python(), "    id: str\n    a: object | firn.Absent = firn.ABSENT\n    b: object | firn.Absent = firn.ABSENT\n    others: firn.Others")
}

func TestMergedOptionsGrowNoFasterThanTheirSchema(t *testing.T) {
	defs := ""
	for i := range 40 {
		next := fmt.Sprintf(`{anyOf: [{$ref: "#/$defs/a%d"}, {$ref: "#/$defs/b%[1]d"}]}`, i+1)
		defs += fmt.Sprintf(`a%d: {properties: {x: %s, y: %[2]s}}, b%[1]d: {properties: {x: %[2]s, y: %[2]s}}, `, i, next)
	}
	defs = strings.ReplaceAll(defs, "{properties", "{additionalProperties: false, properties")
	if module := moduleOf(t, `{type: E, schema: {$ref: "#/$defs/a0", $defs: {`+defs+`a40: true, b40: true}}}`).TypeScript(); len(module) > 2<<20 {
		t.Errorf("%d bytes", len(module))
	}
}

func TestNotesNameWhatHasNoType(t *testing.T) {
	m := moduleOf(t, `{type: A, schema: {type: object, allOf: [{properties: {a: true}}]}}`,
		`{type: B, schema: {type: object, properties: {lines: {type: array, items: {properties: {a: true}}}}}}`)
	if len(m.Notes) != 1 || !strings.HasPrefix(m.Notes[0], `a.yaml:3: the schema of "B" has properties without a type at "/lines/*"`) {
		t.Errorf("got %q", m.Notes)
	}
}

func TestPydanticBounds(t *testing.T) {
	for schema, want := range map[string]string{
		`{type: number, minimum: 0.10, multipleOf: 1e-2}`:               `Annotated[Decimal, pydantic.Field(ge=Decimal("0.1"), multiple_of=Decimal("0.01"))]`,
		`{type: number, format: double, maximum: 0.1, multipleOf: 0.1}`: `Annotated[firn.Double, pydantic.Field(le=0.1)]`,
		`{allOf: [{type: integer, minimum: 1}, {minimum: 3}]}`:          `Annotated[int, pydantic.Field(ge=3)]`,
		`{anyOf: [{type: integer, maximum: 1}, {type: integer}]}`:       `int`,
		`{type: [string, "null"], maxLength: 3}`:                        `Annotated[str, pydantic.Field(max_length=3)] | None`,
		`{type: string, format: date, maxLength: 10}`:                   `dt.date`,
	} {
		contains(t, moduleOf(t, `{type: E, schema: {type: object, required: [x], properties: {x: `+schema+`}}}`).Pydantic(), "    x: "+want+"\n")
	}
}

func TestPydanticPatterns(t *testing.T) {
	for pattern, want := range map[string]string{
		`^\d{5}(-\d{4})?$`: `^[0-9]{5}(-[0-9]{4})?$`,
		`^[\w.]+\S$`:       `^[0-9A-Za-z_.]+[^\t\n\f\r ]$`,
		`[][&]{a}\\d`:      `[]\[\&]\{a}\\d`,
		`(?i)(?:a)`:        `(?i)(?:a)`,
		`(?P<1>a)`:         ``,
		`\bword`:           ``,
		`[\w-.]`:           ``,
		`\p{L}{1,900}`:     ``,
	} {
		if got := pydanticPattern(pattern); got != want {
			t.Errorf("%s: got %s, want %s", pattern, got, want)
		}
	}
}

func TestNamesStayText(t *testing.T) {
	m := moduleOf(t,
		`{type: "a\"\u2028*/", schema: {title: odd, description: "x\rimport os\u2028y", properties: {"1 \\\n": {const: "\"\U000E0001"}, class: true, class_: true, ﬁrn: true}}}`,
		`{type: A, schema: {properties: {A: {type: object, properties: {b: true}}}}}`, `{type: Date, schema: true}`, `{type: AA, schema: true}`,
	)
	for _, part := range []string{`"a\"\u2028*/": { data: Odd,`, "/** x import os y */", `"1 \\\n": field.optional(field.oneOf("\"\udb40\udc01"))`, "const Date_ =", "A: field.optional(AA_)"} {
		contains(t, m.TypeScript(), part)
	}
	for _, part := range []string{`@firn.event("a\"\u2028*/"`, `n_1: Annotated[firn.Omittable[Literal["\"\U000e0001"]], firn.StoredAs("1 \\\n")]`,
		`class_2: Annotated[object | firn.Absent, firn.StoredAs("class")]`, " class_: object", `firn_: Annotated`, "A_: Annotated[firn.Omittable[AA_]"} {
		contains(t, m.Python(), part)
	}
}

func TestNoNameIsTakenOver(t *testing.T) {
	for documents, want := range map[string]string{
		"{type: OrderPlaced, schema: true}\n---\n{type: Order.Placed, schema: true}":                   `the type "Order.Placed" and the type "OrderPlaced" would`,
		"{type: AState, schema: true}\n---\n{fold: a, category: a, on: {A: merge}}":                    `the state of the fold a and the type "AState" would`,
		"{fold: a-b, category: a, on: {A: merge}}\n---\n{fold: a_b, category: a, on: {A: merge}}":      "the state of the fold a-b and the state of the fold a_b would",
		"{fold: a, category: a, on: {A: merge}, constraints: {not-ok: 'true', not_OK: 'true'}}\n---\n": "the constraint not-ok and the constraint not_OK would",
	} {
		if _, err := NewModule(setOf(t, documents), nil, nil); err == nil || !strings.Contains(err.Error(), want) {
			t.Errorf("%s: %v", documents, err)
		}
	}
}

func TestCopiesOfAPartGiveOneDeclaration(t *testing.T) {
	const schema = `{type: %s, schema: {properties: {price: {$ref: "#/$defs/money"}}, $defs: {money: {properties: {%s: true}}}}}`
	module := moduleOf(t, fmt.Sprintf(schema, "A", "cents"), fmt.Sprintf(schema, "B", "cents"), fmt.Sprintf(schema, "C", "units")).Python()
	if got := strings.Count(string(module), "class Money"); got != 2 {
		t.Errorf("%d classes:\n%s", got, module)
	}
}

func TestAModuleGrowsNoFasterThanItsSchema(t *testing.T) {
	defs := ""
	for i := range 60 {
		next := fmt.Sprintf(`{$ref: "#/$defs/d%d"}`, i+1)
		defs += fmt.Sprintf(`d%d: {type: [array, object], items: %s, additionalProperties: %[2]s}, `, i, next)
	}
	if module := moduleOf(t, `{type: E, schema: {$ref: "#/$defs/d0", $defs: {`+defs+`d60: true}}}`).TypeScript(); len(module) > 10_000 {
		t.Errorf("%d bytes", len(module))
	}
}

func TestAnEventHasTheFieldsOfBothItsSchemas(t *testing.T) {
	m := moduleOf(t, `{type: E, schema: {type: object, required: [a], properties: {a: true}}}`, `{type: E, category: x, schema: {required: [b], properties: {b: true}}}`)
	contains(t, m.Python(), "class XE:\n    a: object\n    b: object\n\n\nXEvent = XE\nAnyEvent = E\n")
	contains(t, m.TypeScript(), `E: { data: field.unknown }`)
}
