package jq

import (
	"strings"

	"github.com/itchyny/gojq"

	"github.com/firndb/firn"
)

// gojq's time for compiling grows with the square of the operators in a row, so each operator costs as
// much as there are around it. [Compile] has no such limit, because it must also read what a store has.
const (
	costMax    = 250_000 // 700 operators in a row
	cheapBytes = 200     // a shorter text is not counted
)

// Cost counts the work of compiling new expressions, such as those of one definition.
type Cost int

// Add counts an expression, and refuses it if the sum is too high, if gojq would misread a key in it,
// or if it takes an assignment as a condition. A text that is no expression passes.
func (c *Cost) Add(text string) error {
	if len(text) < cheapBytes && !strings.ContainsAny(text, "?=") || len(text) > ExpressionBytes {
		return nil
	}
	r := rewriter{decimal: true, conversions: newConversions(), uses: map[string]bool{}}
	isExpression := false
	if query, err := gojq.Parse(text); err == nil {
		isExpression = r.program(query) == nil
	}
	if isExpression && r.assigns != nil {
		return r.assigns
	}
	if isExpression && r.misreadsKey {
		return firn.Errorf(firn.ErrInvalid, "the jq library would look for the key of `.a[.key]?` inside .a; write `.key as $key | .a[$key]?`")
	}
	if isExpression && len(text) >= cheapBytes {
		*c += r.cost
	}
	if *c > costMax {
		return firn.Errorf(firn.ErrTooLarge, "the jq has too many operators or interpolations in a row. For a sum, use [a, b, …] | add")
	}
	return nil
}
