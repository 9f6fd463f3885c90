//go:build integration

package sqlfunc

import (
	"fmt"
	"math/rand/v2"
	"regexp"
	"strings"
	"testing"
	"time"

	"github.com/firndb/firn"
)

func randomTime(random *rand.Rand) string {
	year := pick(random, 1970+random.IntN(70), 1970+random.IntN(70), 400+random.IntN(9000))
	t := time.Date(year, time.Month(random.IntN(12)), pick(random, 0, -1, 1, random.IntN(31)), 0, 0, pick(random, 0, -1, random.IntN(86400)), random.IntN(1000)*1e6, time.UTC)
	switch random.IntN(12) {
	case 0:
		return pick(random, `NULL`, `''`, `'x'`, `'2026-03'`, `'2026-13-01'`, `'2026-03-01 11'`, `'2026-03-01 10:60'`, `'2026-03-01T'`, `' 2026-03-01'`, `'2026-03-01 10:00:00.'`,
			`'2026-03-01 10:00 z '`, `'-0044-03-15'`, `'2460000.5'`, `-1`, `1e300`, `CAST('2026-03-01' AS blob)`)
	case 1:
		return fmt.Sprint(2440587.5 + float64(t.UnixMilli())/864e5)
	}
	layout := pick(random, firn.SQLTimeLayout, time.RFC3339, time.RFC3339Nano, time.DateOnly, time.DateTime, time.TimeOnly, "15:04", "2006-01-02 15:04", "2006-01-02  15:04:05.0 -07:00")
	return "'" + t.In(time.FixedZone("", pick(random, 0, 3600, -34200))).Format(layout) + "'"
}

func randomModifier(random *rand.Rand) string {
	sign, n := pick(random, "+", "-"), random.IntN(40)
	return pick(random,
		fmt.Sprintf(`'%s%d%s %s%s'`, pick(random, sign, ""), n, pick(random, "", "", ".5", ".125", "e0"), pick(random, "second", "minute", " hour", "DAY", "month", "year"), pick(random, "", "s")),
		fmt.Sprintf(`'%s%d %s', '%s'`, sign, n, pick(random, "months", "years"), pick(random, "floor", "ceiling")),
		fmt.Sprintf(`'%s of %s'`, pick(random, "start", "Start"), pick(random, "day", "month", "year")),
		fmt.Sprintf(`'weekday %s%d'`, pick(random, sign, ""), n%8),
		fmt.Sprintf(`'%s%02d:%02d%s'`, pick(random, sign, ""), n%24, n, pick(random, "", ":07", ":59.25")),
		fmt.Sprintf(`'%s%04d-%02d-%02d%s'`, sign, n, n%13, n%32, pick(random, "", " 10:30", " 23:59:59.999")),
		pick(random, `'subsec'`, `'subsec'`, `'subsecond'`, `'auto'`, `'julianday'`, `NULL`, `''`, `7`, `'+1 week'`, `'+1day'`, `'inf days'`, `'+1e30 days'`, `'-99999 years'`),
	)
}

var (
	monthStep = regexp.MustCompile(`, '([^' ]+ (month|year)s?|[-+]\d{4}-\d\d-\d\d[^']*)'(, 'subsec\w*')*(, 'ceiling')?`)
	lacksDate = regexp.MustCompile(`^(date\(|strftime\('[^']*', )'\d\d:`)
)

func withFloor(step string) string {
	if strings.HasSuffix(step, "'ceiling'") {
		return step
	}
	return step + ", 'floor'"
}

// Where SQLite has a result for a valid time, it stays, as with 'floor' after each step. Where it has none
// for values that are not NULL, there is an error.
func TestDatesAgreeWithSQLite(t *testing.T) {
	ours, theirs, random := replaced(t), builtin(t), rand.New(rand.NewPCG(seed, 0))
	failures := 0
	for range 10_000 {
		args := randomTime(random)
		if random.IntN(10) == 0 {
			args = fmt.Sprintf("%d%s, '%s'", random.Int64N(4e9)-1e9, pick(random, "", ".25"), pick(random, "unixepoch", "auto"))
		}
		for range random.IntN(4) {
			args += ", " + randomModifier(random)
		}
		if random.IntN(8) == 0 { // last, since it ends 999 µs after SQLite's
			args += pick(random, ", 'end of day'", ", 'end of month'", ", 'end of year'")
		}
		sql := pick(random, "date(", "time(", "datetime(", "julianday(", "unixepoch(", "strftime('%Y %m %d %e %F %H %k %I %l %p %P %M %S %f %R %T %G %g %V %U %W %u %w %j %s ä%%', ") + args + ")"
		if random.IntN(8) == 0 {
			sql = fmt.Sprintf("timediff(%s, %s)", randomTime(random), randomTime(random))
		}
		if showsMicros := strings.HasPrefix(sql, "unixepoch(") && strings.Contains(sql, "subsec"); showsMicros && strings.Contains(sql, "end of") {
			continue
		}
		got, want := ours.eval(sql), theirs.eval(monthStep.ReplaceAllStringFunc(sql, withFloor))
		agrees := got == want && (want != "NULL" || strings.Contains(sql, "NULL"))
		switch fails := strings.HasPrefix(got, "sqlite3: "); {
		case fails:
			agrees = want == "NULL" || strings.HasPrefix(want, "sqlite3: ") || lacksDate.MatchString(sql)
		case !agrees && strings.HasPrefix(sql, "timediff("): // its months end where those of a modifier do
			to, from, _ := strings.Cut(sql[len("timediff("):len(sql)-1], ", ")
			agrees = ours.eval(fmt.Sprintf("julianday(%s, %s) = julianday(%s), strftime('%%d', %[1]s) > 28", from, got, to)) == "1 1"
		}
		if !agrees {
			t.Errorf("seed %d: %s is %s, and in SQLite %s", seed, sql, got, want)
			failures++
		}
		if failures == 20 {
			return
		}
	}
}

