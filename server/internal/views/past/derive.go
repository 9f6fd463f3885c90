package past

import (
	"slices"

	"github.com/firndb/firn"
)

// Change is an event of a ledger at which a version begins.
type Change struct {
	At      Source
	Values  []any // nil: there is no such event
	Partial bool
}

// changeSearch finds the changes of a row from one position to another, both included.
type changeSearch struct {
	nodes     *nodes
	columns   func(key string, t *Total) []any
	key       string
	from, to  firn.Position
	backwards bool
}

// each takes items, and the total and last position of the events that precede them.
func (s *changeSearch) each(items []item, before Total, after firn.Position, yield func(Change) bool) (more bool, err error) {
	before = before.Clone()
	for ; len(items) > 0 && items[0].last.Position() < s.from; items = items[1:] {
		before.Add(&items[0].Total)
		after = items[0].last.Position()
	}
	if len(items) == 0 || after >= s.to {
		return true, nil
	}
	if i := slices.IndexFunc(items, func(it item) bool { return it.last.Position() >= s.to }); i >= 0 {
		items = items[:i+1]
	}
	totals := runningTotals(before, items)
	values := make([][]any, len(totals))
	valuesAt := func(i int) []any {
		if values[i] == nil {
			values[i] = s.columns(s.key, &totals[i])
		}
		return values[i]
	}
	differs := func(i int) bool {
		return totals[i].Partial != totals[i+1].Partial || !slices.Equal(valuesAt(i), valuesAt(i+1))
	}
	more = true
	for n := 0; n < len(items) && more && err == nil; n++ {
		i := n
		if s.backwards {
			i = len(items) - 1 - n
		}
		switch it := &items[i]; {
		case !totals[i+1].Exists:
		case it.height == 0:
			if it.last.Position() <= s.to && differs(i) {
				more = yield(Change{it.last, valuesAt(i + 1), totals[i+1].Partial})
			}
		case it.varies || differs(i):
			var children []item
			if children, err = s.nodes.get(it); err == nil {
				more, err = s.each(children, totals[i], after, yield)
			}
		}
	}
	return more, err
}

// runningTotals returns the total before each item, and after the last.
func runningTotals(before Total, items []item) []Total {
	width := len(items[0].Cells)
	totals, cells := append(make([]Total, 0, len(items)+1), before), make([]Cell, len(items)*width)
	for i := range items {
		next := totals[i]
		next.Cells = cells[i*width : (i+1)*width]
		copy(next.Cells, totals[i].Cells)
		next.Add(&items[i].Total)
		totals = append(totals, next)
	}
	return totals
}

// find returns the changes up to the first for which isLast holds.
func (s changeSearch) find(l *Ledger, from, to firn.Position, backwards bool, isLast func(n int, at firn.Position) bool) (all []Change, err error) {
	s.from, s.to, s.backwards = from, to, backwards
	_, err = s.each(l.roots, Total{}, 0, func(c Change) bool {
		all = append(all, c)
		return !isLast(len(all), c.At.Position())
	})
	return all, err
}

func (s changeSearch) first(l *Ledger, from, to firn.Position, backwards bool) (Change, error) {
	all, err := s.find(l, from, to, backwards, func(int, firn.Position) bool { return true })
	if len(all) == 0 {
		return Change{}, err
	}
	return all[0], err
}

// LastChange returns the beginning of a row's present version.
func (w *Writer) LastChange(key string, l *Ledger) (Change, error) {
	return changeSearch{nodes: &w.nodes, columns: w.tables.Columns, key: key}.first(l, 0, PositionMax, true)
}

// PartialSince returns the position from which a row exists and is partial; 0 if it is not.
func (w *Writer) PartialSince(l *Ledger) (_ firn.Position, err error) {
	var exists, partial bool
	for items := l.roots; len(items) > 0; {
		it := &items[0]
		existsAfter, partialAfter := exists || it.Exists, partial || it.Partial
		switch {
		case !existsAfter || !partialAfter:
			exists, partial, items = existsAfter, partialAfter, items[1:]
		case it.height == 0:
			return it.last.Position(), nil
		default:
			items, err = w.nodes.get(it)
		}
	}
	return 0, err
}

