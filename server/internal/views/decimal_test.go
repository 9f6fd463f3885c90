//go:build integration

package views_test

import (
	"encoding/json"
	"fmt"
	"math/big"
	"math/rand/v2"
	"slices"
	"strings"
	"testing"

	"github.com/firndb/firn"
	"github.com/firndb/firn/internal/testing/testenv"
)

const amountsView = `{view: amounts, category: amount, key: $event.data.id, initial: {}, on: {"*": "$event.data | .j = {a: .c}"},
  columns: {id: integer, a: decimal, b: decimal(8), j: json}, indexes: [[a]]}`

// amounts makes rows of three amounts, and expressions over them that both Firn and PostgreSQL take.
type amounts struct {
	*rand.Rand
	rows    [][3]string
	divides bool
	isLarge bool // a value of the expression might need more than 100 digits with its places
}

// expression is SQL with its true value in each row.
type expression struct {
	sql    string
	values []*big.Rat
}

func ratOf(value any) *big.Rat {
	x, ok := new(big.Rat).SetString(fmt.Sprint(value))
	if !ok {
		panic(fmt.Sprintf("%v is not a number", value))
	}
	return x
}

// amount is often equal to another one, or next to it.
func (g *amounts) amount() string {
	if g.IntN(3) == 0 {
		return []string{"0", "1", "1.000000000000000001", "0.999999999999999999", "-0.005", "2.5", "9007199254740997", "19.90"}[g.IntN(8)]
	}
	text := fmt.Sprint([]string{"", "", "-"}[g.IntN(3)], g.Int64N(1<<(1+g.IntN(30))))
	if places := []int{0, 2, 2, 6, 18, 1 + g.IntN(18)}[g.IntN(6)]; places > 0 {
		text += fmt.Sprintf(".%018d", g.Int64N(1e18))[:1+places]
	}
	return text
}

func startAmounts(t *testing.T) (*node, *amounts) {
	n, g := start(t), &amounts{Rand: rand.New(rand.NewPCG(testenv.Seed(t), 0))}
	var events []string
	for id := range 25 {
		row := [3]string{g.amount(), g.amount(), g.amount()}
		g.rows, events = append(g.rows, row), append(events, fmt.Sprintf(`Set {"id": %d, "a": %s, "b": "%s", "c": %s}`, id, row[0], row[1], row[2]))
	}
	n.append("amount-1", events...)
	n.define(amountsView)
	return n, g
}

func (g *amounts) each(sql string, value func(row int) *big.Rat) expression {
	e := expression{sql: sql}
	for row := range g.rows {
		e.values = append(e.values, value(row))
		g.isLarge = g.isLarge || new(big.Rat).Abs(e.values[row]).Cmp(ratOf("1e32")) > 0
	}
	return e
}

func roundedTo(x *big.Rat, places int) *big.Rat { return ratOf(x.FloatString(places)) }

func floorOf(x *big.Rat) *big.Rat { return new(big.Rat).SetInt(new(big.Int).Div(x.Num(), x.Denom())) }

// expression has at most three factors, and so at most 64 places.
func (g *amounts) expression(depth, factors int) expression {
	if depth == 0 {
		i, literal := g.IntN(4), g.amount()
		if i == 3 {
			return g.each("CAST("+literal+" AS decimal)", func(int) *big.Rat { return ratOf(literal) })
		}
		return g.each([]string{"a", "b", "CAST(j->>'a' AS decimal)"}[i], func(row int) *big.Rat { return ratOf(g.rows[row][i]) })
	}
	x := g.expression(depth-1, factors)
	one := func(format string, f func(x *big.Rat) *big.Rat) expression {
		return g.each(fmt.Sprintf(format, x.sql), func(row int) *big.Rat { return f(x.values[row]) })
	}
	two := func(format string, y expression, f func(z, x, y *big.Rat) *big.Rat) expression {
		return g.each(fmt.Sprintf(format, x.sql, y.sql), func(row int) *big.Rat { return f(new(big.Rat), x.values[row], y.values[row]) })
	}
	switch choice, places := g.IntN(12), g.IntN(19); {
	case choice == 0:
		return one(fmt.Sprintf("round(%%s, %d)", places), func(x *big.Rat) *big.Rat { return roundedTo(x, places) })
	case choice == 1:
		return one(fmt.Sprintf("CAST(%%s AS numeric(99, %d))", places), func(x *big.Rat) *big.Rat { return roundedTo(x, places) })
	case choice == 2:
		return one("(-abs(%s))", func(x *big.Rat) *big.Rat { return new(big.Rat).Neg(new(big.Rat).Abs(x)) })
	case choice == 3:
		return one("(SELECT floor(coalesce(%s, 0)))", floorOf)
	case choice == 4:
		return two("CASE WHEN %s < %s THEN %[1]s ELSE %[2]s END", g.expression(depth-1, factors), func(_, x, y *big.Rat) *big.Rat {
			return slices.MinFunc([]*big.Rat{x, y}, (*big.Rat).Cmp)
		})
	case choice < 7:
		return two("(%s + %s)", g.expression(depth-1, factors), (*big.Rat).Add)
	case choice < 9 || factors == 1:
		return two("(%s - %s)", g.expression(depth-1, factors), (*big.Rat).Sub)
	case choice < 11 || !g.divides:
		x = g.expression(depth-1, factors-1)
		return two("(%s * %s)", g.expression(g.IntN(depth), 1), (*big.Rat).Mul)
	}
	divisor := []string{"3", "0.95", "7", "1.077", "1024", "12"}[g.IntN(6)]
	return one("(%s / "+divisor+")", func(x *big.Rat) *big.Rat { return new(big.Rat).Quo(x, ratOf(divisor)) })
}

