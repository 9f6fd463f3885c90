package engine

// Progress returns a number that grows with every step of Apply, such as a key that it reads, and with
// every write of the flushes and compactions that Apply may wait for. It tells a slow Apply from one
// that hangs.
func (e *Engine) Progress() uint64 { return e.store.Steps.Load() }

// DiskProgress returns a number that changes from call to call while Apply is running, unless an
// operation on one of the store's files hangs. It does not block.
func (e *Engine) DiskProgress() uint64 {
	if e.applying.Load() {
		e.diskProgress.Store(e.store.Disk.Advance())
	}
	return e.diskProgress.Load()
}
