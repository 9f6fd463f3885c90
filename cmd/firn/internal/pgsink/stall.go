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
	return fmt.Sprintf("a statement got no answer in %v", e.waited.Round(100*time.Millisecond))
}

// answerTime returns the limit for the next statements, after the last ones took so long.
func (s *sink) answerTime(took time.Duration) time.Duration {
	limit := max(answerTimeUsual, 2*took)
	switch {
	case s.Patience == 0:
	case s.awaySince.IsZero(): // leaves time for a new connection
		limit = min(limit, s.Patience/2)
	default:
		limit = min(limit, s.Patience-time.Since(s.awaySince))
	}
	return max(limit, answerTimeMin)
}
