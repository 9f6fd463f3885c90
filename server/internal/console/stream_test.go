//go:build integration

package console_test

import (
	"fmt"
	"net/http"
	"net/http/httptest"
	"net/http/httputil"
	"net/url"
	"regexp"
	"strings"

	"github.com/firndb/firn"
	"github.com/firndb/firn/server/internal/console"
)

func testState(u user) {
	u.write("order-1", `{"status":"new","total":100.10,"note":"ring"}`, `{"status":"paid"}`, `{"status":"sent","note":null}`)
	const order = "stream?name=order-1"
	now := u.get(order).has("As of revision 2", `status (changed) "paid" → "sent" 2 Noted by boss`, "total 100.10 0 Noted", `note (removed) "ring"`, "2 changes")
	u.get(order+"&at=0").has(`status (added) "new"`, "3 changes").lacks("(removed)")
	u.get(order+"&compare=0").has(`"new" → "sent"`, "from revision 0")
	u.get(order + "&at=0&compare=2").has(`"sent" → "new"`)
	u.get(order + "&compare=2001-01-01").has("from the empty state")
	u.get(order + "&at=start").has("did not exist yet")
	now.follow("A month earlier").has("did not exist yet", "days later")

	since := func(condition string) reply { return u.get(order + "&since=" + url.QueryEscape(condition)) }
	since(`.status == "paid"`).has("It became false with revision 2", "Before that, it became true with revision 1", "no longer true", "As of revision 1")
	u.write("flag-1", numbered(30, `{"n":%d}`)...)
	u.get("stream?name=flag-1&since="+url.QueryEscape(".n % 2 == 1")).
		has("after 29 changes", "It became true with revision 29", "false with revision 10", "It was first true at revision 1.").lacks("revision 9,")
	since(`.status == "lost"`).has("was never true")
	since(`.status ==`).has("unexpected", "As of revision 2")
	u.get(order+"&at=soon").has(`"soon"`, "As of revision 2")
	u.get(order+"&at=3").has("no revision 3", "As of revision 2")
	u.get(order+"&compare=soon").has(`"soon"`, "2 changes by this event")
}

func testStateDiff(u user) {
	u.write("morph-1", `{"a":1,"l":[{"x":1},{"x":2}]}`, `{"a":{"b":2},"l":[{"x":0,"y":0},{"x":1},{"x":2}]}`, `{"a":3}`)
	u.write("shrink-1", `{"l":[1,2,3],"by":{"7":1,"8":2}}`, `{"l":[1],"by":{"7":null,"8":2}}`)
	u.get("stream?name=shrink-1").has("l/… (removed) 2", "l/… (removed) 3", "by/7 (removed) 1")
	u.get("stream?name=morph-1&at=1").has("2 changes", "a/b (added) 2", "a (removed) 1", "l/0/x (added) 0", "l/0/y (added) 0", "l/1/x 1")
	u.get("stream?name=morph-1&at=1&path=l/0/y").has("1 change", "l/0/y (added) 0").lacks("(removed)")
	u.get("stream?name=morph-1").has("1 change", `a (changed) {"b":2} → 3`)
}

func numbered(n int, format string) (all []string) {
	for i := range n {
		all = append(all, fmt.Sprintf(format, i))
	}
	return all
}

func testLongStream(u user) {
	u.write("long-1", numbered(120, `{"n":%d}`)...)
	middle := u.get("stream?name=long-1&at=70").has("69 → 70")
	middle.follow("Earlier events").has("As of revision 49").lacks("Earlier events")
	middle.follow("Later events").has("As of revision 100").lacks("Later events")

	u.write("long-2", numbered(4, `{"n":%d,"text":"`+strings.Repeat("x", 400_000)+`"}`)...)
	large := u.get("stream?name=long-2").has("2 → 3", "(391 KiB)")
	large.check(len(large.html) < 100_000, "a small page")
}

func testLargeState(u user) {
	u.write("wide-1", "{"+strings.Join(numbered(400, `"f%d":0`), ",")+"}", `{"f399":1}`)
	u.get("stream?name=wide-1").has("f399 (changed)", "299 unchanged fields", "100 more fields").lacks("f350")
	u.get("stream?name=wide-1&path=f350").has("f350 0")
	u.get("stream?name=wide-1&path=nothing").has("no field", "Timeline")
}

func testSlowBlame(u user) {
	u.write("slow-1", `{"a/b":[1,{"c":2}],"d":[]}`, `{"a/b":[1,{"c":3}],"d":[4]}`)
	changes := []string{"a~1b/1/c (changed) 2 → 3", "d/0 (added) 4", "2 changes"}
	node := u.get("stream?name=slow-1").has(changes...).Request.URL.Host

	api := http.NewServeMux()
	api.Handle("/", httputil.NewSingleHostReverseProxy(&url.URL{Scheme: "http", Host: node}))
	api.HandleFunc("/v1/blame", func(w http.ResponseWriter, _ *http.Request) {
		http.Error(w, `{"kind":"timeout","detail":"time ran out"}`, http.StatusGatewayTimeout)
	})
	slow := httptest.NewServer(console.New(api, nil, nil))
	defer slow.Close()
	u.base = slow.URL + "/console/"
	u.get("stream?name=slow-1").has(changes...).has("took too long")
}

