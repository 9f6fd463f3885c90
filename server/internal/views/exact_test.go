//go:build integration

package views_test

import (
	"errors"
	"fmt"
	"math"
	"math/big"
	"math/rand/v2"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"github.com/ncruces/go-sqlite3"

	"github.com/firndb/firn"
	"github.com/firndb/firn/engine/command"
	"github.com/firndb/firn/internal/testing/testenv"
	"github.com/firndb/firn/snapshot"
)

// With 15 digits these two events give 0.
var overdraft = []string{"Paid 5", "Paid -5.000000000000000001"}

func (n *node) defineRules(class firn.DefinitionClass, name, source string) {
	must(n.store.Define(n.t.Context(), class, name, []byte(source), firn.Any))
}

// saveSnapshot has the node save the state of the fold balance.
func (n *node) saveSnapshot(source, stream string, at firn.Revision) {
	version := must(snapshot.Parse([]byte(source), firn.DecimalNumbers)).Version(nil)
	version = must(n.store.Load(n.t.Context(), firn.LoadQuery{Stream: stream, Fold: "balance", Version: version})).Version
	check(n.store.SaveSnapshot(n.t.Context(), firn.Snapshot{Stream: stream, Fold: "balance", Version: version, Revision: at, State: []byte("{}")}))
}

// oldSnapshot is one of the fold balance from before exact rules. The fold must be in force.
func (n *node) oldSnapshot(source, stream string, at firn.Revision, balance string) command.Item {
	version := must(snapshot.Parse([]byte(source), firn.DecimalNumbers)).Version(nil)
	version = must(n.store.Load(n.t.Context(), firn.LoadQuery{Stream: stream, Fold: "balance", Version: version})).Version
	return &command.Snapshot{Stream: []byte(stream), Fold: []byte("balance"), Version: version, Revision: at, State: []byte(`{"balance":` + balance + "}")}
}

func oldTruncation(stream string, before firn.Revision) command.Item {
	return &command.Change{ID: firn.NewID(), Stream: []byte(stream), Expect: firn.Any, Life: firn.Truncate{Before: before}}
}

// wantAmount compares a balance with a number that is written without an exponent.
func (n *node) wantAmount(stream, want string) {
	n.t.Helper()
	got := must(n.store.State(n.t.Context(), firn.StateQuery{Stream: stream}))
	amount, _ := new(big.Rat).SetString(strings.TrimSuffix(strings.TrimPrefix(string(got.State), `{"balance":`), "}"))
	if wanted, _ := new(big.Rat).SetString(want); amount == nil || amount.Cmp(wanted) != 0 || got.Partial {
		n.t.Errorf("the state of %s is %s, partial: %t; want the balance %s", stream, got.State, got.Partial, want)
	}
}

func (n *node) wantNoFaults() {
	n.t.Helper()
	if faults := must(n.Verify(n.t.Context())).Faults; len(faults) > 0 {
		n.t.Errorf("verify finds %v", faults)
	}
}

func TestSnapshotsAfterTheUpgradeToExactRules(t *testing.T) {
	t.Parallel()
	const otherFold, lost = balanceFold + "initial: {balance: 100}", "-0.000000000000000001"
	n := start(t)
	n.defineRules(firn.FoldDefinition, "balance", otherFold)
	n.append("acct-cut", overdraft...)
	old := []command.Item{n.oldSnapshot(otherFold, "acct-cut", 1, "100")}
	n.defineRules(firn.FoldDefinition, "balance", balanceFold)
	n.append("acct-whole", overdraft...)
	n.append("acct-later", overdraft...)
	n.append("acct-limit", overdraft...)
	for _, stream := range []string{"acct-cut", "acct-whole", "acct-later", "acct-limit"} {
		n.append(stream, overdraft...)
		old = append(old, n.oldSnapshot(balanceFold, stream, 1, "0"), n.oldSnapshot(balanceFold, stream, 3, "0"))
	}
	n.applyOld(append(old, oldTruncation("acct-cut", 2))...)
	n.wantNoFaults()
	n.wantAmount("acct-whole", "-0.000000000000000002")
	n.change("acct-later", firn.Truncate{Before: 4})
	n.wantAmount("acct-later", "-0.000000000000000002")
	n.change("acct-limit", firn.Limits{MaxCount: 1})
	n.wantAmount("acct-limit", "-0.000000000000000002")
	n.wantAmount("acct-cut", lost) // the snapshot at revision 1 is needed, that at 3 is not

	n.append("acct-cut", "Paid 1")
	n.saveSnapshot(balanceFold, "acct-cut", 4)
	n.wantAmount("acct-cut", "0.999999999999999999")
	n.wantNoFaults()
	n.defineRules(firn.FoldDefinition, "balance", otherFold) // its snapshot was not pushed out
	n.wantAmount("acct-cut", "100.999999999999999999")
	n.defineRules(firn.FoldDefinition, "balance", balanceFold)
	n.change("acct-cut", firn.Truncate{Before: 5})
	n.wantAmount("acct-cut", "0.999999999999999999")
	n.wantNoFaults()
}

