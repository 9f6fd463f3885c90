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

// scaleFor returns the scale that follows from the statement, or else one that suits the values. A long
// scale grows with them, because no fixed one holds every product, or a quotient close to zero.
func scaleFor(c firn.Column, values []any) int {
	places := 0
	for _, value := range values {
		if exact := exactOf(asStatic(c.StaticType, value)); exact != nil {
			n, _ := exact.FloatPrec()
			places = max(places, n)
		}
	}
	switch {
	case c.Scale > 0 && c.Scale < firn.LongScale:
		return c.Scale
	case c.Scale == 0 && c.Type == firn.DecimalColumn && places <= firn.ShortScale:
		return firn.ShortScale
	}
	return min(max(c.Scale, firn.LongScale, places), decimalDigits)
}

func decimalType(scale int) answerType {
	node, unitsPerOne := parquet.Decimal(scale, decimalDigits, parquet.FixedLenByteArrayType(decimalBytes)), new(big.Rat).SetInt(powerOfTen(scale))
	return answerType{firn.DecimalColumn, node, func(value any) (parquet.Value, bool) { return toDecimal(value, unitsPerOne) }}
}

// exactOf returns nil unless a value is a finite decimal or an integer.
func exactOf(value any) (exact *big.Rat) {
	switch value.(type) {
	case json.Number, int64:
		exact, _ = new(big.Rat).SetString(fmt.Sprint(value))
	}
	return exact
}

func toDecimal(value any, unitsPerOne *big.Rat) (parquet.Value, bool) {
	exact := exactOf(value)
	if exact == nil || !exact.Mul(exact, unitsPerOne).IsInt() || exact.Num().CmpAbs(unitsLimit) >= 0 {
		return parquet.Value{}, false
	}
	units := exact.Num()
	if units.Sign() < 0 { // two's complement
		units.Add(units, new(big.Int).Lsh(big.NewInt(1), 8*decimalBytes))
	}
	return parquet.FixedLenByteArrayValue(units.FillBytes(make([]byte, decimalBytes))), true
}
