//go:build integration

package aged

import (
	"strings"
	"testing"

	"github.com/firndb/firn/bench"
)

func TestRatiosCompareTheLastStore(t *testing.T) {
	all := []Result{
		{Events: 1e6, CPUMicros: 2}, {Events: 1e6, Worn: true, CPUMicros: 4},
		{Events: 1e7, CPUMicros: 5}, {Events: 1e7, Worn: true, CPUMicros: 20},
	}
	for want, results := range map[string][]Result{
		"CPU µs 2.0 4.0 5.0 20 5.0 4.0": all,
		"CPU µs 2.0 5.0 2.5":            {all[0], all[2]},
		"CPU µs 2.0 20":                 {all[0], all[3]},
	} {
		var table strings.Builder
		if err := bench.Print(&bench.Table{W: &table}, rows(results), results...); err != nil {
			t.Fatal(err)
		}
		_, row, _ := strings.Cut(table.String(), "\n")
		if got := strings.Join(strings.Fields(row), " "); got != want {
			t.Errorf("got %q, want %q", got, want)
		}
	}
}
