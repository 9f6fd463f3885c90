//go:build integration

package jq

import (
	"errors"
	"strings"
	"testing"

	"github.com/firndb/firn"
)

const (
	checkedState = `{"n":2,"lo":null,"list":[3,1],"name":"a"}`
	checkedEvent = `{"data":{"cents":5,"net":"100","tax":"19","month":"7","lines":[{"qty":1,"price":2},{"price":3}]}}`
)

func runChecked(t *testing.T, numbers firn.Numbers, text, state string) (checked, lenient string, err error) {
	t.Helper()
	inexact, err := CompileWith(numbers, text, "$event")
	if err != nil {
		t.Fatal(err)
	}
	run := func(p *Program) (string, error) {
		s, _ := DecodeState([]byte(state))
		before := string(s.Encode())
		event, _ := Decode([]byte(checkedEvent))
		err := s.Run(t.Context(), p, event)
		if err != nil && string(s.Encode()) != before {
			t.Errorf("%s has failed, and changed the state to %s", text, s.Encode())
		}
		return string(s.Encode()), err
	}
	lenient, _ = run(inexact.Exact())
	checked, err = run(inexact.Checked())
	return checked, lenient, err
}

func TestCheckedFails(t *testing.T) {
	for text, want := range map[string]string{
		`.n += $event.data.amount`:                                "$event.data.amount is missing or null; if it is optional, give it a default",
		`.n = .n + $event.data.amount`:                            "$event.data.amount is missing",
		`.n = .total + 1`:                                         ".total is missing",
		`.n = $event.data.amount + .n`:                            "$event.data.amount is missing",
		`.total -= 1`:                                             ".total is missing",
		`.n *= $event.data.factor`:                                "$event.data.factor is missing",
		`$event.data as $d | .n += $d.amount`:                     "$d.amount is missing",
		`$event.data.amount as $a | .n += $a`:                     "$a is missing",
		`def plus($a): .n += $a; plus($event.data.amount)`:        "$a is missing",
		`.n = ($event.data.amount | . + 1)`:                       ". is missing",
		`.n = (($event.data.amount + 1) // 0)`:                    "$event.data.amount is missing",
		`.n = (try ($event.data.amount + 1) catch 0)`:             "$event.data.amount is missing",
		`.list += $event.data.items`:                              "$event.data.items is missing",
		`. + $event.data.changes`:                                 "$event.data.changes is missing",
		`.name += $event.data.suffix`:                             "$event.data.suffix is missing",
		`.n = ([$event.data.lines[].qty] | add)`:                  "$event.data.lines[].qty is missing",
		`.n = ($event.data.lines | map(.qty) | add)`:              ".qty is missing",
		`.n = ($event.data.lines | add(.[].qty))`:                 ".[].qty is missing",
		`.n = ($event.data.items | add)`:                          "$event.data.items is missing",
		`.n += ([] | add)`:                                        "is missing",
		`.n = (reduce $event.data.lines[] as $l (0; . + $l.qty))`: "$l.qty is missing",
		`.small = ($event.data.total < 50)`:                       "$event.data.total is missing",
		`.small = (50 >= $event.data.total)`:                      "$event.data.total is missing",
		`.small = ([$event.data.total, 1] < [50, 2])`:             "an item of [$event.data.total, 1] is missing",
		`.list = ($event.data.lines | map(select(.qty > 0)))`:     ".qty is missing",
		`.small = ($event.data.net > 50)`:                         "because their types differ",
		`.lo = ([.lo, $event.data.cents] | min)`:                  ".lo is missing",
		`.list = (.list + [null] | sort)`:                         "is missing",
		`.list = (.list + ["a"] | sort)`:                          "because their types differ",
		`.first = ($event.data.lines | min_by(.qty).price)`:       ".qty is missing",
		`.n += ($event.data.items | length)`:                      "$event.data.items is missing",
		`.any = ($event.data.items | length > 0)`:                 "$event.data.items is missing",
		`.name = "\($event.data.first) \(.name)"`:                 "$event.data.first is missing",
		`.name = ([.name, $event.data.id] | join("/"))`:           "$event.data.id is missing",
		`.name = ($event.data.id | tostring)`:                     "$event.data.id is missing",
		`.sum = $event.data.net + $event.data.tax`:                `"100" + "19" joins text`,
		`.sum = "0" + "19"`:                                       `"0" + "19" joins text`,
		`.big = ($event.data.net + $event.data.tax > "5")`:        "joins text",
		`.sum = ([$event.data.net, $event.data.tax] | add)`:       "joins text",
		`.a = ($event.data.id | @uri)`:                            "$event.data.id is missing",
		`.a = ($event.data | {total: (.total + .cents)})`:         ".total is missing",
		`.hi = ([.hi, $event.data.amount] | max)`:                 "$event.data.amount is missing",
		`.hi = ([.high, $event.data.cents] | max)`:                ".high is missing",
		`.small = ([1, $event.data.net] < [1, 50])`:               "because their types differ",
		`.sum = $event.data.net * 2`:                              "joins text",
	} {
		for _, numbers := range []firn.Numbers{firn.DecimalNumbers, firn.BinaryNumbers} {
			got, _, err := runChecked(t, numbers, text, checkedState)
			if !errors.Is(err, firn.ErrProgram) || !strings.Contains(err.Error(), want) {
				t.Errorf("%s with %s numbers: got %s and %v, want %q", text, numbers, got, err, want)
			}
		}
	}
}

