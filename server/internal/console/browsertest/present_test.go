package browsertest

import (
	"fmt"
	"net/http"
	"net/http/httptest"
	"net/http/httputil"
	"net/url"
	"os/exec"
	"strconv"
	"strings"
	"sync"
	"syscall"
	"testing"

	"github.com/chromedp/cdproto/emulation"
	"github.com/chromedp/chromedp"
	"github.com/chromedp/chromedp/kb"
)

// trio is three nodes, each a process of its own, and a proxy in front of n1.
type trio struct {
	tab
	nodes map[string]*exec.Cmd

	// While one of these is locked, the proxy holds the overview, or the slow query.
	overview, query *sync.RWMutex
}

// TestPresent checks that no page shows an old or a partial truth as the present.
func TestPresent(t *testing.T) {
	c := startTrio(t)
	finishSlowQuery := beginSlowQuery(c)
	for _, step := range []struct {
		name string
		test func(trio)
	}{
		{"since when", testSinceWhen},
		{"assignment", testAssignment},
		{"diff", testOneDiff},
		{"new field", testPlanOfNewField},
		{"spaces", testSpaces},
		{"JSON null", testJSONNull},
		{"pages that do not follow", testDatedPages},
		{"live search", testLiveSearch},
		{"hidden tab", testHiddenTab},
		{"slow query", finishSlowQuery},
		{"hang and new leader", testHangAndNewLeader},
	} {
		t.Run(step.name, func(t *testing.T) {
			c.T = t
			step.test(c)
		})
	}
}

func startTrio(t *testing.T) trio {
	first, err := strconv.Atoi(*port)
	must(t, err)
	address := func(id string, offset int) string { return fmt.Sprint("127.0.0.1:", first+offset+int(id[1]-'1')) }
	c := trio{nodes: map[string]*exec.Cmd{}, overview: new(sync.RWMutex), query: new(sync.RWMutex)}
	members := "n1=" + address("n1", 10) + ",n2=" + address("n2", 10) + ",n3=" + address("n3", 10)
	for _, id := range []string{"n1", "n2", "n3"} {
		serve := exec.CommandContext(t.Context(), *binary, "serve", "--id", id, "--dir", t.TempDir(), "--listen", address(id, 0),
			"--peer", address(id, 10), "--http", address(id, 20), "--bootstrap", members)
		serve.Stderr = t.Output()
		must(t, serve.Start())
		t.Cleanup(func() { _ = serve.Wait() }) // it is killed
		c.nodes[id] = serve
	}
	c.tab = tab{t, &cluster{}, startBrowser(t)}
	c.use(desktop)
	c.keepVisible()
	shell(t, `for try in $(seq 600); do firn append first-1 --type Noted 2>&1 && exit; sleep 0.1; done; exit 1`)

	forward := &httputil.ReverseProxy{
		Rewrite:      func(r *httputil.ProxyRequest) { r.SetURL(&url.URL{Scheme: "http", Host: address("n1", 20)}) },
		ErrorHandler: func(w http.ResponseWriter, _ *http.Request, _ error) { w.WriteHeader(http.StatusBadGateway) },
	}
	proxy := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		if r.URL.Path == "/console/" {
			c.overview.RLock()
			defer c.overview.RUnlock()
		} else if r.URL.Query().Get("q") == slowQuery {
			c.query.RLock()
			defer c.query.RUnlock()
		}
		forward.ServeHTTP(w, r)
	}))
	t.Cleanup(proxy.Close)
	c.proxied = proxy.URL + "/console/"
	return c
}

func (b tab) keepVisible() {
	_, err := chromedp.Call(b.ctx, emulation.SetFocusEmulationEnabled, emulation.SetFocusEmulationEnabledParams{Enabled: true})
	must(b.T, err)
}

// note appends an event of the type Noted for each data.
func (c trio) note(stream string, data ...string) {
	c.Helper()
	script := `stream=$1; shift; printf '{"type":"Noted","data":%s}\n' "$@" | firn append "$stream" --stdin`
	shell(c.T, script, append([]string{stream}, data...)...)
}

// delay holds requests until the function is called or the test ends.
func (c trio) delay(requests *sync.RWMutex) (release func()) {
	requests.Lock()
	release = sync.OnceFunc(requests.Unlock)
	c.Cleanup(release)
	return release
}

// another opens a tab that stays visible beside the first.
func (c trio) another(address string) tab {
	ctx, closeTab := chromedp.NewContext(c.ctx)
	c.Cleanup(closeTab)
	_, err := chromedp.Run(ctx, chromedp.Evaluate[bool]("true")) // a tab ends with the context of its first action
	must(c.T, err)
	b := tab{c.T, c.cluster, ctx}
	b.keepVisible()
	b.open(address)
	return b
}

