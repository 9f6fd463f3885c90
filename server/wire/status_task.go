package wire

import "time"

// TaskStatus describes one background task of a node.
type TaskStatus struct {
	Node      string    `json:"node"`
	Name      string    `json:"name"`
	Scope     string    `json:"scope"`               // The task's lifetime: `node`, `replica` or `term`
	Failures  uint64    `json:"failures"`            // The number of consecutive failures, or 0 if the task is working
	LastError string    `json:"last_error,omitzero"` // Kept after the task has recovered. The details require the `operate` permission
	FailedAt  time.Time `json:"failed_at,omitzero"`  // The time of the last error
}
