package snapshot_test

import (
	"bytes"
	"context"
	"errors"
	"fmt"
	"math/rand/v2"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/firndb/firn"
	"github.com/firndb/firn/snapshot"
)

const accountFold = `
fold: account
category: account
initial: {balance: 0}
on:
  Credited: .balance += $event.data.amount
  Debited: .balance -= $event.data.amount
  "*": fail
constraints:
  no-overdraft: .balance >= 0 or .balance > $before.balance
  positive-amount: $event.data.amount > 0
`

func decimalFold(t testing.TB, text string) *snapshot.Declared {
	t.Helper()
	fold, err := snapshot.Parse([]byte(text), firn.DecimalNumbers)
	if err != nil {
		t.Fatal(err)
	}
	return fold
}

func foldOf(initial, rule, constraint string) string {
	return fmt.Sprintf(`{fold: f, category: account, initial: %s, on: {"*": %q}, constraints: {c: %q}}`, initial, rule, constraint)
}

func newEvent(typ, data string) *firn.Event {
	return &firn.Event{Stream: "account-7", Revision: 3, Type: typ, ContentType: firn.JSON, Data: []byte(data)}
}

// outcome returns the next state, or the text of the refusal.
func outcome(t *testing.T, fold *snapshot.Declared, state string, e *firn.Event) string {
	t.Helper()
	next, err := fold.Check(t.Context(), []byte(state), e)
	if refusal, ok := errors.AsType[*snapshot.Refusal](err); ok {
		return "refused: " + refusal.Error()
	} else if err != nil {
		t.Fatal(err)
	}
	return string(next)
}

func TestAConstraintWithTypes(t *testing.T) {
	fold := decimalFold(t, accountFold+"  small: {types: [Debited], check: $event.data.amount < 5}\n")
	if again := decimalFold(t, string(fold.JSON())); !slices.Equal(again.ConstraintTypes("small"), []string{"Debited"}) {
		t.Errorf("%s loses the constraint's types", fold.JSON())
	}
	renamed := newEvent("Withdrawn", `{"amount":5}`)
	renamed.StoredType = "Debited"
	const refused = "refused: the constraint small does not hold"
	for e, want := range map[*firn.Event]string{
		newEvent("Credited", `{"amount":5}`): `{"balance":15}`, newEvent("Debited", `{"amount":4}`): `{"balance":6}`,
		newEvent("Debited", `{"amount":5}`): refused, renamed: refused,
	} {
		if got := outcome(t, fold, `{"balance":10}`, e); got != want {
			t.Errorf("%s %s gives %s, want %s", e.Type, e.Data, got, want)
		}
		if broken, err := fold.Broken(t.Context(), nil, []byte(`{"balance":1}`), e); err != nil || (len(broken) > 0) != (want == refused) {
			t.Errorf("%s %s breaks %v, %v", e.Type, e.Data, broken, err)
		}
	}
}

func TestCheckKeepsAnAccountRight(t *testing.T) {
	fold := decimalFold(t, accountFold)
	for _, c := range []struct{ state, typ, data, want string }{
		{`{"balance":0.3}`, "Debited", `{"amount":0.1}`, `{"balance":0.2}`},
		{`{"balance":10}`, "Debited", `{"amount":10}`, `{"balance":0}`},
		{`{"balance":-10}`, "Credited", `{"amount":1}`, `{"balance":-9}`},
		{`{"balance":10}`, "Debited", `{"amount":10.01}`, "refused: the constraint no-overdraft does not hold"},
		{`{"balance":10}`, "Debited", `{"amount":-1}`, "refused: the constraint positive-amount does not hold"},
		{`{"balance":10}`, "Closed", `{}`, `refused: the fold does not allow events of type "Closed"`},
		{`{"balance":10}`, "Credited", `{"cents":500}`, "refused: the jq expression `.balance += $event.data.amount`: " +
			"$event.data.amount is missing or null; if it is optional, give it a default, as in (… // 0), or test it with == null"},
	} {
		if got := outcome(t, fold, c.state, newEvent(c.typ, c.data)); got != c.want {
			t.Errorf("%s %s on %s gives\n%s, want\n%s", c.typ, c.data, c.state, got, c.want)
		}
	}
}

