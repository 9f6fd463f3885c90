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
	n.append("deep-1", `Empty`)
	const filter = "json_valid(data) IS NOT false"
	for _, sql := range []string{`SELECT data->>'a' FROM events`, `SELECT json_type(data) FROM events`, `SELECT count(*) FROM events, json_each(data)`} {
		n.refuses(sql, firn.ErrInvalid, "the data of revision 2 of deep-1", filter)
	}
	n.want(`SELECT sum(data->>'a'), count(*) FROM events WHERE `+filter, `[[2,3]]`)
	n.want(`SELECT count(*) FROM events, json_each(data) WHERE `+filter, `[[4]]`)
	n.want(`SELECT count(data) FROM events`, `[[4]]`)
}

func TestEventsThatCouldNotBeUpcast(t *testing.T) {
	t.Parallel()
	n := start(t)
	n.append("card-1", `Paid {"sum":"10"}`, `Paid {"sum":"90,00"}`)
	n.append("card-2", `Opened {}`, `Paid {"sum":"5"}`)
	const upcaster = `{upcaster: card, category: card, steps: [{type: Paid, from: 1, to: 2, renameType: Spent, jq: "{amount: (.sum|tonumber)}"}]}`
	must(n.store.Define(t.Context(), firn.UpcasterDefinition, "card", []byte(upcaster), firn.Any))
	const sum = `SELECT sum(data->>'amount') FROM `
	for _, sql := range []string{
		sum + `events`, sum + `events WHERE type = 'Spent'`, `SELECT * FROM events`, `SELECT max(schema) FROM events`,
		`SELECT count(*) FROM events WHERE type = 'Spent'`, `SELECT type, count(*) FROM events GROUP BY 1`,
		`WITH e AS (SELECT * FROM events) ` + sum + `e`, `SELECT sum(data->>'amount'), count(fault) FROM events`,
		sum + `events WHERE fault IS NULL OR fault IS NOT NULL`,
		sum + `events LEFT JOIN (SELECT 1) ON fault IS NULL`, sum + `events LEFT JOIN (SELECT 1) ON fault IS NOT NULL`,
		`SELECT (` + sum + `events WHERE fault IS NULL), (` + sum + `events)`,
	} {
		n.refuses(sql, firn.ErrProgram, "revision 1 of card-1", "WHERE fault IS NULL")
		if w := n.ask(firn.SQLQuery{SQL: sql, AllowIncomplete: true}).Warnings; len(w) != 1 || w[0].Kind != firn.WarnIncomplete {
			t.Errorf("%s has the warnings %v", sql, w)
		}
	}
	for sql, rows := range map[string]string{
		sum + `(SELECT 1) LEFT JOIN events ON schema > 1 AND fault IS NULL`:               `[[15]]`,
		sum + `events WHERE fault IS NULL`:                                                `[[15]]`,
		sum + `events WHERE data->>'amount' > 0 AND type = 'Spent' AND fault IS NULL`:     `[[15]]`,
		`WITH e AS (SELECT * FROM events) ` + sum + `e WHERE schema > 1 AND fault ISNULL`: `[[15]]`,
		sum + `events WHERE type = 'Spent' AND stream = 'card-2'`:                         `[[5]]`,
		`SELECT count(*), count(time), count(fault) FROM events`:                          `[[4,4,1]]`,
		`SELECT count(*) FROM events WHERE type IN ('Opened', 'Closed')`:                  `[[1]]`,
		`SELECT type, data FROM events WHERE schema < 2 AND fault IS NOT NULL`:            `[["Paid",{"sum":"90,00"}]]`,
	} {
		n.wantAnswer(firn.SQLQuery{SQL: sql}, map[string]string{"rows": rows})
	}
}

