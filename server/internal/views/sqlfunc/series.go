package sqlfunc

import (
	"math"

	"github.com/ncruces/go-sqlite3"

	"github.com/firndb/firn"
)

// CheckSeries returns the start or the step of generate_series, and warns unless it is whole.
const CheckSeries = "_firn_check_series"

var notWhole = &cause{firn.WarnType, "generate_series counts in whole numbers, and reads %s as %d; compute from its value, as in value * 0.1 or date('2026-03-01', value || ' days')"}

func checkSeries(s *Statement, ctx sqlite3.Context, args []sqlite3.Value) {
	v := args[0]
	ctx.ResultValue(v)
	if v.NumericType() == sqlite3.TEXT || v.Float() != math.Trunc(v.Float()) {
		s.warn(notWhole, shown(v), v.Int64())
	}
}
