package fair

import "sync"

// Limit returns a shared limit as it applies to a party that would use own of it. One that uses little
// may exceed it a little, so that another party's flood refuses none of its requests.
func Limit(shared, own int64) int64 {
	if own > shared/512 {
		return shared
	}
	return shared + shared/16
}

// Budget counts what each party uses of a [Limit].
type Budget struct {
	limit int

	mu      sync.Mutex
	used    int
	byParty map[Party]int
}

// NewBudget returns a budget of which nothing is used.
func NewBudget(limit int) *Budget { return &Budget{limit: limit, byParty: map[Party]int{}} }

// Used returns the sum of all parties.
func (b *Budget) Used() int {
	b.mu.Lock()
	defer b.mu.Unlock()
	return b.used
}

// Allows reports whether a party may take n more. The first may take any amount.
func (b *Budget) Allows(p Party, n int) bool {
	b.mu.Lock()
	defer b.mu.Unlock()
	return b.used == 0 || b.fits(p, n, 0)
}

// Take counts n for a party.
func (b *Budget) Take(p Party, n int) {
	b.mu.Lock()
	defer b.mu.Unlock()
	b.used += n
	b.byParty[p] += n
}

// TryTake is Take, unless that would exceed the party's limit. A party that will need more later
// does not begin to use a reserve that is too small for it.
func (b *Budget) TryTake(p Party, n, later int) bool {
	b.mu.Lock()
	defer b.mu.Unlock()
	if !b.fits(p, n, later) {
		return false
	}
	b.used += n
	b.byParty[p] += n
	return true
}

func (b *Budget) fits(p Party, n, later int) bool {
	return b.used+n <= b.limit || int64(b.used+n) <= Limit(int64(b.limit), int64(b.byParty[p]+n+later))
}

// Return undoes Take.
func (b *Budget) Return(p Party, n int) {
	b.mu.Lock()
	defer b.mu.Unlock()
	b.used -= n
	if left := b.byParty[p] - n; left > 0 {
		b.byParty[p] = left
	} else {
		delete(b.byParty, p)
	}
}