func TestFieldsThatEventsCannotHave(t *testing.T) {
	t.Parallel()
	n := start(t)
	n.append("card-1", `Spent {"sum":10,"pin":1,"at":{"town":"Bern"}}`, `Mapped {"a":1}`, `Copied {"old":1,"more":{"old":2}}`, `Reused {"name":"a"}`, `Closed {"legacy":1}`)
	n.append("card-2", `Closed {}`)
	n.append("shop-1", `Spent {}`)
	const old = `SELECT sum(data->>'sum') FROM events WHERE type = ?`
	n.want(old, `[[10]]`, "Spent")
	must(n.store.Define(t.Context(), firn.UpcasterDefinition, "card", []byte(`{upcaster: card, category: card, steps: [
		{type: Spent, from: 1, to: 2, rename: {/sum: /total, /at/town: /at/city}, drop: [/pin]}, {type: Spent, from: 2, to: 3, rename: {/total: /amount}, jq: .amount += 0},
		{type: Copied, from: 1, to: 2, rename: {/old: /new}, jq: '. + .more'},
		{type: Mapped, from: 1, to: 2, rename: {/a: /b}, jq: if .b > 5 then .a = 1 end}, {type: Reused, from: 1, to: 2, rename: {/name: /title}}]}`), firn.Any))
	for typ, others := range map[string]string{"Closed": "false", "Open": "true"} {
		schema := `{"type":"` + typ + `","version":1,"schema":{"type":"object","properties":{"reason":{}},"additionalProperties":` + others + `}}`
		must(n.store.Define(t.Context(), firn.SchemaDefinition, typ, []byte(schema), firn.Any))
	}
	must(n.store.Append(t.Context(), firn.To("card-2", firn.Any, firn.Draft{Type: "Reused", Schema: 2, Data: []byte(`{"name":"b"}`)})))

	for arg, refusal := range map[string]string{"Spent": "use data->>'amount'", "Open": ""} { // in one cached statement
		n.wantAnswer(firn.SQLQuery{SQL: old, Args: []any{arg}}, map[string]string{"error": refusal})
	}
	for sql, refusal := range map[string]string{
		`SELECT data->'sum' FROM events WHERE 'Spent' = type AND stream = 'card-1'`:                  "from version 2 renames it; use data->>'amount'",
		`SELECT 1 FROM events e WHERE json_extract(e.data, '$.at.town') = 'Bern' AND type = 'Spent'`: "use data->'at'->>'city'",
		`SELECT data->'at'->>'town' FROM events WHERE type IN ('Spent', 'Closed')`:                   "always NULL",
		`SELECT coalesce(data->>'pin', 0) FROM events WHERE type = 'Spent'`:                          "drops it",
		`SELECT data->>'raeson' FROM events WHERE type = 'Closed'`:                                   "does not allow it; use data->>'reason'",

		`SELECT data->>'sum' FROM events`:                                                 "",
		`SELECT data->>'sum' FROM events WHERE type = 'Spent' AND category = 'shop'`:      "",
		`SELECT data->>'sum' FROM events WHERE type IN ('Spent', 'Open')`:                 "",
		`SELECT data->>'sum' FROM events WHERE type = 'Spent' OR revision = 1`:            "",
		`SELECT coalesce(data->>'amount', data->>'sum') FROM events WHERE type = 'Spent'`: "",
		`SELECT count(*) FROM events WHERE type = 'Spent' AND data->>'sum' IS NOT NULL`:   "",
		`SELECT data->>'sum' FROM events WHERE type = 'Spent' AND fault IS NOT NULL`:      "",
		`SELECT metadata->>'sum', data->>'other' FROM events WHERE type = 'Spent'`:        "",
		`SELECT data->>'a' FROM events WHERE type = 'Mapped'`:                             "",
		`SELECT data->>'old' FROM events WHERE type = 'Copied'`:                           "",
		`SELECT data->>'name' FROM events WHERE type = 'Reused'`:                          "",
		`SELECT data->>'raeson' FROM events WHERE type = 'Open'`:                          "",
		`SELECT data->>'legacy' FROM events WHERE type = 'Closed' AND stream = 'card-2'`:  "",
	} {
		n.wantAnswer(firn.SQLQuery{SQL: sql}, map[string]string{"error": refusal})
	}
	if _, err := n.dialAs("shop", "shop-").SQL(t.Context(), firn.SQLQuery{SQL: old, Args: []any{"Spent"}}); err != nil {
		t.Errorf("the definitions of another category gave %v", err)
	}
}
