package importer

import (
	"bytes"
	"iter"
)

// readAhead reads events on another goroutine, so that parsing continues while an append waits for
// its sync. It is not for a pipe, whose next read may never end.
func readAhead(events iter.Seq2[*Event, error]) iter.Seq2[*Event, error] {
	type record struct {
		event *Event
		err   error
	}
	return func(yield func(*Event, error) bool) {
		records, stop := make(chan record, 512), make(chan struct{})
		go func() {
			defer close(records)
			for e, err := range events {
				if err == nil {
					e.Text = bytes.Clone(e.Text)
				}
				select {
				case records <- record{e, err}:
				case <-stop:
					return
				}
			}
		}()
		for r := range records {
			if !yield(r.event, r.err) {
				break
			}
		}
		close(stop)
		for range records { // the caller may close the file only after the last read
		}
	}
}
