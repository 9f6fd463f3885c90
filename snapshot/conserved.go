package snapshot

import (
	"cmp"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"maps"
	"slices"
	"strings"

	"github.com/firndb/firn/internal/encoding/decimal"
	"github.com/firndb/firn/internal/encoding/strictyaml"
	"github.com/firndb/firn/internal/jq"
)

// Amount is how much of a conserved quantity a stream has, in one currency.
type Amount struct {
	Quantity string
	Currency string // "": the fold's expression gives a number
	value    decimal.Long
}

// Value returns the amount as a decimal number.
func (a Amount) Value() string { return a.value.String() }

func compareUnits(a, b Amount) int {
	return cmp.Or(cmp.Compare(a.Quantity, b.Quantity), cmp.Compare(a.Currency, b.Currency))
}

// Amounts has no zeros, and is sorted by quantity and currency. Its methods do not change it.
type Amounts []Amount

// Plus returns the sums. The error is a [*Refusal], if a sum would lose digits.
func (a Amounts) Plus(b Amounts) (Amounts, error) { return a.combine(b, decimal.Long.Add) }

// Minus is like [Amounts.Plus].
func (a Amounts) Minus(b Amounts) (Amounts, error) { return a.combine(b, decimal.Long.Sub) }

func (a Amounts) combine(b Amounts, operation func(x, y decimal.Long) (decimal.Long, bool)) (Amounts, error) {
	if len(b) == 0 {
		return a, nil
	}
	result := make(Amounts, 0, max(len(a), len(b)))
	for _, next := range b {
		for len(a) > 0 && compareUnits(a[0], next) < 0 {
			result, a = append(result, a[0]), a[1:]
		}
		var own decimal.Long
		if len(a) > 0 && compareUnits(a[0], next) == 0 {
			own, a = a[0].value, a[1:]
		}
		exact := false
		if next.value, exact = operation(own, next.value); !exact {
			return nil, &Refusal{Constraint: next.Quantity, Cause: fmt.Errorf("the sum has more than %d digits", decimal.LongDigits)}
		}
		if next.value.Sign() != 0 {
			result = append(result, next)
		}
	}
	return append(result, a...), nil
}

// Has reports whether there is an amount in the quantity and currency of another.
func (a Amounts) Has(like Amount) bool {
	_, found := slices.BinarySearchFunc(a, like, compareUnits)
	return found
}

// Conserved returns the fold's conserved quantities, sorted by name.
func (d *Declared) Conserved() []Constraint { return textsOf(d.conserved) }

// Amounts returns what a state has of the conserved quantities. nil is the initial state, which has
// nothing. Errors are as for [Declared.Check].
func (d *Declared) Amounts(ctx context.Context, state []byte) (all Amounts, _ error) {
	if state == nil || len(d.conserved) == 0 {
		return nil, nil
	}
	value, err := d.decodeState(state)
	if err != nil {
		return nil, err
	}
	for i := range d.conserved {
		c := &d.conserved[i]
		if all, err = c.appendAmounts(ctx, all, &value); err != nil {
			return nil, refusal(ctx, c.Name, err)
		}
	}
	return all, nil
}

func (c *constraint) appendAmounts(ctx context.Context, all Amounts, state *jq.State) (Amounts, error) {
	result, err := state.Evaluate(ctx, c.program)
	if err != nil {
		return nil, err
	}
	byCurrency, ok := result.(map[string]any)
	if !ok {
		return appendAmount(all, Amount{Quantity: c.Name}, result)
	}
	for _, currency := range slices.Sorted(maps.Keys(byCurrency)) {
		if currency == "" {
			return nil, errors.New("it gives an amount whose currency is empty")
		}
		if all, err = appendAmount(all, Amount{Quantity: c.Name, Currency: currency}, byCurrency[currency]); err != nil {
			return nil, err
		}
	}
	return all, nil
}

func appendAmount(all Amounts, a Amount, value any) (Amounts, error) {
	number, ok := value.(json.Number)
	if ok {
		a.value, ok = decimal.ParseLong(strings.Clone(string(number))) // or it would keep the whole state in memory
	}
	if !ok {
		return nil, fmt.Errorf("it gives %.64s, but must give a number, or an object with a number for each currency", jq.Encode(value))
	}
	if a.value.Sign() == 0 {
		return all, nil
	}
	return append(all, a), nil
}

// checkConserved adds a fault unless only appends can change the quantities. conserved is their node.
func (d *Declared) checkConserved(r *strictyaml.Reader, conserved *strictyaml.Node) {
	if !d.permanent {
		r.Fault(conserved, `a fold with conserved must be permanent, because deleting a stream would change the total; add "permanent: true"`)
	}
	amounts, err := d.Amounts(context.Background(), d.initial)
	if refused, ok := errors.AsType[*Refusal](err); ok {
		r.Fault(conserved, "the conserved quantity %s must be zero in the initial state %s, but %v", refused.Constraint, strictyaml.Clip(string(d.initial)), refused.Cause)
	} else if err != nil {
		r.Fault(conserved, "%v", err)
	} else if len(amounts) > 0 {
		r.Fault(conserved, "the conserved quantity %s is %s in the initial state, so each new stream would change the total; start at 0", amounts[0].Quantity, amounts[0].Value())
	}
}
