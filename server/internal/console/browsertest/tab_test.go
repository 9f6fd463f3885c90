package browsertest

import (
	"context"
	"fmt"
	"net/http"
	"os"
	"strings"
	"testing"
	"time"

	"github.com/chromedp/chromedp"
	"github.com/chromedp/chromedp/kb"
)

// patience only ends a test that has failed. Nothing has to be quick.
const patience = time.Minute

// tab is a browser tab in the hands of one test.
type tab struct {
	*testing.T
	*cluster
	ctx context.Context
}

func startBrowser(t *testing.T) context.Context {
	options := append(chromedp.DefaultExecAllocatorOptions[:], chromedp.DisableGPU, chromedp.StartTimeout(patience),
		chromedp.Flag("disable-quic", true), chromedp.Flag("disable-component-update", true), chromedp.Flag("no-sandbox", os.Geteuid() == 0),
		chromedp.Flag("font-render-hinting", "none"), chromedp.Env("TZ=Asia/Kolkata"))
	// Chromium drops the keys that come before a page's first frame, which a busy machine draws long after the load.
	options = append(options, chromedp.Flag("allow-pre-commit-input", true),
		chromedp.Flag("disable-features", "Translate,PaintHolding,DropInputEventsWhilePaintHolding"))
	ctx, stop := chromedp.NewExecAllocator(context.Background(), options...)
	ctx, _ = chromedp.NewContext(ctx)
	messages, done := chromedp.Console(ctx), make(chan struct{})
	go func() {
		defer close(done)
		for m, err := range messages {
			if err == nil && (m.IsException() || m.Source == "security" || m.Source == "network" && strings.Contains(m.URL, "/assets/")) {
				t.Errorf("the browser reports: %s", m)
			}
		}
	}()
	t.Cleanup(func() { stop(); <-done })
	return ctx
}

func run[T any](b tab, action chromedp.Action[T]) T {
	b.Helper()
	ctx, cancel := context.WithTimeout(b.ctx, patience)
	defer cancel()
	result, err := chromedp.Run(ctx, action)
	must(b.T, err)
	return result
}

func eval[T any](b tab, format string, args ...any) T {
	b.Helper()
	return run(b, chromedp.Evaluate[T](fmt.Sprintf(format, args...), chromedp.EvalAwaitPromise))
}

func (b tab) open(address string) {
	b.Helper()
	if r := run(b, chromedp.NavigateResponse(b.proxied+address)); r.Status != http.StatusOK {
		b.Fatalf("%s: status %d: %s", address, r.Status, b.text("body"))
	}
	b.until("true")
}

// until waits, also across the loading of a page, until the page is at rest and a condition holds.
func (b tab) until(format string, args ...any) {
	b.Helper()
	condition := fmt.Sprintf(format, args...)
	check := chromedp.Evaluate[bool](`document.readyState == "complete" && !document.querySelector("[aria-busy]") && !!(` + condition + `)`)
	for start := time.Now(); time.Since(start) < patience; time.Sleep(30 * time.Millisecond) {
		if ok, err := chromedp.Run(b.ctx, check); err == nil && ok {
			return
		}
	}
	b.Fatalf("never true: %s\n%.2000s", condition, eval[string](b,
		"`${location}\\nfocus: #${document.activeElement.id} with ${document.activeElement.value}\\n${document.body.innerText}`"))
}

func (b tab) sees(selector, text string) {
	b.Helper()
	b.until(`document.querySelector(%q)?.textContent.includes(%q)`, selector, text)
}

func (b tab) text(selector string) string {
	b.Helper()
	return eval[string](b, `document.querySelector(%q).textContent`, selector)
}

// press sends keys to an element. The tests use the keyboard for all but dragging.
func (b tab) press(selector, keys string) {
	b.Helper()
	b.until(`(e => (e.focus(), e == document.activeElement))(document.querySelector(%q))`, selector)
	run(b, chromedp.KeyEvent(keys))
}

func (b tab) activate(selector string) {
	b.Helper()
	b.press(selector, kb.Enter)
}
