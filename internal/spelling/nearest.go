package spelling

import (
	"regexp"
	"slices"
	"unicode"
)

// Nearest returns the one among some names that was most likely meant by another, or "".
func Nearest(name string, names []string) string {
	return nearest(name, names, func(string, int) bool { return true })
}

// Mistyped is like [Nearest], but stricter. It is for fields, values and categories, of which many are
// optional and short: USD is no slip for UAH, id none for order_id, and min_price none for max_price.
func Mistyped(name string, names []string) string {
	const longName = 8
	return nearest(name, names, func(other string, distance int) bool {
		isNear := distance == 1 || distance == 2 && len(appendLetters(nil, name)) >= longName
		return distance == 0 || isNear && !areCodes(name, other) && !differInAShortWord(name, other)
	})
}

// nearest takes time in proportion to the length of all names.
func nearest(name string, names []string, accepts func(other string, distance int) bool) (best string) {
	least, letters := farApart, appendLetters(nil, name)
	var otherLetters []rune
	for _, other := range names {
		otherLetters = appendLetters(otherLetters[:0], other)
		d := distance(name, other, letters, otherLetters)
		if isBetter := d < least || d == least && best != "" && other < best; isBetter && other != name && accepts(other, d) {
			best, least = other, d
		}
	}
	return best
}

const (
	lastWord = 3 // the distance of Paid and OrderPaid
	farApart = 4
)

// distance counts the typing errors between two names with the letters a and b. Case and punctuation are none.
func distance(x, y string, a, b []rune) int {
	if len(a) > len(b) {
		a, b, x, y = b, a, y, x
	}
	const longName = 5 // from which two errors leave a name recognisable
	most := 1
	if len(b) >= longName {
		most = 2
	}
	d := farApart
	switch {
	case len(a) == 0:
	case slices.Equal(a, b):
		return 0
	case len(b) < 3: // x and y
	case len(b)-len(a) > 1 && slices.Equal(a, b[len(b)-len(a):]):
		if beginsWord(y, len(b)-len(a)) { // not in Locked and Unlocked
			d = lastWord
		}
	case len(b)-len(a) <= most:
		if edits := editsUpTo(most, a, b); edits <= most && !differInAWord(x, y) {
			d = edits
		}
	}
	if d < farApart && slices.ContainsFunc(b, unicode.IsDigit) && differInNumbers(a, b) {
		return farApart
	}
	return d
}

// differInNumbers holds for line1 and line2, for Paid and PaidV2, and for T20PrintY and T21PrintZ.
func differInNumbers(a, b []rune) bool {
	first, second := numbers.FindAllString(string(a), -1), numbers.FindAllString(string(b), -1)
	return withoutNumbers(a) == withoutNumbers(b) || first != nil && second != nil && !slices.Equal(first, second)
}

func isLetterOrDigit(r rune) bool { return unicode.IsLetter(r) || unicode.IsDigit(r) }

func appendLetters(letters []rune, name string) []rune {
	for _, r := range name {
		if isLetterOrDigit(r) {
			letters = append(letters, unicode.ToLower(r))
		}
	}
	return letters
}

var numbers = regexp.MustCompile(`v\pN+$|\pN`)

func withoutNumbers(letters []rune) string { return numbers.ReplaceAllString(string(letters), "") }

// beginsWord reports whether a word of a name begins after some letters.
func beginsWord(name string, letters int) bool {
	var before rune
	for _, r := range name {
		if isLetterOrDigit(r) {
			if letters--; letters < 0 {
				return !isLetterOrDigit(before) || unicode.IsUpper(r) && !unicode.IsUpper(before)
			}
		}
		before = r
	}
	return false
}

// Edits returns the least number of letters to insert, delete, replace or swap, or most+1 if that is more.
func Edits(most int, x, y string) int { return editsUpTo(most, []rune(x), []rune(y)) }

func editsUpTo(most int, a, b []rune) int {
	for len(a) > 0 && len(b) > 0 && a[0] == b[0] {
		a, b = a[1:], b[1:]
	}
	if len(a) == 0 || len(b) == 0 {
		return min(len(a)+len(b), most+1)
	}
	if most == 0 {
		return 1
	}
	rest := min(editsUpTo(most-1, a[1:], b[1:]), editsUpTo(most-1, a[1:], b), editsUpTo(most-1, a, b[1:]))
	if len(a) > 1 && len(b) > 1 && a[0] == b[1] && a[1] == b[0] {
		rest = min(rest, editsUpTo(most-1, a[2:], b[2:]))
	}
	return 1 + rest
}
