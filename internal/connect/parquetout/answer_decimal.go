package parquetout

import (
	"encoding/json"
	"fmt"
	"math/big"

	"github.com/parquet-go/parquet-go"

	"github.com/firndb/firn"
)

const (
	decimalDigits = 38 // the most that DuckDB, Spark and Trino read
	decimalBytes  = 16
)

var unitsLimit = powerOfTen(decimalDigits)

func powerOfTen(n int) *big.Int { return new(big.Int).Exp(big.NewInt(10), big.NewInt(int64(n)), nil) }

// scaleFor returns the scale that follows from the statement, or else one that suits the values.
func scaleFor(c firn.Column, values []any) int {
	switch {
	case c.Scale > 0:
		return min(c.Scale, decimalDigits)
	case c.Type == firn.DecimalColumn && firstRounded(values, firn.ShortScale) == nil:
		return firn.ShortScale
	}
	return firn.LongScale
}

func decimalType(scale int) answerType {
	node, unitsPerOne := parquet.Decimal(scale, decimalDigits, parquet.FixedLenByteArrayType(decimalBytes)), powerOfTen(scale)
	return answerType{firn.DecimalColumn, node, func(value any) (parquet.Value, bool) { return toDecimal(value, unitsPerOne) }}
}

// unitsOf returns a number in units of a decimal's last place, with halves rounded away from zero;
// nil if it is not finite.
func unitsOf(number any, unitsPerOne *big.Int) (units *big.Int, rounded bool) {
	exact, ok := new(big.Rat).SetString(fmt.Sprint(number))
	if !ok {
		return nil, false
	}
	units = new(big.Int).Mul(exact.Num(), unitsPerOne)
	_, rest := units.QuoRem(units, exact.Denom(), new(big.Int))
	if rest.Lsh(rest, 1).CmpAbs(exact.Denom()) >= 0 {
		units.Add(units, big.NewInt(int64(exact.Sign())))
	}
	return units, rest.Sign() != 0
}

// firstRounded returns the first number that has more places than a scale, or nil.
func firstRounded(numbers []any, scale int) any {
	unitsPerOne := powerOfTen(scale)
	for _, number := range numbers {
		if _, rounded := unitsOf(number, unitsPerOne); rounded {
			return number
		}
	}
	return nil
}

func toDecimal(value any, unitsPerOne *big.Int) (parquet.Value, bool) {
	var units *big.Int
	switch value.(type) {
	case json.Number, int64:
		units, _ = unitsOf(value, unitsPerOne)
	}
	if units == nil || units.CmpAbs(unitsLimit) >= 0 {
		return parquet.Value{}, false
	}
	if units.Sign() < 0 { // two's complement
		units.Add(units, new(big.Int).Lsh(big.NewInt(1), 8*decimalBytes))
	}
	return parquet.FixedLenByteArrayValue(units.FillBytes(make([]byte, decimalBytes))), true
}