func TestCheckOfRulesAndConstraints(t *testing.T) {
	for _, c := range []struct{ state, rule, constraint, want string }{
		{`{"n":1}`, "ignore", "$event.data.n < 0", "the constraint c does not hold"},
		{`{"n":1}`, "ignore", `$event.type != "Debited" or $event.data.amount > 0`, `{"n":1}`},
		{`{"z":1.50,"n":1}`, "merge", ".n == 2 and $before.n == 1", `{"z":1.50,"n":2}`},
		{`{"n":1}`, "merge", ".n == 1", "the constraint c does not hold"},
		{`{"n":1}`, "fail", "true", `the fold does not allow events of type "T"`},
		{`{"n":1}`, ".", ".n", "it gives number (1) instead of true or false"},
		{`{"n":1}`, ".", "if .n > 1 then false end", "instead of true or false"},
		{`{"n":1}`, ".", "null", "it gives null instead of true or false"},
		{`{"n":1}`, ".", "true, true", "it gives several values"},
		{`{"n":1}`, ".", "empty", "it gives no value"},
		{`{"n":1}`, ".", ".funds <= 100", "the constraint c cannot be evaluated: the jq expression `.funds <= 100`: .funds is missing"},
		{`{"n":1}`, ".n /= 3", "true", `the field "n" would lose digits`},
		{`{"n":1}`, ".n = (.n / 3 | round(2))", "1 / 3 > .n", `{"n":0.33}`},
		{`{"n":1}`, ".", "2 | sqrt | . * . > 2", "depends on digits that were lost"},
		{`{"n":1}`, ".n = reduce range(110) as $i (1; . * 10000000000)", "true", "the next state cannot be stored"},
		{`{"m":{"a":1},"l":[1]}`, ".m.a += 1 | .l += [2]", `$before == {m: {a: 1}, l: [1]}`, `{"l":[1,2],"m":{"a":2}}`},
		{`{"n":1}`, "null", ". == null", "null"},
		{`null`, "if . then .n += 1 end", ". == null", "null"},
		{`null`, ".n -= 1", ".n == 4", `{"n":4}`},
		{`null`, ".n += $event.data.typo", "true", "$event.data.typo is missing"},
	} {
		got := outcome(t, decimalFold(t, foldOf("{n: 5}", c.rule, c.constraint)), c.state, newEvent("T", `{"n":2}`))
		if isRefused := strings.HasPrefix(got, "refused: "); got != c.want && (!isRefused || !strings.Contains(c.want, " ") || !strings.Contains(got, c.want)) {
			t.Errorf("%s under %s gives %s, want %s", c.rule, c.constraint, got, c.want)
		}
	}
}

func TestAConstraintCannotChangeTheStateForTheNext(t *testing.T) {
	fold := decimalFold(t, `{fold: f, category: account, on: {T: .m.a += 1}, constraints: {first: ".m.a = 9 | .n = 9 | true", second: '. == {m: {a: 2}}'}}`)
	if got := outcome(t, fold, `{"m":{"a":1}}`, newEvent("T", "{}")); got != `{"m":{"a":2}}` {
		t.Error(got)
	}
}

func TestCheckRefusesWhatUpcastersHaveSpoiled(t *testing.T) {
	fold := decimalFold(t, accountFold)
	rounded, failed := newEvent("Credited", `{"amount":1}`), newEvent("Credited", `{"amount":1}`)
	rounded.LostDigits, failed.Fault = true, firn.Errorf(firn.ErrProgram, "it could not be upcast")
	if got := outcome(t, fold, `{"balance":0}`, rounded); !strings.HasPrefix(got, "refused: an upcaster has lost digits") {
		t.Error(got)
	}
	if got := outcome(t, fold, `{"balance":0}`, failed); got != "refused: it could not be upcast" {
		t.Error(got)
	}
}