// question is a statement with its true answer.
type question struct {
	sql  string
	rows [][]*big.Rat
}

func (g *amounts) questions() []question {
	g.isLarge = false
	x, y := g.expression(g.IntN(4), 3), g.expression(g.IntN(3), 2)
	if g.isLarge {
		return nil
	}
	whole := func(n int) *big.Rat { return big.NewRat(int64(n), 1) }
	var values, sorted, less, groups, running [][]*big.Rat
	sum := new(big.Rat)
	for id, value := range x.values {
		sum = new(big.Rat).Add(sum, value)
		values, sorted, running = append(values, []*big.Rat{value}), append(sorted, []*big.Rat{whole(id), value}), append(running, []*big.Rat{sum})
		if value.Cmp(y.values[id]) <= 0 {
			less = append(less, []*big.Rat{whole(id)})
		}
	}
	slices.SortStableFunc(sorted, func(a, b []*big.Rat) int { return a[1].Cmp(b[1]) })
	var ids [][]*big.Rat
	for i, row := range sorted {
		if ids = append(ids, row[:1]); i == 0 || row[1].Cmp(sorted[i-1][1]) != 0 {
			groups = append(groups, []*big.Rat{row[1], whole(0)})
		}
		count := groups[len(groups)-1][1]
		count.Add(count, whole(1))
	}
	bound, within := g.rows[g.IntN(len(g.rows))][0], 0
	for _, row := range g.rows {
		within += min(1, 1+ratOf(row[0]).Cmp(ratOf(bound)))
	}
	var distinct [][]*big.Rat
	for _, group := range groups {
		distinct = append(distinct, group[:1])
	}
	return []question{
		{"SELECT " + x.sql + " FROM amounts ORDER BY id", values},
		{"SELECT id FROM amounts ORDER BY " + x.sql + ", id", ids},
		{"SELECT id, " + x.sql + " AS a FROM amounts ORDER BY a, id", sorted},
		{"SELECT id FROM amounts WHERE " + x.sql + " <= " + y.sql + " ORDER BY id", less},
		{"SELECT " + x.sql + ", count(*) FROM amounts GROUP BY 1 ORDER BY 1", groups},
		{"SELECT * FROM (SELECT " + x.sql + " FROM amounts) s UNION SELECT " + x.sql + " + 0 FROM amounts ORDER BY 1", distinct},
		{"SELECT sum(x), min(x), max(x) FROM (SELECT " + x.sql + " AS x FROM amounts) s", [][]*big.Rat{{sum, sorted[0][1], sorted[len(sorted)-1][1]}}},
		{"SELECT sum(" + x.sql + ") OVER (ORDER BY id) FROM amounts ORDER BY id", running},
		{"SELECT count(*) FROM amounts WHERE a >= " + bound, [][]*big.Rat{{whole(within)}}},
	}
}

// shownAs returns a quotient that never ends with 18 places, or with 15 digits if these reach further.
func shownAs(x *big.Rat) *big.Rat {
	if _, ends := x.FloatPrec(); ends {
		return x
	}
	_, fraction, _ := strings.Cut(new(big.Rat).Abs(x).FloatString(200), "0.")
	if new(big.Rat).Abs(x).Cmp(ratOf("0.001")) >= 0 {
		fraction = ""
	}
	return roundedTo(x, max(18, 15+len(fraction)-len(strings.TrimLeft(fraction, "0"))))
}

func (q *question) check(t *testing.T, who string, rows [][]any) {
	t.Helper()
	isRight := func(got []any, want []*big.Rat) bool {
		return slices.EqualFunc(got, want, func(got any, want *big.Rat) bool { return ratOf(got).Cmp(shownAs(want)) == 0 })
	}
	if !slices.EqualFunc(rows, q.rows, isRight) {
		t.Fatalf("%s\n%s gives %v\nwant %v", q.sql, who, rows, q.rows)
	}
}

func TestDecimalsAgreeWithMathBig(t *testing.T) {
	t.Parallel()
	n, g := startAmounts(t)
	g.divides = true
	var at firn.Point
	for round, rounds := 0, testenv.Rounds(120, 3000); round < rounds; round++ {
		if round == rounds*3/4 { // the rest asks about the past
			at = firn.PositionPoint(n.append("other-1", "Noted {}"))
			n.append("amount-1", `Set {"id": 1, "a": 1}`, `Set {"id": 2}`)
		}
		for _, q := range g.questions() {
			result := n.ask(firn.SQLQuery{SQL: q.sql, At: at})
			if q.check(t, "Firn", result.Rows); len(result.Warnings) > 0 {
				t.Fatalf("%s warns of %v", q.sql, result.Warnings)
			}
		}
	}
	n.wantNoFaults()
}

