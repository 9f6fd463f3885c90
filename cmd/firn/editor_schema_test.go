//go:build integration

package main

import (
	"encoding/json"
	"fmt"
	"io/fs"
	"maps"
	"math/rand/v2"
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"testing"

	"github.com/santhosh-tekuri/jsonschema/v6"
	"go.yaml.in/yaml/v3"

	"github.com/firndb/firn/internal/deploy"
	"github.com/firndb/firn/internal/deploy/scenario"
	"github.com/firndb/firn/internal/encoding/strictyaml"
	"github.com/firndb/firn/server"
)

// These tests hold internal/deploy/editor_schema.json to the parsers. A new key goes into that file,
// and into internal/deploy/testdata/every-key.yaml.

func printedEditorSchema(t *testing.T) any {
	t.Helper()
	schema, err := jsonschema.UnmarshalJSON(strings.NewReader(newCLI(t).ok("schema", "editor")))
	if err != nil {
		t.Fatal(err)
	}
	return schema
}

func compileEditorSchema(t *testing.T, schema any) *jsonschema.Schema {
	t.Helper()
	c := jsonschema.NewCompiler()
	if err := c.AddResource("editor.json", schema); err != nil {
		t.Fatal(err)
	}
	return c.MustCompile("editor.json")
}

// parseDocument returns the parsers' verdict on a single document.
func parseDocument(text string) error {
	set, err := deploy.Load([]deploy.File{{Path: "file", Text: []byte(text)}}, server.Parsers())
	if err == nil && len(set.Tests) > 0 {
		_, err = scenario.Parse(set)
	}
	return err
}

// asEditorSees returns a YAML node's value. YAML 1.2 has no timestamps, and keys are strings.
func asEditorSees(n *yaml.Node) (value any) {
	switch n.Tag {
	case "!!map":
		fields := map[string]any{}
		for pair := range slices.Chunk(n.Content, 2) {
			fields[pair[0].Value] = asEditorSees(pair[1])
		}
		return fields
	case "!!seq":
		items := []any{}
		for _, item := range n.Content {
			items = append(items, asEditorSees(item))
		}
		return items
	case "!!null", "!!bool", "!!int", "!!float":
		_ = n.Decode(&value) // the tag says that it can be decoded
		return value
	}
	return n.Value
}

func documentJSON(document any) string {
	text, _ := json.Marshal(document) // the parsers refuse the empty text of a failure
	return string(text)
}

func everyKeyDocuments(t *testing.T) (all []any) {
	t.Helper()
	file, err := os.ReadFile("../../internal/deploy/testdata/every-key.yaml")
	if err != nil {
		t.Fatal(err)
	}
	for text := range strings.SplitSeq(string(file), "\n---\n") {
		if err := parseDocument(text); err != nil {
			t.Fatalf("%v in\n%s", err, text)
		}
		root, _ := strictyaml.Document([]byte(text), "file") // it was parsed above
		all = append(all, asEditorSees(root))
	}
	return all
}

// eachPart visits a value and all within it. The function that visit gets returns a copy of the whole
// with that part replaced.
func eachPart(part any, with func(any) any, visit func(part any, with func(any) any)) {
	visit(part, with)
	switch part := part.(type) {
	case map[string]any:
		for _, key := range slices.Sorted(maps.Keys(part)) {
			eachPart(part[key], func(v any) any { return with(withField(part, key, v)) }, visit)
		}
	case []any:
		for i := range part {
			eachPart(part[i], func(v any) any { return with(slices.Replace(slices.Clone(part), i, i+1, v)) }, visit)
		}
	}
}

func wholeValue(v any) any { return v }

func withField(fields map[string]any, key string, value any) map[string]any {
	fields = maps.Clone(fields)
	fields[key] = value
	return fields
}

func withoutField(fields map[string]any, key string) map[string]any {
	fields = maps.Clone(fields)
	delete(fields, key)
	return fields
}

var messageWord = regexp.MustCompile(`[A-Za-z][\w-]*`)

func TestEditorSchemaHasOnlyTheParsersKeys(t *testing.T) {
	t.Parallel()
	documents := everyKeyDocuments(t)
	eachPart(printedEditorSchema(t), wholeValue, func(part any, with func(any) any) {
		mapping, _ := part.(map[string]any)
		if mapping["additionalProperties"] != false {
			return
		}
		keys := mapping["properties"].(map[string]any)
		for key, property := range keys {
			if property.(map[string]any)["description"] == nil {
				t.Errorf("%s has no description", key)
			}
			narrower := compileEditorSchema(t, with(withField(mapping, "properties", withoutField(keys, key))))
			if !slices.ContainsFunc(documents, func(d any) bool { return narrower.Validate(d) != nil }) {
				t.Errorf("no valid document has the key %s among %v", key, slices.Sorted(maps.Keys(keys)))
			}
		}
	})
}

func TestEditorSchemaHasAllOfTheParsersKeys(t *testing.T) {
	t.Parallel()
	schema := compileEditorSchema(t, printedEditorSchema(t))
	keyList := regexp.MustCompile(`unknown key "bogus"; (?:.*? has|valid keys are|write a query like {)(.*?)(?:, or in a condition|:|$)`)
	refusedInTests := []string{"expect", "unless_has", "check"} // of an event, which firn append takes
	for _, document := range everyKeyDocuments(t) {
		eachPart(document, wholeValue, func(part any, with func(any) any) {
			mapping, ok := part.(map[string]any)
			if !ok {
				return
			}
			bogus := with(withField(mapping, "bogus", "x"))
			err := parseDocument(documentJSON(bogus))
			if err == nil || !strings.Contains(err.Error(), "unknown key") {
				return // its keys are the user's
			}
			list := keyList.FindStringSubmatch(err.Error())
			if list == nil || schema.Validate(bogus) == nil {
				t.Fatalf("the message lists no keys, or the schema accepts any: %v", err)
			}
			for _, key := range messageWord.FindAllString(list[1], -1) {
				if key == "and" || mapping["stream"] != nil && mapping["type"] != nil && slices.Contains(refusedInTests, key) {
					continue
				}
				said := fmt.Sprint(schema.Validate(with(withField(mapping, key, "x"))))
				if strings.Contains(said, "additional properties '"+key+"' not allowed") {
					t.Errorf("the schema lacks the key %s: %v", key, err)
				}
			}
		})
	}
}

