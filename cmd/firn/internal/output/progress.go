package output

import (
	"fmt"
	"io"
	"time"

	"github.com/schollz/progressbar/v3"

	"github.com/firndb/firn/cmd/firn/internal/escape"
)

const lineEvery = 10 * time.Second

// Progress returns a function that shows how far something has come: as a bar
// on a terminal, otherwise as a line from time to time. moved is called each time.
func Progress(w io.Writer, terminal bool, clock func() time.Time, what string, moved func()) func(done, total uint64) {
	if !terminal {
		shown := clock()
		return func(done, total uint64) {
			moved()
			if now := clock(); now.Sub(shown) >= lineEvery {
				shown = now
				fmt.Fprintf(w, "%s: %d of %d\n", what, done, total)
			}
		}
	}
	var bar *progressbar.ProgressBar
	return func(done, total uint64) {
		moved()
		if bar == nil {
			bar = NewBar(w, what, int64(total))
		}
		bar.ChangeMax64(int64(total))
		bar.Set64(int64(done))
	}
}

// NewBar draws on w; max below 0 is a size not known. The caller knows that w
// is a terminal.
func NewBar(w io.Writer, what string, max int64) *progressbar.ProgressBar {
	return progressbar.NewOptions64(max,
		progressbar.OptionSetWriter(escape.Raw(w)),
		progressbar.OptionSetDescription(what),
		progressbar.OptionThrottle(100*time.Millisecond),
		progressbar.OptionShowCount(),
		progressbar.OptionClearOnFinish(),
		progressbar.OptionSetWidth(30),
	)
}
