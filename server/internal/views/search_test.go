//go:build integration

package views_test

import (
	"errors"
	"fmt"
	"math/rand/v2"
	"path/filepath"
	"strings"
	"testing"

	"github.com/ncruces/go-sqlite3"

	"github.com/firndb/firn"
	"github.com/firndb/firn/internal/testing/testenv"
	"github.com/firndb/firn/server/internal/views"
)

const peopleView = "{view: people, category: person, columns: {name: text, city: text, note: text}, partial: accept, search: [name, city]}"

func TestMatches(t *testing.T) {
	t.Parallel()
	n := start(t)
	n.want(`SELECT matches('Ölmühle Groß', 'gross OLM'), matches('Ölmühle', 'mühle'), matches('a', ''), matches(NULL, 'a'), matches('a', NULL),
		matches('Ann', NULL, 'Oslo', 'os an'), matches(4711, 47), matches('x', '"x* (')`, `[[1,0,1,null,null,1,1,1]]`)
	n.want("SELECT matches(column1, column2) FROM (VALUES ('ab', 'a'), ('ab', 'b'), ('cd', 'c'))", `[[1],[0],[1]]`)
	n.refuses("SELECT matches('a')", firn.ErrInvalid, "matches(name, ?)")
}

// TestSearchIndexChangesNoAnswer compares a view that has the index with one that has none.
func TestSearchIndexChangesNoAnswer(t *testing.T) {
	t.Parallel()
	n := start(t)
	n.define(peopleView)
	n.define(strings.NewReplacer("people", "plain", ", search: [name, city]", "").Replace(peopleView))
	random := rand.New(rand.NewPCG(testenv.Seed(t), 0))
	word := func() string {
		common := []string{"Ann", "Änne", "Öl", "oslo", "O'Neil", "東京", strings.Repeat("é", 40) + "a", strings.Repeat("e", 40) + "b", "*", "", "w", "w1",
			"oneil", "neil", "東京都庁舎", "京都の東", "京", "w1東京", "w-1", "C++", "c", "€", "5€", "กรุงเทพ", "เทพ"}
		if random.IntN(2) == 0 {
			return common[random.IntN(len(common))]
		}
		return fmt.Sprint("w", random.IntN(300))
	}
	for range 4 {
		var writes []firn.Write
		for _, i := range random.Perm(6000)[:1500] {
			data := fmt.Appendf(nil, `{"name": "%s %s", "%s": %q}`, word(), word(), []string{"city", "note"}[i%2], word())
			writes = append(writes, firn.To(fmt.Sprint("person-", i), firn.Any, firn.Draft{Type: "Set", Data: data}))
		}
		must(n.store.Append(t.Context(), writes...))
		n.change(writes[0].Stream, firn.Delete{})
	}
	for _, sql := range []string{
		"SELECT _key FROM people WHERE matches(name, ?)",
		"SELECT _key FROM people WHERE matches(name, city, ?1) AND NOT matches(city, ?1)",
		"SELECT _key FROM people WHERE matches(name, ?1) OR matches(people.city, ?1)",
		"SELECT _key FROM people WHERE matches(name, note, ?)",
		"SELECT _key FROM people WHERE matches(name, ?) ORDER BY _key DESC LIMIT 5",
		"SELECT _key FROM people WHERE (matches(city, ?) AND 1) IS NULL",
		"SELECT a._key, b.city FROM people a LEFT JOIN people b ON b._key = a._key || '1' AND matches(b.city, ?)",
		"SELECT a._key FROM people a LEFT JOIN people b ON b._key = a._key || '1' WHERE matches(b.city, :words)",
		"SELECT _key FROM people a WHERE EXISTS (SELECT 1 FROM (SELECT 1 AS _key) a WHERE matches(name, ?))",
		"WITH people AS (SELECT 'x' AS _key, 'w1 ann' AS name) SELECT _key FROM people WHERE matches(name, ?)",
		"SELECT _key, _from FROM people_history WHERE matches(name, ?)",
	} {
		for range 8 {
			typed := word() + " " + []string{"", "", word()}[random.IntN(3)]
			q := firn.SQLQuery{SQL: "SELECT * FROM (" + sql + ") ORDER BY 1", Args: []any{typed}}
			if strings.Contains(sql, ":words") {
				q.Args, q.Named = nil, map[string]any{"words": typed}
			}
			got := n.ask(q)
			q.SQL = strings.ReplaceAll(q.SQL, "people", "plain")
			if want := n.ask(q); rowsText(got.Rows) != rowsText(want.Rows) || len(got.Warnings) > 0 {
				t.Errorf("%s with %q gives %d rows and %v, and %d rows without the index", sql, typed, len(got.Rows), got.Warnings, len(want.Rows))
			}
		}
	}
	plan := rowsText(n.ask(firn.SQLQuery{SQL: "EXPLAIN QUERY PLAN SELECT * FROM people WHERE matches(name, city, 'w299')"}).Rows)
	if !strings.Contains(plan, "SEARCH people USING WORDS") || strings.Contains(plan, "SCAN") {
		t.Errorf("the plan is %s", plan)
	}
	plan = rowsText(n.ask(firn.SQLQuery{SQL: "EXPLAIN QUERY PLAN SELECT * FROM plain a JOIN people b USING (note) WHERE matches(b.name, 'w29')"}).Rows)
	if !strings.Contains(plan, "AUTOMATIC") {
		t.Errorf("a join would scan a view for each row that is found: %s", plan)
	}
}

func TestPurgeLeavesNoWordInTheIndex(t *testing.T) {
	t.Parallel()
	n := start(t)
	n.define(peopleView)
	n.append("person-1", `Set {"name": "Żebulon"}`, `Set {"name": "Quuxley"}`)
	n.append("person-2", `Set {"name": "Xanthippe"}`)
	n.want("SELECT _key FROM people WHERE matches(name, 'quux')", `[["person-1"]]`)
	check(n.erase(firn.EraseRequest{Stream: "person-1", Purge: true}))
	files := string(n.viewFiles()["views.db"]) + string(n.viewFiles()["views.db-wal"])
	for word, want := range map[string]bool{"zebulon": false, "quuxley": false, "xanthippe": true} {
		if strings.Contains(files, word) != want {
			t.Errorf("whether the files have %s is not %t", word, want)
		}
	}
}

func TestOutdatedIndexIsNotUsed(t *testing.T) {
	n := start(t)
	n.define(peopleView)
	n.append("person-1", `Set {"name": "Ann"}`)
	n.want("SELECT count(*) FROM people", `[[1]]`)
	n.close()
	db := must(sqlite3.Open(filepath.Join(n.viewsDir(), "views.db")))
	check(db.EnableChecksums("main"))
	stmt, _, err := db.Prepare("SELECT name FROM sqlite_schema WHERE name LIKE '%words'")
	check(err)
	stmt.Step()
	table := stmt.ColumnText(0)
	check(errors.Join(stmt.Close(), db.Exec("UPDATE "+table+" SET word = 'bob'"), db.Close()))

	views.ChangeWords(t)
	n.free.Store(50 << 20) // with which the old build continues, and the new one pauses
	n.open()
	const search = "SELECT _key FROM people WHERE matches(name, ?)"
	n.want(search, `[["person-1"]]`, "ann")
	n.append("person-1", `Set {"name": "Bob"}`)
	n.want(search, `[["person-1"]]`, "bob")
	if v := n.view("people"); !v.Outdated {
		t.Errorf("the view is %+v", v)
	}
}
