package console

import (
	"cmp"
	"fmt"
	"slices"
	"strings"

	"github.com/firndb/firn/internal/encoding/jsonapi"
	"github.com/firndb/firn/internal/encoding/rawjson"
)

// summary says in a few words what an event has changed in the state. If it has changed nothing, or
// the fold fails, it has the event's own fields instead.
type summary struct {
	Items  []summaryItem
	More   int
	IsData bool
}

type summaryItem struct {
	Name    string
	Was, Is string // Is "": the field was removed. Was "": it is new, or the old value is left out
}

const (
	summaryItemsMax      = 6
	summaryValueBytesMax = 28
	summaryBothBytesMax  = 36 // of an old and a new value
)

// summarize puts numbers first, so that a balance is in the same place for each event that moves it.
func summarize(l *jsonapi.LogEntry) summary {
	if len(l.Change) == 0 {
		return summarizeData(l.Event.Data)
	}
	var numbers, others []summaryItem
	for _, op := range l.Change {
		kind := &others
		if isNumber(op.Value) {
			kind = &numbers
		}
		if len(*kind) < summaryItemsMax {
			*kind = append(*kind, summarizeChange(&op))
		}
	}
	items := slices.Concat(numbers, others)
	shown := min(len(items), summaryItemsMax)
	return summary{Items: items[:shown], More: len(l.Change) - shown}
}

// summarizeChange leaves out an old text that would leave no room for the new one.
func summarizeChange(op *jsonapi.PatchOperation) summaryItem {
	item := summaryItem{Name: fieldName(op.Path), Is: shortValue(op.Value)}
	if isNumber(op.Was) || len(op.Was)+len(item.Is) <= summaryBothBytesMax {
		item.Was = shortValue(op.Was)
	}
	return item
}

func summarizeData(data []byte) summary {
	s := summary{IsData: true}
	tree, err := rawjson.Parse(data, len(data))
	if err != nil || tree.Kind() != rawjson.Object {
		if len(data) > 0 {
			s.Items = []summaryItem{{Is: shortValue(data)}}
		}
		return s
	}
	for name, value := range tree.Members() {
		if len(s.Items) == summaryItemsMax {
			break
		}
		s.Items = append(s.Items, summaryItem{Name: preview([]byte(name.String())), Is: shortValue(value.Bytes())})
	}
	s.More = tree.Len() - len(s.Items)
	return s
}

func isNumber(value []byte) bool {
	return len(value) > 0 && (value[0] == '-' || value[0] >= '0' && value[0] <= '9')
}

// shortValue counts what an object or an array has, and cuts a long text inside its quotes. It never
// cuts a number, which would then read as another.
func shortValue(value []byte) string {
	tree, err := rawjson.Parse(value, len(value))
	switch {
	case err != nil:
		return preview(value)
	case tree.Kind() == rawjson.Object && tree.Len() > 0:
		return "{" + count(tree.Len(), "field") + "}"
	case tree.Kind() == rawjson.Array && tree.Len() > 0:
		return "[" + count(tree.Len(), "item") + "]"
	case value[0] == '"' && len(value) > summaryValueBytesMax:
		return string(prefix(value, summaryValueBytesMax-2)) + `…"`
	}
	return preview(value)
}

// String is for a tooltip, since a row may be too narrow for all items.
func (s summary) String() string {
	var lines []string
	for _, item := range s.Items {
		value := cmp.Or(item.Is, "removed")
		if item.Was != "" && item.Is != "" {
			value = item.Was + " → " + item.Is
		}
		lines = append(lines, strings.TrimSpace(item.Name+" "+value))
	}
	if s.More > 0 {
		lines = append(lines, fmt.Sprint("and ", s.More, " more"))
	}
	return strings.Join(lines, "\n")
}
