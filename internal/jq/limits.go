package jq

import "time"

// The limits of one run.
const (
	StepsMax    = 500_000 // instructions, and what larger operations pay
	ValueBytes  = 4 << 20 // of a string, and of the text of all strings in a value that is compared, written or returned
	ValueParts  = 250_000 // values within a value that is compared, written or returned
	DepthMax    = 200     // of a value
	NumberBytes = 1_000   // of a number's text
	numberBits  = 4_096   // of an integer that is computed
)

// TimeMax protects a node from a run that the steps do not bound well. It is so far
// above what they take that it says nothing about the program: a run that meets it
// is to be tried again. Tests shorten it.
var TimeMax = time.Minute

// The limits of an expression.
const (
	ExpressionBytes = 16 << 10
	expressionDepth = 100
	walkDepth       = 200   // of a value that a program looks at
	patternBytes    = 1_000 // of a regular expression
	patternSize     = 5_000 // instructions that it is compiled to
	patternsKept    = 64    // compiled regular expressions that one machine keeps
)
