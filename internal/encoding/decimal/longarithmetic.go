package decimal

import (
	"math/big"
	"math/bits"
	"strconv"
)

// The cost of each operation depends on the digits of its operands, and not on their exponents.

// Add returns x + y, rounded to LongDigits.
func (x Long) Add(y Long) (_ Long, exact bool) {
	if x.digits == "" || y.digits != "" && x.cmpSize(y) < 0 {
		x, y = y, x
	}
	// Of a number that is far below all digits of the sum, only the sign can matter.
	if lowest := min(x.exponent, x.Magnitude()-LongDigits) - 3; y.digits != "" && y.Magnitude() < lowest {
		y = Long{y.negative, "1", lowest}
	}
	return x.plus(y).limited()
}

// Sub returns x - y, rounded to LongDigits.
func (x Long) Sub(y Long) (_ Long, exact bool) {
	y.negative = y.Sign() > 0
	return x.Add(y)
}

// plus adds digit by digit, which takes less time than math/big needs to read the operands.
func (x Long) plus(y Long) Long {
	switch {
	case x.digits == "":
		return y
	case y.digits == "":
		return x
	case x.cmpSize(y) < 0:
		x, y = y, x
	}
	sign := x.Sign() * y.Sign()
	exponent := min(x.exponent, y.exponent)
	sum, carry := make([]byte, x.Magnitude()+1-exponent), 0
	for i := range sum {
		power := exponent + int64(i)
		digit := x.digit(power) + sign*y.digit(power) + carry + 10
		sum[len(sum)-1-i], carry = '0'+byte(digit%10), digit/10-1
	}
	return newLong(x.negative, string(sum), exponent)
}

// digit returns the digit that counts 10^power.
func (x Long) digit(power int64) int {
	if i := x.Magnitude() - 1 - power; 0 <= i && i < int64(len(x.digits)) {
		return int(x.digits[i] - '0')
	}
	return 0
}

// Mul returns x × y, rounded to LongDigits.
func (x Long) Mul(y Long) (_ Long, exact bool) { return x.times(y).limited() }

func (x Long) times(y Long) Long {
	if y == longOne {
		return x
	}
	product := x.units()
	return newLong(x.negative != y.negative, product.Mul(product, y.units()).String(), x.exponent+y.exponent)
}

// CmpQuotients returns the sign of a÷b - c÷d. Neither b nor d is zero.
func CmpQuotients(a, b, c, d Long) int { return a.times(d).Cmp(c.times(b)) * b.Sign() * d.Sign() }

// Quo returns x ÷ y for a y that is not zero. A quotient that is not exact within LongDigits has more
// than the given number of digits, and rounds to that many as the true one does.
func (x Long) Quo(y Long, digits int) (_ Long, exact bool) {
	divide := divideByBig
	if len(y.digits) <= wordDigits {
		divide = divideByWord
	}
	quotient, places, hasRest := divide(x, y, digits+1+len(y.digits)-len(x.digits))
	last := byte('0')
	if hasRest {
		last = '1'
	}
	q := newLong(x.negative != y.negative, string(append(quotient, last)), x.exponent-y.exponent-int64(places)-1)
	if hasRest || len(q.digits) > LongDigits {
		return q, false
	}
	return q.limited()
}

// divideByBig divides the digits of x by those of y, to at least placesMin places.
func divideByBig(x, y Long, placesMin int) (quotient []byte, places int, hasRest bool) {
	dividend, divisor := x.units(), y.units()
	// A quotient that ends has no more places than the divisor has factors 2 or 5.
	places = max(divisor.BitLen(), placesMin)
	q, rest := dividend.QuoRem(dividend.Mul(dividend, powerOfTen(int64(places), nil)), divisor, new(big.Int))
	return q.Append(nil, 10), places, rest.Sign() != 0
}

// wordDigits is how many digits leave room for one more in a uint64.
const wordDigits = 18

// divideByWord is divideByBig for a divisor of up to wordDigits, such as the count of an average. Like
// plus, it saves the conversions of math/big.
func divideByWord(x, y Long, placesMin int) (quotient []byte, places int, hasRest bool) {
	divisor, _ := strconv.ParseUint(y.digits, 10, 64) // they are digits
	places = max(bits.Len64(divisor), placesMin)
	quotient = make([]byte, len(x.digits)+places, len(x.digits)+places+1)
	var rest uint64
	for start := 0; start < len(quotient); start += wordDigits {
		chunk := quotient[start:min(start+wordDigits, len(quotient))]
		var next uint64
		for i := range chunk {
			if next *= 10; start+i < len(x.digits) {
				next += uint64(x.digits[start+i] - '0')
			}
		}
		high, low := bits.Mul64(rest, uint64(powersOfTen[len(chunk)]))
		low, carry := bits.Add64(low, next, 0)
		next, rest = bits.Div64(high+carry, low, divisor)
		for i := len(chunk) - 1; i >= 0; i-- {
			chunk[i], next = '0'+byte(next%10), next/10
		}
	}
	return quotient, places, rest != 0
}

// Mod returns the remainder of x ÷ y for a y that is not zero. It has the sign of x.
func (x Long) Mod(y Long) (_ Long, exact bool) {
	if x.digits == "" || x.cmpSize(y) < 0 {
		return x.limited()
	}
	rest, divisor := x.units(), y.units()
	if x.exponent < y.exponent {
		divisor.Mul(divisor, powerOfTen(y.exponent-x.exponent, nil))
	} else {
		rest.Mul(rest, powerOfTen(x.exponent-y.exponent, divisor))
	}
	return newLong(x.negative, rest.Rem(rest, divisor).String(), min(x.exponent, y.exponent)).limited()
}

func (x Long) units() *big.Int {
	if units, ok := x.word(); ok {
		return new(big.Int).SetUint64(size(units))
	}
	units, _ := new(big.Int).SetString("0"+x.digits, 10) // they are digits
	return units
}

// powerOfTen returns 10^n, modulo m unless that is nil.
func powerOfTen(n int64, m *big.Int) *big.Int {
	return new(big.Int).Exp(big.NewInt(10), big.NewInt(n), m)
}
