//go:build integration && released

package promises

import (
	"go/types"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"strings"
	"testing"

	"github.com/firndb/firn/internal/testing/testenv"
)

const sources = "../../.."

// apiChange is a line of apidiff, such as "- (*Client).Append: removed". It captures the name, and
// the field or method.
var apiChange = regexp.MustCompile(`^- \(?\*?(\w+)(?:\[.*?\])?\)?(\.\w+)?`)

// TestReleasedGoNames has apidiff compare the names that the release's user docs show. A new method
// of an interface that programs can implement is a break too.
func TestReleasedGoNames(t *testing.T) {
	release := testenv.Released(t)
	promised, packages := promisedNames(t, release), map[*types.Package]bool{}
	names := map[string]bool{}
	for object := range promised {
		packages[object.Pkg()], names[nameOf(object)] = true, true
	}
	for name, want := range map[string]bool{"client.Dial": true, "firn.Exists": true, "wire.ClusterStatus": true, "engine.Engine": false, "wire.Hello": false} {
		if names[name] != want {
			t.Errorf("%s counts as promised: %t, want %t", name, names[name], want)
		}
	}
	for pkg := range packages {
		if _, err := os.Stat(filepath.Join(sources, strings.TrimPrefix(pkg.Path(), module))); err != nil {
			testenv.Broken(t, "the package "+pkg.Path()+" is gone", pkg.Path())
			continue
		}
		api := filepath.Join(t.TempDir(), "api")
		outputOf(t, release, "apidiff", "-w", api, pkg.Path())
		for line := range strings.Lines(outputOf(t, sources, "apidiff", "-incompatible", api, pkg.Path())) {
			found := apiChange.FindStringSubmatch(line)
			if found == nil {
				t.Fatalf("apidiff says of %s: %s", pkg.Path(), line)
			}
			object, member := pkg.Scope().Lookup(found[1]), found[2]
			if promised[object] && isPromisedMember(object, strings.TrimPrefix(member, ".")) {
				testenv.Broken(t, pkg.Name()+": "+strings.TrimSpace(line[1:]), nameOf(object)+member)
			}
		}
	}
}

// isPromisedMember is true for all that a user's program can use of a promised type.
func isPromisedMember(typ types.Object, name string) bool {
	member, _, _ := types.LookupFieldOrMethod(typ.Type(), true, typ.Pkg(), name)
	if member == nil { // the change is about the whole type, or adds a method
		return true
	}
	_, isMethod := member.(*types.Func)
	mentionsInternals := strings.Contains(member.Type().String(), "/internal/")
	return !mentionsInternals && (!isMethod || promisesMethods(typ.Pkg()))
}

// outputOf runs a program in a directory.
func outputOf(t *testing.T, dir, program string, args ...string) string {
	t.Helper()
	cmd := exec.CommandContext(t.Context(), program, args...)
	cmd.Dir, cmd.Stderr = dir, os.Stderr
	out, err := cmd.Output()
	if err != nil {
		t.Fatalf("%v: %v\n%s", cmd, err, out)
	}
	return string(out)
}
