package archtest

import (
	"go/ast"
	"go/types"
	"os"
	"regexp"
	"testing"
)

// cmp.Or evaluates all its arguments, so cmp.Or(fill(b), commit(b)) commits a batch that could not be
// filled. Where data is stored, only checks and clean-ups may follow its first argument.
func TestNoWorkAfterAnError(t *testing.T) {
	stores := regexp.MustCompile(`^(engine|replication|backup|server/internal/(erasure|tasks))(/|$)`)
	harmless := regexp.MustCompile(`(^|\.)([Cc]heck\w*|Close|remove|Err|Error|interrupted|Compare|first|uint64|Getenv)$|^(p|profile)\.get$`)
	root := os.DirFS("../../..")
	err := eachSource(root, func(dir, file string) error {
		if !stores.MatchString(dir) {
			return nil
		}
		parsed, err := parse(root, file, 0)
		if err != nil {
			return err
		}
		for node := range ast.Preorder(parsed) {
			or, ok := node.(*ast.CallExpr)
			if !ok || types.ExprString(or.Fun) != "cmp.Or" {
				continue
			}
			for _, arg := range or.Args[1:] {
				if call, ok := arg.(*ast.CallExpr); ok && !harmless.MatchString(types.ExprString(call.Fun)) {
					t.Errorf("%s: cmp.Or calls %s even after an error; give it a statement of its own", file, types.ExprString(call.Fun))
				}
			}
		}
		return nil
	})
	if err != nil {
		t.Fatal(err)
	}
}