// mutationsOf returns what may be written in place of a part of a document.
func mutationsOf(part any) []any {
	all := []any{nil, true, false, 0, 1, 7, -2, 1.5, "", "7", "true", "x", "a b", "/a", "1h", []any{}, []any{part}, map[string]any{}, map[string]any{"x": part}}
	if mapping, ok := part.(map[string]any); ok {
		all = append(all, withField(mapping, "bogus", "x"), withField(mapping, "absent", true), withField(mapping, "absent", false))
		for _, key := range slices.Sorted(maps.Keys(mapping)) {
			all = append(all, withoutField(mapping, key))
		}
	}
	return all
}

func requireNoFalseAlarm(t *testing.T, schema *jsonschema.Schema, document any) {
	t.Helper()
	if err := schema.Validate(document); err != nil && parseDocument(documentJSON(document)) == nil {
		t.Errorf("only the schema refuses %s: %v", documentJSON(document), err)
	}
}

func TestEditorSchemaRefusesOnlyWhatTheParsersRefuse(t *testing.T) {
	t.Parallel()
	schema := compileEditorSchema(t, printedEditorSchema(t))
	for _, document := range everyKeyDocuments(t) {
		eachPart(document, wholeValue, func(part any, with func(any) any) {
			mutations := mutationsOf(part)
			if err := parseDocument(documentJSON(with("bogus"))); err != nil { // its message may list the valid values
				for _, word := range messageWord.FindAllString(err.Error(), -1) {
					mutations = append(mutations, word)
				}
			}
			for _, mutation := range mutations {
				requireNoFalseAlarm(t, schema, with(mutation))
			}
		})
	}
}

func TestEditorSchemaAcceptsTheRepository(t *testing.T) {
	t.Parallel()
	const seed, foundMin = 1, 200
	schema, random, found := compileEditorSchema(t, printedEditorSchema(t)), rand.New(rand.NewPCG(seed, 0)), 0
	// Documents also stand in code blocks, here-documents, test scripts and the strings of programs.
	boundary := regexp.MustCompile("(?m)^(```.*|--.*|.*<<.*|EOF)$|`|\"\"\"")
	kind := regexp.MustCompile(`\b(fold|view|upcaster|schema|group|role|limit|test|absent)"?:`)
	err := filepath.WalkDir("../..", func(path string, entry fs.DirEntry, err error) error {
		if err != nil || path == "../.." {
			return err
		}
		if entry.IsDir() && (entry.Name() == "node_modules" || entry.Name()[0] == '.') {
			return fs.SkipDir
		}
		if entry.IsDir() || !slices.Contains([]string{".yaml", ".yml", ".json", ".md", ".txt", ".txtar", ".go", ".py", ".ts"}, filepath.Ext(path)) {
			return nil
		}
		file, err := os.ReadFile(path)
		for _, text := range boundary.Split(string(file), -1) {
			if !kind.MatchString(text) {
				continue
			}
			root, notYAML := strictyaml.Document([]byte(text), "file")
			if notYAML != nil || parseDocument(text) != nil {
				continue
			}
			found++
			if err := schema.Validate(asEditorSees(root)); err != nil {
				t.Errorf("%s: %v in\n%s", path, err, text)
			}
			eachPart(asEditorSees(root), wholeValue, func(part any, with func(any) any) {
				mutations := mutationsOf(part)
				requireNoFalseAlarm(t, schema, with(mutations[random.IntN(len(mutations))]))
			})
		}
		return err
	})
	if t.Logf("%d documents, seed %d", found, seed); err != nil || found < foundMin {
		t.Errorf("too few documents were found: %v", err)
	}
}

func TestEditorSchemaMarksMistakes(t *testing.T) {
	t.Parallel()
	schema := compileEditorSchema(t, printedEditorSchema(t))
	for text, want := range map[string]string{
		"{name: a}":              "invalid propertyName 'name'",
		"{view: a, category: a}": "missing property 'columns'",
		"{view: a, category: a, columns: {n: int}}": "does not match pattern",
		"{group: a, all: true, lease: 30}":          "want string",
		"{fold: a, category: a, absent: true}":      "invalid propertyName 'category'",
		"{test: a, expect: [{state: a-1}]}":         "missing property 'equals'",
	} {
		root, _ := strictyaml.Document([]byte(text), "file") // it is YAML
		if said := fmt.Sprint(schema.Validate(asEditorSees(root))); !strings.Contains(said, want) {
			t.Errorf("%s: got %s, want %s", text, said, want)
		}
	}
}

func TestEditorSchemaAmongTheDefinitions(t *testing.T) {
	t.Parallel()
	c, dir := newCLI(t), t.TempDir()
	saveFile(t, dir, "firn.json", c.ok("schema", "editor"))
	c.fails(exitUsage, "firn.json: this is the schema for editors, not a definition; give it a hidden name", "apply", dir)
}
