package views

import (
	"encoding/json"
	"math"
	"strconv"
	"strings"
)

// SQLite has no decimals. As text they would keep any digit, but `HAVING max(total) > 5` would
// compare text with a number, and be wrong in silence. So a decimal is stored as the nearest
// float64, which gives back every number of up to 15 digits, and orders them correctly. Only
// adding needs care; see sum.
const decimalDigits = 15

// parseDecimal returns the float64 from which a decimal number can be recovered exactly.
func parseDecimal(text string) (float64, bool) {
	mantissa, _, _ := strings.Cut(strings.ToLower(text), "e")
	digits := strings.Replace(strings.TrimLeft(mantissa, "+-"), ".", "", 1)
	f, err := strconv.ParseFloat(text, 64)
	plain := err == nil && strings.Trim(digits, "0123456789") == ""
	significant := len(strings.Trim(digits, "0"))
	inRange := significant == 0 || math.Abs(f) > 1e-30 && math.Abs(f) < 1e30
	return f, plain && significant <= decimalDigits && inRange
}

// decimalText returns the decimal that a float64 represents, without the noise of arithmetic.
func decimalText(f float64) string {
	rounded, _ := strconv.ParseFloat(strconv.FormatFloat(f, 'e', decimalDigits-1, 64), 64)
	return strconv.FormatFloat(rounded, 'f', -1, 64)
}

// withPlaces adds zeros until a decimal has so many digits after the point.
func withPlaces(text string, places int) json.Number {
	whole, fraction, _ := strings.Cut(text, ".")
	if len(fraction) >= places {
		return json.Number(text)
	}
	return json.Number(whole + "." + fraction + strings.Repeat("0", places-len(fraction)))
}
