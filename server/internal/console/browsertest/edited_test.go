package browsertest

import "github.com/chromedp/chromedp/kb"

func (b tab) wantVisible(selector string, visible bool) {
	b.Helper()
	b.until(`document.querySelector(%q)?.checkVisibility({visibilityProperty: true}) === %t`, selector, visible)
}

func testEditedQuery(b tab) {
	wantMarked := func(marked bool) {
		b.Helper()
		b.wantVisible("#outdated", marked)
		b.wantVisible("#summary .after-edit", marked)
	}
	b.openQuery("SELECT 'first'", "")
	wantMarked(false)
	b.rewrite("SELECT 'second'")
	wantMarked(true)
	b.press("#at", "2025-03-07"+kb.Enter)
	b.sees("#as-of", "2025-03-07")
	wantMarked(true)
	b.activate("#live")
	b.sees("#mode", "Pause")
	wantMarked(true)
	b.audit("sql-edited")
	b.activate("#run")
	b.sees("#grid td", "second")
	wantMarked(false)

	b.write(" -- more")
	wantMarked(true)
	b.activate("#table-events")
	b.sees("#grid", "order-1042")
	wantMarked(false)
}

func testEditedDefinition(b tab) {
	const top = `document.querySelector(".code").getBoundingClientRect().top + scrollY`
	b.open("editor?kind=folds&name=order")
	b.activate("#try")
	b.sees("#plan", "No changes")
	b.wantVisible("#outdated", false)
	b.focusEditor()
	before := eval[float64](b, top)
	b.write("# more\n")
	b.wantVisible("#outdated", true)
	b.wantVisible("#verdict", false)
	b.wantVisible("#plan", false)
	b.until(top+" == %v", before)
	b.audit("editor-edited")

	b.open("editor?kind=schemas")
	b.activate("#try")
	b.wantVisible("#plan", true)
	b.press("#name", "x")
	b.wantVisible("#plan", false)

	b.open("check")
	b.activate("#run")
	b.wantVisible("#verdict", true)
	b.write("# more\n")
	b.wantVisible("#verdict", false)
	b.wantVisible("#outdated", true)
	b.audit("check-edited")
}
