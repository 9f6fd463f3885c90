package sqlfunc

import (
	"bytes"
	"fmt"
	"strconv"
	"time"

	"github.com/ncruces/go-sqlite3"
)

func strftime(s *Statement, ctx sqlite3.Context, args []sqlite3.Value) {
	if len(args) == 0 {
		return
	}
	r, ok := s.evaluateClock(ctx, args[1:])
	format := args[0].RawText()
	if !ok || format == nil {
		return
	}
	if r.lacksDate && bytes.ContainsAny(format, "YFGm") {
		s.failNoTime(args[1])
	}
	if bytes.IndexByte(format, '%') < 0 {
		s.fail("the strftime format %s has no %%, so its result would be constant; use a format like strftime('%%Y-%%m-%%d', t)", shown(args[0]))
	}
	text := s.buffer[:0]
	for i := 0; i < len(format) && len(text) <= ValueBytesMax; i++ {
		if format[i] != '%' {
			text = append(text, format[i])
			continue
		}
		i++
		if i < len(format) {
			text = r.appendField(text, format[i])
		}
		if i == len(format) || text == nil {
			const known = "%Y %m %d %e %F (date), %H %k %I %l %p %P %M %S %f %R %T (clock), %G %g %V %U %W %u %w (week), %j, %J, %s or %%"
			ctx.ResultError(fmt.Errorf("strftime does not support %.2q in the format %s; use %s", format[i-1:], shown(args[0]), known))
			return
		}
	}
	s.resultText(ctx, text)
}

// appendField returns nil for a letter that it does not know.
func (r reading) appendField(text []byte, letter byte) []byte {
	t := r.fields()
	switch letter {
	case 'Y':
		return appendYear(text, t.Year())
	case 'm':
		return appendTwo(text, int(t.Month()))
	case 'd':
		return appendTwo(text, t.Day())
	case 'e':
		return appendPadded(text, t.Day())
	case 'F':
		return r.appendDate(text)
	case 'j':
		return t.AppendFormat(text, "002")

	case 'H':
		return appendTwo(text, t.Hour())
	case 'k':
		return appendPadded(text, t.Hour())
	case 'I':
		return appendTwo(text, (t.Hour()+11)%12+1)
	case 'l':
		return appendPadded(text, (t.Hour()+11)%12+1)
	case 'p':
		return t.AppendFormat(text, "PM")
	case 'P':
		return t.AppendFormat(text, "pm")
	case 'M':
		return appendTwo(text, t.Minute())
	case 'S':
		return appendTwo(text, t.Second())
	case 'f':
		return r.appendMillis(appendTwo(text, t.Second()))
	case 'R':
		return appendTwo(append(appendTwo(text, t.Hour()), ':'), t.Minute())
	case 'T':
		return r.appendClock(text)

	case 'G':
		year, _ := t.ISOWeek()
		return appendYear(text, year)
	case 'g':
		year, _ := t.ISOWeek()
		return appendTwo(text, max(year, -year)%100)
	case 'V':
		_, week := t.ISOWeek()
		return appendTwo(text, week)
	case 'U':
		return appendTwo(text, (t.YearDay()+6-int(t.Weekday()))/7)
	case 'W':
		return appendTwo(text, (t.YearDay()+6-daysSinceMonday(t))/7)
	case 'u':
		return append(text, byte('1'+daysSinceMonday(t)))
	case 'w':
		return append(text, byte('0'+t.Weekday()))

	case 'J':
		return strconv.AppendFloat(text, r.julianDay(), 'g', 16, 64)
	case 's':
		if r.subsec {
			return strconv.AppendFloat(text, float64(r.unixMilli())/1000, 'f', 3, 64)
		}
		return strconv.AppendInt(text, r.unix(), 10)
	case '%':
		return append(text, '%')
	}
	return nil
}

func daysSinceMonday(t time.Time) int { return int(t.Weekday()+6) % 7 }

func appendYear(text []byte, year int) []byte {
	if year < 0 {
		text, year = append(text, '-'), -year
	}
	if year > 9999 {
		return fmt.Appendf(text, "%d", year)
	}
	return appendTwo(appendTwo(text, year/100), year%100)
}

func appendPadded(text []byte, n int) []byte {
	if n < 10 {
		return append(text, ' ', byte('0'+n))
	}
	return appendTwo(text, n)
}
