//go:build integration

package erasure

// ReadAllSchedules has erasures read and review all schedules, without the index.
func (l *Ledger) ReadAllSchedules() { l.allSchedules = true }
