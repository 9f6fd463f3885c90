package browsertest

import (
	"github.com/chromedp/chromedp"
	"github.com/chromedp/chromedp/kb"
)

// testCharts runs late, when the node has samples from before the overview is opened.
func testCharts(b tab) {
	b.open("")
	b.until(`document.querySelector("#trend-latency [data-values]")?.dataset.values.includes(" ms")`)
	b.sees("#trends", "Sampled by n1 since")
	b.sees("#trend-groups", "billing")

	b.press("#plot-reads", kb.Home+kb.ArrowRight)
	const shown = `document.querySelector("#trend-%s.pointed text.cursor")?.textContent`
	b.until(shown+` && `+shown+` == `+shown, "reads", "reads", "events")
	b.press("#plot-reads", kb.Escape)
	b.until(`!document.querySelector(".pointed")`)

	at := eval[[]float64](b, `(r => [r.right - 2, r.top + 10])(document.querySelector("#plot-reads").getBoundingClientRect())`)
	run(b, chromedp.MouseClickXY(at[0], at[1]))
	b.sees("#trend-reads.pointed [data-values]", "/s")
	b.audit("charts")
}
