package definition

import (
	"fmt"
	"strings"

	"github.com/firndb/firn"
	"github.com/firndb/firn/internal/encoding/times"
	"github.com/firndb/firn/internal/jq"
)

// Rules know neither the zone nor the format of a time(ZONE) column. A row fails if its rule has
// compared such a column's time with another result than SQL would give.

// misreadTimes collects the comparisons of one event whose result a column's reading would change.
type misreadTimes struct {
	columns []Column
	found   []misreadTime
}

type misreadTime struct {
	jq.Comparison
	column int
	stored string // an operand, as the column would store it
}

func (m *misreadTimes) note(c jq.Comparison) {
	for i := range m.columns {
		r := m.columns[i].times
		if r == nil {
			continue
		}
		left, leftDiffers := r.reading(c.Left)
		right, rightDiffers := r.reading(c.Right)
		order := strings.Compare(left, right)
		agrees := order == c.Order || c.OnlyEquality && order != 0 && c.Order != 0
		isSameMicrosecond := order == 0 && leftDiffers == rightDiffers // which rules can tell apart
		if left == "" || right == "" || agrees || isSameMicrosecond {
			continue
		}
		if leftDiffers {
			m.found = append(m.found, misreadTime{c, i, left})
		}
		if rightDiffers {
			m.found = append(m.found, misreadTime{c, i, right})
		}
	}
}

// reading returns a time as the column stores it, or else as rules read it, or "". differs says that
// only the column reads it so.
func (r *timeReader) reading(text string) (stored string, differs bool) {
	forRules := ""
	if w, ok := times.ScanWritten(text); ok && w.ZoneName == "" {
		forRules = w.Instant().Format(firn.SQLTimeLayout)
	}
	if stored, ok := r.stored(text); ok {
		return stored, stored != forRules
	}
	return forRules, false
}

// check takes the row's columns before and after the event. A string that was in neither may belong
// to another column. m may be nil.
func (m *misreadTimes) check(before, after []any) error {
	if m == nil {
		return nil
	}
	for _, f := range m.found {
		if c := &m.columns[f.column]; columnOf(before, f.column) == f.stored || columnOf(after, f.column) == f.stored {
			return fmt.Errorf("the rule compares %q and %q, which sort differently in the column %s, because rules ignore its type %s; "+
				"compare them in SQL, store times with an offset, or convert them with strptime and mktime", f.Left, f.Right, c.Name, c.times)
		}
	}
	return nil
}
