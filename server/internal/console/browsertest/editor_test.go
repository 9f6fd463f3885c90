package browsertest

import (
	"fmt"
	"net/url"
	"strings"

	"github.com/chromedp/cdproto/emulation"
	"github.com/chromedp/cdproto/input"
	"github.com/chromedp/chromedp"
	"github.com/chromedp/chromedp/kb"
)

// inEditor is the expression for an element in the shadow root of the page's editor.
func inEditor(selector string) string {
	return fmt.Sprintf(`document.querySelector(".code")?.shadowRoot.querySelector(%q)`, selector)
}

func (b tab) focusEditor() {
	b.Helper()
	b.until(`(e => (e.focus(), e.matches(":focus")))(%s)`, inEditor(".cm-content"))
}

// write puts text at the editor's cursor.
func (b tab) write(text string) {
	b.Helper()
	b.focusEditor()
	_, err := chromedp.Call(b.ctx, input.InsertText, input.InsertTextParams{Text: text})
	must(b.T, err)
	b.until(`document.querySelector("textarea").value.includes(%q)`, text)
}

// shortcut presses a key. chromedp.KeyEvent would type its character even if a script has handled it.
func (b tab) shortcut(modifiers kb.Modifier, key string) {
	b.Helper()
	code := map[string]int64{"Tab": 9, "Enter": 13, "Escape": 27, "a": 65}[key]
	for _, kind := range []input.DispatchKeyEventType{input.DispatchKeyEventTypeRawKeyDown, input.DispatchKeyEventTypeKeyUp} {
		_, err := chromedp.Call(b.ctx, input.DispatchKeyEvent, input.DispatchKeyEventParams{Type: kind, Modifiers: int64(modifiers), Key: key, WindowsVirtualKeyCode: code})
		must(b.T, err)
	}
}

// rewrite replaces the editor's text.
func (b tab) rewrite(text string) {
	b.Helper()
	b.focusEditor()
	b.shortcut(kb.ModifierCtrl, "a")
	b.write(text)
	b.until(`document.querySelector("textarea").value == %q`, text)
}

func (b tab) ask(query string) {
	b.Helper()
	b.rewrite(query)
	b.shortcut(kb.ModifierCtrl, "Enter")
	b.until(`kept.dataset.query == %q`, query)
}

func (b tab) openQuery(query, more string) {
	b.Helper()
	b.open("sql?q=" + url.QueryEscape(query) + more)
	b.until("%s", inEditor(".cm-content"))
}

func (b tab) wantUnderlined(text string) {
	b.Helper()
	b.until(`[...document.querySelector(".code").shadowRoot.querySelectorAll(".cm-lintRange-error")].map(e => e.textContent).join("") == %q`, text)
}

func testSQLEditor(b tab) {
	const hasBundle = `performance.getEntriesByType("resource").some(e => e.name.endsWith("/codemirror.js"))`
	b.open("streams")
	b.until("!" + hasBundle)
	shell(b.T, `echo '{view: parcels, category: parcel, columns: {weight: integer, group: text}}' | firn view create - --wait`)
	b.openQuery("SELECT 1", "")
	b.until(hasBundle + ` && performance.getEntriesByType("resource").every(e => e.name.startsWith(location.origin))`)
	b.until(`getComputedStyle(%s).color != getComputedStyle(%s).color`, inEditor(".cm-line span"), inEditor(".cm-line"))

	offer := func(before, typed, first string) {
		b.Helper()
		b.rewrite(before)
		run(b, chromedp.KeyEvent(typed))
		b.until(`%s?.textContent == %q`, inEditor(".cm-tooltip-autocomplete:not(.cm-tooltip-autocomplete-disabled) .cm-completionLabel"), first)
	}
	for _, c := range []struct{ before, typed, first, completed string }{
		{"SELECT * FROM ", "parc", "parcels", "parcels"},
		{"SELECT * FROM parcels WHERE ", "wei", "weight", "weight"},
		{"SELECT * FROM parcels p WHERE p.", "gr", "group", `"group"`},
		{"SELECT ", "strf", "strftime", "strftime"},
	} {
		offer(c.before, c.typed, c.first)
		b.shortcut(0, "Tab")
		b.until(`editor.value == %q`, c.before+c.completed)
	}
	offer("SELECT 1 AS ", "day", "julianday")
	b.audit("sql-completion")
	b.shortcut(0, "Enter")
	b.until(`/^SELECT 1 AS day\n *$/.test(editor.value)`)
	b.shortcut(0, "Tab")
	b.until(`document.activeElement.id == "run"`)

	b.ask("SELECT '😀ä',\n'😀', nope FROM events")
	b.wantUnderlined("nope")
	b.write(" ")
	b.wantUnderlined("")
}

func testDefinitionEditor(b tab) {
	b.open("editor?kind=folds")
	b.rewrite("fold: tried # 😀\ncategory: order\ntypo: 1\non: {A: merge}")
	b.shortcut(kb.ModifierCtrl, "Enter")
	b.wantUnderlined("typo: 1")
	b.until(`%s.ariaLabel == "The fold, in YAML"`, inEditor(".cm-content"))
	b.audit("editor-error")
	b.rewrite("fold: tried\ncategory: order\non: {A: .n = $event.revision}")
	b.until(`(spans => new Set(spans.map(e => getComputedStyle(e).color)).size == 3)(
		[...%s.querySelectorAll("span")].filter(e => [".n", "=", "$event"].includes(e.textContent)))`, inEditor(".cm-content"))
	b.shortcut(kb.ModifierMeta, "Enter")
	b.until(`document.querySelector("#verdict")`)
	if folds := shell(b.T, "firn fold list"); strings.Contains(folds, "tried") {
		b.Errorf("the shortcut has saved the fold: %s", folds)
	}

	b.open("editor?kind=schemas")
	b.rewrite(`{"type": "😀" x}`)
	b.activate("#try")
	b.wantUnderlined("x")
}

func testWithoutScripts(b tab) {
	disable := func(disabled bool) {
		_, err := chromedp.Call(b.ctx, emulation.SetScriptExecutionDisabled, emulation.SetScriptExecutionDisabledParams{Value: disabled})
		must(b.T, err)
	}
	disable(true)
	defer disable(false)
	b.open("sql")
	b.press("#editor", "VALUES (2), (1)")
	b.activate("#run")
	b.sees("#summary", "2 rows")
	b.activate("#sort-0")
	b.sees("#grid td", "1")
	b.until(`!document.querySelector(".code")`)
}