func testLives(u user) {
	change := func(stream string, life firn.Life) { u.must(u.db.Change(u.Context(), stream, firn.Any, life)) }
	position := u.write("life-1", `{"old":1}`, `{"old":2}`)
	change("life-1", firn.Delete{})
	u.get("stream?name=life-1").has("This stream is deleted", "1 → 2")
	u.get("stream?name=life-1&at=end").has("deleted at that point")
	u.get(fmt.Sprint("event?position=", position)).has(`"old": 2`)
	u.write("life-1", `{"new":1}`)
	u.get("stream?name=life-1").has("new (added)").lacks("(removed)").follow("See it before the deletion").has("1 → 2")

	u.write("life-2", `{"a":1}`, `{"b":1}`, `{"c":1}`)
	change("life-2", firn.Truncate{Before: 2})
	u.get("stream?name=life-2").has("before revision 2 were removed", "c (added)")
	u.get("stream?name=life-2&since=.a%3D1").has("use ==")
	u.get("stream?name=life-2&since=.total%3C50").has("at revision 2", "// 0")
	u.get("stream?name=life-2&since=.a").has("was never true from revision 2 on")
	u.get("stream?name=life-2&at=0").has("up to this point were removed")
	change("life-2", firn.Truncate{Before: 3})
	u.get("stream?name=life-2").has("No events are left")

	change("life-4", firn.Limits{MaxCount: 1})
	u.write("life-4", `{"a":1}`, `{"b":1}`, `{"c":1}`)
	u.get("stream?name=life-4").has("before revision 2 were removed", "computed without them").lacks("started again")
	u.get("stream?name=life-4&since=.c").has("was already true at revision 2", "lack the stream")
	change("life-4", firn.Limits{MaxCount: 100})
	u.get("stream?name=life-4&since=.b").has("became true with revision 1", "b (added)")
	u.get("stream?name=life-4").has("a retention policy hid", "computed without them")

	u.write("life-3", `{"a":1}`)
	change("life-3", firn.Tombstone{})
	u.get("stream?name=life-3").has("This stream is tombstoned", "tombstoned by boss on 2").lacks("Go to").lacks("Append")
	u.addUser("mourner", firn.UserChange{Role: firn.RoleRead}).get("stream?name=life-3&at=0").has("tombstoned by boss")
}

func testFolds(u user) {
	u.write("cart-1", `{"price":2}`, `{"price":3}`)
	u.define(firn.FoldDefinition, "sum", `{fold: sum, category: cart, on: {Noted: ".sum += $event.data.price"}}`)
	u.define(firn.FoldDefinition, "wrong", `{fold: wrong, category: cart, on: {Noted: 'error("broken rule")'}}`)
	cart := u.get("stream?name=cart-1").has("sum (changed) 2 → 5")
	cart.follow("Use merge instead").has("price (changed) 2 → 3")
	cart.follow("Use wrong instead").has("broken rule", `"price": 3`)
}

func testStreams(u user) {
	var writes []firn.Write
	for _, name := range numbered(30, "list-%02d") {
		writes = append(writes, firn.To(name, firn.None, firn.Draft{Type: "Listed"}))
	}
	u.must(u.db.Append(u.Context(), writes...))
	u.append("list-02", firn.Draft{Type: "Relisted"})
	for filter, first := range map[string]string{"category=list": "list-02", "name=list-": "list-02", "category=list&order=name": "list-00", "type=Liste": "list-29"} {
		one := u.get("streams?" + filter)
		both := one.text + one.follow("More streams").lacks("More streams").text
		names := regexp.MustCompile(`list-\d+`).FindAllString(both, -1)
		one.check(len(names) == 30 && names[0] == first, "30 streams, first "+first)
		for _, w := range writes {
			one.check(strings.Contains(both, w.Stream), w.Stream)
		}
	}
	u.get("streams?name=list-x").has("No streams match")
}

func testEventTable(u user) {
	u.write("table-1", numbered(54, `{"n":%d}`)...)
	newest := u.get("stream?name=table-1").has("n 3 → 4", "n 52 → 53").follow("Event table").has(`{"n":4}`, `{"n":53}`).lacks(`{"n":3}`)
	newest.follow("Earlier events").has(`{"n":3}`, `{"n":0}`).lacks(`{"n":4}`).lacks("Earlier events")
	newest.follow("Show the oldest first").has(`{"n":0}`).follow("Later events").has(`{"n":50}`).lacks(`{"n":49}`)
	u.must(u.db.Change(u.Context(), "table-1", firn.Any, firn.Delete{}))
	u.get("stream?name=table-1&view=events").has("This stream is deleted", `{"n":53}`).follow("Earlier events").has(`{"n":0}`)
}

func testInitialValue(u user) {
	u.define(firn.FoldDefinition, "purse", `{fold: purse, category: purse, initial: {held: 0}, on: {Noted: .n = 1}}`)
	u.write("purse-1", "{}")
	u.get("stream?name=purse-1").has("0 Initial value")
}

func testTimeline(u user) {
	u.define(firn.FoldDefinition, "till", `{fold: till, category: till, initial: {about: "", balance: 100, held: 1}, on: {Seen: ignore,
		Noted: ".about = $event.data.about | .balance += $event.data.cents | .last = $event.data | del(.held)"}}`)
	u.write("till-1", `{"about":"the rent for the month of January","cents":-45.50}`, `{"about":"","cents":20}`)
	u.append("till-1", firn.Draft{Type: "Seen", Data: []byte(`{"by":"ada","at":[1,2]}`)})
	u.get("stream?name=till-1").has(
		`Noted balance 100 → 54.5 about "" → "the rent for the month of…"`, "held removed", "last {2 fields}",
		`Noted balance 54.5 → 74.5`, `Seen by "ada" at [2 items]`,
	)
}
