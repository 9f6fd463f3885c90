package deploy

import (
	"bytes"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/santhosh-tekuri/jsonschema/v6"
)

// bundlerOf writes files into a new working directory, and adds them.
func bundlerOf(t *testing.T, files map[string]string) *Bundler {
	t.Chdir(t.TempDir())
	b := NewBundler(func(path string) []File {
		if text, err := os.ReadFile(path); err == nil {
			return []File{{path, text}}
		}
		return nil
	})
	for path, text := range files {
		if err := os.MkdirAll(filepath.Dir(path), 0o755); err != nil {
			t.Fatal(err)
		}
		if err := os.WriteFile(path, []byte(text), 0o644); err != nil {
			t.Fatal(err)
		}
		if filepath.Ext(path) == ".json" {
			b.Add(File{path, []byte(text)})
		}
	}
	return b
}

func TestBundles(t *testing.T) {
	const placed = `{"$ref":"placed.json"}`
	for name, c := range map[string]struct {
		files        map[string]string
		schema, want string
	}{
		"a file that needs no other stays as it is": {
			map[string]string{"placed.json": `{"$id": "urn:p", "title": "P", "definitions": {"a": true}}`},
			placed, `{"$id":"urn:p","title":"P","definitions":{"a":true}}`,
		},
		"so does an inline schema": {nil, `{"$id":"urn:p","items":{"$ref":"urn:p"}}`, `{"$id":"urn:p","items":{"$ref":"urn:p"}}`},
		"only what is reached of a large file": {
			map[string]string{"common.json": `{"$defs": {"money": {"$ref": "#/$defs/cents"}, "cents": {"type": "integer"}, "long": {"pattern": "(?!a)", "title": "` + strings.Repeat("x", 300_000) + `"}}}`},
			`{"items":{"$ref":"common.json#/$defs/money"}}`, `{"items":{"$ref":"#/$defs/money"},"$defs":{"money":{"$ref":"#/$defs/cents"},"cents":{"type":"integer"}}}`,
		},
		"a cycle, with escapes": {
			map[string]string{"placed.json": `{"title": "P", "items": {"$ref": "a%20b\/lin%65.schema.json"}}`, "a b/line.schema.json": `{"items": {"$ref": "../placed.json"}}`},
			placed, `{"title":"P","items":{"$ref":"#/$defs/line"},"$defs":{"line":{"items":{"$ref":"#"}}}}`,
		},
		"ids that are not the places": {
			map[string]string{
				"placed.json": `{"$id": "https://example.org/p", "allOf": [{"$ref": "m#top"}, {"$ref": "x/a.json"}, {"$ref": "urn:b"}]}`,
				"y/m.json":    `{"$id": "https://example.org/m", "$anchor": "top", "minimum": 1}`,
				"x/a.json":    `{"$id": "https://example.com/other", "minimum": 2}`,
				"x/b.json":    `{"$id": "urn:b", "$ref": "a.json"}`,
			},
			placed, `{"allOf":[{"$ref":"#/$defs/m"},{"$ref":"#/$defs/a"},{"$ref":"#/$defs/b"}],"$defs":{"m":{"minimum":1},"a":{"minimum":2},"b":{"$ref":"#/$defs/a"}}}`,
		},
		"copies with the same ids": {
			map[string]string{
				"v1/p.json": `{"$id": "https://example.org/p.json", "$ref": "m.json"}`, "v1/m.json": `{"$id": "https://example.org/m.json", "minimum": 1}`,
				"v2/p.json": `{"$id": "https://example.org/p.json", "$ref": "m.json"}`, "v2/m.json": `{"$id": "https://example.org/m.json", "minimum": 2}`,
			},
			`{"anyOf":[{"$ref":"v1/p.json"},{"$ref":"v2/p.json"}]}`,
			`{"anyOf":[{"$ref":"#/$defs/p"},{"$ref":"#/$defs/p2"}],"$defs":{"p":{"$ref":"#/$defs/m"},"m":{"minimum":1},"p2":{"$ref":"#/$defs/m2"},"m2":{"minimum":2}}}`,
		},
		"ids relative to the top": {
			map[string]string{"a/p.json": `{"$id": "a$p", "not": {"$ref": "common/m.json"}}`, "common/m.json": `{"$id": "common/m.json", "minimum": 1}`},
			`{"$ref":"a/p.json"}`, `{"not":{"$ref":"#/$defs/m"},"$defs":{"m":{"minimum":1}}}`,
		},
		"an example with an id": {
			map[string]string{"placed.json": `{"items": {"$ref": "m.json"}, "examples": [{"id": "https://example.org/1"}]}`, "m.json": `{"minimum": 1}`},
			placed, `{"items":{"$ref":"#/$defs/m"},"examples":[{"id":"https://example.org/1"}],"$defs":{"m":{"minimum":1}}}`,
		},
		"a $ref that is data": {
			map[string]string{"m.json": `{"const": {"$ref": "none.json"}}`},
			`{"not":{"$ref":"m.json"}}`, `{"not":{"$ref":"#/$defs/m"},"$defs":{"m":{"const":{"$ref":"none.json"}}}}`,
		},
	} {
		t.Run(name, func(t *testing.T) {
			got, err := bundlerOf(t, c.files).Bundle(File{"all.yaml", []byte(c.schema)})
			if err != nil || string(got) != c.want {
				t.Errorf("got %s, %v\nwant %s", got, err, c.want)
			}
		})
	}
}

