package dryrun

import (
	"context"
	"fmt"
	"maps"
	"slices"
	"strings"

	"github.com/firndb/firn"
	"github.com/firndb/firn/snapshot"
)

// foldSums is what the streams of one fold have of its conserved quantities.
type foldSums struct {
	amounts map[unit]snapshot.Amounts // each has one amount, or none for zero
	streams uint64
	unknown streamCount // their amounts cannot be computed
	failure error       // of a sum
}

type unit struct{ quantity, currency string }

func (f *foldSums) add(u unit, amount snapshot.Amounts) {
	sum, err := f.amounts[u].Plus(amount)
	if f.amounts[u] = sum; err != nil {
		f.failure = err
	}
}

// addAmounts returns, as an example, why the state or its amounts cannot be computed; "" if they can.
func (s *constraintSearch) addAmounts(ctx context.Context, end *streamEnd) (problem string, err error) {
	var amounts snapshot.Amounts
	if problem = end.problem(); problem == "" {
		amounts, err = s.fold.Amounts(ctx, end.state)
	}
	if isOfState(err) {
		problem = fmt.Sprintf("%s: %v", end.stream, err)
	} else if err != nil {
		return "", err
	}
	if problem != "" {
		s.add(&s.sums.unknown, "%s", problem)
	}
	s.mu.Lock()
	defer s.mu.Unlock()
	s.sums.streams++
	for _, a := range amounts {
		s.sums.add(unit{a.Quantity, a.Currency}, snapshot.Amounts{a})
	}
	return problem, nil
}

// findTotals adds up each quantity that the change concerns, over all folds that name it afterwards.
func (c *comparison) findTotals(ctx context.Context) error {
	folds := map[string][]*snapshot.Declared{}
	for _, name := range slices.Sorted(maps.Keys(c.after.folds)) {
		for _, quantity := range c.after.folds[name].Conserved() {
			folds[quantity.Name] = append(folds[quantity.Name], c.after.folds[name])
		}
	}
	for _, quantity := range slices.Sorted(maps.Keys(folds)) {
		concerns, mayMove := c.concernsQuantity(quantity)
		if !concerns {
			continue
		}
		hasStreams, err := c.mayHaveStreams(ctx, folds[quantity]...)
		switch {
		case err != nil:
			return err
		case !hasStreams:
		case !c.All:
			c.Notes = append(c.Notes, "a sample cannot show the total of "+firn.ConservedConstraint.Describe(quantity))
		default:
			f, isZero, err := c.totalOf(ctx, quantity, folds[quantity])
			if err != nil {
				return err
			}
			f.Subject, f.Harmful = "quantity "+quantity, mayMove && !isZero
			c.Findings = append(c.Findings, f)
		}
	}
	return nil
}

// concernsQuantity reports whether a fold with a quantity changes or is computed again, and whether that may change the total.
func (c *comparison) concernsQuantity(quantity string) (concerns, mayMove bool) {
	expression := func(fold *snapshot.Declared) string {
		for _, q := range fold.AllConstraints() {
			if q.Type == firn.ConservedConstraint && q.Name == quantity {
				return q.Expression
			}
		}
		return ""
	}
	for _, f := range slices.Concat(c.before.followers, c.after.followers) {
		was, is := expression(c.before.folds[f.Name]), expression(c.after.folds[f.Name])
		if f.Class != firn.FoldDefinition || was+is == "" {
			continue
		}
		recomputes := was != is || c.recomputes(f)
		concerns = concerns || recomputes || c.changes(f.Class, f.Name)
		mayMove = mayMove || was != is || recomputes && !c.Evidence[f.Name].keepsVerdicts()
	}
	return concerns, mayMove
}

// totalOf gives a total only if it has the amounts of every stream.
func (c *comparison) totalOf(ctx context.Context, quantity string, folds []*snapshot.Declared) (_ Finding, isZero bool, _ error) {
	unchecked := func(format string, args ...any) Finding {
		return Finding{Kind: Unchecked, Text: "its total could not be checked, because " + fmt.Sprintf(format, args...)}
	}
	for _, d := range c.After() {
		if d.Class == firn.FoldDefinition && c.after.folds[d.Name] == nil {
			return unchecked("the fold %s cannot be read, and may name it too", d.Name), false, nil
		}
	}
	var names []string
	for _, fold := range folds {
		if prefix := prefixOf(fold.Category()); !c.mayRead(prefix) {
			return unchecked("this user may not read %s", streamsWith(prefix)), false, nil
		}
		names = append(names, fold.Name())
	}
	total := foldSums{amounts: map[unit]snapshot.Amounts{}}
	for _, fold := range folds {
		sums, err := c.sumsOf(ctx, fold)
		switch {
		case err != nil:
			return Finding{}, false, err
		case sums.unknown.count > 0:
			f := unchecked("the fold %s has no amount for %s", fold.Name(), Count(sums.unknown.count, "stream"))
			f.Examples = sums.unknown.examples
			return f, false, nil
		case sums.failure != nil:
			return unchecked("%v", sums.failure), false, nil
		}
		total.streams += sums.streams
		for u, amount := range sums.amounts {
			if u.quantity == quantity {
				total.add(u, amount)
			}
		}
	}
	if total.failure != nil {
		return unchecked("%v", total.failure), false, nil
	}
	text, isZero := total.describe(c.NoValues)
	text = fmt.Sprintf("its total in %s of %s is %s", Count(total.streams, "stream"), strings.Replace(strings.Join(names, " and "), " and ", ", ", max(len(names)-2, 0)), text)
	return Finding{Kind: Total, Total: total.streams, Text: text}, isZero, nil
}

// sumsOf reads the streams of a fold, unless the search for broken ones has.
func (c *comparison) sumsOf(ctx context.Context, fold *snapshot.Declared) (*foldSums, error) {
	if c.foldSums[fold.Name()] == nil {
		s := c.newConstraintSearch(fold)
		if _, err := s.run(ctx); err != nil {
			return nil, err
		}
		c.foldSums[fold.Name()] = s.sums
	}
	return c.foldSums[fold.Name()], nil
}

// describe takes the sums of one quantity. The currencies that are not zero come first.
func (f *foldSums) describe(noValues bool) (_ string, isZero bool) {
	var unbalanced, balanced []string
	for _, u := range slices.SortedFunc(maps.Keys(f.amounts), func(a, b unit) int { return strings.Compare(a.currency, b.currency) }) {
		if amount := f.amounts[u]; len(amount) > 0 {
			unbalanced = append(unbalanced, strings.TrimSpace(amount[0].Value()+" "+clip(u.currency)))
		} else if u.currency != "" {
			balanced = append(balanced, "0 "+clip(u.currency))
		}
	}
	const most = 10
	all := slices.Concat(unbalanced, balanced)
	if len(all) > most {
		all = append(all[:most], fmt.Sprintf("and %d more", len(all)-most))
	}
	switch {
	case unbalanced != nil && noValues:
		return "not 0. Appends will keep that difference", false
	case unbalanced != nil:
		return "not 0: " + strings.Join(all, ", ") + ". Appends will keep that difference", false
	case balanced == nil || noValues:
		return "0", true
	}
	return strings.Join(all, ", "), true
}
