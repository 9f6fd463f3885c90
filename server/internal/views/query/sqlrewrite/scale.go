package sqlrewrite

import (
	"strconv"
	"strings"

	"github.com/firndb/firn"
)

// A file needs a decimal's scale before its values are known. The places that a view declares will
// not do, since they are only the least that are shown. So there are two scales, and a value has
// the short one unless the statement can give it many places.

// isShort reports whether [firn.ShortScale] is enough for the value, whatever the arguments are.
func (v value) isShort() bool {
	if v.fromArgument || v.parameter != nil {
		return false
	}
	isFromData := v.kind == dynamicKind || v.kind == textKind || v.kind == jsonKind
	return v.short || v.isInteger() || v.kind == nullKind || isFromData
}

// scale returns the scale of an answer's column that has this value.
func (v value) scale() int {
	switch {
	case v.staticType() != firn.DecimalColumn:
		return 0
	case v.isShort():
		return firn.ShortScale
	}
	return firn.LongScale
}

// roundsShort reports whether the places of a round or a CAST are known, and few.
func roundsShort(places string) bool {
	n, err := strconv.Atoi(places)
	return err == nil && n <= firn.ShortScale
}

func fractionLiteral(text string) value {
	v := fractionConstant
	_, fraction, _ := strings.Cut(text, ".")
	v.short = len(fraction) <= firn.ShortScale && !strings.ContainsAny(text, "eE")
	return v
}
