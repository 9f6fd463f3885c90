//go:build integration

package main

import (
	"os"
	"path/filepath"
	"testing"
)

// schemaFiles returns a directory of definitions, and one beside it with a shared file.
func schemaFiles(t *testing.T) (dir, shared string) {
	top := t.TempDir()
	dir, shared = filepath.Join(top, "definitions"), filepath.Join(top, "shared")
	for _, path := range []string{dir, shared} {
		if err := os.Mkdir(path, 0o755); err != nil {
			t.Fatal(err)
		}
	}
	saveFile(t, shared, "money.json", "\uFEFF{\"type\":\r\n\"integer\"}")
	saveFile(t, dir, "note.json", `{"$id": "https://example.org/note", "type": "string", "title": "caf\u00e9"}`)
	saveFile(t, dir, "paid.json", `{"$id": "https://example.org/paid", "properties": {"sum": {"$ref": "../shared/money.json"}, "note": {"$ref": "note"}}}`)
	saveFile(t, dir, "paid.yaml", "{type: Paid, schema: {$ref: paid.json}}")
	saveFile(t, dir, "fold.yaml", "{fold: pay, category: pay, on: {Paid: merge}, state: {$ref: paid.json}}")
	return dir, shared
}

func TestSchemasInFiles(t *testing.T) {
	t.Parallel()
	o := startNodes(t, 1)
	dir, _ := schemaFiles(t)
	o.want(exitDone, "", "schema", "create", filepath.Join(dir, "paid.json"), "--type", "Paid")
	o.want(exitDone, "", "fold", "create", filepath.Join(dir, "fold.yaml"))
	o.want(exitDone, "", "apply", dir, "-o", "text")
	o.want(exitDone, "no changes", "apply", dir, "-o", "text")
	o.want(exitDone, "", "append", "pay-1", "--type", "Paid", "--data", `{"sum": 1, "note": "a"}`)
	o.want(exitUsage, "/sum: got string", "append", "pay-1", "--type", "Paid", "--data", `{"sum": "1"}`)

	saveFile(t, dir, "refunded.json", `{"type": "object"}`)
	o.want(exitDone, "no definition names 1 JSON Schema file, such as", "apply", dir)
	o.want(exitUsage, "{$ref: refunded.json}", "apply", filepath.Join(dir, "refunded.json"))
}

func TestCopiesOfSchemaFilesKeepTheirOwnParts(t *testing.T) {
	t.Parallel()
	o := startNodes(t, 1)
	dir := t.TempDir()
	definitions := ""
	for version, kind := range map[string]string{"1": "integer", "2": "string"} {
		outside := t.TempDir()
		saveFile(t, outside, "money.json", `{"$id": "https://example.org/money.json", "type": "`+kind+`"}`)
		saveFile(t, outside, "paid.json", `{"$id": "https://example.org/paid.json", "allOf": [{"$ref": "money.json"}, {"$ref": "https://example.org/money.json"}]}`)
		definitions += "---\n{type: Paid, version: " + version + ", schema: {$ref: ../" + filepath.Base(outside) + "/paid.json}}\n"
	}
	saveFile(t, dir, "paid.yaml", definitions+"---\n{type: Noted, schema: {$ref: plain.json}}")
	saveFile(t, dir, "plain.json", `{"required": ["a"]}`)
	o.want(exitDone, "", "apply", dir)
	o.want(exitDone, "", "append", "pay-1", "--type", "Paid", "--data", `1`)
	o.want(exitDone, "", "append", "pay-1", "--type", "Paid", "--schema", "2", "--data", `"1"`)

	saveFile(t, dir, "slip.json", `{"veiw": "orders"}`)
	o.want(exitUsage, "this defines nothing", "apply", dir)
}

func TestUpWatchFollowsSchemaFiles(t *testing.T) {
	t.Parallel()
	dir, shared := schemaFiles(t)
	u := startUp(t, false, nil, "--apply", dir, "--watch", "--temp")
	u.says("applied 2 changes", "watching")
	saveFile(t, shared, "money.json", `{"type": "number"}`)
	u.says("applied 2 changes")
}
