package snapshot_test

import (
	"fmt"
	"strings"
	"testing"

	"github.com/firndb/firn"
	"github.com/firndb/firn/snapshot"
)

func TestCertainRefusalIgnoresWhatAStateCanChange(t *testing.T) {
	const debit, covered = `.balance -= $event.data.amount`, `.balance >= 0`
	for _, c := range []struct{ rule, constraint, data, want string }{
		{`fail`, covered, `{}`, "does not allow events"},
		{debit, covered, `{"amuont":5}`, "$event.data.amount is missing"},
		{debit, covered, `{"amount":5,"amount":6}`, "occurs twice"},
		{`.balance |= . - $event.data.amount`, covered, `{}`, "$event.data.amount is missing"},
		{`$event.data.amount as $a | .seen = 1 | .balance -= $a`, covered, `{}`, "$event.data.amount is missing"},
		{`.holds[$event.data.id] = 1`, covered, `{}`, "$event.data.id is missing"},
		{`if $event.data.kind == "fee" then {balance: (.balance - $event.data.fee)} end`, covered, `{"kind":"fee"}`, "$event.data.fee is missing"},
		{debit, `$event.data.amount > 0`, `{"amount":-5}`, "the constraint c does not hold"},
		{debit, `$event.type != "T" or (.balance >= 0 and $event.data.amount < 100)`, `{"amount":500}`, "the constraint c does not hold"},
		{`ignore`, `.balance >= $event.data.least`, `{}`, "$event.data.least is missing"},

		{debit, covered, `{"amount":5}`, ""},
		{debit, `.balance >= 0 or $event.data.approved`, `{"amount":5}`, ""},
		{debit, `.balance > $before.balance`, `{"amount":5}`, ""},
		{`.balance -= .holds[$event.data.id]`, covered, `{"id":"a"}`, ""},
		{`if .balance == 0 then .why = $event.data.why end`, covered, `{}`, ""},
		{`.balance -= ($event.data.tip // .balance + 1)`, covered, `{}`, ""},
		{`.holds[] |= . + $event.data.amount | .balance = -1`, `.balance >= 0 or .vip`, `{}`, ""},
		{`$event.data.a as $a | .balance as $a | .balance = $a - 1`, covered, `{}`, ""},
		{`ignore`, `$event.revision > 3`, `{}`, ""},
	} {
		text := fmt.Sprintf("fold: f\ncategory: a\nnumbers: decimal\ninitial: {balance: 0, holds: {}}\non: {T: %q, U: ignore}\nconstraints: {c: %q, other: {types: U, check: 'false'}}", c.rule, c.constraint)
		fold, err := snapshot.Parse([]byte(text), firn.BinaryNumbers)
		if err != nil {
			t.Fatal(err)
		}
		e := &firn.Event{Stream: "a-1", Type: "T", ContentType: firn.JSON, Data: []byte(c.data)}
		if _, err := fold.Check(t.Context(), nil, e); err == nil {
			t.Errorf("%s with %s accepts %s in the initial state", c.rule, c.constraint, c.data)
		}
		got := fold.CertainRefusal(t.Context(), e)
		if (got == nil) != (c.want == "") || got != nil && !strings.Contains(got.Error(), c.want) {
			t.Errorf("%s with %s gives %v for %s, want %q", c.rule, c.constraint, got, c.data, c.want)
		}
	}
}
