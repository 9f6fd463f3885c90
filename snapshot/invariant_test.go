package snapshot_test

import (
	"errors"
	"fmt"
	"strings"
	"testing"

	"github.com/firndb/firn"
	"github.com/firndb/firn/snapshot"
)

func foldWith(keys string) (*snapshot.Declared, error) {
	return snapshot.Parse([]byte("fold: f\ncategory: c\non: {'*': merge}\n"+keys), firn.DecimalNumbers)
}

func TestInvalidInvariants(t *testing.T) {
	const ledger = "permanent: true\ninitial: {n: 0}\n"
	for keys, want := range map[string]string{
		"initial: {n: 0}\nconserved: {money: .n}":                  "must be permanent",
		"permanent: true\ninitial: {n: 5}\nconserved: {money: .n}": "is 5 in the initial state",
		ledger + "conserved: {money: .m}":                          "must be zero in the initial state",
		ledger + "conserved: {money: '.n | tostring'}":             "must give a number",
		ledger + "conserved: {}":                                   "conserved is empty",
		ledger + "conserved: {money: .n}\nunique: {money: .n}":     "occurs twice",
		"unique: {email: [.tenant, .email]}":                       "put it in quotes",
		"unique: {email: $event.data.email}":                       "$event",
		"unique: {e mail: .email}":                                 "not a valid name",
		"unique: .email":                                           "unique",
	} {
		if _, err := foldWith(keys); !errors.Is(err, firn.ErrInvalid) || !strings.Contains(err.Error(), want) {
			t.Errorf("%q: got %v, want %q", keys, err, want)
		}
	}
}

func TestInvariantsAreInTheCanonicalForm(t *testing.T) {
	fold, err := foldWith("permanent: true\ninitial: {n: 0}\nunique: {b: .b, a: .a}\nconserved: {money: .n}")
	if err != nil {
		t.Fatal(err)
	}
	again, err := snapshot.Parse(fold.JSON(), firn.BinaryNumbers)
	if err != nil || fmt.Sprint(again.Unique(), again.Conserved(), again.Constrained()) != "[{a .a} {b .b}] [{money .n}] true" {
		t.Errorf("%s: %v", fold.JSON(), err)
	}
}

func TestClaims(t *testing.T) {
	for _, c := range []struct{ expression, state, want string }{
		{".email", `{"email":"ada"}`, `"ada"`},
		{".email", `{"email":"\u0061da"}`, `"ada"`},
		{".email", `{"email":""}`, `""`},
		{".email", `{"email":null}`, ``},
		{".email", `{}`, ``},
		{".email", `null`, ``},
		{".email | casefold", `{"email":"LI@CAFE\u0301.EXAMPLE"}`, `"li@café.example"`},
		{"[.tenant, (.email | casefold)]", `{"tenant":"t"}`, ``},
		{"[.doctor, {at}]", `{"doctor":1,"at":"2027-03-01T10:00:00.50+01:00"}`, `[1,{"at":"2027-03-01T09:00:00.5Z"}]`},
		{`"\(.tenant)/\(.email)"`, `{"tenant":"t"}`, `refused`},
		{".n", `{"n":1.50e1}`, `15`},
		{".n", `{"n":12345678901234567890123}`, `12345678901234567890123`},
		{".n", `{"n":false}`, `false`},
		{".", `{"b":1.0,"a":2}`, `{"a":2,"b":1}`},
		{"if .a then . else null end", `{"a":2}`, `{"a":2}`},
		{"[.]", `{"a":2}`, `[{"a":2}]`},
		{"[.tenant, .n]", `{"tenant":"t","n":2.0}`, `["t",2]`},
		{"[.tenant, .n]", `{"tenant":"t"}`, ``},
		{"{tenant, n}", `{"tenant":"t"}`, ``},
		{"select(.open) | .n", `{"open":false,"n":1}`, ``},
		{".all[] # each", `{"all":["b",null,"a","b"]}`, `"a" "b"`},
		{".email | ascii_downcase", `{"email":5}`, `refused`},
		{"range(1001)", `{}`, `refused`},
		{".n / 3", `{"n":10}`, `refused`},
	} {
		fold, err := foldWith("unique: {u: '" + c.expression + "'}")
		if err != nil {
			t.Fatal(err)
		}
		var got []string
		claims, err := fold.Claims(t.Context(), []byte(c.state))
		for _, claim := range claims {
			got = append(got, claim.Value)
		}
		if refused, ok := errors.AsType[*snapshot.Refusal](err); ok && refused.Constraint == "u" {
			got = append(got, "refused")
		} else if err != nil {
			t.Fatal(err)
		}
		if strings.Join(got, " ") != c.want {
			t.Errorf("%s of %s: got %v, want %s (%v)", c.expression, c.state, got, c.want, err)
		}
	}
}