func TestAClientsSnapshotsDependOnExactUpcasters(t *testing.T) {
	t.Parallel()
	n, ctx := start(t), t.Context()
	n.defineRules(firn.UpcasterDefinition, "triple", tripling)
	load := func(stream string) firn.Loaded {
		return must(n.store.Load(ctx, firn.LoadQuery{Stream: stream, Fold: "own", Version: firn.FoldVersion{1}}))
	}
	save := func(stream string, from firn.Loaded) {
		check(n.store.SaveSnapshot(ctx, firn.Snapshot{Stream: stream, Fold: "own", Version: from.Version, State: []byte("1"), ReadAt: from.Position}))
	}
	var old []command.Item
	for _, stream := range []string{"acct-whole", "acct-cut", "other-1"} {
		n.append(stream, "Third 1", "Third 1")
		old = append(old, &command.Snapshot{Stream: []byte(stream), Fold: []byte("own"), Version: load(stream).Version, State: []byte("1")})
	}
	n.applyOld(append(old, oldTruncation("acct-cut", 1))...)
	for stream, want := range map[string]bool{"acct-whole": false, "acct-cut": true, "other-1": true} {
		if got := load(stream); (got.Snapshot != nil) != want || got.Partial {
			t.Errorf("the load of %s has the snapshot %v, partial: %t; want one: %t", stream, got.Snapshot, got.Partial, want)
		}
	}
	n.append("acct-whole", "Third 1")
	if save("acct-whole", load("acct-whole")); load("acct-whole").Snapshot == nil {
		t.Error("a snapshot from after the upgrade is not used")
	}

	// A restarted node cannot tell whether a client has held its state since before the upgrade.
	n.append("acct-held", "Third 1")
	held := load("acct-held")
	n.close()
	n.open()
	if save("acct-held", held); load("acct-held").Snapshot != nil {
		t.Error("a snapshot of a state from before the restart is used")
	}
	n.append("other-1", "Third 1")
	if save("acct-held", load("acct-held")); load("acct-held").Snapshot == nil {
		t.Error("a snapshot of a state from after the restart is not used")
	}

	n.append("acct-unknown", "Third 1")
	if save("acct-unknown", firn.Loaded{Version: load("acct-unknown").Version}); load("acct-unknown").Snapshot != nil {
		t.Error("a snapshot that does not say when its state was read is used")
	}
}

func TestAnOutdatedBuildWithOtherTablesIsDropped(t *testing.T) {
	t.Parallel()
	testenv.AllowRepairs(t, testenv.RepairView)
	const sum = "category: acct\non: {Paid: .balance += $event.data | .short = .balance < 0}\ncolumns: {short: boolean}\n"
	n := start(t)
	n.append("acct-1", overdraft...)
	n.define("view: own\n" + sum)
	n.closeWithOldBuild("DROP TABLE _firn_old_rounded; UPDATE _firn_old_rows SET c0 = 0")

	n.free.Store(roomToServe)
	n.open()
	n.wantUnbuilt("own")
	n.free.Store(1 << 40)
	n.awaitBuilds()
	n.want("SELECT short FROM own", "[[true]]")
	n.wantNoFaults()
}

// Only a build whose rows may have changed is begun again.
func TestViewsThatCannotRoundKeepTheirBuilds(t *testing.T) {
	t.Parallel()
	for source, mayRound := range map[string]bool{
		"{view: v, category: a, on: {T: .n += $event.data}, columns: {n: real}}":                  true,
		"{view: v, category: a, on: {T: .n += $event.data}, columns: {n: real}, numbers: binary}": false,
		"{view: v, category: a, on: {T: .n = $event.data}, columns: {n: real}}":                   false,
	} {
		n := start(t)
		n.define(source)
		n.close()
		db := must(sqlite3.Open(filepath.Join(n.viewsDir(), "views.db")))
		query, _, err := db.Prepare("SELECT 1 FROM sqlite_schema WHERE name GLOB '*_rounded'")
		check(err)
		if isNew := query.Step(); isNew != mayRound {
			t.Errorf("%s has the tables of exact rules: %t", source, isNew)
		}
		check(errors.Join(query.Close(), db.Close()))
	}
}

