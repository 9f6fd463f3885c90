//go:build integration

package views_test

import (
	"bytes"
	"errors"
	"fmt"
	"math/rand/v2"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/ncruces/go-sqlite3"

	"github.com/firndb/firn"
	"github.com/firndb/firn/internal/testing/testenv"
)

// Each of these views has a twin in which ~ becomes a step that changes nothing, but is not known to be additive.
var additiveViews = map[string]string{
	"sums": `
key: $event.data.owner
initial: {n: 0, total: 0.5, unit: EUR}
on: {Added: '~.n += 1 | .total += $event.data.amount | .owner = $event.data.owner', Taken: .total -= ($event.data.amount // 0)}
columns: {n: integer, total: decimal, owner: text, unit: text}
indexes: [total]`,
	"nulls": `
key: $event.data.owner
initial: null
on: {Added: '~if $event.data.n > 0 then .rare += $event.data.rare | .n = (.n // 0) + $event.data.n - 1 end', Taken: 'if $event.data.rare then .n -= 1 end'}
columns: {n: integer, rare: real}`,
	"latest": `
key: $event.data.owner
history: 100s
on: {Added: '~{n: (.n + 1), mark: $event.data.rare, word, hours}', Taken: '. + {word: "w\($event.data.n)", hours: (.hours + 1 / ($event.data.parts // 4))}'}
columns: {mark: decimal, word: text, hours: real}
search: word`,
	"items": `
tenant: ["a-{tenant}-", "b-{tenant}-"]
each: range($event.data.n + 1)
key: $item % 2
on: {Added: '~.n += $item + $event.data.n'}
columns: {n: integer}`,
	"recalled": `
remember: {Taken: $event.data}
key: $remembered.owner
history: false
on: {"*": '~.n |= . + $remembered.n | .total += ($event.data.amount // 0 | tonumber)'}
columns: {n: integer, total: decimal}`,
}

const additivePersonal = `
upcaster: people
tags: [{type: Added, key: person, value: /person}]
personal: [{type: Added, subject: person, replace: {/amount: 7, /owner: ann}}]`

func additiveSource(name, firstStep string) string {
	return "view: " + name + "\ncategory: [a, b]" + strings.ReplaceAll(additiveViews[strings.TrimPrefix(name, "plain_")], "~", firstStep)
}

// ledgerLife does random things to views with ledgers, and to their twins.
type ledgerLife struct {
	randomLife
	hasOddities bool // some events cannot be added exactly
}

func TestRandomLedgers(t *testing.T) {
	t.Parallel()
	seed := testenv.Seed(t)
	for round := range testenv.Count(t, "FIRN_VIEWS", 2) {
		t.Run(fmt.Sprint(round), func(t *testing.T) {
			t.Parallel()
			x := &ledgerLife{randomLife{node: start(t), random: rand.New(rand.NewPCG(seed, uint64(round)))}, round%2 == 1}
			must(x.store.Define(t.Context(), firn.UpcasterDefinition, "people", []byte(additivePersonal), firn.Any))
			for name := range additiveViews {
				x.define(additiveSource(name, ""))
				x.define(additiveSource("plain_"+name, "select(true) | "))
				x.mirrors = append(x.mirrors, &mirror{node: x.node, name: name})
			}
			for range 20 {
				x.appendMany()
			}
			for step := 0; step < 60 && !t.Failed(); step++ {
				if step%6 == 0 {
					x.compareTwins()
				}
				x.changeSomething()
			}
			x.compareTwins()
			if report := must(x.Verify(t.Context())); len(report.Faults) > 0 {
				t.Errorf("verify: %v", report.Faults)
			}
			x.rename()
			x.compareTwins()
		})
	}
}

func (x *ledgerLife) someStream() string {
	return x.oneOf("a-t-", "b-t-") + fmt.Sprint(x.random.IntN(5))
}

