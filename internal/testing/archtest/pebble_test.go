package archtest

import (
	"bytes"
	"os"
	"slices"
	"strings"
	"testing"
)

// pebbleOwners open a Pebble: the node's store, and the temporary map of a command.
var pebbleOwners = []string{"engine/internal/pebbledb", "internal/scratch"}

func TestOnlyOwnersImportPebble(t *testing.T) {
	s, err := readSources(os.DirFS(root))
	if err != nil {
		t.Fatal(err)
	}
	const library = "github.com/cockroachdb/pebble/v2"
	for name, p := range s {
		for _, imported := range p.foreign {
			switch {
			case !within(imported, library), slices.Contains(pebbleOwners, name):
			case within(imported, library+"/vfs"): // the file system, which is part of the public API
			case name == "server" && imported == library: // for IsCorruptionError; pebbledb is internal to the engine
			default:
				t.Errorf("%s imports %s; use engine/internal/pebbledb", name, imported)
			}
		}
	}
}

// A field or an inlined function can leak Pebble's types without an import, so this test reads what
// the compiler has written.
func TestOnlyOwnersCompilePebblesGenerics(t *testing.T) {
	const format = "{{if and .Module .Module.Main}}{{.ImportPath}} {{.Export}}{{end}}"
	var found []string
	for _, line := range goList(t, "-deps", "-export", "-f", format, "./server", "./internal/proof", "./internal/connect/...") {
		importPath, file, _ := strings.Cut(line, " ")
		compiled, err := os.ReadFile(file)
		if err != nil {
			t.Fatal(err)
		}
		if bytes.Contains(compiled, []byte("github.com/cockroachdb/swiss.")) { // the maps of Pebble's caches
			name, _ := short(importPath)
			found = append(found, name)
		}
	}
	slices.Sort(found)
	if !slices.Equal(found, pebbleOwners) {
		t.Errorf("Pebble's generic types are compiled in %v, want only %v; see docs/internals/pebble.md", found, pebbleOwners)
	}
}
