package wire

import "time"

// TaskStatus describes one background task of a node.
type TaskStatus struct {
	Node      string
	Name      string
	Scope     string    // how long it runs: node, replica or term
	Failures  uint64    // in a row; 0: the task works
	LastError string    // is kept after the task has recovered; "": it has never failed
	FailedAt  time.Time // of LastError
}