func TestDatesUnderstandWhatColumnsTake(t *testing.T) {
	db := replaced(t)
	for _, text := range []string{"2026-03-01", "2026-03-01 10:00", "2026-03-01T10:00+01:00", "2026-03-01T10:00:00+0130", "2026-03-01 10:00:00-02",
		"2026-03-01T10:00:00,5Z", "2026-03-01T9:00:00Z", "2026-03-01T9:00", "2026-03-01T10:00:00+23:00", "0000-01-01", "9999-12-31T23:59:59.999999999Z"} {
		stored, _ := StoredTime(text)
		db.want(fmt.Sprintf(`%s('%s'), '%[2]s' = '%s' COLLATE instant`, ExactDatetime, text, stored), "'"+stored+"' 1")
	}
}

func TestFractionsStayInTheirSecond(t *testing.T) {
	replaced(t).want(`date(t, '+1 day'), datetime(t, 'subsec'), strftime('%f %J', t), unixepoch(t), date(julianday(t)) FROM (SELECT '1969-12-31T23:59:59.999600Z' AS t)`,
		`'1970-01-01' '1969-12-31 23:59:59.999' '59.999 2440587.499999988' -1 '1969-12-31'`)
}

func TestUnixepochKeepsMicroseconds(t *testing.T) {
	replaced(t).want(`unixepoch(t, 'subsec') <= 1779444290.227587, unixepoch(t, 'subsec') > 1779444290.227586 FROM (SELECT '2026-05-22T10:04:50.227587Z' AS t)`, `1 1`)
	replaced(t).want(`unixepoch('9999-12-31', 'subsec', 'end of day') < 253402300800`, `1`)
}

func TestMistakesInDates(t *testing.T) {
	db := replaced(t)
	db.refuses(`date(NULL, '-1 week')`, `"-1 week" is not supported; use weeks as days`)
	db.refuses(`date('now', value) FROM json_each('["+1 day", "+1 day 2 hours"]')`, `one step in each argument`)
	db.refuses(`date('now', 'start of week')`, `'weekday -1'`)
	db.refuses(`date(1, '+1 day', 'unixepoch')`, `directly after the number`)
	db.refuses(`strftime('%d %b %Y', 'now')`, `does not support "%b"`)
	db.refuses(`strftime('100%', 'now')`, `does not support "%"`)
	db.refuses(`strftime('YYYY-MM', 'now')`, `strftime('%Y-%m-%d', t)`)
	db.refuses(`date('01.03.2026')`, `"01.03.2026" is not a valid time`)
	db.refuses(`date(1772323200)`, `'unixepoch'`)
	db.refuses(`date(2026-03-01)`, `2022 is not a valid time`)
	db.refuses(`date(1772323200000, 'unixepoch')`, `not milliseconds`)
	db.refuses(`date('2026-03-01', 'unixepoch')`, `leave the modifier out`)
	db.refuses(`date('2026-02-30')`, `"2026-02-30" is not a valid time`)
	for _, sql := range []string{`date('10:00')`, `datetime(0)`, `unixepoch('12.5')`, `strftime('%Y', 0.5)`, `time('25:00')`} {
		db.refuses(sql, `is not a valid time`)
	}
	db.want(`date('2026-01-31', '+1 month'), date('2026-01-31', '+1 month', 'start of month'), date('2026-03-31', '-1 month', '+1 day'), date('2024-02-29', '+1 year')`,
		`'2026-02-28' '2026-02-01' '2026-03-01' '2025-02-28'`)
	db.want(`timediff('2026-03-03', '2026-01-31')`, `'+0000-01-03 00:00:00.000'`)
	db.want(`date('2026-01-31', '+1 month', 'floor'), date('2026-01-31', '+1 month', 'ceiling'), date('2026-02-31', 'floor')`, `'2026-02-28' '2026-03-03' '2026-02-28'`)
	db.want(`date(NULL), date('now', NULL), datetime() = datetime('NOW'), length(time('subsec')), time(0.25)`, `NULL NULL 1 12 '18:00:00'`)
	db.refuses(`datetime('2026-07-01 10:00', 'localtime')`, `use a zone such as`)
	db.refuses(`datetime('2026-07-01 10:00', 'utc')`, `needs to know the zone`)
}

func FuzzDates(f *testing.F) {
	f.Add("2026-03-01T10:00:00.5+01:00", "+0001-02-03 04:05")
	f.Add("2026-03-01 10:00", "-1.5 months")
	f.Add("2026-02-28T23:59:59.999999Z", "weekday -0")
	f.Fuzz(func(t *testing.T, text, modifier string) {
		r, ok := parseReading([]byte(text))
		if want, isTime := ParseTime(text); isTime && (!ok || r.micros != want.UnixMicro()) {
			t.Errorf("%q is %v, and in a column %v", text, r.fields(), want)
		}
		if isPlainlyStored([]byte(text)) && string(r.appendStored(nil)) != text {
			t.Errorf("%q is not a stored time", text)
		}
		if m, err := parseModifier(modifier); err == nil {
			m.apply(&Statement{}, &r)
		}
	})
}
