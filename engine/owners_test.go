//go:build integration

package engine_test

import (
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"
)

// Code that reads around the cursor would not notice removed events. Code that changes a layer
// around changeLayer would have to remember the locks, the digest, the indexes and the cache.
func TestEachRuleHasOneOwner(t *testing.T) {
	t.Parallel()
	owners := map[string][]string{
		"lookup.Reader{": {"store/reader.go"},
		"cursor{":        {"read_cursor.go"},
		".readBatch(":    {"read_cursor.go", "read_follow.go"},

		"Excise(":             {"rewrite/change.go"},
		".SetDropped(":        {"rewrite/change.go"},
		".CommitReplacement(": {"rewrite/change.go"},
		"Cache.Forget(":       {"rewrite/change.go"},
		"Direct.Suspend(":     {"rewrite/change.go"},
		"IDIndex.Forget(":     {"rewrite/change.go"},
		".changing.Lock(":     {"rewrite/rewriter.go"},
		// Besides changeLayer: the open layer, copies for a restore, and keys that belong to no layer.
		".NewBatch(": {"apply/apply.go", "rewrite/bringback.go", "rewrite/change.go", "rewrite/cut.go", "rewrite/redact.go"},
	}
	found := map[string][]string{}
	for _, dir := range []string{".", "internal/apply", "internal/rewrite", "internal/store"} {
		names, err := filepath.Glob(dir + "/*.go")
		if err != nil {
			t.Fatal(err)
		}
		for _, name := range names {
			code, err := os.ReadFile(name)
			if err != nil {
				t.Fatal(err)
			}
			for text := range owners {
				if !strings.HasSuffix(name, "_test.go") && strings.Contains(string(code), text) {
					found[text] = append(found[text], strings.TrimPrefix(filepath.ToSlash(name), "internal/"))
				}
			}
		}
	}
	for text, want := range owners {
		if !slices.Equal(found[text], want) {
			t.Errorf("%q is in %v, and belongs in %v", text, found[text], want)
		}
	}
}
