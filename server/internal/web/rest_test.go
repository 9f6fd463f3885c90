//go:build integration

package web_test

import (
	"fmt"
	"slices"
	"strings"
	"sync"
	"testing"
	"testing/synctest"
	"time"

	"github.com/firndb/firn/internal/encoding/jsonapi"
	"github.com/firndb/firn/server/internal/web"
)

// TestAKeyHoldsForGood: within the engine's window, and after it in a short and in a long stream.
func TestAKeyHoldsForGood(t *testing.T) {
	t.Parallel()
	d := newDoor(t, web.Options{})
	const a, b = `{"stream":"a-1","type":"T","data":1}`, `{"stream":"b-1","type":"T","data":{"n": 1}}`
	send := func(key string, events ...string) answer {
		return d.send("POST /v1/append", `{"events":[`+strings.Join(events, ",")+`]}`, "Idempotency-Key: "+key)
	}
	first := send("k", a, a, b).wants(t, 200, `"repeated":false`).body
	for _, later := range []int{1, window, 300} {
		d.fillLarge("a-1", later, 1)
		d.fillLarge("b-1", later, 1)
		send("k", a, a, b).wants(t, 200, strings.Replace(first, "false", "true", 1))
		for _, other := range [][]string{{a, a}, {b}, {a, b, b}, {a, a, b, b}, {a, a, strings.Replace(b, "1}", "2}", 1)}} {
			send("k", other...).wants(t, 409, `"kind":"id-reused"`, `Idempotency-Key \"k\"`)
		}
		send(fmt.Sprint(later), a, a, b).wants(t, 200, `"repeated":false`)
	}
}

// TestLongPollsMissNothing follows appends of several sizes while they are made.
func TestLongPollsMissNothing(t *testing.T) {
	t.Parallel()
	synctest.Test(t, func(t *testing.T) {
		d := newDoor(t, web.Options{})
		sizes := []int{1, 3, 700, 2, 2, 1}
		var appending sync.WaitGroup
		defer appending.Wait() // a poll may see the last append before its caller does
		appending.Go(func() {
			for i, n := range sizes {
				time.Sleep(time.Duration(i%3) * 1100 * time.Millisecond)
				d.fill("b-1", 1)
				d.fillLarge("a-1", n, 1)
			}
		})
		for seen, from := 0, "start"; seen < 709; {
			page := decoded[jsonapi.FollowPage](t, d.get("/v1/follow?category=a&limit=2&wait=2s&from="+from))
			for _, e := range page.Events {
				if seen++; int(e.Revision) != seen-1 {
					t.Fatalf("event %d has the revision %d", seen, e.Revision)
				}
			}
			if from = page.Next; !slices.Contains([]int{0, 1, 4, 704, 706, 708, 709}, seen) {
				t.Fatalf("a page ends inside an append, after %d events", seen)
			}
		}
	})
}

func TestPagesAreLimitedInBytes(t *testing.T) {
	t.Parallel()
	d := newDoor(t, web.Options{})
	for _, stream := range []string{"a-1", "a-2", "a-3"} {
		d.fillLarge(stream, 1, 600_000)
	}
	d.send("POST /v1/groups", `{"name":"g","all":true,"lease":"1h"}`).wants(t, 200)
	small := doorTo(t, d.node, web.Options{MaxBytesInFlight: 100_000})
	for _, request := range []string{"GET /v1/events", "GET /v1/follow", "POST /v1/groups/g/take?limit=9"} {
		small.send(request, "").wants(t, 503, `"kind":"busy"`)
		if body := d.send(request, "").body; !strings.Contains(body, `"a-1"`) || strings.Contains(body, `"a-3"`) || strings.Contains(body, `"attempt":2`) {
			t.Errorf("%s: %d bytes: %.200s", request, len(body), body)
		}
	}
}

// TestBodiesOfManySmallParts are refused before each part has taken memory.
func TestBodiesOfManySmallParts(t *testing.T) {
	t.Parallel()
	d := newDoor(t, web.Options{})
	d.send("POST /v1/append", `{"events":[`+strings.Repeat("{},", 5000)+`{}]}`).wants(t, 413, "more than 4096")
	d.send("POST /v1/append", `{"events":[{`+strings.Repeat(`"":0,`, 5000)+`"":0}]}`).wants(t, 400, "more than 64 fields")
	d.send("POST /v1/groups/g/answer", `{"answers":[`+strings.Repeat("{},", 5000)+`{}]}`).wants(t, 413, "more than 4096")
	d.send("POST /v1/groups", strings.Repeat(" ", 600_000)).wants(t, 413, "exceeds 524288 bytes")
}

func TestCloudEventsOfManyMembers(t *testing.T) {
	t.Parallel()
	d := newDoor(t, web.Options{})
	members := func(n int) string {
		all := make([]string, n)
		for i := range all {
			all[i] = fmt.Sprintf(`"a%d" : 1`, i)
		}
		return strings.Join(all, " , ")
	}
	send := func(rest string) answer {
		return d.do("POST", "/streams/a", "Content-Type: application/cloudevents+json", `{"specversion":"1.0","id":"1","source":"s","type":"T",`+rest+"}")
	}
	many := "{" + members(4097) + "}"
	for _, rest := range []string{members(4093), `"firnmetadata":` + many, fmt.Sprintf(`"firnmetadata":%q`, many), fmt.Sprintf(`"firnattributes":%q`, many)} {
		send(rest).wants(t, 400, "more than 4096 fields")
	}
	send(members(4090)+`,"data":`+many+`,"firnmetadata":{`+strings.Repeat(" ", 30_000)+"}").wants(t, 201)
}

func TestAMissingBodyIsNamed(t *testing.T) {
	t.Parallel()
	newDoor(t, web.Options{}).do("POST", "/v1/groups/g/replay", "", "").wants(t, 400, "has no body")
}
