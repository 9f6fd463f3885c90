//go:build integration

package jq

import (
	"fmt"
	"math/big"
	"math/rand/v2"
	"slices"
	"strings"
	"testing"
	"time"
)

// randomTime is near a base, and often at the same instant as another.
func randomTime(random *rand.Rand, base time.Time) (time.Time, string) {
	unit := []time.Duration{0, 1, 250 * time.Millisecond, time.Second, 5 * time.Hour}[random.IntN(5)]
	t := base.Add(unit * time.Duration(random.IntN(7)-3)).UTC()
	if random.IntN(2) == 0 {
		t = t.In(time.FixedZone("", (random.IntN(105)-48)*900))
	}
	layouts := []string{
		time.RFC3339Nano, time.RFC3339Nano, "2006-01-02T15:04:05.000000000Z07:00", "2006-01-02 15:04:05.999999999-0700",
		"20060102T150405.999999999Z0700", "Mon, 02 Jan 2006 15:04:05.999999999 -0700", "2006-01-02T15:04:05.999999999Z07:00[Etc/Any]",
	}
	return t, `"` + t.Format(layouts[random.IntN(len(layouts))]) + `"`
}

func TestTimestampsAgreeWithPackageTime(t *testing.T) {
	random, ways := rand.New(rand.NewPCG(19, 20)), compileOrderings(t)
	sorts, seconds := compileBothWays(t, "sort"), compileBothWays(t, "fromdate")
	roundTrip := compileBothWays(t, `fromdate | [todate, (gmtime | mktime) == ., strftime("%s %f")]`)
	for range 300 {
		base := time.Unix(random.Int64N(4e9)-1e9, 0).Truncate([]time.Duration{time.Second, 24 * time.Hour}[random.IntN(2)])
		a, aText := randomTime(random, base)
		b, bText := randomTime(random, base)
		checkOrders(t, ways, "["+aText+","+bText+"]", a.Compare(b))

		got, want := seconds.outcome(t, aText), big.NewRat(a.UnixNano(), 1e9)
		if n, ok := new(big.Rat).SetString(got); !ok || n.Cmp(want) != 0 {
			t.Fatalf("fromdate of %s is %s, want %s", aText, got, want.FloatString(9))
		}
		written := fmt.Sprintf(`[%q,true,"%d %06d"]`, a.UTC().Format(time.RFC3339), a.Unix(), a.Nanosecond()/1000)
		if got := roundTrip.outcome(t, aText); got != written {
			t.Fatalf("%s is written as %s, want %s", aText, got, written)
		}

		texts, instants := make([]string, 30), map[string]time.Time{}
		for i := range texts {
			a, texts[i] = randomTime(random, base)
			instants[texts[i]] = a
		}
		got = sorts.outcome(t, "["+strings.Join(texts, ",")+"]")
		slices.SortStableFunc(texts, func(a, b string) int { return instants[a].Compare(instants[b]) })
		if want := "[" + strings.Join(texts, ",") + "]"; got != want {
			t.Fatalf("they are sorted as %s, want %s", got, want)
		}
	}
}

