//go:build integration

package web_test

import (
	"fmt"
	"strings"
	"testing"

	"github.com/firndb/firn"
	"github.com/firndb/firn/server/internal/web"
)

var benchData = `{"note":"` + strings.Repeat("x", 245) + `"}`

// BenchmarkSharedAppends measures a request of 32 appends.
func BenchmarkSharedAppends(b *testing.B) {
	d := newDoor(b, web.Options{})
	for b.Loop() {
		var body strings.Builder
		for i := range 32 {
			fmt.Fprintf(&body, `{"events":[{"stream":"a-%d","type":"T","id":"%v","data":%s}]}`+"\n", i, firn.NewID(), benchData)
		}
		if a := d.do("POST", "/v1/appends", linesType, body.String()); strings.Count(a.body, `"result"`) != 32 {
			b.Fatal(a.body)
		}
	}
}

// BenchmarkWorker measures taking and acknowledging one event, in batches over 1,000 streams.
func BenchmarkWorker(b *testing.B) {
	d := newDoor(b, web.Options{})
	writes := make([]firn.Write, 1000)
	for range b.N/len(writes) + 1 {
		for i := range writes {
			writes[i] = firn.To(fmt.Sprint("a-", i), firn.Any, firn.Draft{Type: "T", Data: []byte(benchData)})
		}
		if _, err := d.store.Append(b.Context(), writes...); err != nil {
			b.Fatal(err)
		}
	}
	d.send("POST /v1/groups", `{"name":"g","category":"a"}`)
	b.ResetTimer()
	rounds := 0
	for handled := 0; handled < b.N; rounds++ {
		var answers []string
		for _, rest := range strings.Split(d.send("POST /v1/groups/g/take?prefetch=255", "").body, `"token":`)[1:] {
			token, _, _ := strings.Cut(rest, "}")
			answers = append(answers, `{"outcome":"ack","token":`+token+"}")
		}
		if a := d.send("POST /v1/groups/g/answer", `{"answers":[`+strings.Join(answers, ",")+"]}"); a.status != 200 || answers == nil {
			b.Fatal(a.body)
		}
		handled += len(answers)
	}
	b.ReportMetric(float64(b.N)/float64(rounds), "events/batch")
}
