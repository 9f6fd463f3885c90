package jq

import (
	"context"
	"strings"
)

type refusalsKey struct{}

// WithRefusals returns a context under which a checked program that fails calls report, and then runs
// unchecked. So a plan can find the failures that an earlier one would hide.
func WithRefusals(ctx context.Context, report func(error)) context.Context {
	return context.WithValue(ctx, refusalsKey{}, report)
}

// reasons has the end of each check's message, and the same reason without values.
var reasons = [][2]string{
	{joinAdvice, "it adds strings of digits; " + joinAdvice},
	{typesAdvice, "it compares values of different types; " + typesAdvice},
	{roundAdvice, errLostDigits.Error()},
	{roundAdvice + realColumnAdvice, errLostDigits.Error() + realColumnAdvice},
}

// WithoutValues returns the end of an error's text, from the expression on, without what may be data. It
// returns "" if no expression has failed. Errors reach the caller as text.
func WithoutValues(text string) string {
	_, after, _ := strings.Cut(text, "the jq expression `")
	expression, reason, found := strings.Cut(after, "`: ")
	if !found {
		return ""
	}
	expression = "the jq expression `" + expression + "`"
	if strings.HasSuffix(reason, missingValue("")) {
		return expression + ": " + reason
	}
	for _, r := range reasons {
		if strings.HasSuffix(reason, r[0]) {
			return expression + ": " + r[1]
		}
	}
	return expression + " fails"
}
