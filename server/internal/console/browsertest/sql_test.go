package browsertest

import (
	"github.com/chromedp/chromedp"
	"github.com/chromedp/chromedp/kb"
)

func testSQL(b tab) {
	b.open("sql")
	b.sees("#results", " view suggest")
	b.audit("sql-empty")
	shell(b.T, "firn view suggest order | firn view create - --wait")
	run(b, chromedp.Reload())
	b.activate("#tables .name")
	b.sees("#grid", "order-1042")
	b.until(`%s.textContent.startsWith("SELECT * FROM")`, inEditor(".cm-content"))
	b.wantCommandsToPrint("order-1042")
	b.audit("sql")

	b.ask("SELECT type FROM FROM")
	b.sees("#notices mark", "FROM")
	b.audit("sql-error")
	b.ask("SELECT type FROM events WHERE stream = 'order-1042' AND type IN ('OrderShipped', 'RefundIssued') ORDER BY position DESC LIMIT 1")
	b.sees("#grid", "RefundIssued")
	b.press("#at", "2025-03-07"+kb.Enter)
	b.sees("#grid", "OrderShipped")
	run(b, chromedp.Reload())
	b.sees("#grid", "OrderShipped")
	b.activate("#columns-events summary")
	b.press("#slider", kb.ArrowRight)
	b.until(`/at=2025-03-0[78]T/.test(location.search) && document.querySelector("#columns-events").open`)
	b.press("#slider", kb.End)
	b.sees("#grid", "RefundIssued")
	b.until(`!location.search.includes("at=")`)

	b.ask("SELECT count(*) || ' bells' FROM events WHERE category = 'bell'")
	b.sees("#grid", "0 bells")
	b.activate("#live")
	b.sees("#mode", "Pause")
	b.write(" -- unfinished")
	b.press("#at", "2025")
	shell(b.T, "firn append bell-1 --type Rang --data {}")
	b.sees("#grid", "1 bells")
	b.until(`editor.value.includes("unfinished") && at.value == "2025"`)
	eval[bool](b, "history.go(-2); true")
	b.until(`%s.textContent.startsWith("SELECT type")`, inEditor(".cm-content"))
}

func testSlowQueries(b tab) {
	// The query ends only when it is cancelled. On a loaded machine it may not have run for long by then.
	const endless = "WITH RECURSIVE n(i) AS (SELECT 1 UNION ALL SELECT i + 1 FROM n) SELECT count(*) FROM n"
	shell(b.T, `for try in $(seq 30); do
		firn sql --timeout 1500ms "$1" || true
		if firn sql --slow | grep -q RECURSIVE; then exit; fi
	done; exit 1`, endless)
	b.open("sql")
	b.activate("#slow")
	b.sees("#slow", "WITH RECURSIVE")
	b.audit("slow")
}
