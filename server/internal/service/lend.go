package service

import (
	"iter"
	"time"

	"github.com/firndb/firn"
)

// A look that waits for the bucket lends its slot and its core to others, so that states of recent
// events are computed meanwhile. The engine limits how many reads wait for the bucket.

// lendAfter is how long a read may take before it counts as waiting.
const lendAfter = 2 * time.Millisecond

// lender lends what a look holds between a call of watch and the next call of reclaim.
type lender struct {
	look  *look
	core  bool // the look holds one, beside its slot
	timer *time.Timer
}

func (n *lender) watch() {
	if n.timer != nil {
		n.timer.Reset(lendAfter)
		return
	}
	n.timer = time.AfterFunc(lendAfter, func() {
		if <-n.look.service.looks; n.core {
			<-cores
		}
	})
}

// reclaim returns once the look holds again what it held before. Like every look it takes the slot
// first, so nobody waits for a slot while holding a core.
func (n *lender) reclaim() {
	if n.timer.Stop() {
		return
	}
	defer n.look.limit.pause()()
	if n.look.service.looks <- struct{}{}; n.core {
		cores <- struct{}{}
	}
}

// mayWait is called before something that may wait for the bucket, and without a core. The
// returned function is called after it.
func (l *look) mayWait() (done func()) {
	if !l.lends {
		return func() {}
	}
	n := &lender{look: l}
	n.watch()
	return n.reclaim
}

// lending passes on events that may come from the bucket. core says that the look holds one.
func (l *look) lending(events iter.Seq2[firn.Event, error], core bool) iter.Seq2[firn.Event, error] {
	if !l.lends {
		return events
	}
	return func(yield func(firn.Event, error) bool) {
		n := lender{look: l, core: core}
		n.watch()
		for e, err := range events {
			if n.reclaim(); !yield(e, err) {
				return
			}
			n.watch()
		}
		n.reclaim()
	}
}
