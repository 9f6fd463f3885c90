//go:build integration

package main

import (
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"testing"
)

// TestGoGuide compiles the guide's Go blocks as one file, and runs the tests among them.
func TestGoGuide(t *testing.T) {
	t.Parallel()
	page, err := os.ReadFile("../../docs/guides/go.md")
	if err != nil {
		t.Fatal(err)
	}
	blocks := map[string]string{"go": `package guide; import ("context"; "errors"; "fmt"; "slices"; "testing"; "time")` + "\n"}
	for _, block := range fencedBlock.FindAllStringSubmatch(string(page), -1) {
		blocks[block[1]] += block[2]
	}
	dir := t.TempDir()
	if err := os.Rename(definitionsDir(t, blocks["yaml"]), filepath.Join(dir, "definitions")); err != nil {
		t.Fatal(err)
	}
	source := filepath.Join(dir, "guide_test.go")
	if err := os.WriteFile(source, []byte(blocks["go"]), 0o600); err != nil {
		t.Fatal(err)
	}
	goTest := exec.CommandContext(t.Context(), "go", "test", "-v", source)
	goTest.Env = append(os.Environ(), "FIRN_BIN="+commandLink(t))
	if output, err := goTest.CombinedOutput(); err != nil || !strings.Contains(string(output), "--- PASS") {
		t.Errorf("%v:\n%s", err, output)
	}
}
