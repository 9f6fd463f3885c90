package jq

import (
	"encoding/json"
	"strconv"
	"strings"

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
	if strings.ContainsAny(text, ".eE") {
		f, err := strconv.ParseFloat(text, 64)
		return number{float: f, isFloat: true}, err == nil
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

// value returns an integer as text already, so that settle need not copy the object around it.
func (a number) value() any {
	if a.isFloat {
		return a.float
	}
	return json.Number(strconv.FormatInt(a.integer, 10))
}

func isNumber(v any) bool { return gojq.TypeOf(v) == "number" }