func (n *node) wantWarnings(sql string, want ...firn.SQLWarningKind) {
	n.t.Helper()
	if got := n.ask(firn.SQLQuery{SQL: sql}).Warnings; !slices.Equal(kindsOf(got), want) {
		n.t.Errorf("%s warns of %v, want %v", sql, got, want)
	}
}

func kindsOf(warnings []firn.SQLWarning) (kinds []firn.SQLWarningKind) {
	for _, w := range warnings {
		kinds = append(kinds, w.Kind)
	}
	return kinds
}

func TestNumbersThatAreTooLongForTheirColumns(t *testing.T) {
	t.Parallel()
	n := startHolding(t, lenientVersion)
	for i, c := range []struct{ column, rule, want string }{
		{"decimal", "$event.data + 0.2", `[[1.20]]`},
		{"decimal", "$event.data * 1000000 - 3 * 0.0000000375", `[[999999.9999998875]]`},
		{"decimal", "$event.data + 1e-18", `[[1.000000000000000001]]`},
		{"decimal", "$event.data * 0.3333333333333333 * 3", `[[0.9999999999999999]]`},
		{"decimal", "$event.data / 3", `[]`},
		{"decimal", "$event.data + 12345678901234.56", `[[12345678901235.56]]`},
		{"decimal", "$event.data + 12345678901234.56 | .third = 1 / 3", `[[12345678901235.56]]`},
		{"decimal", "($event.data / 3 | tostring)", `[]`},
		{"decimal", "$event.data + 1 / 3 + 1e-18", `[]`},
		{"decimal", "($event.data + 1 | sqrt)", `[]`},
		{"decimal", "($event.data / 3 | round(17))", `[[0.33333333333333333]]`},
		{"integer", "$event.data + 1e-18", `[[1]]`},
		{"integer", "$event.data * 0.3333333333333333 * 60", `[[20]]`},
		{"integer", "$event.data * 0.10000000000000001 * 100", `[[10]]`},
		{"integer", "$event.data * 33.333333333333336 * 3", `[[100]]`},
		{"integer", "$event.data + 0.5", `[]`},
		{"integer", "$event.data + 123456789012345.5", `[]`},
		{"real", "$event.data * 0.30000000000000004", `[[0.30000000000000004]]`},
		{"real", "$event.data + 1e-18", `[[1]]`},
		{"real", "$event.data / 3", `[[0.3333333333333333]]`},
		{"json", "$event.data + 1e-18", `[[1.000000000000000001]]`},
	} {
		n.append(fmt.Sprintf("c%d-1", i), "Paid 1")
		n.define(fmt.Sprintf("{view: v%d, category: c%[1]d, on: {Paid: '.n = %s'}, columns: {n: %s}}", i, c.rule, c.column))
		n.wantRest(fmt.Sprintf("SELECT n FROM v%d -- %s in %s", i, c.rule, c.column), c.want)
	}
}

// After a restart a row is not in memory, and all its columns are computed again at its next event.
func TestALongDecimalDoesNotFailLater(t *testing.T) {
	t.Parallel()
	n := startHolding(t, lenientVersion)
	n.define("{view: v, category: acct, on: {Paid: .n += $event.data, Split: .third = $event.data / 3}, columns: {n: decimal}}")
	n.append("acct-1", "Paid 1000000", "Paid -0.0000001125")
	n.want("SELECT count(*) FROM v", "[[1]]")
	n.close()
	n.open()
	n.append("acct-1", "Split 10")
	n.want("SELECT n FROM v", "[[999999.9999998875]]")
}

func TestAQuotientKeepsItsValueInARealColumn(t *testing.T) {
	t.Parallel()
	n := start(t)
	n.define(`{view: v, category: acct, columns: {hours: real, done: boolean, billed: integer},
  on: {Worked: '.hours += $event.data / 60 | .done = (.hours >= 1) | .billed = (.hours | floor)', Noted: merge}}`)
	n.append("acct-1", "Worked 20", "Worked 20", `Noted {"a":1}`)
	n.append("acct-2", "Worked 20", "Worked 20", "Worked 20")
	n.want("SELECT count(*) FROM v", "[[2]]")
	n.close()
	n.open()
	n.append("acct-1", "Worked 20")
	n.want("SELECT hours, done, billed FROM v", "[[1,true,1],[1,true,1]]")
	n.wantNoFaults()
}

