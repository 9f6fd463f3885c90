package namecheck

import (
	"fmt"
	"strings"
	"testing"

	"github.com/firndb/firn"
	"github.com/firndb/firn/internal/jq"
	"github.com/firndb/firn/snapshot"
	"github.com/firndb/firn/upcaster"
)

const purse = `fold: purse
category: purse
initial: {balance: 0, limit: 0, status: open, holds: {}, owner: {name: x}}
on:
  Credited: .balance += $event.data.amount
  Debited: .balance -= $event.data.amount
  Held: .holds[$event.data.hold] = $event.data.amount
  Settled: if .balance == 0 then .status = "settled" else . + {status:"owing"} end
`

var purseEvents = []firn.Event{
	{Type: "Credited", Data: []byte(`{"amount":5,"currency":"INR","kind":"transfer","lines":[{"price":1}]}`)},
	{Type: "Debited", Data: []byte(`{"amount":1,"currency":"INR","kind":"purchase","order_id":7}`)},
}

func parseFold(t *testing.T, text string) *snapshot.Declared {
	t.Helper()
	fold, err := snapshot.Parse([]byte(text), firn.DecimalNumbers)
	if err != nil {
		t.Fatal(err)
	}
	return fold
}

// slipsOf returns the slips of a fold, each with a ! if it disables its expression.
func slipsOf(fold *snapshot.Declared, upcasters *upcaster.Registry, events []firn.Event) string {
	c := NewChecker(append(RulesOf("the rule", fold), ConstraintsOf(fold)...)...)
	for i := range events {
		c.Watch(&events[i])
	}
	var lines []string
	for _, s := range c.Slips(Scope{Declared: Declared{Folds: []*snapshot.Declared{fold}, Upcasters: upcasters}, Categories: []string{fold.Category()}}) {
		mark := ""
		if s.Disables {
			mark = "!"
		}
		text, _, _ := strings.Cut(s.Text, " (if the name is right")
		lines = append(lines, mark+s.Word+" "+text[strings.LastIndex(text, "; ")+2:])
	}
	return strings.Join(lines, "\n")
}

func TestADefaultDoesNotExcuseTheSingularOfANumber(t *testing.T) {
	events := []firn.Event{{Type: "Paid", Data: []byte(`{"cents":5,"coupon":"a","lines":[1],"fees":{"bank":1}}`)}}
	for field, want := range map[string]string{"cent": "$event.data.cent did you mean $event.data.cents?", "coupons": "", "line": "", "fee": ""} {
		fold := parseFold(t, "{fold: pay, category: pay, on: {Paid: .x = ($event.data."+field+" // 0)}}")
		if got := slipsOf(fold, nil, events); got != want {
			t.Errorf("%s: got %q, want %q", field, got, want)
		}
	}
}