func (b tab) shows(selector string, visible bool) {
	b.Helper()
	b.until(`!!document.querySelector(%q)?.checkVisibility({visibilityProperty: true}) == %t`, selector, visible)
}

// reads waits for the texts of all elements as they are drawn, joined by "|".
func (b tab) reads(selector, want string) {
	b.Helper()
	b.until(`[...document.querySelectorAll(%q)].map(e => e.innerText.replace(/\s*[\t\n]\s*/g, " ").trim()).join("|") == %q`, selector, want)
}

func testSinceWhen(c trio) {
	c.note("plan-1", `{"status":"trial"}`, `{"status":"paid"}`, `{"status":"overdue"}`, `{"status":"paid"}`)
	c.open("stream?name=plan-1&at=0")
	c.press("#since", `.status == "paid"`+kb.Enter)
	c.sees("#found", "is true now, after 3 changes")
	c.until(`/It became true with revision 3.*it became false with revision 2.*it became true with revision 1/s.test(found.innerText)`)
	c.sees("#as-of", "revision 3")
	if got := shell(c.T, `firn bisect plan-1 --where '.status == "paid"'`); !strings.Contains(got, `"changes":3`) {
		c.Errorf("firn bisect printed %s; want 3 changes", got)
	}
	c.activate("#found p:nth-child(3) a")
	c.sees("#state", `"paid" → "overdue"`)
}

func testAssignment(c trio) {
	const assignment = `.status = "paid"`
	c.open("stream?name=plan-1&since=" + url.QueryEscape(assignment))
	c.sees("#notices", "use ==")
	c.shows("#found", false)
	c.open("live?data=" + url.QueryEscape(assignment))
	c.sees("#results", "use ==")
	c.shows(".events", false)
}

func testOneDiff(c trio) {
	c.note("list-1", `{"n":1.0,"e":"\u00e9","l":["a","b","c"]}`, `{"n":1.00,"e":"é"}`, `{"l":["b","c"]}`, `{"l":[]}`)
	for revision, want := range map[int]string{1: "", 2: `"a"`, 3: `"b"|"c"`} {
		c.open(fmt.Sprint("stream?name=list-1&at=", revision))
		c.reads("#state tr:is(.added, .changed, .removed) td:nth-child(2)", want)
		c.shows("#state .added, #state .changed", false)
		changes := strings.Count(shell(c.T, fmt.Sprint("firn diff list-1 ", revision-1, revision)), `"op"`)
		c.sees("#state header", fmt.Sprint(changes, " change"))
	}
}

func testPlanOfNewField(c trio) {
	const fold = "fold: task\ncategory: task\non:\n  Noted: .n = $event.data.n"
	c.note("task-1", `{"n":1}`)
	shell(c.T, `echo "$1" | firn fold create - --accept states:fold/task`, fold)
	c.open("editor?kind=folds&name=task")
	c.rewrite(fold + " | .done = true\n")
	c.activate("#try")
	c.sees("#plan", "new fields: done, set in 1 state (task-1: done true)")
}

func testSpaces(c trio) {
	const text = "two  spaces"
	shell(c.T, `firn append "gap-$1" --type "$1" --actor "$1" --data "{\"$1\":\"$1\"}"`, text)
	position := strings.Fields(shell(c.T, `firn sql -o csv "SELECT max(position) AS p FROM events"`))[1]
	name := url.QueryEscape("gap-" + text)
	const collapsed = `[...document.querySelectorAll("main *:not(option, textarea)")]
		.filter(e => [...e.childNodes].some(n => n.nodeValue?.includes(%q)) && getComputedStyle(e).whiteSpaceCollapse != "preserve").map(e => e.outerHTML)`
	for _, address := range []string{
		"stream?name=" + name, "stream?view=events&name=" + name, "event?position=" + position,
		"streams", "live", "search?all=1&q=spaces", "sql?q=" + url.QueryEscape("SELECT stream, data FROM events"),
	} {
		c.open(address)
		c.sees("main", text)
		for _, element := range eval[[]string](c.tab, collapsed, text) {
			c.Errorf("%s shows one space in %.200s", address, element)
		}
	}
}

func testJSONNull(c trio) {
	c.open("sql?sort=1&q=" + url.QueryEscape(`SELECT column1 -> 'a' AS a, column2 AS n FROM (VALUES ('{}', 1), ('{"a":null}', 2))`))
	c.reads("#grid tbody td", "null|2|NULL|1")
	if got := eval[string](c.tab, `fetch(csv.href).then(r => r.text())`); got != "a,n\nnull,2\n,1\n" {
		c.Errorf("the download is %q", got)
	}
}

