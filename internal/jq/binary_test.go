//go:build integration

package jq

import (
	"crypto/sha256"
	"fmt"
	"math/rand/v2"
	"slices"
	"testing"

	"github.com/firndb/firn"
)

// Snapshots of binary definitions cannot always be computed again. The checksum is that of the
// results, errors and steps in the release 767a59a9. If the generator changes, run it there again.
func TestBinaryNumbersNeverChange(t *testing.T) {
	if got, want := checksum(t, firn.BinaryNumbers), "7251909b607cbd51"; got != want {
		t.Errorf("the checksum is %s, want %s", got, want)
	}
}

// Likewise for decimal numbers in cluster version 5, and the release 30f3e266.
func TestShortDecimalsNeverChange(t *testing.T) {
	got := checksum(t, firn.DecimalNumbers,
		"V | [round(1), ceil, trunc, -., abs, length, sqrt, exp10, exp2, log]", "[pow(V; V), fmod(V; V)]", "V / 3 * V | tostring",
		"5 + -5.000000000000000001", `"1.000000000000000001" | tonumber`, "[V, V, V] | [sort, unique, index(V), . - [V], max_by(.)]",
		`["2026-03-02T17:00:00-05:00", "2026-03-02T20:00:00Z"] | [.[0] < .[1], max, sort, map(fromdate + 0.5 | todate)]`,
		`"2026-03-02T20:00:00.5Z" | fromdate`, `"10." + "25" | tonumber`, `{a: ("1,000" + "25")}`)
	if want := "6e7efae4de46520c"; got != want {
		t.Errorf("the checksum is %s, want %s", got, want)
	}
}

func checksum(t *testing.T, numbers firn.Numbers, more ...string) string {
	forms := slices.Concat(compounds, more, []string{
		"E * E", "E / E", "E % E", "P *= E", "P /= E", "P %= E", "P |= . + E", "[E, E, E] | add", "[E, E] | [min, max]", "E | [round, floor]",
		"V + V", "V + V", "V - V", "V * V", "V / V", "V % V", "[V, V, V] | add", "try path(P + E) catch .", `"10" + "25" | [tonumber, fromjson]`,
		`"10" * E`, `"9.50" > E`, `"1,0" | gsub(","; "")`, "{a: E} | with_entries(.)", "[range(0; 0.4; 0.1)]",
	})
	g, sum := generator{rand.New(rand.NewPCG(7, 8))}, sha256.New()
	for i := range 4000 {
		p, err := CompileWith(numbers, g.expand(forms, i%2), "$v")
		if err != nil {
			t.Fatal(err)
		}
		input, _ := Decode([]byte(g.expand(containers[:2], 1))) // it is JSON
		variable, _ := Decode([]byte(g.expand(containers[:2], 1)))
		m, _ := newMachine(p) // Compile has made one before
		m.shortcut = nil
		result, err := m.run(t.Context(), input, []any{variable}, (*machine).settled)
		fmt.Fprintf(sum, "%s %v %d\n", Encode(result), err, m.budget.steps)
	}
	return fmt.Sprintf("%.8x", sum.Sum(nil))
}
