//go:build integration

package archtest

// These tests ask the go command what it compiles and links, which takes seconds.

import (
	"bytes"
	"os"
	"os/exec"
	"slices"
	"strings"
	"testing"
)

// goList returns the lines that go list prints.
func goList(t *testing.T, args ...string) []string {
	t.Helper()
	if _, err := readSources(os.DirFS(root)); err != nil { // so that a change ends a cached result
		t.Fatal(err)
	}
	list := exec.CommandContext(t.Context(), "go", append([]string{"list"}, args...)...)
	list.Dir, list.Stderr = root, t.Output()
	output, err := list.Output()
	if err != nil {
		t.Fatalf("go list %q: %v", args, err)
	}
	return strings.Split(strings.TrimSpace(string(output)), "\n")
}

func TestOnlySmokeLinksANodeInTheQuickTier(t *testing.T) {
	const linksNode = `{{range .Deps}}{{if eq . "` + module + `/server" (print "` + module + `/server [" $.ImportPath "]")}}{{$.ImportPath}}{{end}}{{end}}`
	var found []string
	for _, importPath := range goList(t, "-tags=", "-test", "-f", linksNode, "./...") {
		if tested, isTest := strings.CutSuffix(importPath, ".test"); isTest {
			name, _ := short(tested)
			found = append(found, name)
		}
	}
	if !slices.Equal(found, []string{"server/smoke"}) {
		t.Errorf(`the tests of %v link a node, want only server/smoke; begin the others' files with "//go:build integration"`, found)
	}
}

func TestIntegrationTierIncludesTheQuickTier(t *testing.T) {
	const testFiles = `{{range .TestGoFiles}}{{println $.ImportPath .}}{{end}}{{range .XTestGoFiles}}{{println $.ImportPath .}}{{end}}`
	quick, all := goList(t, "-tags=", "-f", testFiles, "./..."), goList(t, "-tags=integration", "-f", testFiles, "./...")
	for _, file := range only(quick, all) {
		t.Errorf("%s is left out with the tag integration, so make test-all and the linters miss it", file)
	}
}

// The gate tests a package once in each tier in which it has test files of its own.
func TestFewPackagesAreInBothTiers(t *testing.T) {
	const testFiles = `{{if or .TestGoFiles .XTestGoFiles}}{{.ImportPath}} {{.TestGoFiles}} {{.XTestGoFiles}}{{end}}`
	quick, all := goList(t, "-tags=", "-f", testFiles, "./..."), goList(t, "-tags=integration", "-f", testFiles, "./...")
	var found []string
	for _, line := range only(quick, all) {
		importPath, _, _ := strings.Cut(line, " ")
		name, _ := short(importPath)
		found = append(found, name)
	}
	if want := []string{"engine", "internal/testing/archtest"}; !slices.Equal(found, want) {
		t.Errorf(`%v have tests in both tiers, want only %v; begin all of a package's test files with "//go:build integration", or none`, found, want)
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

// Planted bugs are the exception: they are in the shipped code, and the compiler removes them.
func TestTestSupportIsNotShipped(t *testing.T) {
	for _, importPath := range goList(t, "-deps", "./cmd/firn") {
		name, ours := short(importPath)
		isForTests := within(name, "internal/testing") || isTestSupport(name)
		if ours && isForTests && name != "internal/testing/planted" {
			t.Errorf("the command links %s, which is for tests", name)
		}
	}
}