func (x *ledgerLife) appendMany() {
	events := make([]string, 1+x.random.IntN(70))
	for i := range events {
		amount, more := x.oneOf("1", "0", "null", "0.10", "-2.345", "1e2", "19.99", "1e-7"), ""
		if x.random.IntN(40) == 0 {
			more = `, "rare": ` + x.oneOf("0", "0.1", "0.10", "-0.1")
		}
		if x.hasOddities && x.random.IntN(400) == 0 {
			amount, more = x.oneOf(`"5"`, "99999999", "-99999999", "0.30000000000000004", "1e40", "[]"), `, "parts": 3`
		}
		events[i] = fmt.Sprintf(`%s {"n": %d, "owner": %q, "person": %d, "amount": %s%s}`,
			x.oneOf("Added", "Added", "Taken", "Plus"), x.random.IntN(3), x.oneOf("ann", "ann", "bob"), x.random.IntN(20), amount, more)
	}
	x.append(x.someStream(), events...)
}

func (x *ledgerLife) changeSomething() {
	stream := x.someStream()
	info, err := x.store.Stream(x.t.Context(), stream, firn.Point{})
	live := err == nil && info.Events > 0
	limits := firn.Limits{MaxCount: uint64(x.random.IntN(3) * 10), MaxAge: time.Duration(x.random.IntN(2)) * (4*tick + tick/2)}
	switch dice := x.random.IntN(100); {
	case dice < 10 && live:
		x.change(stream, firn.Delete{})
	case dice < 20 && live:
		x.change(stream, firn.Truncate{Before: info.FirstRevision + 1 + firn.Revision(x.random.Uint64N(info.Events))})
	case dice < 30 && live:
		x.change(stream, limits)
	case dice < 42:
		limits.Category = x.oneOf("a", "b")
		x.change(firn.CategoriesStream, limits)
	case dice < 44:
		must(x.dial().Scavenge(x.t.Context(), firn.ID{}, nil))
	case dice < 48 || x.saved == nil:
		x.saved = x.viewFiles()
	case dice < 51:
		x.restartWith(x.saved)
	case dice < 60:
		if err := x.erase(firn.EraseRequest{Subject: fmt.Sprint("person:", x.random.IntN(20)), Force: true}); !errors.Is(err, firn.ErrNotFound) {
			check(err)
		}
	default:
		x.appendMany()
	}
}

func (x *ledgerLife) compareTwins() {
	x.awaitBuilds()
	x.pass(tick)
	head, _, err := x.store.Head(x.t.Context(), firn.Consistency{})
	check(err)
	for _, m := range x.mirrors {
		m.catchUp()
		same := func(at firn.Point, sql string) {
			answer := func(view string) string {
				result := x.ask(firn.SQLQuery{SQL: fmt.Sprintf(sql, view), At: at, AllowIncomplete: true})
				return rowsText(result.Rows) + strings.ReplaceAll(fmt.Sprint(result.Warnings), "plain_", "")
			}
			if got, want := answer(m.name), answer("plain_"+m.name); got != want {
				x.t.Fatalf("%s of %s at %v of %d\n got %s\nwant %s", sql, m.name, at, head, got, want)
			}
		}
		same(firn.Point{}, "SELECT * FROM %s ORDER BY _key")
		v := x.view(m.name)
		if v.History {
			same(firn.Point{}, "SELECT * FROM %s_history ORDER BY _from, _key")
			same(firn.Point{}, "SELECT * FROM %s_history WHERE _key = 'ann' ORDER BY _from "+x.oneOf("ASC", "DESC"))
		}
		if v.Retention > 0 {
			same(firn.Point{}, "SELECT _key FROM %s WHERE matches(word, 'w1') ORDER BY 1")
		}
		for i := 0; i < 4 && v.History && v.Retention == 0; i++ {
			same(firn.PositionPoint(1+firn.Position(x.random.Uint64N(uint64(head)))), "SELECT * FROM %s "+x.oneOf("ORDER BY _key", "WHERE _key = 'bob'"))
		}
	}
}

// loggedSources counts the events of a view whose rows were never folded again.
func (n *node) loggedSources(view string) string {
	dir := n.t.TempDir()
	for name, b := range n.viewFiles() {
		check(os.WriteFile(filepath.Join(dir, name), b, 0o600))
	}
	db := must(sqlite3.Open(filepath.Join(dir, "views.db")))
	defer db.Close()
	value := func(sql string) string {
		stmt, _, err := db.Prepare(sql)
		check(err)
		defer stmt.Close()
		stmt.Step()
		return stmt.ColumnText(0)
	}
	return value("SELECT count(*) FROM _firn_" + value("SELECT id FROM _firn_builds WHERE name = '"+view+"'") + "_source_log")
}

