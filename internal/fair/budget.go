package fair

// Budget limits how much of something is in use. A party that uses little may exceed the limit a
// little, so that another party's flood refuses none of its requests.
//
// It is not safe for concurrent use.
type Budget struct {
	limit, used int
	byParty     map[Party]int
}

// NewBudget returns a budget of which nothing is used.
func NewBudget(limit int) Budget { return Budget{limit: limit, byParty: map[Party]int{}} }

// Used returns the sum of all parties.
func (b *Budget) Used() int { return b.used }

// Allows reports whether a party may take n more. The first may take any amount.
func (b *Budget) Allows(p Party, n int) bool {
	if b.used == 0 || b.used+n <= b.limit {
		return true
	}
	return b.byParty[p]+n <= b.limit/64 && b.used+n <= b.limit+b.limit/16
}

// Take counts n for a party.
func (b *Budget) Take(p Party, n int) {
	b.used += n
	b.byParty[p] += n
}

// Return undoes Take.
func (b *Budget) Return(p Party, n int) {
	b.used -= n
	if left := b.byParty[p] - n; left > 0 {
		b.byParty[p] = left
	} else {
		delete(b.byParty, p)
	}
}