func TestSlipsInConstraints(t *testing.T) {
	const debitted = `"Debitted" did you mean "Debited"?`
	for _, c := range []struct{ others, constraint, want string }{
		{"fail", `$event.type != "Debit" or .balance >= 0`, `!"Debit" did you mean "Debited"?`},
		{"fail", `$event.type != "Withdrawn" or .balance >= 0`, `!"Withdrawn" ` + addRuleHint},
		{"ignore", `$event.type != "Debitted" or .balance >= 0`, debitted},
		{"ignore", `$event.type | IN("Credited", "Debitted")`, debitted},
		{"ignore", `IN($event.type; "Debitted")`, debitted},
		{"ignore", `["Debitted", "Held"] | index($event.type) == null`, debitted},
		{"ignore", `["Debitted"] | any(. == $event.type)`, debitted},
		{"ignore", `[$event.type] | inside(["Debitted"])`, debitted},
		{"ignore", `def is($t): $event.type == $t; is("Debitted")`, debitted},
		{"ignore", `$event.type as $t | "Debitted" == $t`, debitted},
		{"ignore", `{"Debitted": true}[$event.type] // false`, debitted},
		{"ignore", `$event.type | test("^(Debitted|Held)$")`, debitted},
		{"fail", `$event.type | startswith("Debet")`, `!"Debet" did you mean "Debit"?`},
		{"fail", `.limt == null or .balance >= -.limit`, `!.limt did you mean .limit?`},
		{"merge", `.limt == null or .balance >= -.limit`, `.limt did you mean .limit?`},
		{"fail", `has("frozen") | not`, `!.frozen correct the name, or give it a value under initial`},
		{"fail", `($before.owner.nmae // "") != ""`, `!$before.owner.nmae did you mean $before.owner.name?`},
		{"fail", `(.currency // "") != ""`, `!.currency did you mean $event.data.currency?`},
		{"fail", `$before.status != "setled"`, `!"setled" did you mean "settled"?`},
		{"merge", `$before.status != "setled"`, `"setled" did you mean "settled"?`},
		{"merge", `.kind != "purchse"`, `"purchse" did you mean "purchase"?`},
		{"merge", `all(.lines[]; (.pirce // 0) >= 0)`, `.lines[].pirce did you mean .lines[].price?`},
		{"fail", `.status | IN("open", "closed")`, `"closed" ` + addValueHint},
		{"fail", `.status != "closed"`, `!"closed" ` + addValueHint},
		{"fail", `$event.type | IN("Held", "Debitted")`, "!" + debitted},
		{"fail", `$event.type | test("^Debitt")`, `!"Debitt" did you mean "Debit"?`},
		{"fail", `($event.typ // "") != "Debited"`, `!$event.typ did you mean $event.type?`},
		{"fail", `($event.data.amout // 0) < 100`, `$event.data.amout did you mean $event.data.amount?`},
		{"fail", `all($event.data.lines[]; (.pirce // 0) >= 0)`, `$event.data.lines[].pirce did you mean $event.data.lines[].price?`},
		{"fail", `$event.data.kind != "purchse"`, `"purchse" did you mean "purchase"?`},
		{"fail", `$event.data.amounts > 0`, `$event.data.amounts did you mean $event.data.amount?`},
		{"ignore", `$event.type != "PurseDebited"`, `"PurseDebited" did you mean "Debited"?`},

		{"ignore", `$event.type != "Refunded" or .balance >= 0`, ""},
		{"ignore", `$event.type != "Deleted"`, ""},
		{"fail", `$event.type | IN("Held", "Settled") or startswith("Deb")`, ""},
		{"fail", `.status | IN("open", "settled", "owing")`, ""},
		{"fail", `(.status // "none") != "none"`, ""},
		{"fail", `(.status | ascii_upcase) != "OPEN" and .status[:2] != "op" and .status + "!" != "open!"`, ""},
		{"fail", `.holds.hotel == null and ([.holds[]] | add // 0) >= 0`, ""},
		{"fail", `.holds | to_entries | all(.value > 0)`, ""},
		{"fail", `(.holds | with_entries(select(.key != "x")) | length) < 5`, ""},
		{"fail", `(. + $event.data | .amount) > 0`, ""},
		{"fail", `.x = 1 | .x == 1`, ""},
		{"fail", `($event.data.tip // 0) >= 0 and ($event.data.id // 0) >= 0 and $event.data.currency != "IDR"`, ""},
		{"fail", `($event.data.amount // $event.data.amout) > 0`, ""},
		{"fail", `($event.data.amounts // 0) >= 0 and ($event.data | has("line")) and $event.data.kinds == null`, ""},
		{"fail", `$event.data.amounts == $event.data.amount`, ""},
		{"ignore", `$event.type != "PartlyDebited"`, ""},
		{"ignore", `$event.data.kind != "transfix"`, ""},
		{"merge", `.frozen != true and .status != "closed"`, ""},
	} {
		fold := parseFold(t, fmt.Sprintf("%s  \"*\": %s\nconstraints:\n  c: %q\n", purse, c.others, c.constraint))
		if got := slipsOf(fold, nil, purseEvents); got != c.want {
			t.Errorf("%s with \"*\": %s\n got %s\nwant %s", c.constraint, c.others, got, c.want)
		}
	}
}

func TestSlipsWithoutEvents(t *testing.T) {
	fold := parseFold(t, purse+`  Closed: if .status == "setled" then del(.hold) else . end
constraints:
  limited: {types: [Debitted, Held], check: .balance >= 0}
  small: ($event.data.amout // 0) < 100
  right: {types: Debited, check: $event.data.amount > 0}
`)
	want := `!"setled" did you mean "settled"?
!.hold did you mean .holds?
"Debitted" did you mean "Debited"?
$event.data.amout did you mean $event.data.amount?`
	if got := slipsOf(fold, nil, nil); got != want {
		t.Errorf("got\n%s\nwant\n%s", got, want)
	}
}

func TestALateEventClearsAName(t *testing.T) {
	fold := parseFold(t, purse+"constraints: {c: '$event.data.amounts >= 0 and $event.data.kind != \"transfers\"'}")
	var events []firn.Event
	for range 2 * decodedPerType {
		events = append(events, purseEvents[0])
	}
	if got := slipsOf(fold, nil, events); strings.Count(got, "did you mean") != 2 {
		t.Errorf("before the late event: %q", got)
	}
	events = append(events, firn.Event{Type: "Credited", Data: []byte(`{"amounts":1,"kind":"transfers"}`)})
	if got := slipsOf(fold, nil, events); got != "" {
		t.Errorf("after it: %q", got)
	}
}

func TestACheckerDecodesFewBytesOfManyTypes(t *testing.T) {
	c := NewChecker(RulesOf("the rule", parseFold(t, purse))...)
	data := fmt.Appendf(nil, `{"text":%q}`, strings.Repeat("x", 50_000))
	for i := range 2 * typesMax {
		c.Watch(&firn.Event{Type: fmt.Sprint("T", i), Data: data})
	}
	if len(c.types) > typesMax || c.decodedBytes > decodedBytesMax+len(data) {
		t.Errorf("it has %d types, and has decoded %d bytes", len(c.types), c.decodedBytes)
	}
	if slips := c.Slips(Scope{Categories: []string{"purse"}}); slips != nil {
		t.Errorf("got %+v", slips)
	}
}