func TestCheckedKeysHaveOneType(t *testing.T) {
	for _, function := range []string{"sort_by", "min_by", "max_by"} {
		got, _, err := runChecked(t, firn.DecimalNumbers, `.a = ([{k: "100"}, {k: 500}] | `+function+`(.k))`, checkedState)
		if err == nil || !strings.Contains(err.Error(), "because their types differ") {
			t.Errorf("%s: got %s and %v", function, got, err)
		}
	}
}

// An event that is accepted, and fails when it is read, blocks its stream and all unique values.
func TestStrictRefusesWhatCheckedFailsFor(t *testing.T) {
	for _, text := range []string{
		`.a = ([.name, .middle // null] | join(" "))`, `.a = "\(.tip // null)"`, `.a = (.tip // null | length)`, `.a = (.tip // null | @uri)`,
		`.a = ({b: null} | map_values(tostring))`, `.a = ([["b", null], ["a", 1]] | sort)`, `.a = ([1, .tip // null] < [2, 1])`,
	} {
		p, err := Compile(text)
		if err != nil {
			t.Fatal(err)
		}
		strict, _ := p.Checked().Strict()
		for _, form := range []*Program{p.Checked(), strict} {
			s, _ := DecodeState([]byte(checkedState))
			if err := s.Run(t.Context(), form); err == nil || strings.Contains(err.Error(), presentGuard) {
				t.Errorf("%s, strict %t: got %s and %v", text, form == strict, s.Encode(), err)
			}
		}
	}
}

func TestCheckedKeepsDigits(t *testing.T) {
	for text, want := range map[string]string{
		`.share = 10 / 3`:                  `the field "share" would lose digits, as 10 / 3 does; round on purpose`,
		`.n += 1 | .list += [.n / 7]`:      `the field "list" would lose digits`,
		`{root: (.n | sqrt)}`:              `the field "root" would lose digits`,
		`.name = "\($event.data.cents/3)"`: "digits that were lost",
	} {
		if got, _, err := runChecked(t, firn.DecimalNumbers, text, checkedState); err == nil || !strings.Contains(err.Error(), want) {
			t.Errorf("%s: got %s and %v, want %q", text, got, err, want)
		}
	}
	p, _ := Compile(`.mean = 10 / 3 | .share = 10 / 4`)
	if _, err := p.Checked().ForColumns(Columns{"mean": firn.RealColumn, "share": firn.DecimalColumn}, false).Run(t.Context(), nil); err != nil {
		t.Errorf("a real column: %v", err)
	}
	if _, err := p.Checked().ForColumns(Columns{"mean": firn.DecimalColumn}, false).Run(t.Context(), nil); err == nil || !strings.Contains(err.Error(), "real column") {
		t.Errorf("a decimal column: %v", err)
	}
}

