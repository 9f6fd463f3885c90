package dryrun

import "fmt"

// What a row should not exceed.
const (
	largeStateBytes = 64 << 10
	longRowEvents   = 100_000 // of one stream
	WideRowEvents   = 1000    // under a key, where many streams can have the row folded again
)

// RowStats describes the rows of a view. A check takes it from a trial build, and a plan from its own rows.
type RowStats struct {
	Rows uint64

	LargestKey    string // "": it must not be shown
	LargestBytes  uint64
	LongestKey    string
	LongestEvents uint64
	NotAdditive   string // why events cannot be subtracted from that row, if it has a key
}

// Notes returns remarks on the rows that are costly.
func (s *RowStats) Notes() (notes []string) {
	note := func(format string, args ...any) { notes = append(notes, fmt.Sprintf(format, args...)) }
	if s.LargestBytes > largeStateBytes {
		note("%s is %d bytes, and is rewritten for each event; keep long lists as rows of a view with a key", rowNamed(s.LargestKey), s.LargestBytes)
	}
	if s.NotAdditive != "" && s.LongestEvents >= WideRowEvents {
		note("%s folds %d events, and queries wait while it is recomputed whenever one is deleted, erased or expires, because %s; use only exact counts and sums, or a finer key and GROUP BY",
			rowNamed(s.LongestKey), s.LongestEvents, s.NotAdditive)
	} else if s.LongestEvents >= longRowEvents {
		note("%s folds %d events, and hiding any of them recomputes the whole row; compute large totals with GROUP BY", rowNamed(s.LongestKey), s.LongestEvents)
	}
	return notes
}

func rowNamed(key string) string {
	if key == "" {
		return "a row"
	}
	return fmt.Sprintf("the row %.64q", key)
}

// add counts a row that exists.
func (s *RowStats) add(w *row) {
	s.Rows++
	if bytes := uint64(w.state.Bytes()); bytes > s.LargestBytes || bytes == s.LargestBytes && w.key < s.LargestKey {
		s.LargestKey, s.LargestBytes = w.key, bytes
	}
	if w.events > s.LongestEvents || w.events == s.LongestEvents && w.key < s.LongestKey {
		s.LongestKey, s.LongestEvents = w.key, w.events
	}
}
