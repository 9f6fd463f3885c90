// Package browsertest uses the console in Chromium. .ci/console runs it.
package browsertest

import (
	"encoding/json"
	"flag"
	"fmt"
	"net/http"
	"net/http/httptest"
	"strings"
	"testing"

	"github.com/chromedp/chromedp"
	"github.com/chromedp/chromedp/kb"
)

var (
	binary      = flag.String("firn", "", "the absolute path of the firn binary")
	port        = flag.String("port", "23400", "the --port of firn up")
	screenshots = flag.String("screenshots", "", "save every page in this directory")
	update      = flag.Bool("update", false, "write docs/guides/console.png")
)

// TestConsole is one visit: the first step fills the store, and the last one adds users.
func TestConsole(t *testing.T) {
	if *binary == "" {
		t.Fatal("name the binary with -firn, or run .ci/console")
	}
	if *update {
		t.Run("picture", writePicture)
	}
	t.Run("shop", testShop)
	t.Run("provider", testProvider)
	b := tab{t, startCluster(t), startBrowser(t)}
	b.use(desktop)
	step := func(name string, test func(tab)) {
		t.Run(name, func(t *testing.T) { test(tab{t, b.cluster, b.ctx}) })
	}
	step("first minute", testFirstMinute)
	step("time travel", testTimeTravel)
	step("slider", testSlider)
	step("streams", testStreams)
	step("event", testEvent)
	step("live", testLive)
	step("groups", testGroups)
	step("unsettled events", testUnsettled)
	step("definitions", testDefinitions)
	step("append", testAppend)
	step("schedules", testSchedules)
	step("sql", testSQL)
	step("sql editor", testSQLEditor)
	step("sql result", testSQLResult)
	step("sql chart", testSQLChart)
	step("sql chart shapes", testSQLChartShapes)
	step("edited query", testEditedQuery)
	step("slow queries", testSlowQueries)
	step("recent queries", testRecentQueries)
	step("definition editor", testDefinitionEditor)
	step("edited definition", testEditedDefinition)
	step("review", testReview)
	step("snapshots", testSnapshots)
	step("without scripts", testWithoutScripts)
	step("erase", testErase)
	step("charts", testCharts)
	step("hostile name", testHostileName)
	step("sign in", testSignIn)
}

func testFirstMinute(b tab) {
	run(b, chromedp.Navigate(strings.TrimSuffix(b.direct, "console/")))
	b.sees("#welcome", "No events yet")
	const loaded = `performance.getEntries().filter(e => "decodedBodySize" in e && e.initiatorType != "fetch")`
	b.until(loaded + `.every(e => e.name.startsWith(location.origin))`)
	if bytes := eval[int](b, loaded+`.reduce((sum, e) => sum + e.decodedBodySize, 0)`); bytes == 0 || bytes > 200_000 {
		b.Errorf("the first page has %d bytes; want under 200 KB", bytes)
	}
	b.sees("#trends", "The last 2 minutes")
	b.audit("empty")

	b.sees("#welcome code", "firn up --example")
	shell(b.T, strings.Replace(b.text("#welcome .command ~ .command code"), "events.ndjson.gz", "testdata/orders.ndjson", 1))
	b.sees("#latest", "order-1042")
	shell(b.T, ". testdata/setup.sh")
	b.open("../")
	b.sees("#health", "Group billing has 3 parked events")
	b.sees("#nodes", "leader")
	b.until(`[...document.querySelectorAll("#history title")].reduce((sum, bar) => sum + parseInt(bar.textContent), 0) >= 14`)
	b.audit("overview")
	b.activate("#oldest")
	b.sees("h1", "customer-17")
}

func testStreams(b tab) {
	b.open("streams")
	b.audit("streams")
	b.press("#name", "order-1043")
	b.until(`document.querySelectorAll("tbody tr").length == 1 && location.search == "?name=order-1043"`)
	b.press("#search", "missing"+kb.Enter)
	b.sees("h1", "Nothing matches")
	b.open("search?q=ORDER")
	b.sees(".names", "order-1043")
	b.audit("search")
}

// wantCommandsToPrint runs the commands that the page offers to copy.
func (b tab) wantCommandsToPrint(want string) {
	b.Helper()
	b.sees("[data-base]", pathPrefix)
	for _, command := range eval[[]string](b, `[...document.querySelectorAll(".command code")].map(c => c.textContent)`) {
		if got := shell(b.T, command); !strings.Contains(got, want) {
			b.Errorf("%s printed %s; want %s", command, got, want)
		}
	}
}

