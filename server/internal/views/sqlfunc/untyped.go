package sqlfunc

import (
	"bytes"
	"cmp"
	"math"
	"slices"
	"strconv"
	"strings"

	"github.com/cespare/xxhash/v2"
	"github.com/ncruces/go-sqlite3"
)

// The functions for values whose type only each row tells, such as those of JSON. A place is a number
// from 1 that the calls share whose values meet.
const (
	// Compare(a, b, place) is -1, 0 or 1. Text beside a number is converted, and two times are instants.
	Compare = "_firn_compare"

	// Differ(a, b) is Compare for equality, so it does not fail on values that have no order.
	Differ = "_firn_differ"

	// NullIf(a, b) is nullif with the equality of Differ.
	NullIf = "_firn_nullif"

	// Between(x, low, high, place) is BETWEEN in the order of Compare.
	Between = "_firn_between"

	// BooleanText(x) turns 1 and 0, which ->> gives for booleans, into 'true' and 'false'.
	BooleanText = "_firn_boolean_text"

	// CheckOrder(x, place) is x. It fails if the place has both numbers and text that begins like one.
	CheckOrder = "_firn_check_order"

	// Match(x, place, spells, type, key) is [Item]. It fails if values at the place would miss each other,
	// as 7 and "7" do, or be taken for one, as true and 1 are. The last three arguments are for
	// json_each: whether a boolean becomes true or false, the type of x, and a key within which the values meet.
	Match = "_firn_match"

	// Refuse(x, message) fails, for a fault that matters only if a row reaches it.
	Refuse = "_firn_refuse"
)

const castAdvice = "write CAST(x AS decimal) for amounts, or CAST(x AS text) for codes"

func refuse(s *Statement, _ sqlite3.Context, args []sqlite3.Value) { s.fail("%s", args[1].Text()) }

func compareUntyped(s *Statement, ctx sqlite3.Context, args []sqlite3.Value) {
	if order, known := s.compareValues(args[0], args[1], args[2:]); known {
		ctx.ResultInt(order)
	}
}

func nullIf(s *Statement, ctx sqlite3.Context, args []sqlite3.Value) {
	if order, known := s.compareValues(args[0], args[1], nil); order != 0 || !known {
		ctx.ResultValue(args[0])
	}
}

func between(s *Statement, ctx sqlite3.Context, args []sqlite3.Value) {
	low, hasLow := s.compareValues(args[0], args[1], args[3:])
	high, hasHigh := s.compareValues(args[0], args[2], args[3:])
	if low < 0 || high > 0 {
		ctx.ResultBool(false)
	} else if hasLow && hasHigh {
		ctx.ResultBool(true)
	}
}

func booleanText(_ *Statement, ctx sqlite3.Context, args []sqlite3.Value) {
	if v := args[0]; v.Type() == sqlite3.INTEGER && (v.Int64() == 0 || v.Int64() == 1) {
		ctx.ResultText(strconv.FormatBool(v.Bool()))
		return
	}
	ctx.ResultValue(args[0])
}

// compareValues returns 0 and false if a value is NULL. Without a place, only equality matters.
func (s *Statement) compareValues(x, y sqlite3.Value, place []sqlite3.Value) (order int, known bool) {
	switch a, b := x.Type(), y.Type(); {
	case a == sqlite3.NULL || b == sqlite3.NULL:
		return 0, false
	case a == sqlite3.FLOAT && (b == a || b == sqlite3.INTEGER && math.Abs(y.Float()) < 1<<53):
		return cmp.Compare(x.Float(), y.Float()), true
	case a == b && (a == sqlite3.BLOB || a == sqlite3.TEXT && !isKey(x.RawText()) && !isKey(y.RawText())):
		return s.compareTexts(x, y, place), true
	case len(place) > 0 && (a == sqlite3.TEXT) != (b == sqlite3.TEXT):
		s.noteOrdered(place[0], true, nil)
	}
	switch a, b := s.comparand(x), s.comparand(y); {
	case a.typ != sqlite3.NULL && b.typ != sqlite3.NULL:
		return a.compare(b), true
	case len(place) > 0:
		s.fail("%s and %s have no order, because only one is a number; keep only the rows WHERE pg_input_is_valid(x, 'numeric'), or write CAST(x AS text)", shown(x), shown(y))
	}
	return 1, true
}

// compareTexts does not convert two numbers: they may be codes or versions.
func (s *Statement) compareTexts(x, y sqlite3.Value, place []sqlite3.Value) int {
	a, b := x.Text(), y.Text()
	first, isTime := ParseTime(a)
	other, isAlso := ParseTime(b)
	order := strings.Compare(a, b)
	switch {
	case isTime && isAlso:
		return first.Compare(other)
	case len(place) == 0:
	case isTime && !sortsBesideTimes(b):
		s.failNoTime(y)
	case isAlso && !sortsBesideTimes(a):
		s.failNoTime(x)
	case IsNumber(a) && IsNumber(b) && compareNumerals([]byte(a), []byte(b)) != order:
		s.noteOrdered(place[0], false, []byte(a))
	}
	return order
}

