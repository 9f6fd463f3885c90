package spelling

import (
	"regexp"
	"slices"
	"unicode"
)

// Nearest returns the one among some names that was most likely meant by another, or "".
func Nearest(name string, names []string) (best string) {
	least := farApart
	for _, other := range names {
		if d := distance(name, other); other != name && (d < least || d == least && best != "" && other < best) {
			best, least = other, d
		}
	}
	return best
}

// Mistyped is like [Nearest], but stricter. It is for fields and values, of which many are optional and
// short: USD is no slip for UAH, and id none for order_id.
func Mistyped(name string, names []string) string {
	const codeMax, longName = 3, 8
	letters := len(lettersOf(name))
	return Nearest(name, slices.DeleteFunc(slices.Clone(names), func(other string) bool {
		switch distance(name, other) {
		case 0:
			return false
		case 1:
			return max(letters, len(lettersOf(other))) <= codeMax
		case 2:
			return letters < longName
		}
		return true
	}))
}

const (
	lastWord = 3 // the distance of Paid and OrderPaid
	farApart = 4
)

// distance counts the typing errors between two names. Case and punctuation are none.
func distance(x, y string) int {
	a, b := lettersOf(x), lettersOf(y)
	if len(a) > len(b) {
		a, b, x, y = b, a, y, x
	}
	const longName = 5 // from which two errors leave a name recognisable
	most := 1
	if len(b) >= longName {
		most = 2
	}
	switch {
	case len(a) == 0:
		return farApart
	case slices.Equal(a, b):
		return 0
	case len(b) < 3 || slices.ContainsFunc(b, unicode.IsDigit) && withoutNumbers(a) == withoutNumbers(b): // x and y, line1 and line2, or Paid and PaidV2
		return farApart
	case len(b)-len(a) > 1 && slices.Equal(a, b[len(b)-len(a):]):
		if beginsWord(y, len(b)-len(a)) { // not in Locked and Unlocked
			return lastWord
		}
	case len(b)-len(a) <= most:
		if d := Edits(string(a), string(b)); d <= most && !differInAWord(x, y) {
			return d
		}
	}
	return farApart
}

func isLetterOrDigit(r rune) bool { return unicode.IsLetter(r) || unicode.IsDigit(r) }

func lettersOf(name string) (letters []rune) {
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

// Edits returns the least number of letters to insert, delete, replace or swap.
func Edits(x, y string) int {
	a, b := []rune(x), []rune(y)
	twoAbove, above, row := make([]int, len(b)+1), make([]int, len(b)+1), make([]int, len(b)+1)
	for j := range row {
		row[j] = j
	}
	for i := range a {
		twoAbove, above, row = above, row, twoAbove
		row[0] = i + 1
		for j := range b {
			replace := above[j]
			if a[i] != b[j] {
				replace++
			}
			row[j+1] = min(above[j+1]+1, row[j]+1, replace)
			if i > 0 && j > 0 && a[i] == b[j-1] && a[i-1] == b[j] {
				row[j+1] = min(row[j+1], twoAbove[j-1]+1)
			}
		}
	}
	return row[len(b)]
}
