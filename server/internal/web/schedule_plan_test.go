//go:build integration

package web_test

import (
	"fmt"
	"sync"
	"sync/atomic"
	"testing"
	"time"

	"github.com/firndb/firn"
	"github.com/firndb/firn/engine/command"
	"github.com/firndb/firn/internal/encoding/jsonapi"
	"github.com/firndb/firn/server"
	"github.com/firndb/firn/server/internal/web"
)

func (d *door) setSchedule(t *testing.T, key, times string) jsonapi.Schedule {
	t.Helper()
	d.send("PUT /v1/schedule", fmt.Sprintf(`{"key":%q,%s,"events":[{"stream":"%[1]s-1","type":"T","data":1}],"conditions":[{"stream":"%[1]s-1","unless_has":["Closed"]}]}`, key, times)).wants(t, 200)
	return d.schedule(t, key)
}

func (d *door) schedule(t *testing.T, key string) jsonapi.Schedule {
	t.Helper()
	return decoded[jsonapi.Schedule](t, d.get("/v1/schedule?key="+key).isAsDescribedFor(t, "GET /v1/schedule"))
}

func (a answer) isAsDescribedFor(t *testing.T, route string) answer {
	t.Helper()
	a.isAsDescribed(t, route)
	return a
}

func (d *door) changeAsPlanned(action string, s jsonapi.Schedule, fields string) answer {
	return d.send("POST /v1/schedule/"+action, fmt.Sprintf(`{"key":%q,"plan":%q%s}`, s.Key, s.Plan, fields))
}

func TestSchedulePlans(t *testing.T) {
	t.Parallel()
	for _, version := range []uint64{command.VersionSeenSchedules - 1, command.VersionSeenSchedules} {
		d := doorTo(t, startNode(t, func(c *server.Config, _ *server.Surroundings) { c.HoldVersion = version }), web.Options{})
		seen := d.setSchedule(t, "a", `"every":"1h"`)
		d.changeAsPlanned("move", seen, `,"due":"2h"`).wants(t, 200)
		for action, fields := range map[string]string{"move": `,"due":"3h"`, "cancel": "", "edit": `,"every":"2h"`, "preview?action=edit": `,"every":"2h"`} {
			d.changeAsPlanned(action, seen, fields).wants(t, 409, "nothing was done", "has been moved")
		}
		seen = d.schedule(t, "a")
		d.changeAsPlanned("edit", seen, `,"every":"2h"`).wants(t, 200)
		d.changeAsPlanned("cancel", seen, "").wants(t, 409, "edited or replaced")

		seen = d.schedule(t, "a")
		cancel := fmt.Sprintf(`{"key":"a","plan":%q}`, seen.Plan)
		d.send("POST /v1/schedule/cancel", cancel, "Idempotency-Key: once").wants(t, 200, `"repeated":false`)
		d.send("POST /v1/schedule/cancel", cancel, "Idempotency-Key: once").wants(t, 200, `"repeated":true`)
		d.changeAsPlanned("move", seen, `,"due":"3h"`).wants(t, 409, "has ended (cancelled)")
		d.changeAsPlanned("retry", seen, "").wants(t, 409, "nothing was done")

		seen = d.setSchedule(t, "b", `"due":"1h"`)
		later := decoded[jsonapi.SchedulePreview](t, d.changeAsPlanned("preview?action=move", seen, `,"due":"2h"`).isAsDescribedFor(t, "POST /v1/schedule/preview"))
		d.changeAsPlanned("move", later.Schedule, `,"due":"-2h"`).wants(t, 409, "would fire at once")
		d.changeAsPlanned("preview?action=move", seen, `,"due":"now"`).wants(t, 200, `"at_once":true`)
		d.changeAsPlanned("preview?action=move", seen, `,"every":"1h"`).wants(t, 400, "only an edit")
		d.changeAsPlanned("edit", seen, `,"every":"1h"`).wants(t, 400, "does not recur")
		d.send("POST /v1/schedule/cancel", `{"key":"b","plan":"7"}`).wants(t, 400, "not a valid plan")
		d.changeAsPlanned("move", seen, `,"due":"-2h"`).wants(t, 200)
	}
}

