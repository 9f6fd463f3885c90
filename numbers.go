package firn

// Numbers says how the jq rules of a fold, a view or an upcaster compute with fractions.
// A definition may state it, as in "numbers: decimal".
type Numbers string

// The ways to compute.
const (
	DecimalNumbers Numbers = "decimal" // exact within 100 digits, or 15 below cluster version 6: 0.1 + 0.2 is 0.3
	BinaryNumbers  Numbers = "binary"  // float64: 0.1 + 0.2 is 0.30000000000000004
)

// Check returns an ErrInvalid unless n is one of the constants.
func (n Numbers) Check() error {
	if n != DecimalNumbers && n != BinaryNumbers {
		return Errorf(ErrInvalid, "%.40q is not a valid value for numbers; use decimal or binary", string(n))
	}
	return nil
}
