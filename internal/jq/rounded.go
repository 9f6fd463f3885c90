package jq

import (
	"context"
	"math"
	"strconv"
	"strings"
)

type roundingKey struct{}

// WithRounding returns a context under which a run that succeeds sets *rounded if it has lost digits
// that the expression did not ask to lose. Only programs from [Program.Exact] do. All nodes agree on it.
func WithRounding(ctx context.Context, rounded *bool) context.Context {
	return context.WithValue(ctx, roundingKey{}, rounded)
}

func noteRounding(ctx context.Context) {
	if rounded, ok := ctx.Value(roundingKey{}).(*bool); ok {
		*rounded = true
	}
}

type roundedKey struct{}

// WithRounded returns a context under which [Program.Run] calls report with each number
// in its result that was computed and, as a float64, is most likely not what the digits
// say: 0.1 + 0.2 is 0.30000000000000004. For an exact program these are the inexact numbers, such as 10 / 3.
func WithRounded(ctx context.Context, report func(number string)) context.Context {
	return context.WithValue(ctx, roundedKey{}, report)
}

// exactDigits is how many digits of a decimal a float64 always keeps. One with more is
// the trace of a result that did not fit.
const exactDigits = 15

// reportRounded looks at a result before it is settled, while float64 are only those
// that this run has computed.
func reportRounded(v any, report func(string)) {
	switch v := v.(type) {
	case float64:
		digits, _, _ := strings.Cut(strconv.FormatFloat(math.Abs(v), 'e', -1, 64), "e")
		if len(digits)-len(".") > exactDigits {
			report(string(Encode(v)))
		}
	case []any:
		for _, child := range v {
			reportRounded(child, report)
		}
	case map[string]any:
		for _, child := range v {
			reportRounded(child, report)
		}
	}
}
