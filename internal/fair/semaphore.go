package fair

import (
	"context"
	"sync"
	"time"
)

// Semaphore has places, which waiting parties get in turns, by how long they have held one. Some
// are reserved for parties that hold few, so that a newcomer need not wait for the end of others' work.
type Semaphore struct {
	size, reserve int

	mu      sync.Mutex
	taken   int
	beyond  int           // what the places that were taken from the reserve count against it
	holders map[Party]int // only if there is a reserve
	waiting Queue[waiter]
	spare   []chan int
}

type waiter struct {
	granted chan int // gets Place.beyond
	count   int
}

// spareChannels are made with a semaphore, and are enough for all jobs that can wait for a core. The
// process's cores are shared by nodes in different bubbles of testing/synctest, and a channel that
// a waiter has made in one bubble cannot be used from another.
const spareChannels = 256

// Place is one or more places of a [Semaphore]. The zero value is none.
type Place struct {
	semaphore *Semaphore
	party     Party
	count     int
	beyond    int
	since     time.Time
}

// NewSemaphore returns a semaphore of which one party can hold size places. The reserve comes on top.
func NewSemaphore(size, reserve int) *Semaphore {
	s := &Semaphore{size: size, reserve: reserve, holders: map[Party]int{}, spare: make([]chan int, spareChannels)}
	for i := range s.spare {
		s.spare[i] = make(chan int, 1)
	}
	return s
}

// Size returns the number of places without the reserve.
func (s *Semaphore) Size() int { return s.size }

// Taken returns the number of places in use.
func (s *Semaphore) Taken() int {
	s.mu.Lock()
	defer s.mu.Unlock()
	return s.taken
}

// TryAcquire takes a place if it need not wait.
func (s *Semaphore) TryAcquire(p Party) (_ Place, ok bool) {
	s.mu.Lock()
	defer s.mu.Unlock()
	if s.mustWait(p) {
		return Place{}, false
	}
	return Place{s, p, 1, s.take(p, 1), time.Now()}, true
}

// Acquire waits for a place. The error is the context's.
func (s *Semaphore) Acquire(ctx context.Context, p Party) (Place, error) {
	return s.AcquireMany(ctx, p, 1)
}

// AcquireMany is like Acquire, but takes count places as soon as one is free. So the size may be
// exceeded by one call's count. That takes nothing from the reserve, of which no call uses up more
// than a sixteenth.
func (s *Semaphore) AcquireMany(ctx context.Context, p Party, count int) (Place, error) {
	granted, isSpare := s.enter(p, count)
	beyond := 0
	select {
	case beyond = <-granted:
	case <-ctx.Done():
	}
	s.mu.Lock()
	defer s.mu.Unlock()
	if len(granted) > 0 {
		beyond = <-granted
	}
	if isSpare {
		s.spare = append(s.spare, granted)
	}
	if ctx.Err() != nil && s.waiting.Remove(p, waiter{granted, count}) {
		return Place{}, ctx.Err()
	}
	return Place{s, p, count, beyond, time.Now()}, nil
}

func (s *Semaphore) enter(p Party, count int) (granted chan int, isSpare bool) {
	s.mu.Lock()
	defer s.mu.Unlock()
	if last := len(s.spare) - 1; last >= 0 {
		granted, isSpare, s.spare = s.spare[last], true, s.spare[:last]
	} else {
		granted = make(chan int, 1)
	}
	s.waiting.Push(p, waiter{granted, count})
	s.grant()
	return granted, isSpare
}

// IsHeld reports whether there is a place.
func (p *Place) IsHeld() bool { return p.semaphore != nil }

// Since returns when the place was taken.
func (p *Place) Since() time.Time { return p.since }

// Release gives the place back, if there is one.
func (p *Place) Release() {
	s := p.semaphore
	if s == nil {
		return
	}
	s.mu.Lock()
	defer s.mu.Unlock()
	s.taken, s.beyond = s.taken-p.count, s.beyond-p.beyond
	if s.holders[p.party] > p.count {
		s.holders[p.party] -= p.count
	} else {
		delete(s.holders, p.party)
	}
	s.waiting.Charge(p.party, int64(time.Since(p.since))*int64(p.count)/int64(s.size))
	s.grant()
	*p = Place{}
}

// The next functions need mu. Whenever it is released, mustWait is true of all parties that wait.

func (s *Semaphore) mustWait(p Party) bool {
	if s.holders[p] > s.reserve/16 {
		return s.taken >= s.size
	}
	return s.isFull()
}

func (s *Semaphore) isFull() bool { return s.taken >= s.size+s.reserve && s.beyond >= s.reserve }

func (s *Semaphore) take(p Party, count int) (beyond int) {
	if s.taken >= s.size {
		beyond = min(count, 1+s.reserve/16)
	}
	s.taken, s.beyond = s.taken+count, s.beyond+beyond
	if s.reserve > 0 {
		s.holders[p] += count
	}
	return beyond
}

func (s *Semaphore) grant() {
	for !s.isFull() {
		p, next, ok := s.waiting.PopExcept(s.mustWait)
		if !ok {
			return
		}
		next.granted <- s.take(p, next.count)
	}
}