func TestBundleValidatesAsTheFilesDo(t *testing.T) {
	drafts := []string{"draft-04", "draft-06", "draft-07", "draft/2019-09", "draft/2020-12"}
	values := strings.Fields(`1 2 3 "a" [] [1] ["a"] [1,1] [1,"a"] {} {"a":1} {"a":1,"b":2} {"a/b":1}`)
	for _, keywords := range []string{
		`"minimum": 1, "exclusiveMinimum": true, "maximum": 3, "exclusiveMaximum": false`, `"exclusiveMaximum": 3`, `"const": 2`,
		`"items": [{"type": "integer"}], "additionalItems": {"type": "string"}`, `"items": {}, "additionalItems": false`,
		`"prefixItems": [{"type": "string"}]`, `"contains": {"type": "integer"}, "minContains": 2`, `"if": {"type": "integer"}, "then": {"minimum": 2}`,
		`"dependencies": {"a": ["b"], "b": {"$ref": "#/definitions/two"}}`, `"dependentRequired": {"a": ["b"]}`, `"$ref": "#/definitions/two", "maximum": 2`,
		`"properties": {"a/b": {"$ref": "#/definitions/two"}, "a": {}}, "unevaluatedProperties": false`,
	} {
		compared := 0
		for _, draft := range drafts {
			b := bundlerOf(t, map[string]string{
				"p.json": `{"$schema": "http://json-schema.org/draft-07/schema#", "allOf": [{"$ref": "m.json"}]}`,
				"m.json": `{"$schema": "http://json-schema.org/` + draft + `/schema", "definitions": {"two": {"minimum": 2}}, ` + keywords + `}`,
			})
			files, wantErr := jsonschema.NewCompiler().Compile("p.json")
			text, err := b.Bundle(File{"all.yaml", []byte(`{"$ref":"p.json"}`)})
			if (err == nil) != (wantErr == nil) {
				t.Fatalf("%s of %s: got %v, want %v", keywords, draft, err, wantErr)
			} else if err != nil {
				continue
			}
			bundle, err := CompileSchema(text)
			if err != nil {
				t.Fatalf("%s: %v", text, err)
			}
			for _, value := range values {
				v, _ := jsonschema.UnmarshalJSON(strings.NewReader(value))
				if got, want := bundle.Validate("application/json", []byte(value)), files.Validate(v); (got == nil) != (want == nil) {
					t.Errorf("%s of %s on %s: got %v, want %v", keywords, draft, value, got, want)
				}
				compared++
			}
		}
		if compared == 0 {
			t.Errorf("no draft accepts %s", keywords)
		}
	}
}

