//go:build integration && released

package promises

import (
	"go/importer"
	"go/token"
	"go/types"
	"io"
	"io/fs"
	"os"
	"path"
	"regexp"
	"slices"
	"strings"
	"testing"
)

const module = "github.com/firndb/firn"

// userDocs are the files and directories from which a user learns Firn. The manual refers to the
// package comments of the API and the client for the rest.
var userDocs = []string{
	"README.md", "docs/errors.md", "docs/learn", "docs/guides", "docs/reference", "examples", "doc.go", "client/doc.go", "client/*/doc.go",
}

var (
	qualifiedName = regexp.MustCompile(`\b[a-z]+\.[A-Z]\w*`)
	bareName      = regexp.MustCompile("[`[]([A-Z]\\w*)[]`(.]") // in a code span, or in a link of a comment
)

// promisedNames returns the package-level Go names that a release's user docs show, and the types that
// those mention.
func promisedNames(t *testing.T, release string) closure {
	text, promised := readUserDocs(t, os.DirFS(release)), closure{}
	qualified, bare := qualifiedName.FindAllString(text, -1), map[string]bool{}
	for _, found := range bareName.FindAllStringSubmatch(text, -1) {
		bare[found[1]] = true
	}
	api, others := importablePackages(t, release)
	for _, object := range exported(api) {
		if bare[object.Name()] || slices.Contains(qualified, nameOf(object)) {
			promised.add(object)
		}
	}
	// Elsewhere a bare name is a function of a package that the docs use, unless the API has that name too.
	for _, pkg := range others {
		objects := exported([]*types.Package{pkg})
		isUsed := slices.ContainsFunc(objects, func(o types.Object) bool { return slices.Contains(qualified, nameOf(o)) })
		for _, object := range objects {
			_, isFunction := object.(*types.Func)
			isShownBare := isUsed && isFunction && bare[object.Name()] && !hasName(api, object.Name())
			if isShownBare || slices.Contains(qualified, nameOf(object)) {
				promised.add(object)
			}
		}
	}
	return promised
}

func nameOf(object types.Object) string { return object.Pkg().Name() + "." + object.Name() }

func exported(packages []*types.Package) (all []types.Object) {
	for _, pkg := range packages {
		for _, name := range pkg.Scope().Names() {
			if token.IsExported(name) {
				all = append(all, pkg.Scope().Lookup(name))
			}
		}
	}
	return all
}

// hasName reports whether one of the packages has a name, also as a field or a method.
func hasName(packages []*types.Package, name string) bool {
	return slices.ContainsFunc(exported(packages), func(object types.Object) bool {
		member, _, _ := types.LookupFieldOrMethod(object.Type(), true, nil, name)
		return object.Name() == name || member != nil
	})
}

func readUserDocs(t *testing.T, release fs.FS) string {
	var all strings.Builder
	var tops []string
	for _, pattern := range userDocs {
		found, err := fs.Glob(release, pattern)
		if err != nil || len(found) == 0 {
			t.Fatalf("the release has no %s: %v", pattern, err)
		}
		tops = append(tops, found...)
	}
	for _, top := range tops {
		err := fs.WalkDir(release, top, func(name string, _ fs.DirEntry, err error) error {
			if extension := path.Ext(name); err != nil || extension != ".md" && extension != ".go" {
				return err
			}
			text, err := fs.ReadFile(release, name)
			all.Write(text)
			return err
		})
		if err != nil {
			t.Fatal(err)
		}
	}
	return all.String()
}