func testDatedPages(c trio) {
	for _, address := range []string{"definitions", "definition?kind=folds&name=task", "erase", "related?tag=a:1", "sql?q=SELECT+1", "streams"} {
		c.open(address)
		c.shows("#read-at", true)
	}
	c.note("dial-1", `{"n":0}`, `{"n":1}`)
	c.open("stream?name=dial-1")
	c.press("#slider", kb.Home)
	c.sees("#as-of", "revision 0")
	c.press("#slider", kb.End)
	c.sees("#state", "0 → 1")
	c.note("dial-1", `{"n":2}`)
	c.shows("#read-at span", true)
	c.sees("#read-at", "Store changed")

	c.press("#slider", kb.Home)
	c.until(`location.search.endsWith("at=0") && slider.max == 2`)
	c.note("dial-1", `{"n":3}`)
	c.press("#slider", kb.End)
	c.sees("#state", "2 → 3")

	c.open("streams")
	c.note("dial-1", `{"n":4}`)
	eval[bool](c.tab, "history.back(); true")
	c.until(`window.state && (state.textContent.includes("3 → 4") || document.querySelector("#read-at.changed"))`)
}

func testLiveSearch(c trio) {
	const streams = ".events .name"
	c.note("guest-1", `{"who":"Ada"}`)
	c.note("guest-2", `{"who":"Ada"}`)
	c.open("live?data=ada")
	c.reads(streams, "guest-2|guest-1")

	c.activate("#pause")
	c.sees("#mode", "paused")
	shell(c.T, `for n in $(seq 13); do yes '{"type":"Noted"}' | head -4000 | firn append noise-$n --stdin; done`) // too many for one update
	c.note("guest-3", `{"who":"Ada"}`)
	if page := eval[string](c.tab, `fetch(resume.href).then(r => r.text())`); !strings.Contains(page, "faster than this page can search") {
		c.Error("the page does not say that it is behind")
	}
	c.activate("#resume")
	c.reads(streams, "guest-3|guest-2|guest-1")
	c.sees("#mode", "following")

	shell(c.T, "firn delete guest-2")
	c.reads(streams, "guest-3|guest-1")
	shell(c.T, "firn erase --stream guest-1 --yes")
	c.reads(streams, "guest-3")
}

const allIsWell = "#health .badge.good"

func testHiddenTab(c trio) {
	c.open("")
	c.shows(allIsWell, true)
	eval[bool](c.tab, `Object.defineProperty(document, "hidden", {value: true, configurable: true}); true`)
	c.shows(allIsWell, false)
	release := c.delay(c.overview)
	eval[bool](c.tab, `delete document.hidden`)
	c.shows("#read-at", true)
	release()
	c.shows(allIsWell, true)
	c.shows("#read-at", false)

	c.activate("#latest summary") // an open row holds back the list
	c.note("held-1", "{}")
	c.shows("#read-at", true)
}

const slowQuery = "SELECT 4711"

// beginSlowQuery lets the query wait while other cases run.
func beginSlowQuery(c trio) (finish func(trio)) {
	b, release := c.another("sql"), c.delay(c.query)
	eval[bool](b, `editor.value = %q; editor.form.requestSubmit(); performance.clearResourceTimings(); true`, slowQuery)
	return func(c trio) {
		b.T = c.T
		// So many pulses take longer than the browser waits for one.
		const pulses = `performance.getEntriesByType("resource").filter(e => e.name.includes("/pulse")).length`
		failure := eval[string](b, `(async () => {
			while (%s < 5 || !silent.hidden) await new Promise(wake => setTimeout(wake, 30));
			return failure.textContent;
		})()`, pulses)
		if failure != "" {
			c.Errorf("the page says: %s", failure)
		}
		release()
		b.sees("#grid td", "4711")
	}
}

func testHangAndNewLeader(c trio) {
	c.open("")
	live := c.another("live?category=door")
	query := c.another("sql?live=1&q=" + url.QueryEscape("SELECT max(stream) FROM events WHERE category = 'door'"))
	areCurrent := func(current bool) {
		c.Helper()
		for _, b := range []tab{c.tab, live, query} {
			b.shows("#silent", !current)
			b.shows(".while-current", current)
		}
	}
	areCurrent(true)
	must(c.T, c.nodes["n1"].Process.Signal(syscall.SIGSTOP))
	areCurrent(false)
	c.sees("#silent", "This page is out of date")
	must(c.T, c.nodes["n1"].Process.Signal(syscall.SIGCONT))
	areCurrent(true)

	const leader = `document.querySelector("#nodes tr:has(.info) .name")?.textContent`
	c.until(leader + ` && ` + leader + ` != "n1"`) // the others have gone on without it
	old := eval[string](c.tab, leader)
	must(c.T, c.nodes[old].Process.Kill())
	c.until(leader+` && `+leader+` != %q`, old)
	c.sees("#health .concerns", old)
	c.note("door-1", "{}")
	c.sees("#latest", "door-1")
	live.sees("#results", "door-1")
	query.sees("#grid td", "door-1")
	live.shows(".while-current", true)
	query.shows(".while-current", true)
}
