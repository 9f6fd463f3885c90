package cron

import (
	"fmt"
	"math/bits"
	"slices"
	"strings"
)

// wildcard is the bit with which the library marks a field that has a *.
const wildcard = 1 << 63

// weekOfMonth numbers the days of the month that hold the nth occurrence of each weekday.
var weekOfMonth = map[string]int{"1-7": 1, "8-14": 2, "15-21": 3, "22-28": 4}

// Warning says where the expression may not mean what its author expects. It is "" if nowhere.
func (c *calendar) Warning() string {
	warnings := []string{c.bothDayFieldsWarning(), c.shortMonthsWarning()}
	return strings.Join(slices.DeleteFunc(warnings, func(w string) bool { return w == "" }), ". Also, ")
}

// dayFields says how the day of the month and the weekday combine, and whether each selects all days.
func (c *calendar) dayFields() (bothMustMatch, everyDay, everyWeekday bool) {
	return (c.spec.Dom|c.spec.Dow)&wildcard != 0, c.spec.Dom&allDays == allDays, c.spec.Dow&allWeekdays == allWeekdays
}

func (c *calendar) bothDayFieldsWarning() string {
	fields := strings.Fields(c.expression)
	if bothMustMatch, everyDay, everyWeekday := c.dayFields(); len(fields) <= weekdayField || !bothMustMatch || everyDay || everyWeekday {
		return ""
	}
	return fmt.Sprintf("its cron expression fires only where both the day of the month %s and the weekday %s match, as in a crontab", fields[dayField], fields[weekdayField])
}

// Ambiguity is for an expression that has both a day of the month and a weekday, about which schedulers
// disagree: crontab takes either, unless one begins with *, and Spring takes both. It is "" for others.
func (c *calendar) Ambiguity() string {
	fields := strings.Fields(c.expression)
	if bothMustMatch, everyDay, everyWeekday := c.dayFields(); len(fields) <= weekdayField || bothMustMatch || everyDay && everyWeekday {
		return ""
	}
	days, weekdays := fields[dayField], fields[weekdayField]
	remedy := "write * in one of them, and create a second schedule if you mean either; a weekday such as FRI#2 is the second Friday"
	isOneWeekday := bits.OnesCount64(c.spec.Dow&allWeekdays) == 1 && !strings.ContainsAny(weekdays, ",-/#")
	if week := weekOfMonth[days]; week != 0 && isOneWeekday {
		fields[dayField], fields[weekdayField] = "*", fmt.Sprintf("%s#%d", weekdays, week)
		remedy = fmt.Sprintf("for only the day that matches both, write %q", strings.Join(fields, " "))
	}
	return fmt.Sprintf("its cron expression fires wherever either the day of the month %s or the weekday %s matches, as in a crontab; %s", days, weekdays, remedy)
}
