package query

import (
	"fmt"
	"strings"

	"github.com/ncruces/go-sqlite3"

	"github.com/firndb/firn"
	"github.com/firndb/firn/server/internal/views/definition"
	"github.com/firndb/firn/server/internal/views/schema"
	"github.com/firndb/firn/server/internal/views/sqlfunc"
)

// A column of text may hold amounts or times, which then sort wrongly. Watching each value that a
// query sorts would cost it the column's index, so a sample decides.
const (
	sampleRows     = 1000
	sampleWordsMax = 8 // of values that are neither, before it is taken for ordinary text
)

// orderSample is what the first rows of a view have told about a column.
type orderSample struct {
	layout   *schema.Layout
	part     string // see [permitted.id]
	position firn.Position
	a, b     string // a pair that sorts wrongly; "": there is none
	first    string // the beginning of a value
	full     bool   // new rows would hardly change it
}

// holdsFor reports whether the sample need not be taken again. One with a pair never holds: its
// values may have been erased since.
func (s *orderSample) holdsFor(t *table) bool {
	if s.layout != t.Layout || s.part != t.permitted.id() || s.a != "" {
		return false
	}
	return s.position == t.Position || s.full && t.Position-s.position < sampleRows
}

// checkTextOrder warns if the answer depends on the order of such a column.
func (r *run) checkTextOrder(reader *reader) error {
	for _, c := range r.rewritten.OrderedAsText {
		t := r.viewOf(c.Table)
		if t == nil || !t.used {
			continue
		}
		sample := reader.samples[c.TableColumn]
		if !sample.holdsFor(t) || c.Mismatches(sample.first) {
			var err error
			if sample, err = reader.sampleOrder(t, t.ColumnIndex(c.Column)); err != nil {
				return err
			}
			reader.samples[c.TableColumn] = sample
		}
		if c.Mismatches(sample.first) {
			r.warn(firn.SQLWarning{Kind: firn.WarnType, Message: fmt.Sprintf(
				"the column %s of %s has text such as %q, and is compared as text with a time in a different format; declare it as time, or use the same format for both", c.Column, t.Name, sample.first)})
		}
		if sample.a != "" && !c.Converted() {
			r.warn(firn.SQLWarning{Kind: firn.WarnType, Message: fmt.Sprintf(
				"the column %s of %s is ordered as text, so %q comes before %q; declare it with another type, or %s", c.Column, t.Name, sample.a, sample.b, sqlfunc.OrderAdvice)})
		}
	}
	return nil
}

func (r *reader) sampleOrder(t *table, column int) (orderSample, error) {
	sample, values, words := orderSample{layout: t.Layout, part: t.permitted.id(), position: t.Position}, 0, 0
	var check sqlfunc.OrderCheck
	sql, rows := "SELECT "+definition.StoredName(column)+" FROM #rows WHERE key >= ?1 AND key < ?2 ORDER BY key", 0
	err := t.eachInWhile(r.DB, t.permitted.ranges(), sql, func(stmt *sqlite3.Stmt) bool {
		text := stmt.ColumnText(0)
		if rows++; text == "" {
			return rows < sampleRows
		}
		text = strings.Trim(text, `"`) // of a string in JSON
		earlier, hasValue := check.Add(text)
		if earlier != "" {
			sample.a, sample.b = min(earlier, text), max(earlier, text)
		}
		if values == 0 {
			sample.first = fmt.Sprintf("%.40s", text)
		}
		values++
		if !hasValue {
			words++
		}
		return earlier == "" && words < sampleWordsMax && rows < sampleRows
	})
	sample.full = values == sampleRows || words == sampleWordsMax
	return sample, err
}
