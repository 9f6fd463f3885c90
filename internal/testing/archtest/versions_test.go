package archtest

import (
	"go/ast"
	"go/parser"
	"go/token"
	"go/types"
	"io/fs"
	"os"
	"path"
	"strconv"
	"strings"
	"testing"
)

// atAnyVersion has the code that runs below command.VersionMin.
const atAnyVersion = "engine" // old logs replay under their own rules

// When a release raises command.VersionMin, this names the checks to delete.
func TestNoNodeAsksForAVersionThatItAlwaysHas(t *testing.T) {
	sources, files := os.DirFS(root), token.NewFileSet()
	versions := clusterVersions(t)
	err := fs.WalkDir(sources, ".", func(name string, d fs.DirEntry, err error) error {
		isExempt := within(name, atAnyVersion) && !within(name, "engine/group") // only a leader that serves runs groups
		if err != nil || isExempt || path.Ext(name) != ".go" || strings.HasSuffix(name, "_test.go") {
			return err
		}
		text, err := fs.ReadFile(sources, name)
		if err != nil || !strings.Contains(string(text), "command.Version") {
			return err
		}
		file, err := parser.ParseFile(files, name, text, parser.SkipObjectResolution)
		if err != nil {
			return err
		}
		ast.Inspect(file, func(node ast.Node) bool {
			if e, ok := node.(*ast.SelectorExpr); ok && types.ExprString(e.X) == "command" {
				version, isVersion := versions[e.Sel.Name]
				isBound := e.Sel.Name == "VersionMin" || e.Sel.Name == "VersionNow"
				if isVersion && !isBound && version <= versions["VersionMin"] {
					t.Errorf("%v: a node that serves always has command.%s; delete the check", files.Position(e.Pos()), e.Sel.Name)
				}
			}
			return true
		})
		return nil
	})
	if err != nil {
		t.Fatal(err)
	}
}

// The minimum is the version of the newest kept release, whose stores fill_versionN_test.go fills.
func TestTheMinimumIsThePreviousRelease(t *testing.T) {
	fillers, err := fs.Glob(os.DirFS(root), "internal/testing/promises/fill_version*_test.go")
	if err != nil {
		t.Fatal(err)
	}
	previous := 0
	for _, name := range fillers {
		version, _ := strconv.Atoi(strings.TrimSuffix(strings.TrimPrefix(path.Base(name), "fill_version"), "_test.go"))
		previous = max(previous, version)
	}
	if minimum := clusterVersions(t)["VersionMin"]; minimum != previous {
		t.Errorf("command.VersionMin is %d, and the previous release has cluster version %d", minimum, previous)
	}
}

// clusterVersions returns the constants of package command whose names begin with Version.
func clusterVersions(t *testing.T) map[string]int {
	file, err := parser.ParseFile(token.NewFileSet(), path.Join(root, "engine/command/command.go"), nil, parser.SkipObjectResolution)
	if err != nil {
		t.Fatal(err)
	}
	versions := map[string]int{}
	ast.Inspect(file, func(node ast.Node) bool {
		if spec, ok := node.(*ast.ValueSpec); ok && strings.HasPrefix(spec.Names[0].Name, "Version") {
			value := types.ExprString(spec.Values[0])
			version, err := strconv.Atoi(value)
			if err != nil {
				version = versions[value]
			}
			if version == 0 {
				t.Fatalf("command.%s is %s; want a number or an earlier constant", spec.Names[0].Name, value)
			}
			versions[spec.Names[0].Name] = version
		}
		return true
	})
	return versions
}
