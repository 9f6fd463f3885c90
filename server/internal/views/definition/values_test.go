//go:build integration

package definition

import (
	"cmp"
	"fmt"
	"math/rand/v2"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/firndb/firn"
	"github.com/firndb/firn/snapshot"
)

func planOfRules(t testing.TB, source string) *Plan {
	d, err := Parse([]byte("view: orders\ncategory: order\n"+source), false)
	if err != nil {
		t.Fatal(err)
	}
	p := &Plan{Definition: d, fold: d.forColumns(d.rules)}
	for _, c := range d.Columns {
		p.members = append(p.members, snapshot.NewMemberName(c.Name))
	}
	return p
}

func TestPreviousValuesChangeNothing(t *testing.T) {
	random := rand.New(rand.NewPCG(3, 4))
	one := func(of ...string) string { return of[random.IntN(len(of))] }
	field := func() string {
		return one(`"n":1`, `"n":2.50`, `"\u006e":null`, `"t":"2026-03-01"`, `"t":"2024-02-29"`, `"o":{"a":1}`, `"o":{"a":null,"b":2}`, `"l":[]`, `"x":0`)
	}
	for _, rules := range []string{"{A: merge, B: merge}", "{A: merge, B: '.l += [.n] | .o.a += 1', C: '. + $event.data'}", "{A: $event.data, B: 'del(.t)', C: 'walk(.)'}"} {
		p := planOfRules(t, "initial: {n: 0}\ncolumns: {n: decimal, t: time, o: json, l: json}\non: "+rules)
		state, _ := p.fold.StartRow(nil) // Parse has checked the initial state
		var values []any
		for range 1000 {
			e := &Entry{Event: firn.Event{Type: one("A", "B", "C"), Data: []byte("{" + field() + "," + field() + "}")}}
			if random.IntN(30) == 0 {
				e.Data = []byte("null")
			}
			loaded, err := p.fold.StartRow(state.Text())
			if err != nil {
				t.Fatal(err)
			}
			want, wantErr := p.ValuesAfter(t.Context(), loaded, &Target{Entry: e}, nil)
			if values, err = p.ValuesAfter(t.Context(), state, &Target{Entry: e}, values); err != nil || wantErr != nil || !slices.Equal(values, want) {
				t.Fatalf("%s after %s %s: %v, %v; want %v, %v", rules, e.Type, e.Data, values, err, want, wantErr)
			}
		}
	}
}

func orderEntries() []Entry {
	random := rand.New(rand.NewPCG(1, 2))
	entries := make([]Entry, 1009)
	for i := range entries {
		data := fmt.Appendf(nil, `{"order":"%032x","customer":%d,"name":"Customer %d","sku":"A-%05d","quantity":%d,"cents":%d,"city":"Bergen","due":"2026-03-%02d","note":"please leave the parcel at the back door before noon on friday","check":"%08x"}`,
			random.Uint64(), random.IntN(1e7), i, random.IntN(1e5), 1+i%9, random.IntN(50_000), 1+i%28, random.Uint32())
		entries[i].Event = firn.Event{Stream: "order-1", Type: "Placed", Time: time.UnixMilli(18e11 + int64(i)), ContentType: firn.JSON, Data: data}
	}
	return entries
}

const (
	orderColumns = "cents: integer, check: text, city: text, customer: integer, due: time, name: text, note: text, order: text, quantity: integer, sku: text, last_type: text, placed_at: time"
	orderRule    = ". + $event.data | .last_type = $event.type | .placed_at = $event.time"
)

// BenchmarkValuesAfter measures one event. The rows take turns, so they are not in the CPU's caches.
func BenchmarkValuesAfter(b *testing.B) {
	long := `{"body":"` + strings.Repeat("x", 90_000) + `","items":[` + strings.Repeat(`"A-1",`, 5000) + `"A-2"]}`
	for _, c := range []struct{ name, rule, columns, state string }{
		{"suggested", orderRule, orderColumns, ""},
		{"nested", ". * ($event.data // {}) | .last_type = $event.type", orderColumns, ""},
		{"table", `def filled: select(. != ""); def number: (tonumber? | finites) // .; . + {cents: (($event.data.cents | values | filled | number) // .cents), city: ($event.data.city // .city), due: ($event.data.due // .due)} | .[{Placed: "placed_at"} | .[$event.type] // "_other"] = $event.time`, orderColumns, ""},
		{"merge", "merge", orderColumns, ""},
		{"amounts", `.total += $event.data.cents / 100 | .n += 1 | if .n > 3 then del(.city) else .city //= $event.data.city end`, "total: decimal, n: integer, city: text", ""},
		{"functions", `.city = ($event.data.city | ascii_downcase) | .n += 1`, "n: integer, city: text", ""},
		{"long-counter", ".n += 1", "n: integer, body: text, items: json", long},
		{"long-merge", "merge", "cents: integer, body: text, items: json", long},
		{"long-list", ".items += [$event.data.sku] | .n = (.items | length)", "n: integer", long},
		{"long-object", ".stock[$event.data.sku] += 1 | .n += 1", "n: integer", long},
	} {
		b.Run(c.name, func(b *testing.B) {
			p, entries := planOfRules(b, fmt.Sprintf("on: {'*': '%s'}\ncolumns: {%s}", c.rule, c.columns)), orderEntries()
			rows := make([]snapshot.Row, 10_000)
			if c.state != "" {
				rows = rows[:50]
			}
			var err error
			for i := range rows {
				if rows[i], err = p.fold.StartRow([]byte(cmp.Or(c.state, "{}"))); err != nil {
					b.Fatal(err)
				}
			}
			values := make([][]any, len(rows))
			b.ReportAllocs()
			for i := 0; b.Loop(); i++ {
				at := i * 7919 % len(rows)
				if values[at], err = p.ValuesAfter(b.Context(), rows[at], &Target{Entry: &entries[i%len(entries)]}, values[at]); err != nil {
					b.Fatal(err)
				}
			}
		})
	}
}

func BenchmarkLoadAndStoreRow(b *testing.B) {
	p, text := planOfRules(b, fmt.Sprintf("on: {'*': '%s'}\ncolumns: {%s}", orderRule, orderColumns)), orderEntries()[0].Data
	b.ReportAllocs()
	for b.Loop() {
		state, err := p.fold.StartRow(text)
		if err != nil {
			b.Fatal(err)
		}
		text = state.Text()
	}
}

func BenchmarkKeyOf(b *testing.B) {
	p, entries := planOfRules(b, "key: $event.data.customer\ncolumns: {n: integer}"), orderEntries()
	b.ReportAllocs()
	for i := 0; b.Loop(); i++ {
		if route, err := p.RouteOf(b.Context(), &entries[i%len(entries)], nil); err != nil || len(route.Targets) != 1 {
			b.Fatal(route, err)
		}
	}
}
