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

// bothDayFieldsWarning says how the day of the month and the weekday combine, since schedulers
// disagree about it: crontab takes either, unless one begins with *, and Spring takes both.
func (c *calendar) bothDayFieldsWarning() string {
	fields := strings.Fields(c.expression)
	if len(fields) <= weekdayField {
		return ""
	}
	days, weekdays := fields[dayField], fields[weekdayField]
	everyDay, everyWeekday := c.spec.Dom&allDays == allDays, c.spec.Dow&allWeekdays == allWeekdays
	if bothMustMatch := (c.spec.Dom|c.spec.Dow)&wildcard != 0; bothMustMatch {
		if everyDay || everyWeekday {
			return ""
		}
		return fmt.Sprintf("its cron expression fires only where both the day of the month %s and the weekday %s match, as in a crontab; "+
			"for the days that match either, write a range in place of the *, such as 1-31/2", days, weekdays)
	}
	if everyDay && everyWeekday {
		return ""
	}
	remedy := "if you do not mean that, write * in one of them; a weekday such as FRI#2 is the second Friday"
	isOneWeekday := bits.OnesCount64(c.spec.Dow&allWeekdays) == 1 && !strings.ContainsAny(weekdays, ",-/#")
	if week := weekOfMonth[days]; week != 0 && isOneWeekday {
		fields[dayField], fields[weekdayField] = "*", fmt.Sprintf("%s#%d", weekdays, week)
		remedy = fmt.Sprintf("for only the day that matches both, write %q", strings.Join(fields, " "))
	}
	return fmt.Sprintf("its cron expression fires wherever either the day of the month %s or the weekday %s matches, as in a crontab; %s", days, weekdays, remedy)
}
