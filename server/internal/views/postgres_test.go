//go:build integration && postgres

package views_test

import (
	"context"
	"encoding/json"
	"fmt"
	"math/big"
	"math/rand/v2"
	"os"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/jackc/pgx/v5"
	"github.com/jackc/pgx/v5/pgtype"

	"github.com/firndb/firn"
	"github.com/firndb/firn/internal/testing/testenv"
)

// Both systems get the same events, and each adds up the payments by itself.
const (
	invoicesView = `
view: invoices
category: invoice
initial: {paid: 0}
on:
  Issued: . + $event.data | .tax = (.net * .rate | round(2))
  Paid: .paid += $event.data.amount
columns: {id: integer, name: text, zone: text, items: integer, net: decimal, rate: decimal(3), tax: decimal,
  paid: decimal, fee: decimal, due: time, moved: time, day: text, sent: boolean, extra: json}
indexes: [due, net, name]`

	invoicesTable = `
CREATE TABLE invoices AS
SELECT i.*, round(net * rate, 2) AS tax,
  (SELECT coalesce(sum((p.data->>'amount')::numeric), 0) FROM events p WHERE p.stream = e.stream) AS paid
FROM events e, jsonb_to_record(data) AS i(id integer, name text, zone text, items integer, net numeric, rate numeric,
  fee numeric, due timestamptz, moved timestamptz, day text, sent boolean, extra jsonb)
WHERE type = 'Issued'`

	invoiceCount = 120
)

// TestAgreesWithPostgres asks both systems random queries about random invoices. No query gives cause
// for a warning, so one counts as a difference.
func TestAgreesWithPostgres(t *testing.T) {
	g := &queryMaker{Rand: rand.New(rand.NewPCG(testenv.Seed(t), 0)), grammar: grammar}
	n, pg := start(t), newPostgresDatabase(t)
	n.define(invoicesView)
	must(pg.Exec(t.Context(), "CREATE TABLE events (stream text, type text, data jsonb)"))
	var head firn.Position
	for id := range invoiceCount {
		stream, events := fmt.Sprint("invoice-", id), g.invoiceEvents(id)
		head = n.append(stream, events...)
		for _, e := range events {
			typ, data, _ := strings.Cut(e, " ")
			must(pg.Exec(t.Context(), "INSERT INTO events VALUES ($1, $2, $3)", stream, typ, data))
		}
	}
	must(pg.Exec(t.Context(), invoicesTable))

	queries, withRows, differences := testenv.Rounds(4000, 40_000), 0, 0
	var at firn.Point
	for i := 0; i < queries && differences < 20; i++ {
		if i == queries*3/4 { // the rest asks about the past
			at = firn.PositionPoint(head)
			for id := range invoiceCount / 2 {
				n.append(fmt.Sprint("invoice-", id), `Paid {"amount": 1}`)
			}
		}
		q, args := g.query()
		types, want, err := askPostgres(t, pg, q.postgres)
		if err != nil {
			t.Fatalf("%v\n%s", err, q.postgres)
		}
		got, err := n.views.SQL(t.Context(), firn.SQLQuery{SQL: q.firn, Named: args, At: at, FailOnWarning: true})
		if err == nil {
			err = compareRows(types, got.Rows, want)
		}
		if err != nil {
			differences++
			t.Errorf("%v\nFirn:       %s %#v\nPostgreSQL: %s", err, q.firn, args, q.postgres)
		}
		withRows += min(1, len(want))
	}
	if !t.Failed() && withRows < queries*2/3 {
		t.Errorf("only %d of %d queries had rows to compare", withRows, queries)
	}
}

// newPostgresDatabase knows Unicode's cases and sorts by code point, whatever the server's locale.
func newPostgresDatabase(t *testing.T) *pgx.Conn {
	if os.Getenv("FIRN_POSTGRES") == "" {
		t.Fatal("FIRN_POSTGRES must name a server; .ci/run postgres starts one")
	}
	ctx, config := context.Background(), must(pgx.ParseConfig(os.Getenv("FIRN_POSTGRES")))
	admin := must(pgx.ConnectConfig(ctx, config))
	config.Database = fmt.Sprint("invoices_", os.Getpid())
	config.RuntimeParams["timezone"], config.RuntimeParams["jit"] = "UTC", "off"
	must(admin.Exec(ctx, "CREATE DATABASE "+config.Database+" TEMPLATE template0 ENCODING 'UTF8' LC_COLLATE 'C' LC_CTYPE 'C.UTF-8'"))
	pg := must(pgx.ConnectConfig(ctx, config))
	t.Cleanup(func() {
		check(pg.Close(ctx))
		must(admin.Exec(ctx, "DROP DATABASE "+config.Database+" WITH (FORCE)"))
		check(admin.Close(ctx))
	})
	return pg
}

