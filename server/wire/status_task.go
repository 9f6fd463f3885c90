package wire

import "time"

// TaskStatus describes one background task of a node.
//
//	task = [node str, name str, scope str, failures uint, last error str, failed at time]
type TaskStatus struct {
	Node      string
	Name      string
	Scope     string    // how long it runs: node, replica or term
	Failures  uint64    // in a row; 0: the task works
	LastError string    // is kept after the task has recovered; "": it has never failed
	FailedAt  time.Time // of LastError
}

func (c *codec) taskStatus(t *TaskStatus) {
	later := c.begin(6)
	c.string(&t.Node)
	c.string(&t.Name)
	c.string(&t.Scope)
	c.uint(&t.Failures)
	c.string(&t.LastError)
	c.time(&t.FailedAt)
	c.end(later)
}