func TestOneOfManyChangesWithAPlanIsMade(t *testing.T) {
	t.Parallel()
	d := newDoor(t, web.Options{})
	seen := d.setSchedule(t, "a", `"due":"1h"`)
	var all sync.WaitGroup
	var made atomic.Int32
	for i := range 16 {
		all.Go(func() {
			if a := d.changeAsPlanned("move", seen, fmt.Sprintf(`,"due":"%dd"`, i+1)); a.status == 200 {
				made.Add(1)
			} else {
				a.wants(t, 409)
			}
		})
	}
	if all.Wait(); made.Load() != 1 {
		t.Errorf("%d moves were made; want 1", made.Load())
	}
}

func TestEditSchedule(t *testing.T) {
	t.Parallel()
	d := newDoor(t, web.Options{})
	const zurich = `,"time_zone":"Europe/Zurich"`
	seen := d.setSchedule(t, "a", `"due":"2097-01-01","cron":"0 6 * * *"`+zurich)
	for fields, want := range map[string]string{
		`,"due":"2097-03-30","cron":"30 2 * * *"`:                      `["2097-03-30T02:30:00+01:00","2097-03-31T03:00:00+02:00","2097-04-01T02:30:00+02:00",`,
		`,"due":"2097-10-26","cron":"30 2 * * *","until":"2097-10-28"`: `["2097-10-26T02:30:00+02:00","2097-10-27T02:30:00+02:00","2097-10-28T02:30:00+01:00"]`,
	} {
		d.changeAsPlanned("preview?action=edit", seen, fields+zurich).wants(t, 200, want)
	}
	d.changeAsPlanned("edit", seen, "").wants(t, 400, "needs an interval or a cron expression")

	// A new start is obeyed, even if it is the due time.
	d.changeAsPlanned("edit", seen, `,"every":"7d","due":"2097-01-01T05:00:00Z"`).wants(t, 200, `"due":"2097-01-01T05:00:00Z"`)
	d.get("/v1/schedule?key=a").wants(t, 200, `"type":"T","data":1`, "Closed", `"2097-01-08T05:00:00Z"`)

	// Of several edits only the last counts, as when the schedule is created again.
	seen = d.setSchedule(t, "b", `"cron":"0 6 1 1 *"`+zurich)
	d.send("POST /v1/schedule/edit", `{"key":"b","cron":"0 6 1 1 *","time_zone":"Asia/Tokyo"}`).wants(t, 200)
	d.send("POST /v1/schedule/edit", `{"key":"b","cron":"0 6 1 1 *"`+zurich+`}`).wants(t, 200, seen.Due.Format(time.RFC3339))

	// An edit does not forget what has stopped the schedule.
	d.fill("c-1", 1)
	d.setSchedule(t, "c", `"every":"1h"`)
	d.send("POST /v1/stream/delete", `{"stream":"c-1"}`).wants(t, 200)
	d.send("POST /v1/schedule/edit", `{"key":"c","every":"2h","due":"now"}`).wants(t, 200, "doomed")
	d.awaitAnswer("/v1/schedule?key=c", `"state":"skipped"`)

	d.setSchedule(t, "d", `"every":"1h"`)
	admin := addUser(t, d.store, "boss", firn.UserChange{Role: firn.RoleAdmin})
	appender := addUser(t, d.store, "app", firn.UserChange{Allow: &[]firn.Rule{{Rights: firn.RightAppend}}})
	d.send("POST /v1/schedule/edit", `{"key":"d","every":"2h"}`, appender).wants(t, 403, "may not read")
	d.send("POST /v1/schedule/edit", `{"key":"d","every":"2h"}`, admin).wants(t, 200)
}
