package sqlrewrite

import (
	"cmp"
	"fmt"
	"strings"

	"github.com/sqlc-dev/meyer/ast"

	"github.com/firndb/firn/server/internal/views/sqlfunc"
)

// findings is what the walk of a part of the statement has produced.
type findings struct {
	edits     []edit
	refusal   *Refusal // the first
	unnamed   []unnamedColumn
	jsonReads []ast.Node // see digits.go
	stars     []*star

	parameters     []*ast.BindParam
	textParameters []*ast.BindParam // those whose number or boolean is meant as text
}

func (f *findings) add(other *findings) {
	f.edits = append(f.edits, other.edits...)
	f.refusal = cmp.Or(f.refusal, other.refusal)
	f.unnamed = append(f.unnamed, other.unnamed...)
	f.jsonReads = append(f.jsonReads, other.jsonReads...)
	f.stars = append(f.stars, other.stars...)
	f.parameters = append(f.parameters, other.parameters...)
	f.textParameters = append(f.textParameters, other.textParameters...)
}

// refuse refuses the statement. An argument inside an OR or a CASE may be meant for another branch, so
// it fails only when a row reaches it.
func (r *rewriter) refuse(at ast.Node, advice, format string, args ...any) {
	refusal := &Refusal{Offset: at.Pos(), Fault: fmt.Sprintf(format, args...), Advice: advice}
	if _, isArgument := at.(*ast.BindParam); !isArgument || r.alternatives == 0 {
		r.refusal = cmp.Or(r.refusal, refusal)
		return
	}
	r.wrap(at, failure(refusal.Error()))
	r.readsArgument = true
}

// failure makes an expression fail when it is evaluated.
func failure(message string) wrapper {
	return wrapper{sqlfunc.Refuse + "(", ", '" + strings.ReplaceAll(message, "'", "''") + "')"}
}
