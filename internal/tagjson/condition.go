package tagjson

import (
	"errors"
	"fmt"
	"strconv"
	"strings"

	"github.com/firndb/firn"
	"github.com/firndb/firn/internal/jsonline"
)

// ConditionKey is the member that makes an object a condition.
const ConditionKey = "failIfEventsMatch"

// ParseCondition reads and checks {"failIfEventsMatch":QUERY,"after":41,"history":"…"}.
func ParseCondition(members []jsonline.Member) (_ *firn.Condition, err error) {
	var c firn.Condition
	for _, m := range members {
		switch text := strings.Trim(string(m.Value), `"`); {
		case m.Name == ConditionKey:
			c.FailIfEventsMatch, err = ParseQuery(m.Value)
		case m.Name != "after" && m.Name != "history":
			return nil, fmt.Errorf("unknown key %.64q in a condition, which has only failIfEventsMatch, after and history; an event is an object of its own", m.Name)
		case m.IsNull():
		case m.Name == "after":
			c.After, err = parseAfter(text)
		default:
			c.History, err = parseHistory(text)
		}
		if err != nil {
			return nil, fmt.Errorf("%s: %w", m.Name, err)
		}
	}
	if c.FailIfEventsMatch == nil {
		return nil, errors.New(`the condition has no "failIfEventsMatch"; add a query like ` + exampleQuery)
	}
	return &c, nil
}

func parseAfter(text string) (firn.Position, error) {
	n, err := strconv.ParseUint(strings.TrimPrefix(text, "@"), 10, 64)
	if err != nil {
		return 0, fmt.Errorf("%.40q is no position; give the whole number, 0 or more, that the read returned", text)
	}
	return firn.Position(n), nil
}

func parseHistory(text string) (firn.ID, error) {
	id, err := firn.ParseID(text)
	if err == nil && id.IsZero() {
		err = fmt.Errorf("%s is no store's history; give the one that the read returned, or leave it out", text)
	}
	return id, err
}

// Condition is the inverse of [ParseCondition].
func Condition(c *firn.Condition) []byte {
	var o jsonline.Object
	o.JSON(ConditionKey, Query(c.FailIfEventsMatch))
	o.Uint("after", uint64(c.After))
	if !c.History.IsZero() {
		o.UUID("history", c.History)
	}
	return o.Bytes()
}