// importablePackages returns the packages that a user's program can import. api has the root and the client's.
func importablePackages(t *testing.T, release string) (api, others []*types.Package) {
	out := outputOf(t, release, "go", "list", "-deps", "-export", "-f", "{{.ImportPath}} {{.Export}}", "./client/...", "./server")
	files := map[string]string{}
	for line := range strings.Lines(out) {
		name, file, _ := strings.Cut(strings.TrimSpace(line), " ")
		files[name] = file
	}
	compiled := importer.ForCompiler(token.NewFileSet(), "gc", func(name string) (io.ReadCloser, error) { return os.Open(files[name]) })
	for name := range files {
		if !isImportable(name) {
			continue
		}
		pkg, err := compiled.Import(name)
		if err != nil {
			t.Fatal(err)
		}
		if isAPI(name) {
			api = append(api, pkg)
		} else {
			others = append(others, pkg)
		}
	}
	return api, others
}

func isAPI(pkg string) bool { return pkg == module || strings.HasPrefix(pkg, module+"/client") }

func isImportable(pkg string) bool {
	return strings.HasPrefix(pkg, module) && !strings.Contains(pkg, "/internal/")
}

// closure is a set of Firn's package-level names that has every type which one of them mentions.
type closure map[types.Object]bool

func (c closure) add(object types.Object) {
	if object.Pkg() == nil || !isImportable(object.Pkg().Path()) || c[object] {
		return
	}
	c[object] = true
	if _, isType := object.(*types.TypeName); !isType {
		c.addMentioned(object.Type())
		return
	}
	c.addMentioned(types.Unalias(object.Type()))
	c.addMentioned(object.Type().Underlying())
	if promisesMethods(object.Pkg()) {
		for method := range types.NewMethodSet(types.NewPointer(object.Type())).Methods() {
			c.addMember(method.Obj())
		}
	}
	for _, other := range exported([]*types.Package{object.Pkg()}) {
		_, isConstant := other.(*types.Const)
		if (isConstant || isAPI(object.Pkg().Path())) && givesValueOf(other, object.Type()) {
			c.add(other)
		}
	}
}

// promisesMethods is false for package wire. Users read its fields; its methods encode messages.
func promisesMethods(pkg *types.Package) bool { return pkg.Path() != module+"/server/wire" }

// givesValueOf reports whether a name is a way to get a value of a type: a constant, a variable, a
// constructor, or a case of an interface that only its own package can implement.
func givesValueOf(object types.Object, typ types.Type) bool {
	switch object := object.(type) {
	case *types.TypeName:
		sealed, ok := typ.Underlying().(*types.Interface)
		isSealed := ok && slices.ContainsFunc(slices.Collect(sealed.Methods()), func(m *types.Func) bool { return !m.Exported() })
		return isSealed && types.Implements(object.Type(), sealed)
	case *types.Func:
		results := object.Signature().Results()
		if results.Len() == 0 {
			return false
		}
		result := results.At(0).Type()
		isError := types.AssignableTo(result, types.Universe.Lookup("error").Type()) // only Firn makes those
		if pointer, ok := result.(*types.Pointer); ok {
			result = pointer.Elem()
		}
		named, ok := result.(*types.Named)
		return ok && named.Origin() == typ && !isError
	}
	return object.Type() == typ
}

func (c closure) addMember(member types.Object) {
	if member.Exported() {
		c.addMentioned(member.Type())
	}
}

func (c closure) addMentioned(typ types.Type) {
	switch typ := typ.(type) {
	case interface { // a named type, or an alias
		Obj() *types.TypeName
		TypeArgs() *types.TypeList
	}:
		c.add(typ.Obj())
		for argument := range typ.TypeArgs().Types() {
			c.addMentioned(argument)
		}
	case *types.Map:
		c.addMentioned(typ.Key())
		c.addMentioned(typ.Elem())
	case interface{ Elem() types.Type }:
		c.addMentioned(typ.Elem())
	case *types.Signature:
		c.addMentioned(typ.Params())
		c.addMentioned(typ.Results())
	case *types.Tuple:
		for variable := range typ.Variables() {
			c.addMentioned(variable.Type())
		}
	case *types.Struct:
		for field := range typ.Fields() {
			c.addMember(field)
		}
	case *types.Interface:
		for method := range typ.Methods() {
			c.addMember(method)
		}
	}
}
