//go:build integration

package payouts

import (
	"context"
	"errors"
	"sync"
)

type fault int

const (
	none  fault = iota
	down        // the call does not arrive
	lost        // it pays, and the answer is lost
	stuck       // it stays pending
	late        // it answers Pending, and then pays
)

var errNoAnswer = errors.New("the provider did not answer")

// fakeProvider fails as it is told to.
type fakeProvider struct {
	mu        sync.Mutex
	faults    map[string][]fault
	paid      map[string]int64
	cancelled map[string]bool
}

func newFakeProvider() *fakeProvider {
	return &fakeProvider{faults: map[string][]fault{}, paid: map[string]int64{}, cancelled: map[string]bool{}}
}

// fail sets the faults of the next calls with a key.
func (p *fakeProvider) fail(key string, faults ...fault) {
	p.mu.Lock()
	defer p.mu.Unlock()
	p.faults[key] = faults
}

func (p *fakeProvider) total() (cents int64) {
	p.mu.Lock()
	defer p.mu.Unlock()
	for _, paid := range p.paid {
		cents += paid
	}
	return cents
}

func (p *fakeProvider) nextFault(key string) (f fault) {
	if faults := p.faults[key]; len(faults) > 0 {
		f, p.faults[key] = faults[0], faults[1:]
	}
	return f
}

func (p *fakeProvider) Pay(_ context.Context, key, _ string, cents int64) (Status, error) {
	p.mu.Lock()
	defer p.mu.Unlock()
	f := p.nextFault(key)
	switch {
	case f == down:
		return Pending, errNoAnswer
	case p.cancelled[key]:
		return Cancelled, nil
	case f == stuck:
		return Pending, nil
	}
	p.paid[key] = cents
	switch f {
	case none:
		return Paid, nil
	case lost:
		return Pending, errNoAnswer
	default:
		return Pending, nil
	}
}

func (p *fakeProvider) Cancel(_ context.Context, key string) (Status, error) {
	p.mu.Lock()
	defer p.mu.Unlock()
	if p.nextFault(key) == down {
		return Pending, errNoAnswer
	}
	if p.paid[key] > 0 {
		return Paid, nil
	}
	p.cancelled[key] = true
	return Cancelled, nil
}