func TestARenamedTypeIsNeverTheTypeOfAnEvent(t *testing.T) {
	u, err := upcaster.Parse([]byte("upcaster: u\ncategory: purse\nsteps: [{type: Debited, from: 1, to: 1, renameType: Withdrawn}]"), firn.DecimalNumbers)
	if err != nil {
		t.Fatal(err)
	}
	registry, err := upcaster.NewRegistry(u)
	if err != nil {
		t.Fatal(err)
	}
	for constraint, want := range map[string]string{
		`'$event.type != "Debited"'`:                 `!"Debited" use the new name`,
		`'$event.type != "Withdrawn"'`:               "",
		`'$event.type | IN("Debited", "Withdrawn")'`: "",
		`{types: [Debited], check: .balance >= 0}`:   "",
	} {
		if got := slipsOf(parseFold(t, purse+"  \"*\": fail\nconstraints:\n  c: "+constraint), registry, nil); got != want {
			t.Errorf("%s: got %q, want %q", constraint, got, want)
		}
	}
}

func TestARuleThatMissesAnInitialField(t *testing.T) {
	notes := MissedFields(parseFold(t, "{fold: f, category: c, initial: {frozen: false, item: 1}, on: {Frozen: .frozn = true, A: .item = 2, B: .items = 3}}"))
	if len(notes) != 1 || !strings.Contains(notes[0], "sets .frozn, and none sets .frozen") {
		t.Errorf("%q", notes)
	}
}

// What a shape calls impossible must not occur when the rules run.
func TestStatesStayWithinTheirShape(t *testing.T) {
	rules := []string{
		`.a = "x"`, `.b = .a`, `.a += "y"`, `.a |= . + "z"`, `.c.d = $event.data`, `. + {e: "v"}`, `. * {c: {f: "w"}}`, `.[$event.type] = 1`,
		`.g //= "h"`, `.a = "\($event.type)"`, `.a = (if .b then "p" elif .g then "q" end)`, `.i += ["j"]`, `.i[0] = "k"`, `{a, l: "m"}`,
		`(.n, .o) = "r"`, `.c |= {s: "t"}`, `.c |= (.u = "u")`, `reduce ("v", "w") as $k (.; .[$k] = $k)`, `reduce 1 as $k (.; .x = "x")`,
		`def del(f): {y: "y"}; del(.a)`, `del(.a)`, `"k" as $z | {$z: 1}`, `"k" as $z | {$z}`, `.a = ("x" | . + "x")`, `.a = (.a | select(. != null))`,
		`with_entries(.key += "_")`, `$event.data`, `.a = ("b,c" / ",")`, `.a = @base64 "x"`, `.c = (.c | .k = "k")`, `try (.t = "t") catch .`,
	}
	for _, first := range rules {
		for _, second := range rules {
			fold := parseFold(t, fmt.Sprintf("fold: f\ncategory: c\ninitial: {a: a}\non:\n  A: %q\n  B: %q", first, second))
			shape := StateOf(fold)
			state, _ := fold.StartRow(nil)
			for _, typ := range []string{"A", "B", "A"} {
				if state.Step(t.Context(), &firn.Event{Type: typ, ContentType: firn.JSON, Data: []byte(`{"z":"z"}`)}) != nil {
					break
				}
				if value, _ := jq.Decode(state.Text()); !within(shape, value) {
					t.Errorf("%s and %s give %s", first, second, state.Text())
				}
			}
		}
	}
}

func within(shape *jq.Shape, value any) bool {
	if shape == nil || shape.IsOpen() {
		return shape != nil
	}
	switch value := value.(type) {
	case string:
		return shape.AnyText || matchesAny(&jq.Mention{Value: value}, shape.Texts)
	case []any:
		for _, item := range value {
			if !within(shape.Fields[jq.AnyItem], item) {
				return false
			}
		}
	case map[string]any:
		for name, field := range value {
			if !within(shape.Fields[name], field) {
				return false
			}
		}
	}
	return true
}

func TestSlipsInConservedAndUnique(t *testing.T) {
	for keys, want := range map[string]string{
		`unique: {u: .stauts}`:                                                                  `!.stauts did you mean .status?`,
		`unique: {u: '[.status, .owner.nmae]'}`:                                                 `!.owner.nmae did you mean .owner.name?`,
		`unique: {u: '.stauts // empty | ascii_downcase'}`:                                      `!.stauts did you mean .status?`,
		`unique: {u: 'select(.status != "setled") | .owner.name'}`:                              `!"setled" did you mean "settled"?`,
		`conserved: {money: .balnace // 0}`:                                                     `!.balnace did you mean .balance?`,
		`unique: {u: 'if .owner.name == null then null else .owner.name | ascii_downcase end'}`: "",
		`conserved: {money: '.balance + ([.holds[]?] | add // 0)'}`:                             "",
	} {
		if got := slipsOf(parseFold(t, purse+"permanent: true\n"+keys), nil, purseEvents); got != want {
			t.Errorf("%s\n got %s\nwant %s", keys, got, want)
		}
	}
}
