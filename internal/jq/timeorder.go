package jq

import (
	"context"
	"strings"
	"time"

	"github.com/firndb/firn/internal/encoding/times"
)

const timeAdvice = `give each time an offset and convert it, as in (.at + "+01:00" | fromdate)`

// zonesApart is the most by which the clocks of two zones differ.
const zonesApart = 26 * time.Hour

// Comparison is the result that a run has found for two strings.
type Comparison struct {
	Left, Right  string
	Order        int
	OnlyEquality bool // the run has asked only whether Order is 0
}

type comparedKey struct{}

// WithCompared returns a context under which an exact program with [Columns] reports the strings that
// it orders, and the timestamps that it tests for equality.
func WithCompared(ctx context.Context, report func(Comparison)) context.Context {
	return context.WithValue(ctx, comparedKey{}, report)
}

// comparisonReporter returns nil if nobody has asked.
func (m *machine) comparisonReporter() (report func(Comparison)) {
	if m.hasTimeColumn {
		report, _ = m.budget.ctx.Value(comparedKey{}).(func(Comparison))
	}
	return report
}

func (m *machine) compareStrings(l, r string, p purpose) int {
	order := m.orderOfStrings(l, r, p)
	if m.hasTimeColumn && l != r && (p == forOrder || mayDifferFromText(l, r)) {
		if report := m.comparisonReporter(); report != nil {
			report(Comparison{l, r, order, p == forEquality})
		}
	}
	return order
}

// orderOfStrings compares two timestamps as instants, and other strings as text. A timestamp without
// a zone is in UTC, as it is in SQL. It ends the run where that guess, or a zone's name, decides.
func (m *machine) orderOfStrings(l, r string, p purpose) int {
	asText := strings.Compare(l, r)
	if asText == 0 || !mayDifferFromText(l, r) {
		return asText
	}
	a, ok := times.ScanWritten(l)
	b, also := times.ScanWritten(r)
	if !ok || !also {
		return asText
	}
	order := a.Instant().Compare(b.Instant())
	lacksZone := a.HasOffset != b.HasOffset && a.ZoneName == b.ZoneName
	differsFromText := order != asText && (p == forOrder || order == 0)
	guessDecides := differsFromText && order != a.Wall.Compare(b.Wall)
	switch {
	case a.MayBeSlot && b.MayBeSlot && differsFromText:
		_ = m.budget.stop("%q and %q can be time slots or times with an offset; apply explode to both to compare them as text, or fromdate to compare instants", l, r)
	case a.ZoneName != b.ZoneName && a.Instant().Sub(b.Instant()).Abs() <= zonesApart:
		_ = m.budget.stop("%q and %q cannot be compared, because rules do not know time zones by name; store times with an offset, or %s", l, r, timeAdvice)
	case lacksZone && guessDecides:
		_ = m.budget.stop("the order of %q and %q depends on the time zone that one of them lacks; %s, or compare the dates as written with .at[:10]", l, r, timeAdvice)
	}
	return order
}

// mayDifferFromText is false for most strings, and for timestamps in UTC that have the same form.
func mayDifferFromText(l, r string) bool {
	return times.MayBeWritten(l) && times.MayBeWritten(r) && !haveOneForm(l, r)
}

// haveOneForm holds for dates, and for times in UTC with equally long fractions.
func haveOneForm(l, r string) bool {
	const seconds = len("2006-01-02T15:04:05")
	if len(l) != len(r) {
		return false
	}
	return len(l) == len(time.DateOnly) || isPlainUTC(l) && isPlainUTC(r) && l[seconds] == r[seconds]
}

// isPlainUTC reports whether a timestamp has the form 2026-03-01T14:32:07.5Z, and is neither at 24:00
// nor in a leap second.
func isPlainUTC(text string) bool {
	const shortest, longest = len("2006-01-02T15:04:05Z"), len("2006-01-02T15:04:05.999999999Z")
	if len(text) < shortest || len(text) > longest || text[len(text)-1] != 'Z' {
		return false
	}
	hasForm := text[4] == '-' && text[7] == '-' && text[10] == 'T' && text[16] == ':' && isDigits(text[len(text)-2:len(text)-1])
	return hasForm && text[11:13] != "24" && text[17] != '6'
}

// timeKey writes a timestamp in UTC, so that keys sort as instants do. A date is its own key.
func timeKey(text string) (string, bool) {
	w, ok := times.ScanWritten(text)
	if !ok {
		return "", false
	}
	t := w.Instant()
	key := strings.TrimSuffix(strings.TrimSuffix(t.Format(time.RFC3339Nano), "Z"), "T00:00:00")
	if t.Year() > 9999 {
		key = "9999-99" + key
	}
	return key, true
}
