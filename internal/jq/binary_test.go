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
	forms := slices.Concat(compounds, []string{
		"E * E", "E / E", "E % E", "P *= E", "P /= E", "P %= E", "P |= . + E", "[E, E, E] | add", "[E, E] | [min, max]", "E | [round, floor]",
		"V + V", "V + V", "V - V", "V * V", "V / V", "V % V", "[V, V, V] | add", "try path(P + E) catch .", `"10" + "25" | [tonumber, fromjson]`,
		`"10" * E`, `"9.50" > E`, `"1,0" | gsub(","; "")`, "{a: E} | with_entries(.)", "[range(0; 0.4; 0.1)]",
	})
	g, sum := generator{rand.New(rand.NewPCG(7, 8))}, sha256.New()
	for i := range 4000 {
		p, err := CompileWith(firn.BinaryNumbers, g.expand(forms, i%2), "$v")
		if err != nil {
			t.Fatal(err)
		}
		input, _ := Decode([]byte(g.expand(containers[:2], 1))) // it is JSON
		variable, _ := Decode([]byte(g.expand(containers[:2], 1)))
		m, _ := newMachine(p) // Compile has made one before
		m.shortcut = nil
		result, err := m.run(t.Context(), input, []any{variable}, (*machine).settled)
		fmt.Fprintf(sum, "%s %v %d\n", Encode(result), err, m.steps)
	}
	if got, want := fmt.Sprintf("%.8x", sum.Sum(nil)), "7251909b607cbd51"; got != want {
		t.Errorf("the checksum is %s, want %s", got, want)
	}
}
