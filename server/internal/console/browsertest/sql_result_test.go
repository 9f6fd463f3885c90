package browsertest

import (
	"slices"

	"github.com/chromedp/chromedp"
	"github.com/chromedp/chromedp/kb"
)

const markup = `<img src=x onerror=alert(1)>`

func (b tab) wantNoMarkup() {
	b.Helper()
	b.until(`!document.querySelector("main img") && !%s`, inEditor("img[src]"))
}

func testSQLResult(b tab) {
	b.openQuery(`SELECT value AS n, '=`+markup+`' AS "`+markup+`" FROM generate_series(1, 600)`, "")
	b.sees("#elapsed", "s")
	for _, d := range []display{{390, "light"}, desktop} {
		b.use(d)
		b.until(`document.querySelector("#grid tbody tr:nth-child(3)").getBoundingClientRect().bottom + scrollY < 844`)
	}
	b.activate("#sort-0")
	b.until(`document.querySelector("[aria-sort=ascending]") && document.activeElement.id == "sort-0"`)
	b.activate("#sort-0")
	b.sees("#grid td", "600")
	b.wantNoMarkup()
	b.audit("sql-sorted")

	const download = `fetch(document.getElementById(%q).href).then(r => r.text()).then(text => text.split("\n"))`
	if lines := eval[[]string](b, download, "csv"); len(lines) != 602 || lines[1] != "600,'="+markup {
		b.Errorf("the CSV has %d lines, and begins %.2q", len(lines), lines)
	}
	b.ask("VALUES (1), (2)")
	b.until(`!location.search.includes("sort")`)
}

func testSQLChart(b tab) {
	b.openQuery(`SELECT type AS "`+markup+`", count(*) AS n, max(position) AS last FROM events WHERE category = 'order' GROUP BY 1`, "")
	b.activate("#show-chart")
	const bars = `[...document.querySelectorAll(".bar")].map(bar => bar.height.baseVal.value)`
	const labels = `[...document.querySelectorAll("#graph text[text-anchor=end][x]")].map(text => text.textContent)`
	b.sees("#graph svg", markup)
	b.wantNoMarkup()
	b.audit("sql-bars")
	b.until(`document.querySelector("#graph svg").clientWidth == document.querySelector(".canvas").clientWidth`)
	now, axis := eval[[]float64](b, bars), eval[[]string](b, labels)
	b.press("#slider", kb.Home+kb.PageUp+kb.PageUp)
	b.until(`location.search.includes("at=") && %s.length < %d`, bars, len(now))
	b.press("#at", "2025-02-28"+kb.Enter)
	b.until(`location.search.includes("at=2025-02-28") && %s.length == 1`, bars)
	if past := eval[[]string](b, labels); !slices.Equal(past, axis) {
		b.Errorf("in the past the y axis is %v, and now %v", past, axis)
	}
	b.activate("#now")
	b.until(`%s.length == %d`, bars, len(now))
	b.press("#axis-y", kb.ArrowDown)
	b.sees("#graph .title", "last")
	run(b, chromedp.Reload())
	b.sees("#graph .title", "last")

	b.ask("VALUES ('2025-01-01', 1), ('2025-01-02', 2), ('2025-01-03', NULL), ('2025-01-04', 9007199254740993)")
	b.sees("#plot", "1 row in which column2 is NULL")
	b.until(`/^M[^ML]+L[^ML]+M[^ML]+$/.test(document.querySelector(".curve").getAttribute("d"))`)
	b.press(".canvas", kb.End)
	b.sees(".readout", "9007199254740993")
	b.press(".canvas", kb.ArrowLeft)
	b.sees(".readout", "NULL")
	pointAt := func(selector string) {
		box := eval[map[string]float64](b, `document.querySelector(%q).getBoundingClientRect().toJSON()`, selector)
		run(b, chromedp.MouseClickXY(box["x"], box["y"]))
	}
	pointAt(".marker")
	b.sees(".readout", "2025-01-01")
	b.audit("sql-line")
	b.ask("VALUES (1, 111), (1, 555), (2, 333)")
	pointAt(`.marker[data-slot="1"]`)
	b.sees(".readout", "555")

	b.ask("SELECT stream, count(*) FROM events WHERE category = 'gong' GROUP BY 1")
	b.sees("#plot", "no rows")
	b.activate("#live")
	b.sees("#mode", "Pause")
	for n, stream := range []string{"gong-1", "gong-2"} {
		shell(b.T, `firn append "$1" --type Rang --data {}`, stream)
		b.until(`%s.length == %d`, bars, n+1)
	}
}

func testSQLChartShapes(b tab) {
	b.openQuery("VALUES (1, 'a', 1), (1, 'b', 5), (2, 'b', 4), (3, 'a', 2), (3, 'b', NULL), (4, 'b', 3)", "&show=chart&x=column1")
	b.until(`[...document.querySelectorAll(".curve")].map(c => c.getAttribute("d").replace(/[^ML]/g, "")).join() == "ML,MLM"`)
	b.audit("sql-split")

	for _, kind := range []string{"line", "bars"} {
		b.openQuery("VALUES (-1.7e308, 1.7e308), (0, 5e-324), (1.7e308, -1.7e308)", "&show=chart&kind="+kind)
		b.until(`document.querySelectorAll(".marker, .bar").length == 3 && !/NaN|Infinity|∞/.test(document.querySelector("#graph svg").innerHTML)`)
	}
}