// askPostgres returns values as the server prints them, so that no float64 comes between.
func askPostgres(t *testing.T, pg *pgx.Conn, sql string) (types []uint32, rows [][]any, _ error) {
	result := pg.PgConn().ExecParams(t.Context(), sql, nil, nil, nil, nil).Read()
	if result.Err != nil {
		return nil, nil, result.Err
	}
	for _, field := range result.FieldDescriptions {
		types = append(types, field.DataTypeOID)
	}
	for _, texts := range result.Rows {
		row := make([]any, len(texts))
		for i, text := range texts {
			if text != nil {
				row[i] = string(text)
			}
		}
		rows = append(rows, row)
	}
	return types, rows, nil
}

func compareRows(types []uint32, got, want [][]any) error {
	canonicalRow := func(row []any) (texts []string) {
		for i, value := range row {
			texts = append(texts, canonical(types[i], value))
		}
		return texts
	}
	for i := range min(len(got), len(want)) {
		if !slices.Equal(canonicalRow(got[i]), canonicalRow(want[i])) {
			return fmt.Errorf("row %d is %v; want %v", i, got[i], want[i])
		}
	}
	if len(got) != len(want) {
		return fmt.Errorf("%d rows; want %d", len(got), len(want))
	}
	return nil
}

// canonical writes equal values of a PostgreSQL type in one way.
func canonical(typ uint32, value any) string {
	text := fmt.Sprint(value)
	if instant, ok := value.(time.Time); ok {
		text = instant.Format(time.RFC3339Nano)
	}
	switch typ {
	case pgtype.NumericOID, pgtype.Int4OID, pgtype.Int8OID:
		if number, ok := new(big.Rat).SetString(text); ok {
			return number.String()
		}
	case pgtype.BoolOID:
		return strings.NewReplacer("true", "t", "1", "t", "false", "f", "0", "f").Replace(text)
	case pgtype.TimestamptzOID:
		for _, layout := range []string{time.RFC3339, time.DateTime + "-07", time.DateTime, time.DateOnly} {
			if instant, err := time.Parse(layout, text); err == nil {
				return instant.UTC().String()
			}
		}
	}
	return text
}

// invoiceEvents returns an invoice and its payments. Half of them are paid to the cent.
func (g *queryMaker) invoiceEvents(id int) []string {
	net, rate := g.cents(), oneOf(g, 190, 70, 75, 250, 0) // in thousandths
	data := map[string]any{"id": id, "net": amount(net), "rate": json.Number(fmt.Sprintf("0.%03d", rate)), "zone": oneOf(g, zones...)}
	optional := func(field string, value any) {
		if g.IntN(6) > 0 {
			data[field] = value
		}
	}
	optional("name", oneOf(g, words...)+oneOf(g, "", " "+oneOf(g, words...)))
	optional("items", 1+g.IntN(9))
	optional("fee", amount(oneOf(g, 1, -1)*g.cents()))
	optional("due", g.instantText())
	optional("moved", g.instantText())
	optional("day", g.instant().Format(time.DateOnly))
	optional("sent", g.IntN(2) == 0)
	optional("extra", map[string]any{"tip": string(amount(g.cents())), "at": g.instantText(), "lines": []any{amount(g.cents()), amount(g.cents())}})

	events := []string{"Issued " + string(must(json.Marshal(data)))}
	owed := net + (net*rate+500)/1000
	for left := g.IntN(5); left > 0; left-- {
		cents := g.IntN(owed + 1)
		if left == 1 && id%2 == 0 {
			cents = owed
		}
		owed -= cents
		events = append(events, fmt.Sprintf(`Paid {"amount": %s}`, amount(cents)))
	}
	return events
}

func amount(cents int) json.Number { return json.Number(big.NewRat(int64(cents), 100).FloatString(2)) }