func TestClaimsAreEqualAsValuesAre(t *testing.T) {
	fold, err := foldWith("unique: {u: '.[]', equal: 'select(.[0] == .[1]) | true'}")
	if err != nil {
		t.Fatal(err)
	}
	texts := []string{
		"2027-03-01T09:00:00Z", "2027-03-01T10:00:00+01:00", "2027-03-01T09:00:00.000Z", "2027-03-01 09:00", "2027-03-01T09:00:00.000000001Z",
		"2027-03-01", "2027-03-01T00:00:00Z", "2027-02-28T24:00:00Z", "2027-03-01T01:00:00+01:00[Europe/Zurich]", "20270301T090000Z",
		"2027-03-01 09:00 CET", "2027-03-01T09:00:00 CET", "2027-06-01 09:00 CET", "2027-06-01 09:00", "2027.3.1", "2027-03-01T09:00:00Z ERR",
	}
	equalPairs := 0
	for _, a := range texts {
		for _, b := range texts {
			claims, err := fold.Claims(t.Context(), fmt.Appendf(nil, "[%q,%q]", a, b))
			if err != nil { // == is in doubt
				continue
			}
			isEqual := claims.Has(snapshot.Claim{Constraint: "equal", Value: "true"})
			if len(claims) != 2 {
				t.Errorf("%s and %s: == gives %t, and the claims are %v", a, b, isEqual, claims)
			}
			if isEqual && a < b {
				equalPairs++
			}
		}
	}
	if equalPairs < 10 {
		t.Errorf("only %d pairs are equal", equalPairs)
	}
}

func TestAFailingExpressionKeepsTheOtherClaims(t *testing.T) {
	fold, err := foldWith("unique: {email: '.email | ascii_downcase', name: .name}")
	if err != nil {
		t.Fatal(err)
	}
	if claims, err := fold.Claims(t.Context(), []byte(`{"name":"ada"}`)); err == nil || !claims.Has(snapshot.Claim{Constraint: "name", Value: `"ada"`}) {
		t.Errorf("got %v, %v", claims, err)
	}
}

func TestDifferenceOfAmounts(t *testing.T) {
	fold, err := foldWith("permanent: true\ninitial: {cash: {}, n: 0}\nconserved: {money: .cash, items: .n}")
	if err != nil {
		t.Fatal(err)
	}
	for _, c := range []struct{ before, after, want string }{
		{`{"cash":{"EUR":0.1},"n":1}`, `{"cash":{"EUR":0.30},"n":1.0}`, "money EUR 0.2"},
		{`{"cash":{"EUR":5},"n":0}`, `{"cash":{"CHF":1,"USD":5},"n":2}`, "items  2, money CHF 1, money EUR -5, money USD 5"},
		{`{"cash":{},"n":1e30}`, `{"cash":{},"n":1000000000000000000000000000000.01}`, "items  0.01"},
		{`{"cash":{},"n":1e-200}`, `{"cash":{},"n":1}`, "more than 100 digits"},
		{`{"cash":{},"n":0}`, `{"cash":{"EUR":"5"},"n":0}`, "must give a number"},
		{`{"cash":{},"n":0}`, `{"cash":{"":5},"n":0}`, "currency is empty"},
		{`{"cash":{},"n":0}`, `{"cash":{}}`, "items cannot be evaluated"},
	} {
		before, err := fold.Amounts(t.Context(), []byte(c.before))
		if err != nil {
			t.Fatal(err)
		}
		change, err := fold.Amounts(t.Context(), []byte(c.after))
		if err == nil {
			change, err = change.Minus(before)
		}
		var got []string
		for _, a := range change {
			got = append(got, fmt.Sprint(a.Quantity, " ", a.Currency, " ", a.Value()))
		}
		if strings.Join(got, ", ") != c.want && (err == nil || !strings.Contains(err.Error(), c.want)) {
			t.Errorf("%s to %s: got %v, %v", c.before, c.after, got, err)
		}
	}
}

func TestALenientFoldClaimsTimesAsText(t *testing.T) {
	fold, err := snapshot.ParseStored(&firn.Definition{Source: []byte("{fold: f, category: c, on: {}, unique: {u: .at}}"), Lenient: true})
	if err != nil {
		t.Fatal(err)
	}
	want := snapshot.Claim{Constraint: "u", Value: `"2027-03-01T10:00:00+01:00"`}
	if claims, err := fold.Claims(t.Context(), []byte(`{"at":`+want.Value+`}`)); err != nil || len(claims) != 1 || claims[0] != want {
		t.Errorf("got %v, %v", claims, err)
	}
}
