package browsertest

import (
	"encoding/json"
	"net/url"
	"strconv"
	"strings"
	"testing"

	"github.com/chromedp/chromedp/kb"
)

// TestLinks uses the example shop, first as an open store and then with users.
func TestLinks(t *testing.T) {
	t.Run("commands over TLS", testCommandsOverTLS)
	b := tab{t, startCluster(t, "--example", "--test-clock"), startBrowser(t)}
	b.use(desktop)
	shell(t, ". testdata/links.sh")
	step := func(name string, test func(tab)) {
		t.Run(name, func(t *testing.T) { test(tab{t, b.cluster, b.ctx}) })
	}
	step("rows", testRowLinks)
	step("relative times", testRelativeTimes)
	step("number", testSearchForNumber)
	step("navigation", testNarrowNavigation)
	step("holds", testHolds)

	everything := []string{"stream", "event", "live", "related", "group", "parked", "schedule", "definition", "editor", "erase",
		"curl", "firn state", "firn export", "firn read", "firn sql", "firn schedule show"}
	for _, view := range []string{"orders", "order_lines", "customers", "daily_revenue"} {
		everything = append(everything, `rows of SELECT * FROM "`+view+`" LIMIT 100`, `rows of SELECT * FROM "`+view+`_history" LIMIT 100`)
	}
	visit := func(name, token string, wanted ...string) {
		t.Run(name, func(t *testing.T) {
			reached := crawl(t, b.proxied, token)
			for _, want := range wanted {
				if !reached[want] {
					t.Errorf("no link leads to %s", want)
				}
			}
		})
	}
	visit("open store", "", everything...)
	admin := createUser(t, "boss --role admin")
	t.Setenv("FIRN_TOKEN", admin)
	tenant := createUser(t, "tenant --allow read,append,consume,erase:order- --allow read,erase:customer-")
	visit("admin", admin, everything...)
	visit("tenant", tenant, "stream", "parked", "erase", "firn sql")
	visit("tenant with some rows", createUser(t, "rows --force --allow read,consume:order-59"), "stream", "firn sql")
	visit("reader", createUser(t, "reader --role read"), "stream", "group", "firn sql")
	visit("consumer", createUser(t, "consumer --allow consume:order-"), "group", "parked")
	visit("appender", createUser(t, "appender --allow append:order-"), "schedule", "firn schedule show")
	visit("reader of other streams", createUser(t, "other --allow consume,append:order- --allow read:customer-"), "stream", "group", "schedule")
	step("proxy over TLS", func(b tab) { testProxyOverTLS(b, tenant) })
}

func createUser(t *testing.T, arguments string) (token string) {
	var user struct{ Token string }
	must(t, json.Unmarshal([]byte(shell(t, "firn user create "+arguments)), &user))
	return user.Token
}

func testRowLinks(b tab) {
	b.open("sql?q=" + url.QueryEscape("SELECT _key, _from FROM orders_history WHERE _key = 'order-7' ORDER BY _from LIMIT 1"))
	b.activate("#grid a")
	b.sees("#main", "State after OrderPlaced")

	const links = `fetch("sql?q=" + encodeURIComponent(%q)).then(r => r.text())
		.then(page => [...Document.parseHTMLUnsafe(page).getElementById("grid").querySelectorAll("a")].map(a => a.getAttribute("href")).join())`
	for sql, want := range map[string]string{
		"SELECT _key FROM orders WHERE _key = 'order-7'":                                 "stream?name=order-7",
		"SELECT stream, position FROM events WHERE stream = 'customer-1' LIMIT 1":        "stream?name=customer-1,event?position=",
		"SELECT _key FROM order_lines LIMIT 1":                                           "",
		"SELECT _key, stream, position FROM lookalikes LIMIT 1":                          "",
		"SELECT _key FROM orders_history LIMIT 1":                                        "",
		"SELECT l._key FROM order_lines l JOIN orders o ON o._key = l.order_key LIMIT 1": "",
	} {
		if got := eval[string](b, links, sql); !strings.HasPrefix(got, want) || want == "" && got != "" {
			b.Errorf("%s has the links %q; want %q", sql, got, want)
		}
	}
}

func testRelativeTimes(b tab) {
	const isAbsolute = `/^\d{4}-.*Z$/.test(new URL(%s).searchParams.get(%q))`
	b.open("stream?name=order-7&at=30d")
	b.until(isAbsolute, "location", "at")
	for address, name := range map[string]string{
		"stream?name=order-7&compare=yesterday": "compare", "sql?q=SELECT+1&at=30d": "at",
		"live?until=2h": "until", "rewind?group=shipping&to=30d": "to", "redeliver?group=shipping&from=30d": "from",
	} {
		if final := eval[string](b, `fetch(%q).then(r => r.url)`, address); !eval[bool](b, isAbsolute, strconv.Quote(final), name) {
			b.Errorf("%s has become %s", address, final)
		}
	}
	b.press("#compare", "60d"+kb.Enter)
	b.until(isAbsolute+` && location.pathname.startsWith(%q)`, "location", "compare", pathPrefix)
	b.open("live")
	b.press("#until", "2h")
	b.until(isAbsolute+` && document.activeElement.value == "2h"`, "location", "until")
}

func testSearchForNumber(b tab) {
	b.open("groups")
	b.press("#search", "42"+kb.Enter)
	b.sees(".meanings", "The event at this position")
	b.until(`document.querySelector('main a[href="stream?name=order-42"]') && search.value == "42"`)
	b.picture("search-number")
}

func testNarrowNavigation(b tab) {
	b.use(display{390, "light"})
	defer b.use(desktop)
	b.open("groups")
	const hidden = `[...document.querySelectorAll(".top nav a")]
		.filter(a => (box => box.width == 0 || box.right > innerWidth)(a.getBoundingClientRect())).map(a => a.text)`
	if entries := eval[[]string](b, hidden); len(entries) > 0 {
		b.Errorf("the navigation hides %v", entries)
	}
	b.picture("groups-paced")
}

func testHolds(b tab) {
	b.open("./")
	b.sees("#holds", "Group keeper holds 1 hidden event")
	b.sees(".concerns", "Group loser has stopped")
	if text := b.text(".concerns"); strings.Count(text, "loser") != 1 {
		b.Errorf("want the stopped group once: %s", text)
	}
	b.picture("overview-holds")
	b.activate(`#holds a[href$="keeper"]`)
	b.sees("#progress", "holds 1 hidden event")
	for _, setting := range []string{"At most 10/s", "At most 3 at once", "held for up to 2 days"} {
		b.sees("#settings", setting)
	}
	b.picture("group-holds")
	b.open("groups")
	b.sees("#groups", "at most 10/s")

	b.open("./")
	b.activate(`.concerns a[href$="loser"]`)
	b.sees("#progress", "it has lost 1")
	b.sees("#settings", "No limit")
	b.picture("group-stopped")
	b.activate("#resume")
	b.sees("h1", "without the events that it has lost?")
	b.audit("continue")
	b.activate("#confirm")
	b.until(`document.getElementById("pause") && !document.getElementById("progress").textContent.includes("lost")`)
}

// picture audits a page only for -screenshots, because the other tests audit these pages.
func (b tab) picture(name string) {
	if *screenshots != "" {
		b.audit(name)
	}
}

func (b tab) commands() []string {
	return eval[[]string](b, `[...document.querySelectorAll(".command code")].map(c => c.textContent)`)
}
