//go:build integration

package console_test

import (
	"fmt"
	"net/http"
	"net/url"
	"strings"

	"github.com/firndb/firn"
)

func eventPage(p firn.Position) string { return fmt.Sprint("event?position=", p) }

func testEvent(u user) {
	id := firn.NewID()
	cause := u.append("pay-1", firn.Draft{ID: id, Type: "Asked", Data: []byte(`{"z":12345678901234567890,"a":1.10}`), Metadata: []byte(`{"actor":"ann"}`)})
	u.append("pay-2", firn.Draft{Type: "Answered", CausationID: id.String()})
	u.get(eventPage(cause)).has(`"z": 12345678901234567890, "a": 1.10`, "Appended byboss", "Claimed actorann", "$FIRN_TOKEN").lacks(u.token).
		follow("Answered").has("Caused by Asked")

	data := "<h1>" + strings.Repeat("é", 30_000)
	large := u.append("pay-3", firn.Draft{Type: "Mailed", ContentType: "text/html", Data: []byte(data)})
	whole := u.get(eventPage(large)).has("first 20 KiB of 59 KiB").follow("Show all")
	whole.check(whole.html == data && strings.HasPrefix(whole.Header.Get("Content-Type"), "text/plain"), "all data, as text")

	binary := u.append("pay-4", firn.Draft{Type: "Scanned", ContentType: "image/png", Data: []byte{0xff, 0, 1}})
	u.get(eventPage(binary)).has("ff 00 01").follow("State after this event").has("ff 00 01")
}

func testOddNames(u user) {
	for _, name := range []string{".", "..", "a/b/../c", "%2F", "a+b &c=d#e?", `<x-odd a="'>-1`, "--all", "雪-\u202e1", strings.Repeat("n", 250)} {
		u.append(name, firn.Draft{Type: name, CorrelationID: "of " + name, Tags: []string{"t:" + name}, Data: []byte(`{"<x-odd>":"<x-odd>"}`)})
		list := u.get("streams?order=name&name=" + url.QueryEscape(name))
		stream := list.follow(name).has("State after " + name)
		event := stream.follow("Open event")
		for _, r := range []reply{list, stream, event, event.follow("of " + name), event.follow("t:" + name), stream.follow("Follow live")} {
			r.is(http.StatusOK).has(name).check(!strings.Contains(r.html, "<x-odd"), "no markup of users")
		}
	}
	u.get("stream?name=--all").has("merge -- --all")
}

func testSearch(u user) {
	id := firn.NewID()
	p := u.append("found-1", firn.Draft{ID: id, Type: "Sought", CorrelationID: "talk 7", CausationID: "command 7", Tags: []string{"room:7"}})
	for text, address := range map[string]string{
		" found-1 ": "stream?name=found-1", id.String(): eventPage(p), fmt.Sprint("@", p): eventPage(p),
		"room:7": "related?tag=room%3A7",
		"talk 7": "related?correlation=talk+7", "command 7": "related?causation=command+7",
	} {
		u.get("search?q=" + url.QueryEscape(text)).leadsTo(address)
	}
	u.get(fmt.Sprint("search?q=", p)).follow("The event at this position").has("Sought")
	u.write(fmt.Sprint(p), "{}")
	u.get(fmt.Sprint("search?q=", p)).has("The stream of this name", "The event at this position")
	for _, text := range []string{"missing", "99999999", "%00", firn.NewID().String(), strings.Repeat("y", 600)} {
		u.get("search?budget=5s&q=" + text).has("Nothing matches")
	}
}

func testLive(u user) {
	last := u.write("tick-1", numbered(70, `{"n":%d}`)...)
	u.get(fmt.Sprint("live?category=tick&await=", last-69)).has(`{"n":69}`, `{"n":20}`, "20 more events arrived").lacks(`{"n":19}`).
		follow("Older events").has("paused", `{"n":19}`, `{"n":0}`).lacks(`{"n":20}`)
	u.write("tick-10", "{}")
	u.get(fmt.Sprint("live?only=tick-1&await=", last)).has(`{"n":69}`).lacks("tick-10").follow("Older events").has(`{"n":19}`).lacks(`{"n":20}`)
	u.get("live?until=2001-01-01").has("No events match")
	u.get("live?until=soon").has(`"soon"`, "Go back to")
}

func testDefinitions(u user) {
	position := u.write("shape-1", `{"n":"x"}`, `{"n":"7"}`)
	const source = `{upcaster: shape, category: shape, steps: [{type: Noted, from: 1, to: 2, jq: ".n |= tonumber"}]}`
	u.post("check", url.Values{"source": {source}}).has("2 events: 1 changed, 1 failed", "invalid number", `"n": 7`)
	u.post("check", url.Values{"source": {"upcastr: typo"}}).has("upcastr: typo", "line 1")
	u.get(eventPage(position)).lacks("after upcasting")

	u.define(firn.UpcasterDefinition, "shape", source)
	u.define(firn.UpcasterDefinition, "shape", source+" # second")
	u.get("definitions").follow("shape").has("# second").lacks("not in force").follow("Version 1").has("not in force").lacks("# second")
	u.get(eventPage(position)).has(`"n": "7"`, "after upcasting", `"n": 7`)
	u.get(eventPage(position - 1)).has("invalid number")
}

func testBadAddresses(u user) {
	for status, addresses := range map[int][]string{
		http.StatusBadRequest: {"stream", "event?position=x", "event?position=0", "group", "related", "definition", "parked?group=g&do=take", "streams?name=%zz"},
		http.StatusNotFound:   {"nothing", "stream?name=missing", "event?position=99999999", "group?name=missing", "definition?kind=folds&name=missing"},
	} {
		for _, address := range addresses {
			u.get(address).is(status).has("Go to the overview")
		}
	}
}

func testSameAppend(u user) {
	alone := u.append("leg-1", firn.Draft{Type: "Opened"})
	both, err := u.db.Append(u.Context(), firn.To("leg-1", firn.Any, firn.Draft{Type: "Debited"}), firn.To("leg-2", firn.Any, firn.Draft{Type: "Credited"}))
	u.must(nil, err)
	last := u.write("leg-3", numbered(60, `{"n":%d}`)...)
	u.get(eventPage(alone)).lacks("In the same append")
	u.get(eventPage(both.Position)).lacks("Opened").lacks("Noted").follow("Debited").has("In the same append Credited in leg-2")
	u.get(eventPage(last)).has("The nearest events")
	owner := u.addUser("leg-owner", firn.UserChange{Allow: &[]firn.Rule{{Rights: firn.RightRead, Prefix: "leg-2"}}})
	owner.get(eventPage(both.Position)).is(http.StatusOK).lacks("In the same append")
}
