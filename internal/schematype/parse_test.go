package schematype

import (
	"fmt"
	"strings"
	"testing"
)

func describe(t *Type) string {
	text := []string{"unknown", "never", "null", "boolean", "integer", "number", "string", "", "", ""}[t.Kind]
	var parts []string
	switch t.Kind {
	case Array:
		text = describe(t.Items) + "[]"
	case Union:
		for _, option := range t.Options {
			parts = append(parts, describe(option))
		}
		text = "(" + strings.Join(parts, "|") + ")"
	case Object:
		for _, f := range t.Fields {
			parts = append(parts, f.Name+map[bool]string{false: "?"}[f.Required]+":"+describe(f.Type))
		}
		if t.Others.Kind != Never {
			parts = append(parts, "*:"+describe(t.Others))
		}
		text = "{" + strings.Join(parts, " ") + "}"
	default:
	}
	if t.Values != nil {
		text = fmt.Sprintf("%q", t.Values)
	}
	if t.Format != "" {
		text += "/" + t.Format
	}
	if t.Name != "" {
		text = t.Name + "=" + text
	}
	return text
}

func TestParse(t *testing.T) {
	for schema, want := range map[string]string{
		`true`:                                   "unknown",
		`false`:                                  "never",
		`{"minimum":1}`:                          "unknown",
		`{"type":["integer","number"]}`:          "number",
		`{"type":"number","format":"double"}`:    "number/double",
		`{"enum":["a","b",null]}`:                `(["a" "b"]|null)`,
		`{"type":"string","enum":["a",1]}`:       `["a"]`,
		`{"oneOf":[{"const":"a"},{"const":2}]}`:  `(["a"]|integer)`,
		`{"type":"array","items":{"const":1.5}}`: "number[]",
		`{"type":"array","prefixItems":[{"type":"string"}],"items":{"type":"null"}}`:                                       "unknown[]",
		`{"$schema":"http://json-schema.org/draft-07/schema#","type":"array","items":{"type":"null"}}`:                     "null[]",
		`{"properties":{"z/ ü":{"type":"string","format":"date-time"},"a":true,"no":false},"required":["a","b"]}`:          "{z/ ü?:string/date-time a:unknown b:unknown *:unknown}",
		`{"type":"object","patternProperties":{"^a":{"type":"integer"}},"additionalProperties":false}`:                     "{*:integer}",
		`{"properties":{"next":{"$ref":"#"},"n":{"$ref":"#/$defs/count"}},"$defs":{"count":{"type":"integer"}}}`:           "{next?:unknown n?:count=integer *:unknown}",
		`{"allOf":[{"properties":{"a":true}},{"properties":{"b":true}}],"unevaluatedProperties":false}`:                    "{a?:unknown b?:unknown}",
		`{"allOf":[{"properties":{"a":true},"additionalProperties":true}],"unevaluatedProperties":false}`:                  "{a?:unknown *:unknown}",
		`{"allOf":[{"properties":{"a":true},"additionalProperties":false},{"properties":{"b":true}}]}`:                     "{a?:unknown}",
		`{"properties":{"a":true},"anyOf":[{"required":["a"]},{"required":["b"]}]}`:                                        "{a?:unknown b?:unknown *:unknown}",
		`{"type":"object","if":{"properties":{"a":{"const":1}}},"then":{"properties":{"b":{"const":1}},"required":["b"]}}`: "{a?:unknown b?:unknown *:unknown}",
	} {
		got, err := Parse([]byte(schema))
		if err != nil {
			t.Errorf("%s: %v", schema, err)
		} else if describe(got) != want {
			t.Errorf("%s:\ngot  %s\nwant %s", schema, describe(got), want)
		}
	}
}

func TestConditionsNameFields(t *testing.T) {
	const firm = `"if":{"properties":{"kind":{"const":"firm"}}}`
	const vat = `{"properties":{"vat":{"type":"string"}},"required":["vat"]}`
	for keywords, want := range map[string]string{
		`"allOf":[{` + firm + `,"then":` + vat + `}]`:                                                                     "{kind?:string vat?:unknown *:unknown}",
		`"allOf":[{` + firm + `,"then":` + vat + `}],"unevaluatedProperties":false`:                                       "{kind?:string vat?:string}",
		firm + `,"else":{"$ref":"#/$defs/v"},"$defs":{"v":` + vat + `}`:                                                   "{kind?:string vat?:unknown *:unknown}",
		firm + `,"then":` + vat + `,"additionalProperties":false`:                                                         "{kind?:string}",
		firm + `,"then":{"additionalProperties":true},"unevaluatedProperties":false`:                                      "{kind?:string *:unknown}",
		firm + `,"then":{"properties":{"vat":false}}`:                                                                     "{kind?:string vat?:unknown *:unknown}",
		`"dependentSchemas":{"kind":` + vat + `},"unevaluatedProperties":false`:                                           "{kind?:string vat?:string}",
		`"dependentRequired":{"a":["b"]}`:                                                                                 "{kind?:string a?:unknown b?:unknown *:unknown}",
		`"oneOf":[` + vat + `,{"properties":{"b":true}}],"unevaluatedProperties":false`:                                   "({kind?:string vat:string}|{kind?:string b?:unknown})",
		`"anyOf":[` + vat + `,{"properties":{"b":true}}],"unevaluatedProperties":false`:                                   "({kind?:string vat:string *:unknown}|{kind?:string b?:unknown *:unknown})",
		`"allOf":[{"properties":{"vat":true}}],` + firm + `,"then":` + vat + `,"unevaluatedProperties":false`:             "{kind?:string vat?:unknown}",
		`"allOf":[{"properties":{"to":{"properties":{"a":true}}}}],` + firm + `,"then":{"properties":{"to":` + vat + `}}`: "{kind?:string to?:{a?:unknown vat?:unknown *:unknown} *:unknown}",
	} {
		got, err := Parse([]byte(`{"type":"object","properties":{"kind":{"type":"string"}},` + keywords + `}`))
		if err != nil {
			t.Errorf("%s: %v", keywords, err)
		} else if describe(got) != want {
			t.Errorf("%s:\ngot  %s\nwant %s", keywords, describe(got), want)
		}
	}
}

func TestParseLoadsNothing(t *testing.T) {
	if _, err := Parse([]byte(`{"$ref":"file://` + t.TempDir() + `/a.json"}`)); err == nil || !strings.Contains(err.Error(), "no URLLoader") {
		t.Errorf("got %v", err)
	}
}

func TestParseEndsOnManyChoices(t *testing.T) {
	var parts []string
	for i := range 40 {
		parts = append(parts, fmt.Sprintf(`{"anyOf":[{"properties":{"a%d":true}},{"properties":{"b%d":true}}]}`, i, i))
	}
	if _, err := Parse([]byte(`{"allOf":[` + strings.Join(parts, ",") + `]}`)); err != nil {
		t.Error(err)
	}
}
