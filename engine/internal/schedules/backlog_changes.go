package schedules

import (
	"bytes"
	"slices"
)

// change is an o key of a pending schedule that was written or removed.
type change struct {
	key   []byte
	added bool
}

// changesMax is how many changes are kept for a backlog. After more, it reads all schedules again.
const changesMax = 1 << 16

// watch collects the changes for one [Backlog] or [Overdue]. Queue.mu guards it.
type watch struct {
	below   []byte // other keys do not concern it
	changes []change
	lost    bool
}

// notifyWatches needs mu. rewritten says that the writes of any schedules have changed.
func (q *Queue) notifyWatches(changes []change, rewritten bool) {
	for _, w := range q.watches {
		for _, c := range changes {
			if bytes.Compare(c.key, w.below) < 0 {
				w.changes = append(w.changes, c)
				q.wake()
			}
		}
		if w.lost = w.lost || rewritten || len(w.changes) > changesMax; w.lost {
			w.changes = nil
			q.wake()
		}
	}
}

func (q *Queue) beginWatch() *watch {
	q.mu.Lock()
	defer q.mu.Unlock()
	w := &watch{below: pendingEnd}
	q.watches = append(q.watches, w)
	return w
}

func (q *Queue) endWatch(w *watch) {
	q.mu.Lock()
	defer q.mu.Unlock()
	q.watches = slices.DeleteFunc(q.watches, func(other *watch) bool { return other == w })
}

// takeChanges also has all keys watched, because the backlog is about to read further.
func (q *Queue) takeChanges(w *watch) (changes []change, complete bool) {
	if w == nil {
		return nil, false
	}
	q.mu.Lock()
	defer q.mu.Unlock()
	changes, w.changes, w.below = w.changes, nil, pendingEnd
	return changes, !w.lost
}

func (q *Queue) watchBelow(w *watch, key []byte) {
	q.mu.Lock()
	defer q.mu.Unlock()
	w.below = key
}
