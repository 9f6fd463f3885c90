package jq

import (
	"encoding/json"
	"slices"

	"github.com/firndb/firn"
	"github.com/firndb/firn/internal/encoding/decimal"
)

// A real column declares that its number is approximate. So a view's rule is not rounded by
// storing an average there. It is still rounded if an approximation decides a comparison, also at
// a later event (approximations.go).

// measurements says which of a view's numbers are approximate by declaration.
type measurements struct {
	some     bool // it has a real column
	unlisted bool // and no decimal one, so fields without a column count too
	long     bool // it has a real column, and no json one that would show 100 digits as exact
}

func measurementsOf(c Columns) measurements {
	if !c.has(firn.RealColumn) {
		return measurements{}
	}
	return measurements{some: true, unlisted: !c.has(firn.DecimalColumn), long: !c.has(firn.JSONColumn)}
}

// measurementPartsMax bounds an array or object of measurements, since each run looks at all of it.
const measurementPartsMax = 65

func (m *machine) isMeasurement(field string, size extent) bool {
	if size.parts > measurementPartsMax {
		return false
	}
	typ, listed := m.columns[field]
	return typ == firn.RealColumn || !listed && m.measurements.unlisted
}

// findStoredInexact is findInexact for a run's result, without its measurements.
func (m *machine) findStoredInexact(result any, found func(number string)) {
	fields, isObject := result.(map[string]any)
	if !isObject || !m.measurements.some || len(fields) > fieldsMax {
		m.findInexact(result, found)
		return
	}
	for name, v := range fields {
		if !m.isMeasurement(name, extentOf(v)) {
			m.findInexact(v, found)
		}
	}
}

func (m *machine) storesInexact(result any) (stores bool) {
	if m.anyInexact() {
		m.findStoredInexact(result, func(string) { stores = true })
	}
	return stores
}

// shortensMeasurement takes the operands and the result of an operation that was cut to 100 digits.
// It holds for a moving average, which gains a digit with each event, but not for 1e300 + 1e-300.
// A decimal column marks its row itself if it gets such a number.
func (m *machine) shortensMeasurement(numbers ...any) bool {
	return m.measurements.long && slices.ContainsFunc(numbers, func(v any) bool {
		text, _ := v.(json.Number)
		return len(text) > decimal.LongDigits/2
	})
}
