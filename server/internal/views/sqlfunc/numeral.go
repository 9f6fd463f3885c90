package sqlfunc

import (
	"bytes"
	"cmp"
	"math"
	"strconv"
	"strings"

	"github.com/ncruces/go-sqlite3"

	"github.com/firndb/firn"
	"github.com/firndb/firn/internal/encoding/decimal"
)

// RoundedNumberFormat is the warning about a number that [LosesDigits].
const RoundedNumberFormat = "the number %.60s has more digits than SQL can hold, so it is rounded; " +
	"keep an id as text, in quotes or with CAST(data->>'id' AS text), or write CAST(x AS real) if rounding does no harm"

var roundedNumber = &cause{firn.WarnPrecision, RoundedNumberFormat}

// numeral is a number as it was written: sign × 0.digits × 10^point.
type numeral struct {
	sign   int
	digits []byte // neither begin nor end with 0
	point  int
}

// readNumeral reads the text of a number. It appends the digits to buffer.
func readNumeral(buffer, text []byte) numeral {
	n := numeral{sign: 1}
	if len(text) > 0 && text[0] == '-' {
		n.sign = -1
	}
	text = withoutSign(text)
	for i, c := range text {
		if c == 'e' || c == 'E' {
			exponent, _ := strconv.ParseInt(string(text[i+1:]), 10, 31) // beyond that, it is the largest
			n.point, text = int(exponent), text[:i]
			break
		}
	}
	whole, fraction, _ := bytes.Cut(text, []byte("."))
	n.digits = bytes.TrimLeft(append(append(buffer, whole...), fraction...), "0")
	n.point += len(n.digits) - len(fraction)
	if n.digits = bytes.TrimRight(n.digits, "0"); len(n.digits) == 0 {
		return numeral{}
	}
	return n
}

// shortest returns the fewest digits that identify a finite number. An answer shows these.
func shortest(f float64) (n decimal.Number) {
	var buffer [32]byte
	mantissa, power, _ := bytes.Cut(strconv.AppendFloat(buffer[:0], math.Abs(f), 'e', -1, 64), []byte("e"))
	n.Exponent, _ = strconv.Atoi(string(power)) // AppendFloat wrote it
	n.Units = int64(mantissa[0] - '0')
	for _, digit := range mantissa[min(len("0."), len(mantissa)):] {
		n.Units, n.Exponent = n.Units*10+int64(digit-'0'), n.Exponent-1
	}
	if f < 0 {
		n.Units = -n.Units
	}
	return n
}

func (a numeral) compare(b numeral) int {
	if a.sign != b.sign {
		return cmp.Compare(a.sign, b.sign)
	}
	return a.sign * cmp.Or(cmp.Compare(a.point, b.point), bytes.Compare(a.digits, b.digits))
}

func compareNumerals(a, b []byte) int {
	var x, y [32]byte
	return readNumeral(x[:0], a).compare(readNumeral(y[:0], b))
}

// LosesDigits reports whether a text is a number that neither an integer nor a real gives back. What
// a program has printed from a float64, such as 0.30000000000000004, loses none.
func LosesDigits(text []byte) bool {
	if len(text) <= decimal.Digits && !bytes.Contains(text, []byte("e-")) && !bytes.Contains(text, []byte("E-")) {
		return false
	}
	text = bytes.Trim(text, spaces)
	f, isNumber := parseNumber(string(text))
	return isNumber && !isInteger(text) && !identifies(f, text)
}

func isInteger(text []byte) bool {
	if bytes.IndexByte(text, '.') >= 0 { // an error would allocate
		return false
	}
	_, err := strconv.ParseInt(string(text), 10, 64)
	return err == nil
}

// identifies reports whether a finite number is shown as a text, apart from its notation.
func identifies(f float64, text []byte) bool {
	var buffer [32]byte
	shown := strconv.AppendFloat(buffer[:0], f, 'g', -1, 64)
	return bytes.Equal(shown, text) || compareNumerals(shown, text) == 0
}

// numericType is that of SQLite, which converts text. It warns if that loses a digit.
func (s *Statement) numericType(v sqlite3.Value) sqlite3.Datatype {
	typ := v.Type()
	if typ != sqlite3.TEXT {
		return typ
	}
	text := v.RawText()
	s.checkText(text)
	if len(text) > decimal.Digits && !s.metLongText && isLongFraction(string(text)) {
		s.metLongText, s.amounts = true, true
	}
	return v.NumericType()
}

func (s *Statement) checkText(text []byte) {
	if s.isNew(roundedNumber) && LosesDigits(text) {
		s.warn(roundedNumber, strings.Trim(string(text), spaces))
	}
}

// CheckNumeral(x) is x. It warns of text that loses digits when SQLite converts it for a comparison.
const CheckNumeral = "_firn_check_numeral"

func checkNumeral(s *Statement, ctx sqlite3.Context, args []sqlite3.Value) {
	ctx.ResultValue(args[0])
	if args[0].Type() == sqlite3.TEXT {
		s.checkText(args[0].RawText())
	}
}
