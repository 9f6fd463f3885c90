//go:build integration && released

package promises

import (
	"go/importer"
	"go/token"
	"go/types"
	"io"
	"os"
	"os/exec"
	"strings"
	"testing"
)

// Many types of package engine are aliases, of which apidiff compares only the name.
func TestReleasedEngineTypes(t *testing.T) {
	dir := os.Getenv("FIRN_RELEASED")
	if dir == "" {
		t.Fatal("FIRN_RELEASED is not set; run .ci/promises")
	}
	released, today := engineMembers(t, dir), engineMembers(t, ".")
	if released["Follower.Next"] == "" {
		t.Fatal("the members of the release were not found")
	}
	for name, want := range released {
		if today[name] != want {
			t.Errorf("engine.%s was %q, and is %q", name, want, today[name])
		}
	}
}

// engineMembers returns the types of the exported fields and methods in the engine of some sources.
func engineMembers(t *testing.T, dir string) map[string]string {
	pkg, err := importer.ForCompiler(token.NewFileSet(), "gc", func(path string) (io.ReadCloser, error) {
		list := exec.Command("go", "list", "-export", "-f", "{{.Export}}", path)
		list.Dir, list.Stderr = dir, os.Stderr
		file, err := list.Output()
		if err != nil {
			return nil, err
		}
		return os.Open(strings.TrimSpace(string(file)))
	}).Import("github.com/firndb/firn/engine")
	if err != nil {
		t.Fatal(err)
	}
	members := map[string]string{}
	for _, name := range pkg.Scope().Names() {
		typ, isType := pkg.Scope().Lookup(name).(*types.TypeName)
		if !isType || !typ.Exported() {
			continue
		}
		add := func(member types.Object) {
			if member.Exported() {
				members[name+"."+member.Name()] = shapeOf(member.Type())
			}
		}
		for method := range types.NewMethodSet(types.NewPointer(typ.Type())).Methods() {
			add(method.Obj())
		}
		if fields, ok := typ.Type().Underlying().(*types.Struct); ok {
			for field := range fields.Fields() {
				add(field)
			}
		}
	}
	return members
}

// shapeOf returns a type without the names of packages and parameters.
func shapeOf(typ types.Type) string {
	switch typ := typ.(type) {
	case *types.Signature:
		return "func" + shapeOf(typ.Params()) + shapeOf(typ.Results())
	case *types.Tuple:
		var all []string
		for v := range typ.Variables() {
			all = append(all, shapeOf(v.Type()))
		}
		return "(" + strings.Join(all, ", ") + ")"
	}
	return types.TypeString(typ, func(*types.Package) string { return "" })
}
