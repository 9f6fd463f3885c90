package console

import (
	"bytes"
	"context"
	"strings"

	"github.com/firndb/firn/internal/jq"
)

// dataFilter selects events by their data: with a jq condition if its text begins with "." or
// "(", and otherwise by that text in any letter case.
type dataFilter struct {
	text      []byte // in lower case
	condition *jq.Program

	Failures     int // events on which the condition failed; they do not match
	FirstFailure error
}

func parseDataFilter(text string) (f dataFilter, err error) {
	if strings.HasPrefix(text, ".") || strings.HasPrefix(text, "(") {
		f.condition, err = jq.CompileCondition(text)
		return f, err
	}
	return dataFilter{text: []byte(strings.ToLower(text))}, nil
}

func (f *dataFilter) matches(ctx context.Context, data []byte) bool {
	if f.condition == nil {
		return len(f.text) == 0 || bytes.Contains(bytes.ToLower(data), f.text)
	}
	value, err := jq.Decode(data)
	holds := false
	if err == nil {
		holds, err = f.condition.Holds(ctx, value)
	}
	if err != nil {
		if f.Failures++; f.FirstFailure == nil {
			f.FirstFailure = err
		}
	}
	return holds && err == nil
}
