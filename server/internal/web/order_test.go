//go:build integration

package web_test

import (
	"fmt"
	"reflect"
	"strings"
	"testing"

	"github.com/firndb/firn"
	"github.com/firndb/firn/internal/encoding/jsonapi"
	"github.com/firndb/firn/server/internal/web"
)

// eventOf returns an event whose type is like "a1": for the stream CATEGORY-a.
func eventOf(category, typ, more string) string {
	return fmt.Sprintf(`{"stream":"%s-%c","type":%q%s}`, category, typ[0], typ, more)
}

func idOf(typ string) string { return fmt.Sprintf(`,"id":"%s"`, firn.NameID(firn.ID{}, typ)) }

func eventsOf(events ...string) string { return `{"events":[` + strings.Join(events, ",") + "]}" }

const expectNone = `,"expect":"none"`

// types returns the types of a category's events.
func (d *door) types(t *testing.T, category string) string {
	t.Helper()
	var types []string
	for _, e := range decoded[jsonapi.EventPage](t, d.get("/v1/events?limit=4096&category="+category)).Events {
		types = append(types, e.Type)
	}
	return strings.Join(types, " ")
}

func (d *door) appended(t *testing.T, body string, head ...string) firn.Appended {
	t.Helper()
	return decoded[firn.Appended](t, d.send("POST /v1/append", body, head...))
}

func (d *door) repeats(t *testing.T, first firn.Appended, body string, head ...string) {
	t.Helper()
	first.Repeated = true
	if again := d.appended(t, body, head...); !reflect.DeepEqual(again, first) {
		t.Errorf("%s is answered with\n%+v, want\n%+v", body, again, first)
	}
}

func TestAnAppendKeepsItsOrder(t *testing.T) {
	t.Parallel()
	d := newDoor(t, web.Options{})
	d.appended(t, eventsOf(eventOf("any", "a1", ""), eventOf("any", "b1", ""), eventOf("any", "a2", "")))
	if got := d.types(t, "any"); got != "a1 b1 a2" {
		t.Errorf("without expectations it is stored as %s", got)
	}
	body := eventsOf(eventOf("x", "a1", idOf("a1")), eventOf("x", "b1", idOf("b1")), eventOf("x", "a2", idOf("a2")+expectNone))
	done := d.appended(t, body)
	if got := d.types(t, "x"); got != "a1 b1 a2" {
		t.Errorf("it is stored as %s", got)
	}
	a := done.Writes[0]
	if len(done.Writes) != 2 || a.LastRevision != 1 || a.FirstPosition != 4 || a.IDs[1] != firn.NameID(firn.ID{}, "a2") {
		t.Errorf("it is answered with %+v", done)
	}
	d.repeats(t, done, body)
	d.send("POST /v1/append", strings.Replace(body, `"a2"`, `"other"`, 1)).wants(t, 409, "id-reused")
	d.send("POST /v1/append", eventsOf(eventOf("x", "a3", `,"expect":0`), eventOf("x", "b2", ""), eventOf("x", "a4", ""))).wants(t, 409, `"actual":1`)

	// So did older clients send it.
	d.repeats(t, done, eventsOf(eventOf("x", "a1", idOf("a1")+expectNone), eventOf("x", "a2", idOf("a2")), eventOf("x", "b1", idOf("b1"))))
}

// What an older release stored stream by stream is repeated in the caller's order, also from beyond
// the window of recent ids.
func TestRepetitionOfWhatWasStoredByStream(t *testing.T) {
	t.Parallel()
	d := newDoor(t, web.Options{})
	a1, b1, a2 := eventOf("x", "a1", idOf("a1")+expectNone), eventOf("x", "b1", idOf("b1")+expectNone), eventOf("x", "a2", idOf("a2"))
	k1, k2, k3 := eventOf("k", "a1", ""), eventOf("k", "b1", ""), eventOf("k", "a2", "")
	schedule := func(key, second, third string) string {
		events := []string{eventOf(key, "a1", expectNone), eventOf(key, second, ""), eventOf(key, third, "")}
		return fmt.Sprintf(`{"schedules":[{"schedule":%q,"due":"1h","events":[%s]}]}`, key, strings.Join(events, ","))
	}
	withIDs, keyed := d.appended(t, eventsOf(a1, a2, b1)), d.appended(t, eventsOf(k1, k3, k2), "Idempotency-Key: k")
	scheduled := d.appended(t, schedule("old", "a2", "b1"), "Idempotency-Key: s")
	scheduled.Schedules[0].Repeated = true
	repeat := func() {
		t.Helper()
		d.repeats(t, withIDs, eventsOf(a1, b1, a2))
		d.repeats(t, keyed, eventsOf(k1, k2, k3), "Idempotency-Key: k")
		d.repeats(t, scheduled, schedule("old", "b1", "a2"), "Idempotency-Key: s")
	}
	repeat()
	d.fill("x-a", 2*window)
	repeat()
	d.send("POST /v1/append", strings.Replace(schedule("old", "b1", "a2"), "a2", "a3", 1), "Idempotency-Key: s").wants(t, 409, "id-reused")

	d.appended(t, schedule("new", "b1", "a2"))
	for key, want := range map[string]string{"old": "a1 a2 b1", "new": "a1 b1 a2"} {
		d.send("POST /v1/schedule/move", fmt.Sprintf(`{"key":%q,"due":"now"}`, key)).wants(t, 200)
		d.awaitAnswer("/v1/schedule?key="+key, `"fired"`)
		if got := d.types(t, key); got != want {
			t.Errorf("the schedule %s has stored %s, want %s", key, got, want)
		}
	}
}

// The ids are those that the previous release derives, for which a condition that comes first puts
// its stream first.
func TestDerivedIDsDoNotDependOnTheOrder(t *testing.T) {
	t.Parallel()
	d := newDoor(t, web.Options{})
	done := d.appended(t, `{"conditions":[{"stream":"x-b","expect":"none"}],"events":[`+eventOf("x", "a1", idOf("a1"))+","+eventOf("x", "b1", idOf("b1"))+
		`],"schedules":[{"schedule":"k","due":"1h","events":[{"stream":"y-1","type":"T"}]}]}`)
	if got, want := done.Schedules[0].ID, firn.NameID(firn.NameID(firn.ID{}, "b1"), "x-b\x001\x00k"); got != want {
		t.Errorf("the schedule has the id %s, want %s", got, want)
	}
	if got := d.types(t, "x"); got != "a1 b1" || done.Writes[0].Stream != "x-b" || done.Writes[0].FirstPosition != done.Position {
		t.Errorf("stored as %s, and answered with %+v", got, done)
	}
}

func TestTheLargestAlternatingAppend(t *testing.T) {
	t.Parallel()
	d := newDoor(t, web.Options{})
	var events, types []string
	for i := range firn.AppendEventsMax {
		types = append(types, fmt.Sprintf("%c%d", 'a'+i%2, i))
		events = append(events, eventOf("x", types[i], expectNone+`,"unless_has":["Closed"]`))
	}
	done := d.appended(t, eventsOf(events...), "Idempotency-Key: k")
	if len(done.Writes) != 2 || len(done.Writes[1].IDs) != len(events)/2 || d.types(t, "x") != strings.Join(types, " ") {
		t.Errorf("%d writes, stored as %.100s", len(done.Writes), d.types(t, "x"))
	}
	d.repeats(t, done, eventsOf(events...), "Idempotency-Key: k")
}
