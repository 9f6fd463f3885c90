package cron

import (
	"fmt"
	"regexp"
	"slices"
	"strconv"
	"strings"
	"time"

	gocron "github.com/netresearch/go-cron"
)

// The indexes of three fields.
const dayField, monthField, weekdayField = 2, 3, 4

var (
	onlyFebruary = regexp.MustCompile(`(?i)^(0?2|feb)$`)
	dayOrLast    = regexp.MustCompile(`^(29|30|31)[Ll]$`)
	lateDay      = regexp.MustCompile(`^(29|30|31)([Ww]?)$`)
)

// daysOf returns the items of the day of the month.
func daysOf(expression string) []string {
	if fields := strings.Fields(expression); len(fields) > dayField {
		return strings.Split(fields[dayField], ",")
	}
	return nil
}

// withoutDayOrLast writes an expression as two that the library knows. The second adds to the first
// in February, the only month that can lack a 29th or a 30th. It is "" if it is not needed.
func withoutDayOrLast(expression string) (usual, february string) {
	if !slices.ContainsFunc(daysOf(expression), dayOrLast.MatchString) {
		return expression, ""
	}
	rewrite := func(inFebruary bool) string {
		fields, days := strings.Fields(expression), daysOf(expression)
		for i, item := range days {
			switch m := dayOrLast.FindStringSubmatch(item); {
			case m == nil:
			case inFebruary || m[1] == "31":
				days[i] = "L"
			default:
				days[i] = m[1]
			}
		}
		fields[dayField] = strings.Join(days, ",")
		return strings.Join(fields, " ")
	}
	if fields := strings.Fields(expression); len(fields) > monthField && onlyFebruary.MatchString(fields[monthField]) {
		return rewrite(true), "" // the library refuses a 30th of February
	}
	return rewrite(false), rewrite(true)
}

// shortMonthsWarning names the months that the expression selects, but that lack a day which it names.
// It is "" if there are none, if their last day fires anyway, or if only 29 February is meant.
func (c *calendar) shortMonthsWarning() string {
	days := daysOf(c.expression)
	if slices.ContainsFunc(days, func(item string) bool { return strings.ContainsAny(item, "Ll") }) {
		return ""
	}
	for _, item := range slices.Backward(slices.Sorted(slices.Values(days))) {
		m := lateDay.FindStringSubmatch(item)
		if m == nil {
			continue
		}
		n, _ := strconv.Atoi(m[1]) // the pattern has only digits there
		if months := monthsWithout(c.spec, n); months != nil {
			return fmt.Sprintf("its cron expression leaves out the months without a day %d: %s; write %[1]dL for that day or else the last one, or list only the months that have it",
				n, strings.Join(months, ", "))
		}
	}
	return ""
}

func monthsWithout(spec *gocron.SpecSchedule, day int) (names []string) {
	const commonYear = 2001
	for month := time.January; month <= time.December; month++ {
		last := time.Date(commonYear, month+1, 0, 0, 0, 0, 0, time.UTC).Day()
		switch lacksDay := spec.Month&(1<<month) != 0 && last < day; {
		case !lacksDay || spec.Dom&(1<<last) != 0:
		case day > 29:
			names = append(names, month.String())
		case spec.Month&allMonths != 1<<time.February:
			names = append(names, "February, except in leap years")
		}
	}
	return names
}