func TestCheckDoesNotBlameTheEventForOtherErrors(t *testing.T) {
	ended, cancel := context.WithCancel(t.Context())
	cancel()
	e := newEvent("Credited", `{"amount":1}`)
	for _, text := range []string{accountFold, foldOf("{}", "merge", "true")} {
		if _, err := decimalFold(t, text).Check(ended, nil, e); err != context.Canceled {
			t.Errorf("under a context that has ended: %v", err)
		}
		if _, err := decimalFold(t, text).Check(t.Context(), []byte("{"), e); !errors.Is(err, firn.ErrDamaged) {
			t.Errorf("for a corrupt state: %v", err)
		}
	}
	binary, err := snapshot.Parse([]byte(accountFold), firn.BinaryNumbers)
	if err != nil {
		t.Fatal(err)
	}
	if _, err := binary.Check(t.Context(), nil, e); !errors.Is(err, firn.ErrInvalid) {
		t.Errorf("with binary numbers: %v", err)
	}
}

func TestConstraintsLeaveHistoryAndVersionAlone(t *testing.T) {
	constrained := decimalFold(t, accountFold)
	plain := decimalFold(t, accountFold[:strings.Index(accountFold, "constraints:")])
	if constrained.Version(nil) != plain.Version(nil) {
		t.Error("constraints change the version")
	}
	history := func(yield func(firn.Event, error) bool) { yield(*newEvent("Credited", `{"cents":500}`), nil) }
	if _, err := snapshot.Compute(t.Context(), constrained, nil, history); !errors.Is(err, firn.ErrProgram) {
		t.Errorf("a stored event without an amount gives %v", err)
	}
	lenient, err := snapshot.ParseStored(&firn.Definition{Source: []byte(accountFold), Numbers: firn.DecimalNumbers, Lenient: true})
	if err != nil || lenient.Version(nil) != constrained.Version(nil) {
		t.Fatalf("the lenient fold has another version, or %v", err)
	}
	if c, err := snapshot.Compute(t.Context(), lenient, nil, history); err != nil || string(c.State) != `{"balance":0}` {
		t.Errorf("in a lenient fold it gives %s, %v", c.State, err)
	}
}

func TestCheckGivesTheBytesOfCompute(t *testing.T) {
	rules := []string{
		"merge", "ignore", "null", ". + $event.data", "if . then .n += 1 end", ".n += $event.data.n", ".n -= $event.data.n", ".n *= $event.data.n",
		".n = (.n / 3 | round(2))", ".l += [$event.data.n // 0]", ".m[$event.data.k] += $event.data.n", "del(.m[$event.data.k])", ".last = $event.data",
		".n = ([.m[]?] | add // 0)", "try (.n += $event.data.n) catch {}", ".r = $event.revision | .k = ($event.data.k // $event.type)", ".l |= sort",
	}
	data := []string{`{"n":1.50,"k":"a"}`, `{"k":"b", "n":-2}`, `{"n":1e2,"k":"\u00fc"}`, `{"n":null}`, `{"n":"7","k":"a"}`, `{"m":{"a":0.10}}`, `{}`, ``, `[1]`}
	accepted, refused := 0, 0
	for seed := range uint64(400) {
		random := rand.New(rand.NewPCG(seed, 1))
		pick := func(from []string) string { return from[random.IntN(len(from))] }
		some := rules[:[]int{2, len(rules), len(rules)}[seed%3]]
		text := fmt.Sprintf(`{fold: f, category: account, initial: {n: 1.0, m: {}, l: []}, on: {A: %q, B: %q, C: %q}, constraints: {c: %q}}`,
			pick(some), pick(some), pick(some), pick([]string{"true", "$before == null or $event.data.n != null"}))
		fold := decimalFold(t, text)
		var state []byte
		var stored []firn.Event
		for range 12 {
			e, before := newEvent(pick([]string{"A", "B", "C"}), pick(data)), bytes.Clone(state)
			e.Revision = firn.Revision(len(stored))
			next, err := fold.Check(t.Context(), state, e)
			if !bytes.Equal(state, before) {
				t.Fatalf("seed %d: Check has changed its state", seed)
			}
			if _, isRefusal := errors.AsType[*snapshot.Refusal](err); isRefusal {
				refused++
				continue
			}
			state, stored = next, append(stored, *e)
			want, wantErr := snapshot.Compute(t.Context(), fold, nil, func(yield func(firn.Event, error) bool) {
				for i := 0; i < len(stored) && yield(stored[i], nil); i++ {
				}
			})
			if err != nil || wantErr != nil || want.LostDigits || !bytes.Equal(next, want.State) {
				t.Fatalf("seed %d: %s\n%s %s on %s gives %s, %v; want %s, %v", seed, text, e.Type, e.Data, before, next, err, want.State, wantErr)
			}
			accepted++
		}
	}
	if accepted < refused/2 || refused < accepted/10 {
		t.Errorf("%d events were accepted and %d refused", accepted, refused)
	}
}

