//go:build integration

package web_test

import (
	"strings"
	"testing"
	"testing/synctest"
	"time"
)

func TestErasureReachesAWorkersBuffer(t *testing.T) {
	t.Parallel()
	synctest.Test(t, func(t *testing.T) {
		c := startCluster(t, nil)
		_, follower, _ := c.roles()
		d := c.client(follower, nil, 0)
		d.send("PUT /v1/definitions/upcasters/p", source(`{upcaster: p, personal: [{type: T, subject: customer, replace: {/name: ""}}]}`)).wants(t, 200)
		d.send("POST /v1/groups", `{"name":"g","category":"a","lease":"1h"}`).wants(t, 200)
		d.send("POST /v1/append", `{"events":[{"stream":"a-1","type":"T"},{"stream":"a-2","type":"T","tags":["customer:1"],"data":{"name":"Ann"}},{"stream":"a-3","type":"T"}]}`).wants(t, 200)
		time.Sleep(time.Second)
		d.send("POST /v1/groups/g/take?limit=2&prefetch=4095", "").wants(t, 400, "together with limit=2 it must be at most 4096")
		taken := tokens.FindAllStringSubmatch(d.send("POST /v1/groups/g/take?prefetch=5", "").wants(t, 200, "Ann").body, -1)
		if len(taken) != 3 {
			t.Fatalf("%d deliveries, want 3", len(taken))
		}

		const trusted = 25 * time.Millisecond // for which a worker starts a delivery without asking
		began := time.Now()
		d.send("POST /v1/erase", `{"subject":"customer:1"}`).wants(t, 200)
		if took := time.Since(began); took <= trusted { // in virtual time
			t.Errorf("the erasure has returned after %v, while the worker may still start the event", took)
		}
		due := d.send("POST /v1/groups/g/due", `{"tokens":[`+taken[1][1]+`,"1-1",`+taken[2][1]+`]}`)
		due.wants(t, 200, `{"due":[`+taken[2][1]+`]}`).isAsDescribed(t, "POST /v1/groups/{name}/due")
		again := d.send("POST /v1/groups/g/take", "").wants(t, 200, `"stream":"a-2"`, `"attempt":1`)
		if strings.Contains(again.body, "Ann") {
			t.Errorf("the erased value is delivered: %s", again.body)
		}
		d.ack(taken[1][1]).wants(t, 409, `"kind":"stale"`)
	})
}
