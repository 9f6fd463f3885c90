package client

import (
	"slices"
	"sync"
)

// turns lets a number of handlers run at a time, and begin in the order in which
// they asked.
type turns struct {
	mu      sync.Mutex
	free    int // how many more may run now
	waiting []chan struct{}
}

// next returns a channel that is closed when it is the caller's turn.
func (t *turns) next() <-chan struct{} {
	t.mu.Lock()
	defer t.mu.Unlock()
	turn := make(chan struct{})
	if t.free > 0 {
		t.free--
		close(turn)
	} else {
		t.waiting = append(t.waiting, turn)
	}
	return turn
}

// pass ends a turn.
func (t *turns) pass() {
	t.mu.Lock()
	defer t.mu.Unlock()
	if len(t.waiting) == 0 {
		t.free++
		return
	}
	close(t.waiting[0])
	t.waiting = t.waiting[1:]
}

// withdraw gives up a turn, whether or not it has come.
func (t *turns) withdraw(turn <-chan struct{}) {
	t.mu.Lock()
	i := slices.IndexFunc(t.waiting, func(waiting chan struct{}) bool { return waiting == turn })
	if i >= 0 {
		t.waiting = slices.Delete(t.waiting, i, i+1)
	}
	t.mu.Unlock()
	if i < 0 {
		t.pass()
	}
}