func TestCheckedAllowsOrdinaryWork(t *testing.T) {
	for _, text := range []string{
		`.count += 1`, `.count = .count + 1`, `.count |= . + 1`, `{count: (.count + 1)}`, `.count = .count + 5 - 1`, `.seen[$event.data.net] += 1`,
		`.items += [$event.data.item]`, `.items = (.items + [1] | unique)`, `.items |= (. + [1] | sort)`,
		`.n += ($event.data.tip // 0)`, `.note = $event.data.note`, `{note: $event.data.note}`, `. + {note: $event.data.note}`, `. + $event.data`,
		`.a = 1 | . + $event.data`, `if $event.data.vip then .a = 1 else . + {b: 2} end`, `.same = ($event.data.note == "a")`,
		`.a = ($event.data.tip != null and $event.data.tip > 5)`, `.a = if $event.data | has("tip") then $event.data.tip + 1 else 0 end`,
		`.a = ([$event.data.lines[].qty // 0] | add)`, `.a = ([$event.data.lines[].qty | values] | max)`, `.a = ([] | add // 0)`, `.a = ([] | max)`,
		`.a = ([1, null] | unique)`, `.a = ($event.data.lines | group_by(.qty) | length)`, `.a = ([.name, $event.data.middle | values] | join(" "))`,
		`.a = (reduce $event.data.lines[] as $l (null; . + $l.price))`, `.a = @json "\($event.data.tip)"`, `.a = ($event.data.tip | tojson)`,
		`.a = "0" + $event.data.month`, `.a = "+" + $event.data.net + $event.data.tax`, `.a = $event.data.net + "." + $event.data.tax`,
		`.a = "\($event.data.net)\($event.data.tax)"`, `.a = .name + $event.data.net`, `.a = $event.data.net + "-" + $event.data.tax`,
		`def length: 7; .a = (null | length)`, `.a = (try error("no \($event.data.tip)") catch .)`,
		`.hi = ([.hi, $event.data.cents] | max)`, `.n |= ([., 1] | max)`, `.recent = [1] + .recent`, `{"count": (.count + 1)}`, `{c: {d: (.c.d + 1)}}`,
		`. + {count: (.count + 1)}`, `. += {count: (.count + 1)}`, `.a = ([["a", 1], ["b", "c"]] | sort)`, `.a = ([{k: 1}, {k: "a"}] | group_by(.k))`,
		`.a = 10 / 4`, `(.list[] | select(. > 1)) += 1`, `del(.list[] | select(. > 1))`, `.a = (.list | sort[0])`, `.a = -.n`,
	} {
		for _, numbers := range []firn.Numbers{firn.DecimalNumbers, firn.BinaryNumbers} {
			if got, want, err := runChecked(t, numbers, text, checkedState); err != nil || got != want {
				t.Errorf("%s with %s numbers: got %s and %v, want %s", text, numbers, got, err, want)
			}
		}
	}
	for _, text := range []string{`. + {a: 1}`, `. + $event.data`, `. + 1`, `.a = (10 / 3 | round(2))`, `.a = 10 / 3 * 3`, `.a = (10 / 3 > 3)`} {
		if got, want, err := runChecked(t, firn.DecimalNumbers, text, "null"); err != nil || got != want {
			t.Errorf("%s for null: got %s and %v, want %s", text, got, err, want)
		}
	}
}

func TestAddsDefaults(t *testing.T) {
	for _, c := range []struct {
		earlier, later string
		want           bool
	}{
		{`.n += $e.tip`, `.n+=($e.tip//0)`, true},
		{`.n += $e.tip`, ".n += $e.tip # a comment", true},
		{`.n = $e.a + $e.b`, `.n = ($e.a // 0) + ($e.b // 0)`, true},
		{`.n = ($e.a // 0) + $e.b`, `.n = ($e.a // 0) + ($e.b // 0)`, true},
		{`.n += $e.price * $e.qty`, `.n += $e.price * ($e.qty // 1)`, true},
		{`.n += ($e.l | map(.a) | add)`, `.n += ($e.l | map(.a // 0) | add // 0)`, true},
		{`.n += ($e.l | length)`, `.n += ($e.l // [] | length)`, true},
		{`.n = .n + $e.tip`, `.n = (.n // 0) + ($e.tip // 0)`, true},
		{`.l += $e.l`, `.l += ($e.l // [])`, true},
		{`.a = ($e.n < 50)`, `.a = (($e.n // 0) < 50)`, true},
		{`.a = ($e.n > 0)`, `.a = (($e.n // 0) > 0)`, true},
		{`.a = (0 < $e.n)`, `.a = (0 < ($e.n // 0))`, true},
		{`.a = ($e.n >= 0)`, `.a = (($e.n // 0) >= 0)`, false},
		{`.a = ($e.n < .m)`, `.a = (($e.n // 0) < .m)`, false},
		{`.n += $e.tip`, `.n += ($e.tip // 5)`, false},
		{`.n += ($e.tip // 0)`, `.n += $e.tip`, false},
		{`.n *= ($e.a // 1)`, `.n *= ($e.a // 2)`, false},
		{`.n = $e.tip`, `.n = ($e.tip // 0)`, false},
		{`.n = "\($e.a)"`, `.n = "\($e.a // "")"`, false},
		{`.n += $e.tip`, `.n += ($e.tips // 0)`, false},
		{`.n = ($e.a + $e.b) * 2`, `.n = $e.a + $e.b * 2`, false},
		{`ignore`, `merge`, false},
	} {
		if got := AddsDefaults(c.earlier, c.later); got != c.want {
			t.Errorf("from %s to %s: got %t", c.earlier, c.later, got)
		}
	}
}
