package archtest

import (
	"go/ast"
	"go/types"
	"os"
	"strings"
	"testing"
)

// methodsMax is the limit for every type. A new subject gets a type of its own.
const methodsMax = 170

func TestTypesHaveAtMostSoManyMethods(t *testing.T) {
	sources, methods := os.DirFS(root), map[string]int{}
	err := eachSource(sources, func(dir, file string) error {
		parsed, err := parse(sources, file, 0)
		if err != nil {
			return err
		}
		for _, decl := range parsed.Decls {
			if name := receiverOf(decl); name != "" {
				methods[name+" in "+dir]++
			}
		}
		return nil
	})
	if err != nil || len(methods) == 0 {
		t.Fatalf("%d types with methods were found: %v", len(methods), err)
	}
	for name, n := range methods {
		if n > methodsMax {
			t.Errorf("%s has %d methods, and the limit is %d; move a subject to a type that does not point back to it", name, n, methodsMax)
		}
	}
}

// receiverOf returns the name of a method's type, or "" for another declaration.
func receiverOf(decl ast.Decl) string {
	f, ok := decl.(*ast.FuncDecl)
	if !ok || f.Recv == nil {
		return ""
	}
	name, _, _ := strings.Cut(types.ExprString(f.Recv.List[0].Type), "[") // without type parameters
	return strings.TrimPrefix(name, "*")
}
