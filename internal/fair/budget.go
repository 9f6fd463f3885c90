package fair

// Limit returns a shared limit as it applies to a party that would use own of it. One that uses little
// may exceed it a little, so that another party's flood refuses none of its requests.
func Limit(shared, own int64) int64 {
	if own > shared/512 {
		return shared
	}
	return shared + shared/16
}

// Budget counts what each party uses of a [Limit]. It is not safe for concurrent use.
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
	return int64(b.used+n) <= Limit(int64(b.limit), int64(b.byParty[p]+n))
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