func TestLongDecimalsInFeedsLedgersAndTenantsRows(t *testing.T) {
	t.Parallel()
	n := start(t)
	n.define(`{view: own, category: acct, row_security: true, on: {Paid: .n += $event.data}, columns: {n: decimal}, indexes: [[n]]}`)
	n.define(`{view: total, category: acct, key: $event.type, on: {Paid: .n += $event.data}, columns: {n: decimal}}`)
	before := n.append("acct-1", "Paid 99999999999999.99", "Paid 0.02")
	n.append("acct-2", "Paid 0.01")
	n.wantAt(before, "SELECT n FROM total", "[[100000000000000.01]]")
	n.append("acct-1", "Paid 1e-18")
	n.change("acct-2", firn.Delete{})
	const long = "100000000000000.010000000000000001"
	n.want("SELECT n FROM total_history ORDER BY n DESC", "[["+long+"],[100000000000000.01],[99999999999999.99]]")
	q := firn.SQLQuery{SQL: "SELECT _key, n FROM own WHERE n = ?", Args: []any{json.Number(long)}, FailOnWarning: true}
	if got := rowsText(must(n.dialAs("reader", "acct-1").SQL(t.Context(), q)).Rows); got != `[["acct-1",`+long+"]]" {
		t.Errorf("a reader of one row gets %s", got)
	}
	for page, err := range n.dialWith("boss").FollowView(t.Context(), "own", "") {
		if check(err); page.Rows[0][1] != json.Number(long) {
			t.Errorf("the feed has %v", page.Rows)
		}
		break
	}
	n.wantNoFaults()
}

func TestTheZerosOfDecimalsCountTowardsTheSizeOfAnAnswer(t *testing.T) {
	t.Parallel()
	n := start(t)
	n.refuses("SELECT CAST(1e300 AS decimal) FROM generate_series(1, 200000)", firn.ErrTooLarge, "add a LIMIT")
	n.refuses("SELECT CAST(1 AS numeric(99, 98)) FROM generate_series(1, 400000)", firn.ErrTooLarge, "add a LIMIT")
}

func TestBinaryNoiseOfAnUpcasterFailsASum(t *testing.T) {
	t.Parallel()
	n := start(t)
	n.defineRules(firn.UpcasterDefinition, "triple", tripling+"numbers: binary")
	n.append("acct-1", "Third 0.1")
	n.append("acct-2", "Third 0.5")
	n.define("{view: v, category: acct, key: $event.stream, on: {Paid: .n += $event.data}, columns: {n: decimal}}")
	n.wantRest("SELECT _key, n FROM v", `[["acct-2",1.50]]`)
}

func TestTypesOfDecimals(t *testing.T) {
	t.Parallel()
	n := startBills(t)
	for sql, want := range map[string]string{
		"SELECT CAST(19.90 AS numeric(10, 2)), CAST(2 AS decimal), sum(CAST(data->>'n' AS decimal)), 1 / 3.0, 0.1 + 0.2 FROM events": "decimal decimal decimal real real",
		"SELECT CAST(n AS decimal), CAST(n AS decimal) * weight, n / 2.0 FROM bills WHERE n = 7":                                     "decimal real real",
		"SELECT coalesce(sum(net), 0), 1 / 3.0, max(n), sum(9007199254740993 + coalesce(net, 0.0)) FROM bills WHERE n = 7":           "integer decimal integer decimal",
		"SELECT weight, ok FROM bills UNION SELECT net, net > 1 FROM bills ORDER BY 1":                                               "real boolean",
		"SELECT max(net - 50, 0), min(net, 50), max(0, net - 50) FROM bills WHERE n = 2":                                             "decimal integer integer",
		"SELECT 9007199254740993.0 - 9007199254740992.0 - 0.0, 9007199254740995.0 - 9007199254740993.0":                              "real real",
		"SELECT 1234567890123.45 * 1000.001, '[12345678901234567000]'->>0, 1e20, 123456789012345678 / 7.0, 262.15 / 1024 / 1024":     "decimal decimal real decimal real",
		"SELECT 5.000000000000000001 / 2, 1 / 3.0, sum(n) / 5, floor(sum(n) / 4), max(mixed->>'$' / 1) FROM bills":                   "decimal real real integer integer",
		"SELECT net, CAST(n AS decimal) FROM bills WHERE 0 UNION SELECT 1, 2 WHERE 0":                                                "decimal decimal",
	} {
		var types []string
		for _, c := range n.ask(firn.SQLQuery{SQL: sql}).Columns {
			types = append(types, string(c.Type))
		}
		if got := strings.Join(types, " "); got != want {
			t.Errorf("%s has the types %s, want %s", sql, got, want)
		}
	}
}
