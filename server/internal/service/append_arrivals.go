package service

import (
	"context"
	"sync"
	"sync/atomic"

	"github.com/firndb/firn/engine/command"
)

// largeBytes is the size from which an append is checked on a goroutine of its own. For a smaller one
// that would cost more than the checks, and after a larger one the caller's next request would wait.
const largeBytes = 4 << 10

func isLarge(writes []command.Write) bool { return checkedBytes(writes) > largeBytes }

// checkedBytes is about the size of writes. It may stop to count at largeBytes.
func checkedBytes(writes []command.Write) (n int) {
	const writeBytes = 32
	for i := 0; i < len(writes) && n <= largeBytes; i++ {
		n += writeBytes
		for _, record := range writes[i].Records {
			n += len(record)
		}
		if op := writes[i].Schedule; op != nil {
			n += checkedBytes(op.Writes)
		}
	}
	return n
}

// arrivals lets the pipelined appends of one caller be checked side by side, and then go on in the
// order in which they came. It names a caller as [pipeline] does.
type arrivals struct {
	entered atomic.Int64 // and not left; mostly 0

	mu   sync.Mutex
	last map[<-chan struct{}]chan struct{} // closed when the caller's newest append leaves
}

type arrival struct {
	caller        <-chan struct{}
	earlier, left chan struct{}
}

// mustWait reports whether an append would overtake an earlier one.
func (o *arrivals) mustWait(ctx context.Context) bool {
	if o.entered.Load() == 0 {
		return false
	}
	o.mu.Lock()
	defer o.mu.Unlock()
	return o.last[senderOf(ctx)] != nil
}

func (o *arrivals) enter(ctx context.Context) arrival {
	a := arrival{caller: senderOf(ctx), left: make(chan struct{})}
	o.entered.Add(1)
	o.mu.Lock()
	defer o.mu.Unlock()
	if o.last == nil {
		o.last = map[<-chan struct{}]chan struct{}{}
	}
	a.earlier, o.last[a.caller] = o.last[a.caller], a.left
	return a
}

func (a arrival) awaitEarlier() {
	if a.earlier != nil {
		<-a.earlier
	}
}

func (o *arrivals) leave(a arrival) {
	o.mu.Lock()
	defer o.mu.Unlock()
	if o.last[a.caller] == a.left {
		delete(o.last, a.caller)
	}
	close(a.left)
	o.entered.Add(-1)
}
