package lookup

import "github.com/firndb/firn"

// Positions is a range of positions, including both ends. It is empty if From > To.
type Positions struct{ From, To firn.Position }

// Count returns the length of a range that is not empty.
func (r Positions) Count() int { return int(r.To-r.From) + 1 }

func (r Positions) IsEmpty() bool { return r.From > r.To }

func (r Positions) Has(p firn.Position) bool { return r.From <= p && p <= r.To }

// Within returns the part of the range from first to last.
func (r Positions) Within(first, last firn.Position) Positions {
	return Positions{max(first, r.From), min(last, r.To)}
}

// Start returns the position at which a reader begins.
func (r Positions) Start(backwards bool) firn.Position {
	if backwards {
		return r.To
	}
	return r.From
}

// Through returns the part that a reader has passed once it has read p.
func (r Positions) Through(p firn.Position, backwards bool) Positions {
	if backwards {
		return Positions{p, r.To}
	}
	return Positions{r.From, p}
}

// After returns the part that remains once a reader has read p.
func (r Positions) After(p firn.Position, backwards bool) Positions {
	if backwards {
		return Positions{r.From, p - 1}
	}
	return Positions{p + 1, r.To}
}

// Before returns the part that a reader passes before it comes to p.
func (r Positions) Before(p firn.Position, backwards bool) Positions {
	return r.Through(Step(p, !backwards), backwards)
}

// Step returns the position that a reader comes to after p.
func Step(p firn.Position, backwards bool) firn.Position {
	if backwards {
		return p - 1
	}
	return p + 1
}