func TestAWideRowOfSumsIsNotFoldedAgain(t *testing.T) {
	t.Parallel()
	n := start(t)
	must(n.store.Define(t.Context(), firn.UpcasterDefinition, "people", []byte(additivePersonal), firn.Any))
	n.define(`{view: sums, category: a, key: $event.type, columns: {total: decimal, last: text},
on: {Added: '.total += $event.data.amount | .last = $event.data.owner'}}`)
	for i, owner := range []string{"secret-deleted", "secret-erased", "bob", "cy"} {
		n.append(fmt.Sprint("a-", i), slices.Repeat([]string{fmt.Sprintf(`Added {"amount": 0.1, "owner": %q, "person": %d}`, owner, i)}, 50)...)
	}
	n.want("SELECT total FROM sums", "[[20.00]]")
	n.change("a-0", firn.Tombstone{})
	n.change("a-2", firn.Limits{MaxCount: 10})
	check(n.erase(firn.EraseRequest{Subject: "person:1", Purge: true}))
	n.want("SELECT total, last, _partial FROM sums", `[[356.00,"cy",true]]`)
	if logged := n.loggedSources("sums"); logged != "60" {
		t.Errorf("%s of 60 events were left alone", logged)
	}
	for name, b := range n.viewFiles() {
		if bytes.Contains(b, []byte("secret")) {
			t.Errorf("%s holds removed contributions after the purge", name)
		}
	}
	for i := range 3 {
		n.change(fmt.Sprint("a-", i+1), firn.Delete{})
	}
	n.want("SELECT * FROM sums_history", "[]")
}

// There are more streams than a review examines at once, and one has more events than are edited at once.
func TestLimitsOfManyStreamsUnderOneRow(t *testing.T) {
	t.Parallel()
	n := start(t)
	for i := range 140 {
		n.append(fmt.Sprint("a-t-", i), `Added {"n": 0}`, `Added {"n": 1}`)
	}
	for range 5 {
		n.append("a-t-long", slices.Repeat([]string{`Added {"n": 1}`}, 900)...)
	}
	n.define(additiveSource("items", ""))
	n.define(additiveSource("plain_items", "select(true) | "))
	for i, want := range []string{"[[141,true],[282,true]]", "[[4640,false],[9280,false]]"} {
		n.change(firn.CategoriesStream, firn.Limits{Category: "a", MaxCount: uint64(1 - i)})
		n.pass(tick)
		n.want("SELECT n, _partial FROM items ORDER BY _key", want)
		n.want("SELECT n, _partial FROM plain_items ORDER BY _key", want)
	}
}

func TestARowFailsWithoutTheEventThatBeganItsSum(t *testing.T) {
	t.Parallel()
	n := start(t)
	n.define(`{view: sums, category: a, key: $event.data, columns: {n: integer}, on: {In: .n += 200, Out: .n -= 1}}`)
	n.append("a-1", "In 1")
	n.append("a-2", slices.Repeat([]string{"Out 1"}, 199)...)
	n.want("SELECT n FROM sums", "[[1]]")
	n.change("a-1", firn.Delete{})
	n.wantRest("SELECT n FROM sums", "[]")
	if v := n.view("sums"); v.Failed != 1 {
		t.Errorf("%+v", v)
	}
}

func TestCheckWarnsOfWideRowsThatAreFoldedAgain(t *testing.T) {
	t.Parallel()
	n := start(t)
	for range 2 {
		n.append("a-1", slices.Repeat([]string{"Added 1"}, 500)...)
	}
	for rule, reason := range map[string]string{".n += 1": "", ".n = ([.n, 1] | max)": "does more than add", ".n += 1 / 3": "added exactly"} {
		found := must(n.views.CheckView(t.Context(), []byte("{view: v, category: a, key: $event.type, columns: {n: real}, on: {Added: '"+rule+"'}}")))
		all := strings.Join(found.Warnings, "\n")
		isRight := strings.Contains(all, "folds 1000 events") == (reason != "") && strings.Contains(all, reason)
		if found.Complete && !isRight {
			t.Errorf("%s: %s", rule, all)
		}
	}
}
