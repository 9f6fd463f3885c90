package reference

import (
	"flag"
	"go/ast"
	"go/parser"
	"go/token"
	"os"
	"path/filepath"
	"strings"
	"testing"
)

var update = flag.Bool("update", false, "write the generated files again")

// root is that of the repository. All other paths are relative to it.
const root = "../../.."

func read(t *testing.T, name string) string {
	t.Helper()
	text, err := os.ReadFile(filepath.Join(root, name))
	if err != nil {
		t.Fatal(err)
	}
	return string(text)
}

// keepCurrent fails if a file differs from text, or writes it with -update.
func keepCurrent(t *testing.T, name, text string) {
	t.Helper()
	switch {
	case t.Failed(), read(t, name) == text:
	case !*update:
		t.Errorf("%s differs from the code; run: go test ./internal/testing/reference -update", name)
	default:
		if err := os.WriteFile(filepath.Join(root, name), []byte(text), 0o644); err != nil {
			t.Fatal(err)
		}
	}
}

// fill replaces the generated part of a page that has this name.
func fill(t *testing.T, page, name, text string) string {
	t.Helper()
	begin, end := "<!-- generated: "+name+" -->\n\n", "\n<!-- end of generated -->\n"
	before, rest, _ := strings.Cut(page, begin)
	_, after, found := strings.Cut(rest, end)
	if !found {
		t.Fatalf("the page has no part between %q and %q", begin, end)
	}
	return before + begin + text + end + after
}

// parsePackage parses the files of a directory, except for tests.
func parsePackage(t *testing.T, dir string) (files []*ast.File) {
	t.Helper()
	entries, err := os.ReadDir(filepath.Join(root, dir))
	if err != nil {
		t.Fatal(err)
	}
	for _, entry := range entries {
		if name := filepath.Join(dir, entry.Name()); isSource(name) {
			file, err := parser.ParseFile(token.NewFileSet(), name, read(t, name), parser.ParseComments)
			if err != nil {
				t.Fatal(err)
			}
			files = append(files, file)
		}
	}
	return files
}

func isSource(name string) bool {
	return strings.HasSuffix(name, ".go") && !strings.HasSuffix(name, "_test.go")
}

// nodes returns all nodes of one type.
func nodes[T ast.Node](files ...*ast.File) (all []T) {
	for _, file := range files {
		for n := range ast.Preorder(file) {
			if found, ok := n.(T); ok {
				all = append(all, found)
			}
		}
	}
	return all
}

// typeDecl is the declaration of a type, with its comment.
type typeDecl struct {
	*ast.TypeSpec
	doc  string
	file *ast.File
}

func typesOf(files []*ast.File) map[string]typeDecl {
	all := map[string]typeDecl{}
	for _, file := range files {
		for _, decl := range nodes[*ast.GenDecl](file) {
			for _, spec := range decl.Specs {
				if spec, ok := spec.(*ast.TypeSpec); ok {
					all[spec.Name.Name] = typeDecl{spec, decl.Doc.Text(), file}
				}
			}
		}
	}
	return all
}

func paragraphs(comment string) []string {
	return strings.Split(strings.TrimRight(comment, "\n"), "\n\n")
}

func oneLine(text string) string { return strings.Join(strings.Fields(text), " ") }
