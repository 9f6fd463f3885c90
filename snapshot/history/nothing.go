package history

import (
	"iter"

	"github.com/firndb/firn/internal/encoding/rawjson"
)

// These look into a value that may be nil, which stands for no value.

func length(v *rawjson.Value) int {
	if v == nil {
		return 0
	}
	return v.Len()
}

func item(v *rawjson.Value, i int) *rawjson.Value {
	if v == nil {
		return nil
	}
	return v.Item(i)
}

func member(v *rawjson.Value, name rawjson.Name) *rawjson.Value {
	if v == nil {
		return nil
	}
	return v.Member(name)
}

func members(v *rawjson.Value) iter.Seq2[rawjson.Name, *rawjson.Value] {
	if v == nil {
		return func(func(rawjson.Name, *rawjson.Value) bool) {}
	}
	return v.Members()
}
