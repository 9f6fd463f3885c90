package jq

import (
	"encoding/json"
	"strconv"

	"github.com/itchyny/gojq"
)

// number is a number as gojq computes with it.
type number struct {
	integer int64   // unless isFloat
	float   float64 // in both cases
	isFloat bool
}

// integerBits is so few that a sum of two integers cannot overflow.
const integerBits = 63

func parseNumber(text string) (number, bool) {
	for _, c := range []byte(text) {
		if c == '.' || c == 'e' || c == 'E' {
			f, err := strconv.ParseFloat(text, 64)
			return number{float: f, isFloat: true}, err == nil
		}
	}
	i, err := strconv.ParseInt(text, 10, integerBits)
	return number{integer: i, float: float64(i)}, err == nil
}

func numberOf(v any) (number, bool) {
	switch v := v.(type) {
	case json.Number:
		return parseNumber(string(v))
	case int:
		const limit = 1 << (integerBits - 1)
		return number{integer: int64(v), float: float64(v)}, -limit <= int64(v) && int64(v) < limit
	case float64:
		return number{float: v, isFloat: true}, true
	}
	return number{}, false
}

// computedNumber returns a number of ordinary size in the type that gojq computes with.
func computedNumber(text string) (any, bool) {
	n, ok := parseNumber(text)
	if !ok || n.isFloat {
		return n.float, ok
	}
	return asInt(n.integer)
}

func isNumber(v any) bool { return gojq.TypeOf(v) == "number" }