func TestTimeEdges(t *testing.T) {
	for expression, want := range map[string]string{
		`"2026-03-02T20:00:00Z" > "2026-03-02T17:00:00-05:00"`:                                                         "false",
		`"2026-03-02T10:00:00.250Z" > "2026-03-02T10:00:00Z"`:                                                          "true",
		`"2026-03-01T24:00:00Z" == "2026-03-02T00:00:00Z"`:                                                             "true",
		`"2026-03-02 17:00" > "2026-03-02T10:00:00Z"`:                                                                  "true",
		`"2026-03-02T00:00:00Z" | [. >= "2026-03-02", . <= "2026-03-02"]`:                                              "[true,true]",
		`"2026-03-02T12:00:00+01:00" | [. > "2026-03-02", . > "2026-03", . > ""]`:                                      "[true,true,true]",
		`"2026-03-02T00:30:00+01:00" >= "2026-03-02"`:                                                                  "depends on the time zone that one of them lacks",
		`try (["2026-03-02T00:30:00+01:00", "2026-03-02"] | max) catch 1`:                                              "depends on the time zone that one of them lacks",
		`"2026-03-02T00:30:00+01:00" == "2026-03-02"`:                                                                  "false",
		`"2026-03-02 10:00 Europe/Zurich" > "2026-03-02T09:30:00Z"`:                                                    "do not know time zones by name",
		`"2026-03-02 10:00 Europe/Zurich" > "2026-02-02T09:30:00Z"`:                                                    "true",
		`"2026-03-02 9:00 Europe/Zurich" < "2026-03-02 10:00 Europe/Zurich"`:                                           "true",
		`"2026-03-02T10:00:00Z ERR" == "2026-03-02T10:00:00Z INF"`:                                                     "false",
		`"2026-03-01 09:00-12:00" == "2026-03-01 10:00-11:00"`:                                                         "false",
		`"2026-03-01T09:00-17:00" == "2026-03-01T10:00-16:00"`:                                                         "false",
		`"2026-03-01 08:00-10:00" < "2026-03-01 08:30-09:00"`:                                                          "can be time slots",
		`"2026-03-01 22:00-02:00" == "2026-03-01 23:00-01:00"`:                                                         "can be time slots",
		`"2026-03-01T08:00-10:00" < "2026-03-01T08:30-09:00"`:                                                          "false",
		`"2026-03-01 03:00-05:00" == "2026-03-01T08:00:00Z"`:                                                           "true",
		`["22:00-23:00", "09:00-10:00", "08:00-09:00", "10:00-11:00"] | map("2026-03-01 " + .) | sort | map(.[11:13])`: `["08","09","10","22"]`,
		`"2026-03-01 10:00 Room/A" == "2026-03-01 10:00 Room/B"`:                                                       "false",
		`["Meeting", "Sun, 1 Mar 2026 10:00:00 GMT", "Lunch"] | unique | map(.[:3])`:                                   `["Lun","Mee","Sun"]`,
		`["2026-03-01 10:00 Anna", "2026-03-01 11:00", "2026-03-01 09:00"] | sort | map(.[11:])`:                       `["09:00","10:00 Anna","11:00"]`,
		`"2026.3.10" < "2026.3.9"`:                                                                                     "true",
		`["n/a", "2026-03-02T10:00:00.5Z", null, "", "2026-03-02T10:00:00Z"] | sort`:                                   `[null,"","2026-03-02T10:00:00Z","2026-03-02T10:00:00.5Z","n/a"]`,
		`["2026-03-02T17:00:00-05:00", "2026-03-02T19", "2026-03-02T20:00:00Z"] | min`:                                 "only one of them is a timestamp",
		`["9999-12-31T23:59:59-05:00", "2026-03-02T20:00:00Z"] | min`:                                                  `"2026-03-02T20:00:00Z"`,
		`("2026-03-02T20:00:00.000000001Z" | fromdate) - ("2026-03-02" | fromdate)`:                                    "72000.000000001",
		`"2026-03-02T20:00:07.652115Z" | strptime("%Y-%m-%dT%H:%M:%S.%f%z") | mktime`:                                  "1772481607.652115",
		`[1772481607, 1772481607.5, -0.25 | todate]`:                                                                   `["2026-03-02T20:00:07Z","2026-03-02T20:00:07Z","1969-12-31T23:59:59Z"]`,
		`1772481607500 / 1000 | todate | strptime("%Y-%m-%dT%H:%M:%SZ") | mktime`:                                      "1772481607",
		`"2026-07-02 10:00:00 CEST" > "2026-07-02 09:00:00 UTC"`:                                                       "do not know time zones by name",
		`"2026-01-02 10:00:00 PST" > "2026-01-02 11:00:00 EST"`:                                                        "do not know time zones by name",
		`"2026-07-02 10:00:00 CEST" > "2026-07-02 09:00:00 CEST"`:                                                      "true",
		`"2026-03-02T20:00:00" | fromdate`:                                                                             "has no time zone",
		`"2026-03-02 20:00 Europe/Zurich" | fromdate`:                                                                  "do not know time zones by name",
		`"2026-02-30T20:00:00.5Z" | fromdate`:                                                                          "it takes a time like",
	} {
		got := compileBothWays(t, expression).outcome(t, "null")
		if isError := strings.HasPrefix(got, "the jq expression"); got != want && (!isError || !strings.Contains(got[strings.Index(got, "`: "):], want)) {
			t.Errorf("%s gives %s, want %s", expression, got, want)
		}
	}
}

func TestCuttingAnOffsetIsNoted(t *testing.T) {
	for expression, want := range map[string]int{`.at[:19] + "Z" | fromdate`: 1, `(.at | .[0:19]) + "Z"`: 1, `$event.time[:19] + "Z"`: 0, `.at + "Z"`: 0} {
		p, err := Compile(expression, "$event")
		if err != nil || len(p.Notes()) != want {
			t.Errorf("%s has the notes %q (%v)", expression, p.Notes(), err)
		}
	}
}
