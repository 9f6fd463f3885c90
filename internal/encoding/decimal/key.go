package decimal

import (
	"strconv"
)

// A key is a number in bytes that sort as the numbers do. Equal numbers have equal keys. The files of
// views store the keys of decimals, so these must never change.
//
//	decimal    class digits…                            the class alone for 0
//	           class digits… 0xF0                       if it is negative
//	quotient   [its floor] '/' dividend '/' divisor     three decimals; the floor has LongDigits
//
// The class is 14 bits: zeroClass ± (magnitudeBias + the magnitude), with the sign of the number. Each
// byte of the digits holds two, which in a negative number are subtracted from 99. Every byte of a
// decimal has its highest bit set, so a key can be followed by ASCII and keep its order.
const (
	keyMagnitudeMax = 4000
	magnitudeBias   = 1 << 12
	zeroClass       = 1 << 13

	keyBit      = 0x80
	negativeEnd = 0xF0
	divides     = '/'
)

// AppendKey appends the key of a number whose magnitude is within ±4000.
func (x Fraction) AppendKey(key []byte) []byte {
	if !x.Ends() {
		key = x.leading(LongDigits, Floor).appendKey(key)
	}
	return x.AppendUnorderedKey(key)
}

// AppendUnorderedKey leaves out the floor of a quotient, which takes long to compute.
func (x Fraction) AppendUnorderedKey(key []byte) []byte {
	switch {
	case x.long == nil && x.Ends():
		return x.short.appendKey(key)
	case x.long == nil:
		return Number{Units: x.divisor}.appendKey(append(x.short.appendKey(append(key, divides)), divides))
	case x.Ends():
		return x.long.dividend.appendKey(key)
	}
	return x.long.divisor.appendKey(append(x.long.dividend.appendKey(append(key, divides)), divides))
}

func (n Number) appendKey(key []byte) []byte {
	var buffer [20]byte
	n = n.trimmed()
	digits := strconv.AppendUint(buffer[:0], size(n.Units), 10)
	return appendKey(key, Fraction{short: n}.Sign(), digits, int64(len(digits)+n.Exponent))
}

func (x Long) appendKey(key []byte) []byte { return appendKey(key, x.Sign(), x.digits, x.Magnitude()) }

func appendKey[T string | []byte](key []byte, sign int, digits T, magnitude int64) []byte {
	class := zeroClass + int64(sign)*(magnitudeBias+magnitude)
	key = append(key, keyBit|byte(class>>7), keyBit|byte(class))
	for i := 0; i < len(digits) && sign != 0; i += 2 {
		pair := 10 * (digits[i] - '0')
		if i+1 < len(digits) {
			pair += digits[i+1] - '0'
		}
		if sign < 0 {
			pair = 99 - pair
		}
		key = append(key, keyBit|pair)
	}
	if sign < 0 {
		key = append(key, negativeEnd)
	}
	return key
}

// CutKey reads the key with which some bytes begin, and returns the bytes after it.
func CutKey(text []byte) (x Fraction, rest []byte, ok bool) {
	x, rest, ok = cutDecimalKey(text)
	if len(rest) == 0 || rest[0] != divides {
		return x, rest, ok
	}
	dividend, rest, ok := cutDecimalKey(rest[1:])
	if !ok || len(rest) == 0 {
		return x, rest, false
	}
	divisor, rest, ok := cutDecimalKey(rest[1:])
	if units, isWord := divisor.AsInt(); isWord && dividend.long == nil {
		return Fraction{short: dividend.short, divisor: units}, rest, ok && units > 1
	}
	under := divisor.Long()
	return Fraction{long: &longFraction{dividend.Long(), under}}, rest, ok && under.Sign() > 0 && under.exponent == 0
}

func cutDecimalKey(text []byte) (x Fraction, rest []byte, ok bool) {
	const classBytes, wordPairs = 2, wordDigits / 2
	end := 0
	for end < len(text) && text[end] >= keyBit {
		end++
	}
	if end < classBytes || end > classBytes+LongDigits/2+1 {
		return x, text, false
	}
	class := int(text[0]&^keyBit)<<7 | int(text[1]&^keyBit) - zeroClass
	pairs, rest := text[classBytes:end], text[end:]
	if class == 0 || len(pairs) == 0 {
		return x, rest, class == 0
	}
	negative := class < 0
	if negative {
		class, pairs = -class, pairs[:len(pairs)-1]
	}
	pair := func(b byte) byte {
		if negative {
			return (99 - b&^keyBit) % 100
		}
		return b &^ keyBit % 100
	}
	exponent := class - magnitudeBias - 2*len(pairs)
	if len(pairs) > wordPairs {
		digits := make([]byte, 0, LongDigits+2)
		for _, b := range pairs {
			digits = append(digits, '0'+pair(b)/10, '0'+pair(b)%10)
		}
		return FractionOfLong(newLong(negative, string(digits), int64(exponent))), rest, true
	}
	var units int64
	for _, b := range pairs {
		units = units*100 + int64(pair(b))
	}
	if negative {
		units = -units
	}
	return Fraction{short: Number{units, exponent}}, rest, true
}
