package pgsink

import (
	"fmt"
	"time"
)

// A failover or a lost route need not close the socket, so every statement has a time limit, after
// which the sink connects again. The limit doubles each time, so that a statement that is merely
// slow gets through.
const (
	answerTimeUsual  = 10 * time.Second
	answerTimeMin    = time.Second
	answerTimePerRow = time.Millisecond // more, for the statements that compare all rows
)

// stallError says that a statement got no answer.
type stallError struct{ waited time.Duration }

func (e *stallError) Error() string {
	return fmt.Sprintf("a statement got no response within %v", e.waited.Round(100*time.Millisecond))
}

// answerTime returns the limit for the next statements, after the last ones took so long.
func (s *sink) answerTime(took time.Duration) time.Duration {
	if s.Patience == 0 {
		return max(answerTimeUsual, 2*took)
	}
	usual := min(answerTimeUsual, s.Patience/2) // leaves time for a new connection
	limit := min(max(usual, 2*took), s.Patience)
	if mayBeLast := !s.awaySince.IsZero() && time.Since(s.awaySince)+2*limit > s.Patience; mayBeLast {
		limit = s.Patience // a statement that takes less must not end the sink
	}
	return max(limit, answerTimeMin)
}