func TestMeasurementsGiveNoWarning(t *testing.T) {
	t.Parallel()
	n := start(t)
	n.define(`{view: v, category: acct, columns: {n: integer, sum: real, mean: real, moving: real},
  on: {Read: '.n += 1 | .sum += $event.data | .mean = .sum / .n | .moving = (.moving // 0) * 0.9 + $event.data * 0.1'}}`)
	n.append("acct-1", slices.Repeat([]string{"Read 21.100000000000001", "Read 0.30000000000000004"}, 100)...)
	n.want("SELECT n, round(mean, 2) FROM v", "[[200,10.7]]")
	n.wantWarnings("SELECT sum(sum), avg(mean), max(moving) FROM v")
}

func TestLongFractionsInJSONAreExact(t *testing.T) {
	t.Parallel()
	n, random := start(t), rand.New(rand.NewPCG(3, 4))
	remainder := func(z, x, y *big.Rat) *big.Rat {
		z.Quo(x, y)
		return z.Sub(x, z.Mul(y, z.SetInt(new(big.Int).Quo(z.Num(), z.Denom()))))
	}
	half := func(z, x, _ *big.Rat) *big.Rat { return z.Quo(x, big.NewRat(2, 1)) }
	mean := func(z, x, y *big.Rat) *big.Rat { return half(z, z.Add(x, y), nil) }
	for range 40 {
		var texts [2]string
		var operands [2]big.Rat
		for i := range texts {
			texts[i] = fmt.Sprint(random.NormFloat64() * math.Pow10(random.IntN(16)-10))
			operands[i].SetString(texts[i])
		}
		for expression, exact := range map[string]func(z, x, y *big.Rat) *big.Rat{
			"x + y": (*big.Rat).Add, "x - y": (*big.Rat).Sub, "x * y": (*big.Rat).Mul, "x % y": remainder, "x / 2": half,
			"sum(v)": (*big.Rat).Add, "avg(v)": mean,
		} {
			for _, operand := range []string{"%s", "CAST(%s AS decimal)"} {
				columns := fmt.Sprintf(operand+" AS x, "+operand+" AS y, "+operand+" AS v", "json->>0", "json->>1", "value")
				statement := fmt.Sprintf("SELECT %s FROM (SELECT %s FROM json_each('[%s,%s]'))", expression, columns, texts[0], texts[1])
				result := n.ask(firn.SQLQuery{SQL: statement})
				got, _ := new(big.Rat).SetString(fmt.Sprint(result.Rows[0][0]))
				want := exact(new(big.Rat), &operands[0], &operands[1])
				nearest, _ := want.Float64()
				isQuotient := expression == "x / 2" || expression == "avg(v)"
				if isRounded := result.Rows[0][0] == nearest && isQuotient; got.Cmp(want) != 0 && !isRounded {
					t.Errorf("%s gives %v, want %s", statement, result.Rows[0], want.FloatString(30))
				}
			}
		}
	}
}

func TestARuleDoesNotContradictAColumnsZone(t *testing.T) {
	t.Parallel()
	n := start(t)
	for i, c := range []struct{ column, due, at, want string }{
		{"time(Europe/Berlin)", "2026-03-02 17:00", "2026-03-02T16:30:00Z", "[]"},
		{"time(Europe/Berlin)", "2026-03-02 17:00", "2026-03-02T15:30:00Z", "[[false]]"},
		{"time(Europe/Berlin)", "2026-03-02 17:00", "2026-03-02 17:30", "[[true]]"},
		{"time(Europe/Berlin)", "2026-03-02T17:00:00Z", "2026-03-02 17:30", "[[true]]"}, // at is not in the column
		{"time", "2026-03-02 17:00", "2026-03-02T16:30:00Z", "[[false]]"},
		{"time(UTC, %d.%m.%Y)", "28.02.2026", "01.03.2026", "[]"},
		{"time(UTC, %d.%m.%Y)", "01.03.2026", "02.03.2026", "[[true]]"},
	} {
		n.append(fmt.Sprintf("c%d-1", i), fmt.Sprintf("Sent %q", c.due), fmt.Sprintf("Delivered %q", c.at))
		for j, late := range []string{"$event.data > .due", "([$event.data, .due] | max) != .due"} {
			n.define(fmt.Sprintf("{view: v%d%d, category: c%[1]d, on: {Sent: .due = $event.data, Delivered: '.late = (%[3]s)'}, columns: {due: '%s', late: boolean}}", i, j, late, c.column))
			n.wantRest(fmt.Sprintf("SELECT late FROM v%d%d -- %v", i, j, c), c.want)
		}
	}
}
