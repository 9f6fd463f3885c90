package timetext

import (
	"cmp"
	"fmt"
	"regexp"
	"strconv"
	"strings"
	"time"
)

const (
	weekdayPart = `(?:(?:mon|tue|wed|thu|fri|sat|sun)[a-z]*,? +)?`
	yearPart    = `(?P<year>\d{4})`
	monthPart   = `(?P<month>[a-z]{3,9})\.?`
	dayPart     = `(?P<day>\d\d?)(?:st|nd|rd|th|\.)?`
	clockPart   = `(?P<hour>\d\d?):(?P<minute>\d\d)(?::(?P<second>\d\d(?:[.,]\d+)?))?(?: ?(?P<half>[ap]m))?`
	zonePart    = `(?: ?(?:(?:gmt|utc)?(?P<zone>[+-][\d:]{2,5})|(?P<zone>z|gmt|utc|[a-z]+/[\w/+-]+))(?: \(.*\)|\[.*\])?)?`
	afterDate   = `(?:(?:[t:_]|,? +(?:at )?)` + clockPart + zonePart + `)?$`
)

// spellings are the ways to write a time in which day and month cannot be confused.
var spellings = []*regexp.Regexp{
	regexp.MustCompile(`(?i)^` + yearPart + `[-/.](?P<month>\d\d?|[a-z]{3,9})[-/.](?P<day>\d\d?)` + afterDate),
	regexp.MustCompile(`(?i)^` + weekdayPart + dayPart + `[-/ ]?` + monthPart + `,?[-/ ]?` + yearPart + afterDate),
	regexp.MustCompile(`(?i)^` + weekdayPart + monthPart + `[-/ ]+` + dayPart + `,?[-/ ]` + yearPart + afterDate),
	regexp.MustCompile(`(?i)^` + weekdayPart + monthPart + ` +` + dayPart + ` ` + clockPart + zonePart + ` ` + yearPart + `$`),
	regexp.MustCompile(`(?i)^(?P<year>(?:19|20)\d\d)(?P<month>\d\d)(?P<day>\d\d)` +
		`(?:[-t_ ]?(?P<hour>\d\d)(?P<minute>\d\d)(?P<second>\d\d(?:[.,]\d+)?)?` + zonePart + `)?$`),
}

// toISO rewrites a time that begins with the year, or has an English month's name, as
// 2026-03-01T14:32:07 and its zone. It returns "" for any other text.
func toISO(text string) string {
	text = strings.Join(strings.Fields(text), " ") // also no-break spaces
	for _, spelling := range spellings {
		match := spelling.FindStringSubmatch(text)
		if match == nil {
			continue
		}
		part := map[string]string{}
		for i, name := range spelling.SubexpNames() {
			part[name] = cmp.Or(part[name], match[i])
		}
		hour, _ := strconv.Atoi(part["hour"]) // none: midnight
		if half := strings.ToLower(part["half"]); half != "" && hour > 12 {
			return ""
		} else if half == "am" {
			hour %= 12
		} else if half == "pm" {
			hour = hour%12 + 12
		}
		zone := part["zone"]
		if strings.EqualFold(zone, "GMT") || strings.EqualFold(zone, "UTC") {
			zone = "Z"
		}
		return fmt.Sprintf("%s-%02d-%02sT%02d:%02s:%02s%s", part["year"], monthNumber(part["month"]), part["day"], hour, part["minute"], part["second"], zone)
	}
	return ""
}

// monthNumber reads a month's number, its name or the beginning of that; 0: it is none.
func monthNumber(text string) time.Month {
	for m := time.January; m <= time.December; m++ {
		if strings.HasPrefix(strings.ToLower(m.String()), strings.ToLower(text)) {
			return m
		}
	}
	n, _ := strconv.Atoi(text)
	return time.Month(n)
}
