package replication

import (
	"time"

	"github.com/firndb/firn"
	"github.com/firndb/firn/internal/sleep"
)

// DiskReporter is a [ProgressReporter] that can tell a hanging disk from work that its progress
// does not show. The result of DiskProgress changes from call to call while Apply is running,
// unless an operation of the disk hangs. It must not block.
type DiskReporter interface {
	DiskProgress() uint64
}

// deadlockStalls is for how many times Timing.Stall an Apply may show no progress on a disk that
// answers. No work is known to take nearly as long, so it is taken for a deadlock.
const deadlockStalls = 75

// applyWatch decides whether applying hangs. A committed entry is applied again at each start, and by
// every node. So a node that is stopped while it works on one would never get past it.
type applyWatch struct {
	work patience // counts the checks without progress
	disk patience // counts those at which the disk was not seen to answer
}

func (n *Node) newApplyWatch() *applyWatch {
	w := &applyWatch{work: patience{of: &n.fsm.apply}, disk: patience{of: &n.fsm.apply}}
	if m, ok := n.o.Machine.(ProgressReporter); ok {
		w.work.progress = m.Progress
	}
	if m, ok := n.o.Machine.(DiskReporter); ok {
		w.disk.progress = m.DiskProgress
	}
	return w
}

// check is called looks times within stall. It returns how many checks in a row have found no
// progress, and an error if the node must stop.
func (w *applyWatch) check(looks int, stall time.Duration) (idle int, err error) {
	idle, hanging := w.work.look(), w.disk.count()
	switch {
	case idle >= looks && hanging >= looks-1: // the disk's progress ends one check after the hang begins
		err = firn.Errorf(firn.ErrUnavailable, "applying the newest entries has not ended for %v; check the disk, then start the node again", stall)
	case idle >= deadlockStalls*looks:
		err = firn.Errorf(firn.ErrInternal, "applying the newest entries has made no progress for %v, although the disk responds; start the node again, and report this as a bug", deadlockStalls*stall)
	}
	return idle, err
}

// awaitStopped waits until done yields. It gives up after closeWait, unless an entry is being applied
// and that makes progress.
func (n *Node) awaitStopped(done <-chan error) error {
	w := n.newApplyWatch()
	w.work.look()
	for {
		late, cancel := sleep.HangTimeout(closeWait)
		select {
		case err := <-done:
			cancel()
			return err
		case <-late.Done():
		}
		wasApplying := w.work.since != nil
		if idle := w.work.look(); idle > 0 || !wasApplying {
			return firn.Errorf(firn.ErrUnavailable, "node %s did not stop within %v; an internal operation is stuck", n.o.ID, closeWait)
		}
	}
}