// comparand is NULL for text that is neither a number nor a boolean. It does not ask SQLite for
// the numeric type, which would turn a constant into a number for the later rows too.
func (s *Statement) comparand(v sqlite3.Value) number {
	if n, isNumber := numberIn(v); isNumber || v.Type() != sqlite3.TEXT {
		return n
	}
	switch text := v.Text(); {
	case text == "true":
		return integerNumber(1)
	case text == "false":
		return integerNumber(0)
	case NeedsParsing([]byte(text)):
		return s.operand(v)
	case IsNumber(text):
		if n, err := strconv.ParseInt(strings.Trim(text, spaces), 10, 64); err == nil {
			return integerNumber(n)
		}
		return realNumber(v.Float())
	}
	return null
}

// seenValues is what has met at one place of the statement.
type seenValues struct {
	hasNumbers bool
	someText   string // that would be ordered otherwise as a number

	// By the hashes of a key and of a number or boolean, whether that was bare (1) or in quotes (2). A
	// collision can only refuse values that are of both kinds anyway. The last two entries say whether 0
	// and 1 were numbers (1) or booleans (2).
	spellings map[uint8]*[spellingsMax + 2]uint8
}

const spellingsMax = 4096

func (s *Statement) seenAt(n int) *seenValues {
	if n > len(s.places) {
		s.places = append(s.places, make([]seenValues, n-len(s.places))...)
	}
	return &s.places[n-1]
}

// noteOrdered fails once a place has ordered some values as numbers, and others like them as text.
func (s *Statement) noteOrdered(place sqlite3.Value, isNumber bool, text []byte) {
	seen := s.seenAt(place.Int())
	if seen.hasNumbers = seen.hasNumbers || isNumber; seen.someText == "" && !s.isLabel(string(text)) {
		seen.someText = string(text)
	}
	if seen.hasNumbers && seen.someText != "" {
		s.fail("the text %.40q is ordered together with numbers; %s", seen.someText, castAdvice)
	}
}

// isLabel reports whether the statement itself has put a text such as '6+' among numbers.
func (s *Statement) isLabel(text string) bool {
	return text != "" && !IsNumber(text) && strings.Contains(s.SQL, "'"+text+"'")
}

func checkOrder(s *Statement, ctx sqlite3.Context, args []sqlite3.Value) {
	ctx.ResultValue(args[0])
	switch args[0].Type() {
	case sqlite3.INTEGER, sqlite3.FLOAT:
		s.noteOrdered(args[1], true, nil)
	case sqlite3.TEXT:
		if text := args[0].RawText(); beginsWithDigit(withoutSign(text)) {
			s.noteOrdered(args[1], false, text)
		} else if isKey(text) && !bytes.HasPrefix(text, []byte(textMark)) {
			s.noteOrdered(args[1], true, nil)
		}
	}
}

func match(s *Statement, ctx sqlite3.Context, args []sqlite3.Value) {
	item(s, ctx, args)
	var key []byte
	if len(args) > 2 {
		key = args[4].RawText()
	}
	switch n, isNumber := numberIn(args[0]); {
	case len(args) > 2 && isBoolean(args[3].RawText()):
		s.matchJSON(ctx, args[3].RawText(), args[1].Int(), args[2].Bool(), key)
	case isNumber:
		s.noteSpelling([]byte(n.String()), bare, args[1].Int(), key)
	default:
		text, isMarked := bytes.CutPrefix(args[0].RawText(), []byte(itemMark))
		spelling := uint8(inQuotes)
		if isMarked {
			spelling = bare
		}
		s.noteSpelling(text, spelling, args[1].Int(), key)
	}
}

// matchJSON is [Match] for JSON. It reports whether it has set the result.
func (s *Statement) matchJSON(ctx sqlite3.Context, json []byte, place int, spells bool, key []byte) bool {
	switch {
	case spells && isBoolean(json):
		ctx.ResultText(string(json))
		ctx.ResultSubtype(JSONSubtype)
		return true
	case len(json) > 0 && json[0] == '"':
		s.noteSpelling(json[1:len(json)-1], inQuotes, place, key)
	default:
		s.noteSpelling(json, bare, place, key)
	}
	return false
}

const bare, inQuotes = 1, 2

func (s *Statement) noteSpelling(text []byte, spelling uint8, place int, key []byte) {
	if place == 0 || len(text) == 0 || !isBoolean(text) && !isPlainNumeral(text) {
		return
	}
	if bytes.IndexByte(text, '.') > 0 {
		text = bytes.TrimSuffix(bytes.TrimRight(text, "0"), []byte("."))
	}
	seen, keyHash := s.seenAt(place), uint8(xxhash.Sum64(key))
	if seen.spellings == nil {
		seen.spellings = map[uint8]*[spellingsMax + 2]uint8{}
	}
	if seen.spellings[keyHash] == nil {
		seen.spellings[keyHash] = new([spellingsMax + 2]uint8)
	}
	table, i := seen.spellings[keyHash], xxhash.Sum64(text)%spellingsMax
	if table[i] |= spelling; table[i] == 1|2 {
		s.fail("numbers or booleans such as %.40s occur both with and without quotes, and would not match each other; %s", text, castAdvice)
	}
	if n := slices.Index([]string{"0", "1", "false", "true"}, string(text)); n >= 0 && spelling == bare {
		if table[spellingsMax+n%2] |= 1 << (n / 2); table[spellingsMax+n%2] == 1|2 {
			s.fail("%t and %d both occur in JSON, and would be taken for one value; write CAST(x AS text), or CAST(x AS boolean)", n%2 == 1, n%2)
		}
	}
}

func isPlainNumeral(text []byte) bool {
	return !slices.ContainsFunc(withoutSign(text), func(c byte) bool { return c-'0' > 9 && c != '.' })
}
