package snapshot_test

import (
	"runtime"
	"strings"
	"testing"

	"github.com/firndb/firn"
	"github.com/firndb/firn/snapshot"
)

func TestRowBytesCoversWhatARowKeepsAlive(t *testing.T) {
	heap := func() int {
		var stats runtime.MemStats
		runtime.GC()
		runtime.ReadMemStats(&stats)
		return int(stats.HeapAlloc)
	}
	number := strings.Repeat("7", 900)
	e := firn.Event{Data: []byte(`{"text":"a,` + strings.Repeat("x", 50_000) + `","numbers":[` + strings.Repeat(number+",", 9) + number + `]}`)}
	for _, rule := range []string{"merge", ".l += [$event.data.text[:1]]", `.l += [($event.data.text / ",")[0]]`, ".l += $event.data.numbers"} {
		fold, err := snapshot.Parse([]byte("{fold: f, category: c, on: {'*': '"+rule+"'}}"), firn.BinaryNumbers)
		if err != nil {
			t.Fatal(err)
		}
		before := heap()
		row, err := fold.StartRow(nil)
		for i := 0; i < 300 && err == nil; i++ {
			err = row.Step(t.Context(), &e)
		}
		const slack = 1 << 20
		if held, counted := heap()-before, snapshot.RowBytes(row); err != nil || held > 4*counted+slack || counted > len(row.Text())+slack {
			t.Errorf("%s holds %d bytes, and counts %d: %v", rule, held, counted, err)
		}
	}
}