func TestFaultsInConstraints(t *testing.T) {
	var many []string
	for i := range snapshot.ConstraintsMax + 1 {
		many = append(many, fmt.Sprintf(`c%d: "true"`, i))
	}
	for rest, want := range map[string]string{
		`on: {}, constraints: {}`:                                                       "constraints is empty",
		`on: {}, constraints: null`:                                                     "constraints",
		`on: {}, constraints: {"no overdraft": .a}`:                                     `"no overdraft" is not a valid name`,
		`on: {}, constraints: {"": .a}`:                                                 `"" is not a valid name`,
		`on: {}, constraints: {` + strings.Repeat("x", 65) + `: .a}`:                    "is not a valid name",
		`on: {}, constraints: {` + strings.Join(many, ", ") + `}`:                       "there are 33 constraints",
		`on: {}, constraints: {c: ""}`:                                                  "the constraint c",
		`on: {}, constraints: {c: .a >}`:                                                "the constraint c: the jq expression",
		`on: {}, constraints: {c: $event.time > .a}`:                                    "the constraint c: it reads $event.time",
		`on: {}, constraints: {c: '$event["position"] > 1'}`:                            "the constraint c: it reads $event.position",
		`on: {}, constraints: {c: '$event | .time > 1'}`:                                "the constraint c: it uses all of $event",
		`on: {A: .at = $event.time}, constraints: {c: .a}`:                              "the rule for A: it reads $event.time",
		`constraints: {c: .a}, on: {"*": .last = $event}`:                               "the rule for *: it uses all of $event",
		`numbers: binary, on: {A: .n += 1}, constraints: {c: .a}`:                       "has constraints and binary numbers",
		`numbers: binary, on: {A: merge}, constraints: {c: .a}`:                         "",
		`on: {A: .n += 1}, constraints: {c: .a}`:                                        "",
		`on: {A: "def amount: $event.data.amount; .n += amount"}, constraints: {c: .a}`: "",
		`on: {A: "def at: $event.time; .at = at"}, constraints: {c: .a}`:                "it reads $event.time",
		`permanent: true, on: {A: .at = $event.time}`:                                   "",
		`on: {A: ".a = [$event.revision, $event.actor, $event.id, $event.occurred]"}, constraints: {c: $event.tags != null}`: "",
		`on: {A: .a = $event.tags}, constraints: {c: .a}`:                                                                    "the rule for A: it reads $event.tags",
	} {
		_, err := snapshot.Parse([]byte("{fold: f, category: a, "+rest+"}"), firn.BinaryNumbers)
		if (err == nil) != (want == "") || err != nil && !strings.Contains(err.Error(), want) {
			t.Errorf("%.80s: %v, want %q", rest, err, want)
		}
	}
}

func BenchmarkCheck(b *testing.B) {
	ctx, cancel := context.WithTimeout(b.Context(), time.Hour)
	defer cancel()
	fold := decimalFold(b, accountFold)
	for _, c := range []struct{ name, state, data string }{
		{"integers", `{"balance":1000000}`, `{"amount":25,"transfer":"t-123456"}`},
		{"fractions", `{"balance":10000.25}`, `{"amount":19.99,"transfer":"t-123456"}`},
		{"refused", `{"balance":1}`, `{"amount":25,"transfer":"t-123456"}`},
	} {
		b.Run(c.name, func(b *testing.B) {
			state, e := []byte(c.state), newEvent("Debited", c.data)
			b.ReportAllocs()
			for b.Loop() {
				if _, err := fold.Check(ctx, state, e); (err != nil) != (c.name == "refused") {
					b.Fatal(err)
				}
			}
		})
	}
}
