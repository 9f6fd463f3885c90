//go:build integration

package views_test

import (
	"strings"
	"testing"

	"github.com/firndb/firn"
)

func TestDeepEventFailsAlone(t *testing.T) {
	t.Parallel()
	n := start(t)
	for _, levels := range []int{2, 1000, 1001, 1500} {
		n.append("deep-1", `D {"a":1,"b":`+strings.Repeat("[", levels-1)+`"\"[["`+strings.Repeat("]", levels-1)+`}`)
	}
	n.wantAnswer(firn.SQLQuery{SQL: `SELECT data->>'a' FROM events`}, map[string]string{"rows": `[[1],[1],[null],[null]]`, "warning": "the data of revision 2 of deep-1"})
	n.wantAnswer(firn.SQLQuery{SQL: `SELECT sum(data->>'a') FROM events WHERE json_valid(data)`}, map[string]string{"rows": `[[2]]`})
	n.wantAnswer(firn.SQLQuery{SQL: `SELECT count(data) FROM events`}, map[string]string{"rows": `[[4]]`})
	n.refuses(`SELECT json(max(length(data)) || '{') FROM events`, firn.ErrInvalid, "malformed JSON")
}

func TestEventsThatCouldNotBeUpcast(t *testing.T) {
	t.Parallel()
	n := start(t)
	n.append("card-1", `Spent {"sum":"10"}`, `Spent {"sum":"90,00"}`)
	const upcaster = `{upcaster: card, category: card, steps: [{type: Spent, from: 1, to: 2, jq: "{amount: (.sum|tonumber)}"}]}`
	must(n.store.Define(t.Context(), firn.UpcasterDefinition, "card", []byte(upcaster), firn.Any))
	for sql, warning := range map[string]string{
		`SELECT sum(data->>'amount') FROM events`:                     "revision 1 of card-1",
		`SELECT sum(data->>'amount') FROM events WHERE fault IS NULL`: "",
		`SELECT count(*), max(time) FROM events`:                      "",
	} {
		n.wantAnswer(firn.SQLQuery{SQL: sql}, map[string]string{"warning": warning})
	}
}
