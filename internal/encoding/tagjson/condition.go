package tagjson

import (
	"cmp"
	"errors"
	"fmt"
	"slices"
	"strconv"
	"strings"

	"github.com/firndb/firn"
	"github.com/firndb/firn/internal/encoding/jsonline"
)

// ConditionKey is the member that makes an object a condition.
const ConditionKey = "failIfEventsMatch"

// UnlessHasKey is the member of the short form: the types that one stream must not have.
const UnlessHasKey = "unless_has"

// ParseCondition reads one of these, each also with "after" and "history":
//
//	{"failIfEventsMatch":QUERY}, also with "stream", "category" or "prefix"
//	{"unless_has":["OrderPaid"],"stream":"order-7"}
//
// The second is about defaultStream if it names none.
func ParseCondition(members []jsonline.Member, defaultStream string) (_ *firn.Condition, err error) {
	var c firn.Condition
	var types []string
	for _, m := range members {
		switch text := strings.Trim(string(m.Value), `"`); {
		case m.Name == ConditionKey:
			c.FailIfEventsMatch, err = ParseQuery(m.Value)
		case !slices.Contains(optionalKeys, m.Name):
			return nil, fmt.Errorf("unknown key %.64q in a condition, which accepts only %s, %s; put an event in a separate object", m.Name, ConditionKey, strings.Join(optionalKeys, ", "))
		case m.IsNull():
		case m.Name == UnlessHasKey:
			if types, err = UnlessHas(&m); err != nil {
				return nil, err
			}
		case m.Name == "stream":
			c.Stream, err = parseName(&m)
		case m.Name == "category":
			c.Category, err = parseName(&m)
		case m.Name == "prefix":
			c.Prefix, err = parseName(&m)
		case m.Name == "after":
			c.After, err = parseAfter(text)
		default:
			c.History, err = parseHistory(text)
		}
		if err != nil {
			return nil, fmt.Errorf("%s: %w", m.Name, err)
		}
	}
	if types != nil {
		if c.FailIfEventsMatch != nil || c.Category+c.Prefix != "" {
			return nil, errors.New(`"unless_has" applies to one stream, and cannot be combined with "failIfEventsMatch", "category" or "prefix"; use two conditions, or omit it`)
		}
		if c.Stream = cmp.Or(c.Stream, defaultStream); c.Stream == "" {
			return nil, errors.New(`"unless_has" requires "stream"`)
		}
		c.FailIfEventsMatch = firn.Match{{Types: types}}
	}
	if c.FailIfEventsMatch == nil {
		return nil, errors.New(`the condition has no "failIfEventsMatch"; add a query like ` + exampleQuery)
	}
	return &c, firn.CheckConditions(&c)
}

var optionalKeys = []string{UnlessHasKey, "stream", "category", "prefix", "after", "history"}

// UnlessHas reads the types of the member [UnlessHasKey]: a list, or one type.
func UnlessHas(m *jsonline.Member) ([]string, error) {
	one, err := m.String()
	types := []string{one}
	if err != nil {
		if types, err = stringsOf(m); err != nil {
			return nil, err
		}
	}
	if len(types) == 0 || slices.Contains(types, "") {
		return nil, fmt.Errorf(`%s is %.40s; it must list one or more types, such as ["OrderPaid"]`, m.Name, m.Value)
	}
	return types, nil
}

// parseName refuses an empty name, which would widen the condition to all streams.
func parseName(m *jsonline.Member) (string, error) {
	name, err := m.String()
	if err == nil && name == "" {
		err = errors.New("it is empty; specify a name, or omit it for all streams")
	}
	return name, err
}

func parseAfter(text string) (firn.Position, error) {
	n, err := strconv.ParseUint(strings.TrimPrefix(text, "@"), 10, 64)
	if err != nil {
		return 0, fmt.Errorf("%.40q is not a valid position; use the non-negative integer that the read returned", text)
	}
	return firn.Position(n), nil
}

func parseHistory(text string) (firn.ID, error) {
	id, err := firn.ParseID(text)
	if err == nil && id.IsZero() {
		err = fmt.Errorf("%s is not a valid history id; use the one that the read returned, or omit it", text)
	}
	return id, err
}

// Condition is the inverse of [ParseCondition].
func Condition(c *firn.Condition) []byte {
	var o jsonline.Object
	o.JSON(ConditionKey, Query(c.FailIfEventsMatch))
	if kind, name := Narrowing(c); name != "" {
		o.String(kind, name)
	}
	o.Uint("after", uint64(c.After))
	if !c.History.IsZero() {
		o.UUID("history", c.History)
	}
	return o.Bytes()
}

// Narrowing returns which streams a condition sees: "stream", "category" or "prefix", and its
// name. The name is empty if it sees all.
func Narrowing(c *firn.Condition) (kind, name string) {
	switch {
	case c.Stream != "":
		return "stream", c.Stream
	case c.Category != "":
		return "category", c.Category
	}
	return "prefix", c.Prefix
}
