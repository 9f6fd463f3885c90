package group

import (
	"context"
	"math"
	"time"

	"github.com/firndb/firn"
	"github.com/firndb/firn/engine"
	"github.com/firndb/firn/internal/archivewait"
)

// While a count is slow, a sample of the unread positions says what share of them waits. Its cost does
// not depend on the backlog.

const (
	sampleSize         = 512
	sampleSizeMin      = 16 // of one that was interrupted
	samplePositionsMin = 16 * sampleSize
)

// lagSample is the result of looking at some of the unread positions up to head.
type lagSample struct {
	selection     *firn.Group
	head          firn.Position
	size, waiting float64
}

// correct returns an upper bound of the unread events, or the sample's estimate if that is clearly lower.
func (m *lagSample) correct(bound uint64, s lagState) uint64 {
	if m.selection != s.selection || m.head <= s.through || m.head > s.head {
		return bound
	}
	events := func(waiting float64) uint64 {
		return uint64(waiting/m.size*float64(m.head-s.through)) + uint64(s.head-m.head)
	}
	deviation := math.Sqrt(1 + m.waiting*(1-m.waiting/m.size))
	if bound <= events(m.waiting+3*deviation) {
		return bound
	}
	return events(max(m.waiting, 0.5)) // no sample shows that nothing waits
}

// needsSample needs mu.
func (m *lagMeter) needsSample(s lagState, now time.Time, pause int) bool {
	isCheap := m.last.selection == s.selection && m.counting.cost < lagCheap
	if isCheap || m.last.lagState == s || s.head-s.through < samplePositionsMin {
		return false
	}
	isWhole := m.sample.selection == s.selection && m.sample.size == sampleSize
	return m.sampling.hasPaused(now, pause) || !isWhole && !m.sampleFailed
}

// sampleLag notes a new sample and its cost. The caller holds mu, which is released meanwhile.
func (m *lagMeter) sampleLag(ctx context.Context, s lagState) {
	if s.head == s.through { // it has caught up while it waited for its turn
		return
	}
	m.mu.Unlock()
	began := m.clock.machineNow()
	sample, err := m.reader.takeSample(ctx, s)
	now := m.clock.now()
	m.mu.Lock()
	m.sampling.cost, m.sampling.triedAt = now.Sub(m.clock.storeTime(began)), now
	m.sampleFailed = err != nil && ctx.Err() == nil
	if sample.size >= sampleSizeMin {
		m.sample = sample
	}
}

// takeSample returns what it has seen so far if it fails.
func (rd *reader) takeSample(ctx context.Context, s lagState) (lagSample, error) {
	ctx = archivewait.Before(ctx, func() error { return errNeedsArchive })
	m := lagSample{selection: s.selection, head: s.head}
	follower, err := rd.engine.Follow(query(s.selection))
	if err != nil {
		return m, err
	}
	defer follower.Rest()
	for ; m.size < sampleSize && ctx.Err() == nil; m.size++ {
		// Multiples of the golden ratio are spread evenly, wherever the loop ends. The jitter keeps them
		// from falling into step with writers that take turns.
		_, jitter := math.Modf(m.size * m.size * math.Sqrt2)
		_, fraction := math.Modf(m.size*math.Phi + jitter/sampleSize)
		waits, err := rd.mayWait(ctx, follower, s.through+1+firn.Position(fraction*float64(s.head-s.through)))
		if err != nil {
			return m, err
		}
		if waits {
			m.waiting++
		}
	}
	return m, ctx.Err()
}

// mayWait reports whether the event at a position is selected and visible, or only in the archive.
func (rd *reader) mayWait(ctx context.Context, follower *engine.Follower, p firn.Position) (bool, error) {
	if p <= rd.engine.DroppedThrough() {
		return true, nil
	}
	place, selected, err := follower.Sample(ctx, p)
	if !selected || err != nil {
		return false, err
	}
	hidden, err := rd.countHidden([]engine.Place{place})
	return hidden == 0, err
}