const derivedAtOnce = 128

// RowWalk is like [Walk], and includes the versions that follow from the ledger of a wide row.
type RowWalk struct {
	stored    *Walk
	search    changeSearch
	ledger    Ledger // empty once all its changes were found
	wanted    Range  // of the versions that are left to derive
	backwards bool
	changes   []Change // each two neighbours enclose a version
	body      []byte
	version   Version
}

// NewRowWalk returns a walk without versions.
func NewRowWalk(t Tables) *RowWalk {
	return &RowWalk{stored: NewWalk(t), search: changeSearch{nodes: &nodes{table: t.Nodes}, columns: t.Columns}}
}

// Start is like [Walk.Start].
func (w *RowWalk) Start(key string, t *Trail, r Range, backwards bool) {
	w.search.key, w.ledger, w.wanted, w.backwards, w.changes = key, Ledger{}, r, backwards, nil
	if t.Ledger.IsWide() {
		w.ledger, r.UntilMin = t.Ledger, max(r.UntilMin, t.Ledger.end()+1)
	}
	w.stored.Start(t, r, backwards)
}

// StartUnstored is like Start, for only those versions that a [Scan] does not find.
func (w *RowWalk) StartUnstored(key string, t *Trail, r Range) {
	r.UntilMin = max(r.UntilMin, t.Ledger.derivedFrom)
	w.Start(key, &Trail{Ledger: t.Ledger}, r, false)
}

// Next returns nil at the end, or with an error.
func (w *RowWalk) Next() (*Version, error) {
	first, second := w.nextDerived, w.stored.Next
	if w.backwards {
		first, second = second, first
	}
	if v, err := first(); v != nil || err != nil {
		return v, err
	}
	return second()
}

func (w *RowWalk) nextDerived() (*Version, error) {
	if len(w.changes) < 2 && !w.ledger.IsEmpty() {
		if err := w.findChanges(); err != nil {
			return nil, err
		}
		if len(w.changes) < derivedAtOnce {
			w.ledger = Ledger{}
		}
	}
	if len(w.changes) < 2 {
		return nil, nil
	}
	begin, end := w.changes[0], w.changes[1]
	if w.changes = w.changes[1:]; w.backwards {
		begin, end = end, begin
		w.wanted.UntilMax = begin.At.Position()
	} else {
		w.wanted.SinceMin = end.At.Position()
	}
	e := Ended{Key: w.search.key, Since: begin.At.Position(), Until: end.At.Position(), Ordinal: end.At.Ordinal(), Partial: begin.Partial}
	w.body = e.appendHeader(w.body[:0], nil)
	for _, value := range begin.Values {
		w.body = appendValue(w.body, value)
	}
	if err := w.version.decode(entry{e.id(), w.body}); err != nil {
		return nil, err
	}
	return &w.version, nil
}

// findChanges finds the changes that enclose the next wanted versions.
func (w *RowWalk) findChanges() error {
	r, l := w.wanted, &w.ledger
	if w.backwards {
		end, err := w.search.first(l, r.SinceMax+1, r.UntilMax, false)
		if err != nil {
			return err
		}
		if end.Values != nil {
			r.UntilMax = end.At.Position()
		}
	} else if r.UntilMin > r.SinceMin {
		begin, err := w.search.first(l, r.SinceMin, r.UntilMin-1, true)
		if err != nil {
			return err
		}
		r.SinceMin = max(r.SinceMin, begin.At.Position())
	}
	var err error
	w.changes, err = w.search.find(l, r.SinceMin, r.UntilMax, w.backwards, func(n int, at firn.Position) bool {
		if w.backwards {
			return n == derivedAtOnce || at < r.UntilMin
		}
		return n == derivedAtOnce || at > r.SinceMax
	})
	return err
}