func TestBundleFaults(t *testing.T) {
	for ref, want := range map[string]string{
		"none.json":                  `all.yaml:2: p.json:2: "$ref": "none.json": no .json file has this path or $id`,
		"https://example.org/m.json": `p.json:2: "$ref": "https://example.org/m.json": no .json file has this path or $id, and nothing is downloaded`,
		"m.json#/$defs/mony":         `p.json:2: "$ref": "m.json#/$defs/mony": the file has no such part`,
		"urn:m":                      "have this $id; change one",
		"broken.json":                "broken.json: ",
		"other/urn.json":             "no .json file has this path",
		"nested.json":                "nested.json: the part /items has its own $id and a relative $ref",
		"secret.txt":                 "no .json file has this path",
	} {
		b := bundlerOf(t, map[string]string{
			"p.json": "{\"$id\": \"urn:p\",\n\"items\": {\"$ref\": \"" + ref + `"}}`, "m.json": `{"$id": "urn:m"}`, "n.json": `{"$id": "urn:m", "title": "N"}`,
			"q.json": `{"$id": "urn.json"}`, "nested.json": `{"items": {"$id": "a/b.json", "$ref": "q.json"}}`,
			"broken.json": "{", "secret.txt": "{}",
		})
		if _, err := Load([]File{{"all.yaml", []byte("type: A\nschema: {$ref: p.json}")}}, Parsers{Schemas: b}); err == nil || !strings.Contains(err.Error(), want) {
			t.Errorf("%s: got %v, want %s", ref, err, want)
		}
	}
}

func TestALargeSchemaIsExportedSoThatItLoads(t *testing.T) {
	schema := `{"enum":[` + strings.Repeat(`"abc",`, 39_000) + `1]}`
	set, err := Load([]File{{"a.yaml", []byte(`{"type":"A","schema":` + schema + `}`)}}, Parsers{})
	if err != nil {
		t.Fatal(err)
	}
	if _, err := Load([]File{{"a.json", set.Items[0].Text}}, Parsers{}); err != nil {
		t.Error(err)
	}
}

func TestWithoutBundlerAFileIsRefused(t *testing.T) {
	bundlerOf(t, map[string]string{"m.json": `{"type": "integer"}`})
	for _, text := range []string{
		"{type: A, schema: {properties: {a: {$ref: m.json}}}}", "{type: A, schema: {$id: 'urn:a', items: {$ref: m.json}}}",
		"{fold: f, category: a, on: {A: merge}, state: {items: {$ref: 'm.json#'}}}",
	} {
		if _, err := Load([]File{{"all.yaml", []byte(text)}}, Parsers{}); err == nil || !strings.Contains(err.Error(), "a node reads no files") {
			t.Errorf("%s: got %v", text, err)
		}
	}
}

func TestBundleFold(t *testing.T) {
	b := bundlerOf(t, map[string]string{"s.json": `{"title": "a\/b \ud83d\ude00", "properties": {"1": {"maximum": 1.50}, "true": {"const": "null"}}}`})
	const rest = "\n# Counts.\ninitial: {n: 0, s: '1'}\non:\n  A: >\n    .n += 1\n      | .s = \"x\"\n  B: |\n\n    .n = 0\n"
	plain, _, err := b.BundleFold(File{"f.yaml", []byte("fold: f\ncategory: a" + rest)})
	if err != nil {
		t.Fatal(err)
	}
	fold, text, err := b.BundleFold(File{"f.yaml", []byte("fold: f\ncategory: a\nstate: {$ref: s.json}" + rest)})
	if err != nil {
		t.Fatal(err)
	}
	const want = `{"title":"a/b 😀","properties":{"1":{"maximum":1.50},"true":{"const":"null"}}}`
	if got := fold.StateSchema(); string(got) != want || fold.RulesID() != plain.RulesID() || !bytes.Contains(text, []byte("# Counts.")) {
		t.Errorf("got %s in\n%s", got, text)
	}
}
