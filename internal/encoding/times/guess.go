package times

import (
	"regexp"
	"slices"
	"strings"
	"time"
)

var (
	// formatPart matches what a directive can stand for. The groups are named in formatOf.
	formatPart = regexp.MustCompile(`(?i)(\d\d?:\d\d)(:\d\d(?:[.,]\d+)?)?(?:( ?)(z$|[+-]\d\d(?::?\d\d)?$))?|\d+|[a-z]+`)
	halfOfDay  = regexp.MustCompile(`(?i)[\d ][ap]m\b`)

	// yearAndClock matches the end of 02Jan24:08:05:07, whose first colon formatPart must not see.
	yearAndClock = regexp.MustCompile(`(\d\d):(\d\d:\d\d:\d\d)`)
)

// GuessFormats returns the usual formats that a text fits: with the day first, then with the
// month first, then with the year first.
func GuessFormats(text string) (all []*Format) {
	text = strings.Join(strings.Fields(text), " ")
	if all = fittingFormats(text, nil, []string{"%H", "%M", "%S", "%f"}); all != nil || isDigits(text) {
		return all
	}
	return append(fittingFormats(text, []string{"%H", "%M"}, nil), fittingFormats(text, []string{"%H", "%M", "%S"}, nil)...)
}

// fittingFormats tries each way to write a date, between other directives.
func fittingFormats(text string, before, after []string) (all []*Format) {
	for _, order := range [][]string{{"%d", "%m", "%Y"}, {"%m", "%d", "%Y"}, {"%Y", "%m", "%d"}, {"%Y", "%d", "%m"}} {
		for _, year := range []string{"%Y", "%y"} {
			directives := slices.Concat(before, order, after)
			directives[slices.Index(directives, "%Y")] = year
			f, err := NewFormat(formatOf(text, directives))
			if err != nil {
				continue
			}
			if t, ok := f.Parse(text); ok && t.Year() >= 1000 {
				all = append(all, f)
			}
		}
	}
	return all
}

// formatOf replaces the parts of a text with directives, in their order.
func formatOf(text string, directives []string) string {
	format := formatPart.ReplaceAllStringFunc(yearAndClock.ReplaceAllString(text, "$1\n$2"), func(part string) (format string) {
		if m := formatPart.FindStringSubmatch(part); m[1] != "" {
			seconds, space, zone := m[2], m[3], m[4]
			if format = "%H:%M"; seconds != "" {
				format += ":%S"
			}
			if zone != "" {
				format += space + "%z"
			}
			return format
		}
		if !isDigits(part) {
			format = wordDirective(part)
			if strings.EqualFold(format, "%b") && len(directives) > 0 {
				directives = directives[1:]
			}
			return format
		}
		isYearOrClock := len(directives) > 0 && (directives[0] == "%Y" || directives[0] == "%H")
		if len(part) > 2 && len(part) < 6 && !isYearOrClock { // 2012 is not 20 December
			return "%?" // which no format may have
		}
		for left := len(part); left > 0 && len(directives) > 0; left -= 2 {
			if directives[0] == "%Y" {
				left -= 2
			}
			format, directives = format+directives[0], directives[1:]
		}
		return format
	})
	format = strings.ReplaceAll(format, "\n", ":")
	if halfOfDay.MatchString(text) {
		return strings.Replace(format, "%H", "%I", 1)
	}
	return format
}

// wordDirective returns the directive for a word, or else the word.
func wordDirective(word string) string {
	for _, directive := range []string{"%b", "%B", "%a", "%A", "%p"} {
		if _, err := time.Parse(toLayout.Replace(directive), strings.ToUpper(word)); err == nil {
			return directive
		}
	}
	return word
}

// Order returns the order of day, month and year in a format, such as "dmy".
func (f *Format) Order() string {
	var order []byte
	for _, directive := range strings.Split(strings.ToLower(strings.ReplaceAll(f.text, "%M", "")), "%")[1:] {
		if i := strings.IndexByte("dmby", directive[0]); i >= 0 {
			order = append(order, "dmmy"[i])
		}
	}
	return string(order)
}

// commonZones has a zone for most of the ways in which clocks are set, the likelier ones first.
// Go cannot list its zones.
var commonZones = strings.Fields(`UTC Europe/Berlin Europe/London Europe/Athens Europe/Moscow Europe/Istanbul
	America/New_York America/Chicago America/Los_Angeles America/Denver America/Phoenix America/Anchorage
	America/Sao_Paulo America/Halifax America/St_Johns America/Mexico_City America/Santiago Atlantic/Azores
	Asia/Kolkata Asia/Shanghai Asia/Tokyo Asia/Jerusalem Asia/Tehran Africa/Cairo Africa/Casablanca
	Australia/Sydney Australia/Adelaide Pacific/Auckland`)

// GuessZone returns a zone whose clocks show each of some local times at the instant with the same
// index, or nil if it knows none. Other zones may do so too. There must be at least one time.
func GuessZone(local, instants []time.Time) *time.Location {
	offset := local[0].Sub(instants[0])
	fixed := instants[0].In(time.FixedZone("", int(offset.Seconds()))).Format("-07:00")
	for _, name := range append(slices.Clone(commonZones), fixed) {
		zone, err := LoadZone(name)
		if err == nil && slices.EqualFunc(local, instants, func(wall, instant time.Time) bool {
			t, _ := InZone(wall, zone)
			return t.Equal(instant)
		}) {
			return zone
		}
	}
	return nil
}
