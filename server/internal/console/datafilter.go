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
}

func parseDataFilter(text string) (f dataFilter, err error) {
	if strings.HasPrefix(text, ".") || strings.HasPrefix(text, "(") {
		f.condition, err = jq.CompileCondition(text)
		return f, err
	}
	return dataFilter{text: []byte(strings.ToLower(text))}, nil
}

func (f *dataFilter) matches(ctx context.Context, data []byte) (bool, error) {
	if f.condition == nil {
		return len(f.text) == 0 || bytes.Contains(bytes.ToLower(data), f.text), nil
	}
	value, err := jq.Decode(data)
	if err != nil {
		return false, err
	}
	return f.condition.Holds(ctx, value)
}
