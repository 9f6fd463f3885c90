package service

import (
	"context"
	"math/bits"
	"slices"
	"sync"
	"time"

	"github.com/firndb/firn"
	"github.com/firndb/firn/engine"
	"github.com/firndb/firn/internal/sleep"
	"github.com/firndb/firn/internal/task"
	"github.com/firndb/firn/snapshot"
)

// offers saves states that are computed anyway, while this node leads: those of calls that look into
// a stream's past, and those of the checks of constraints.
//
// The newest state of each stream is saved first, because the next load starts from it. Nobody waits
// for the task, and a missing snapshot only costs time. So if there is too much to do, some are left out.
type offers struct {
	service *Service
	signal  chan struct{} // some wait

	mu      sync.Mutex
	newest  map[offerKey]madeSnapshot
	order   []offerKey     // of newest, as they came
	earlier []madeSnapshot // only for reads of the past
	bytes   int            // of newest and earlier
}

type offerKey struct {
	stream  string
	version firn.FoldVersion
}

const (
	offeredBytesMax = 16 << 20
	offerOverhead   = 256 // about the memory of an offer without its state
	offerBatchMax   = 256
	snapshotsKept   = 1024 // by the engine, for each stream and version
)

func newOffers(s *Service) *offers {
	return &offers{service: s, signal: make(chan struct{}, 1), newest: map[offerKey]madeSnapshot{}}
}

func (s *madeSnapshot) size() int { return offerOverhead + len(s.State) }

// add does not wait, and may drop the snapshot.
func (o *offers) add(s madeSnapshot) {
	o.mu.Lock()
	defer o.mu.Unlock()
	key := offerKey{s.Stream, s.Version}
	older, waits := o.newest[key]
	switch {
	case !waits:
		if o.makeRoom(s.size()) {
			o.newest[key], o.order, o.bytes = s, append(o.order, key), o.bytes+s.size()
		}
	case s.Revision < older.Revision:
		o.addEarlier(s)
	case o.makeRoom(s.size() - older.size()):
		o.newest[key], o.bytes = s, o.bytes+s.size()-older.size()
		if !isThinnedOut(older.Revision, s.Revision) {
			o.addEarlier(older)
		}
	}
	o.wake()
}

// isThinnedOut reports whether a snapshot is so close to the next one that the engine would remove it.
func isThinnedOut(revision, next firn.Revision) bool {
	doublings := bits.Len64(uint64(next) / (snapshotsKept * snapshot.EveryDefault))
	spacing := firn.Revision(snapshot.EveryDefault) << doublings
	return revision == next || doublings > 0 && revision/spacing == next/spacing
}

// makeRoom drops earlier snapshots, and reports whether so many more bytes fit then. It needs mu.
func (o *offers) makeRoom(bytes int) bool {
	for o.bytes+bytes > offeredBytesMax && len(o.earlier) > 0 {
		o.takeEarlier()
	}
	return o.bytes+bytes <= offeredBytesMax
}

// addEarlier needs mu.
func (o *offers) addEarlier(s madeSnapshot) {
	if o.bytes+s.size() <= offeredBytesMax {
		o.earlier, o.bytes = append(o.earlier, s), o.bytes+s.size()
	}
}

// takeEarlier needs mu.
func (o *offers) takeEarlier() madeSnapshot {
	s := o.earlier[0]
	o.earlier[0], o.earlier, o.bytes = madeSnapshot{}, o.earlier[1:], o.bytes-s.size()
	return s
}

// takeNewest needs mu.
func (o *offers) takeNewest() madeSnapshot {
	s := o.newest[o.order[0]]
	delete(o.newest, o.order[0])
	o.order, o.bytes = o.order[1:], o.bytes-s.size()
	return s
}

// wake needs mu.
func (o *offers) wake() {
	if o.bytes == 0 {
		o.order, o.earlier = nil, nil
		return
	}
	select {
	case o.signal <- struct{}{}:
	default:
	}
}

// take returns the snapshots to be saved next.
func (o *offers) take() (batch []madeSnapshot) {
	o.mu.Lock()
	defer o.mu.Unlock()
	for before := o.bytes; o.bytes > 0 && len(batch) < offerBatchMax && before-o.bytes < batchBytesMax; {
		if len(o.order) > 0 {
			batch = append(batch, o.takeNewest())
		} else {
			batch = append(batch, o.takeEarlier())
		}
	}
	o.wake()
	return batch
}

// drop removes the offers for some streams.
func (o *offers) drop(of func(stream string) bool) {
	o.mu.Lock()
	defer o.mu.Unlock()
	release := func(s madeSnapshot) bool {
		if !of(s.Stream) {
			return false
		}
		o.bytes -= s.size()
		return true
	}
	o.earlier = slices.DeleteFunc(o.earlier, release)
	o.order = slices.DeleteFunc(o.order, func(key offerKey) bool {
		if !release(o.newest[key]) {
			return false
		}
		delete(o.newest, key)
		return true
	})
}

func (o *offers) task() task.Task {
	dropAll := func() { o.drop(func(string) bool { return true }) } // only a leader can save them
	// Term task: Saves the states that reads and [constraints](../reference/constraints.md) have computed as snapshots. If it fails: States take longer to compute.
	return task.Task{Name: "offered-snapshots", Step: o.step, Retry: sleep.Constant(keeperFailed), Close: dropAll, Warning: "cannot save snapshots"}
}

func (o *offers) step(ctx context.Context) (task.Next, error) {
	begun := time.Now()
	err := o.service.storeSnapshots(ctx, o.take())
	if err != nil {
		return task.Next{}.NotBefore(restAfter(begun)), err
	}
	return task.On(o.signal).NotBefore(restAfter(begun)), nil
}

// offersFor returns nil unless this node leads with that engine.
func (s *Service) offersFor(e *engine.Engine) *offers {
	if b := s.background.Load(); b != nil && b.replica.Engine == e && b.leads() {
		return b.offers
	}
	return nil
}