func testEvent(b tab) {
	const longNumber = "90071992547409931234"
	b.open("search?q=checkout-7f3a")
	b.sees("h1", "correlation id")
	b.activate("#tree .name")
	b.sees("#effects", "PaymentReceived")
	b.activate("#effects a")
	b.sees("#data", longNumber)
	b.wantCommandsToPrint(longNumber)
	b.audit("event")

	eval[bool](b, `navigator.clipboard.writeText = async text => { window.copied = text }; true`)
	b.activate("#copy-event")
	b.until(`window.copied.includes(%q)`, longNumber)

	b.press("#times", kb.ArrowDown)
	run(b, chromedp.Reload())
	b.sees("dl time", "2025-03-05 13:45:40 UTC+05:30")
	b.press("#times", kb.ArrowDown)
	b.sees("dl time", "ago")
	b.press("#times", kb.Home)
}

func testLive(b tab) {
	b.open("live")
	b.activate(".events summary")
	b.until(`document.querySelector(".events [open] pre") != null`)
	b.audit("live")
	b.press("#category", "door")
	b.sees("#results", "Waiting for events")
	shell(b.T, "firn append window-1 --type Opened --data {}; firn append door-1 --type Opened --data {}")
	b.sees("#results", "door-1")
	b.activate("#pause")
	b.sees("#mode", "paused")
	shell(b.T, "firn append door-2 --type Opened --data {}")
	run(b, chromedp.Reload())
	b.until(`document.querySelectorAll("tbody tr").length == 1`)
	b.activate("#resume")
	b.sees("#results", "door-2")
}

func testGroups(b tab) {
	b.open("groups")
	b.audit("groups")
	b.activate(`a[href="group?name=billing"]`)
	b.sees("#parked", "tax service")
	b.sees("#group-trend .trend-legend", "billing")
	b.audit("group")
	b.press("tr:nth-child(1) [name=position]", " ")
	b.press("tr:nth-child(2) [name=position]", " ")
	b.activate("#replay")
	b.sees("#confirm", "Replay 2 events")
	b.audit("confirm")
	b.activate("#confirm")
	b.sees("main", "Replayed 2 events")
	b.sees("#about", "1 parked")
}

func testUnsettled(b tab) {
	shell(b.T, `firn group create labels --category order --lease 1h --retry 1h..1h
		token=$(curl -sf -X POST "$1/take?wait=50s" | grep -o '"token":"[^"]*"')
		curl -sf "$1/answer" --json '{"answers": [{'$token', "outcome": "retry", "reason": "the label printer is out of paper"}]}'
		curl -sf -X POST "$1/take?wait=50s"`, strings.TrimSuffix(b.direct, "console/")+"v1/groups/labels")
	b.open("group?name=labels")
	b.sees("#unsettled", "In flight for")
	b.sees("#unsettled", "out of paper")
	b.audit("group-unsettled")
}

func testDefinitions(b tab) {
	b.open("definitions")
	b.audit("definitions")
	b.activate(`a.name[href*="kind=upcasters"]`)
	b.sees("pre", "upcaster: order-shape")
	b.audit("definition")
	b.activate("#check")
	b.activate("#run")
	b.sees("#verdict", "3 changed, 0 failed")
	b.audit("check")
}

func testHostileName(b tab) {
	const name = `../"'><img src=x onerror=alert(1)>-$(false)&at=0#%2F`
	const noMarkup = `!document.querySelector("main img")`
	b.open("live")
	shell(b.T, `for n in 1 2; do firn append "$1" --type "$1" --actor "$1" --data "$2"; done`, name, fmt.Sprintf(`{%q: %[1]q, "n": 4711}`, name))
	b.sees("tbody tr:nth-child(2) .name", name)
	b.until(noMarkup)
	b.activate("tbody .name")
	b.press("#slider", kb.Home)
	b.sees("#state .added", "onerror")
	b.sees("h1", name)
	b.until(noMarkup)
	b.wantCommandsToPrint("4711")
	b.audit("hostile")
}

func testSignIn(b tab) {
	b.open("group?name=billing")
	var boss struct{ Token string }
	must(b.T, json.Unmarshal([]byte(shell(b.T, "firn user create boss --role admin")), &boss))
	b.sees("h1", "Sign in") // the open page notices
	b.press("#token", "wrong"+kb.Enter)
	b.sees("form [role=alert]", "token")
	b.audit("sign-in")
	b.press("#token", boss.Token+kb.Enter)
	b.sees("h1", "billing")
	b.until(`document.cookie == "" && !document.body.innerHTML.includes(%q)`, boss.Token)

	other := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, _ *http.Request) {
		fmt.Fprintf(w, `<html><a href="%sgroup?name=billing">link</a>
			<form method="post" action="%[1]sparked?group=billing&do=drop&all=1&count=9"><button>drop</button></form>`, b.proxied)
	}))
	defer other.Close()
	run(b, chromedp.Navigate(other.URL)) // another port: the browser sends the cookie
	b.activate("button")
	b.sees("body", "forbidden")
	run(b, chromedp.Navigate(strings.Replace(other.URL, "127.0.0.1", "localhost", 1))) // another site: it does not
	b.activate("a")
	b.sees("#parked", "tax service")

	signOutWithRecentQueries(b)
}
