package browsertest

import (
	"fmt"
	"os"
	"path/filepath"

	"github.com/chromedp/cdproto/emulation"
	"github.com/chromedp/chromedp"
)

type display struct {
	width  int64
	scheme string
}

var desktop = display{1440, "light"}

func (b tab) use(d display) {
	run(b, chromedp.EmulateViewport(d.width, 900))
	_, err := chromedp.Call(b.ctx, emulation.SetEmulatedMedia, emulation.SetEmulatedMediaParams{
		Features: []*emulation.MediaFeature{{Name: "prefers-color-scheme", Value: d.scheme}},
	})
	must(b.T, err)
	// A window can lack the focus: when it is new, and while another tab signs in.
	_, err = chromedp.Call(b.ctx, emulation.SetFocusEmulationEnabled, emulation.SetFocusEmulationEnabledParams{Enabled: true})
	must(b.T, err)
}

const violations = `axe.run({runOnly: ["wcag2a", "wcag2aa", "wcag21a", "wcag21aa", "wcag22aa"], preload: false, resultTypes: ["violations"]})
	.then(r => r.violations.map(v => v.nodes[0].html + ": " + v.nodes[0].failureSummary))`

const overflowing = `[...document.querySelectorAll("html, .card")]
	.filter(e => e.scrollWidth > e.clientWidth + 1).map(e => "too wide: " + e.cloneNode().outerHTML)`

// audit checks the current page against WCAG 2.2 AA, and that it fits, at both
// widths and in both colour schemes.
func (b tab) audit(name string) {
	b.Helper()
	axe, err := os.ReadFile("node_modules/axe-core/axe.min.js")
	must(b.T, err)
	eval[bool](b, "%s; true", axe)
	const toggleRefresh = `document.getElementById("refresh")?.click(); true`
	eval[bool](b, toggleRefresh)
	displays := []display{{390, "dark"}, desktop}
	if *screenshots != "" {
		displays = append([]display{{1440, "dark"}, {390, "light"}}, displays...)
	}
	for _, d := range displays {
		b.use(d)
		for _, fault := range append(eval[[]string](b, violations), eval[[]string](b, overflowing)...) {
			b.Errorf("%s, %v: %s", name, d, fault)
		}
		if *screenshots != "" {
			path := filepath.Join(*screenshots, fmt.Sprintf("%s-%d-%s.png", name, d.width, d.scheme))
			must(b.T, os.WriteFile(path, run(b, chromedp.FullScreenshot(100)), 0o644))
		}
	}
	eval[bool](b, toggleRefresh)
}
