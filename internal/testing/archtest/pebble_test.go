package archtest

import (
	"os"
	"slices"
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
