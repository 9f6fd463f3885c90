package jq

import (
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

// Add counts an expression, and refuses it if the sum is too high. A text that is no expression passes.
func (c *Cost) Add(text string) error {
	if len(text) < cheapBytes || len(text) > ExpressionBytes {
		return nil
	}
	r := rewriter{conversions: newConversions(), uses: map[string]bool{}}
	if query, err := gojq.Parse(text); err == nil && r.program(query) == nil {
		*c += r.cost
	}
	if *c > costMax {
		return firn.Errorf(firn.ErrTooLarge, "the jq has too many operators or interpolations in a row. For a sum, use [a, b, …] | add")
	}
	return nil
}

// CompileNew is [Compile] for a caller's expression that is not stored.
func CompileNew(text string, variables ...string) (*Program, error) {
	if err := new(Cost).Add(text); err != nil {
		return nil, err
	}
	return Compile(text, variables...)
}
