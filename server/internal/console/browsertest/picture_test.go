package browsertest

import (
	"os"
	"regexp"
	"testing"

	"github.com/chromedp/chromedp"
)

// writePicture shows the example shop's first refunded order, which has the most events, as it was shipped.
func writePicture(t *testing.T) {
	b := tab{t, startCluster(t, "--example"), startBrowser(t)}
	b.use(desktop)
	refunded := shell(t, `firn sql "SELECT stream FROM events WHERE type = 'OrderRefunded' ORDER BY position LIMIT 1"`)
	run(b, chromedp.EmulateViewport(1440, 975, chromedp.EmulateScale(1.5)))
	b.open("stream?at=2&name=" + regexp.MustCompile(`order-\d+`).FindString(refunded))
	b.sees("#state h2", "OrderShipped")
	must(t, os.WriteFile("../../../../docs/guides/console.png", run(b, chromedp.CaptureScreenshot()), 0o644))
}
