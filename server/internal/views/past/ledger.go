package past

import (
	"slices"
	"sort"

	"github.com/firndb/firn"
)

// Source names an event in one of its rows: its position, and the row's ordinal in the lowest bits.
type Source int64

// SourceAt returns a source. See [Ended] for the ordinal.
func SourceAt(p firn.Position, ordinal int) Source { return Source(p)<<OrdinalBits | Source(ordinal) }

// Position returns that of the event.
func (s Source) Position() firn.Position { return firn.Position(s >> OrdinalBits) }

// Ordinal tells the rows of one event apart.
func (s Source) Ordinal() int { return int(s & (1<<OrdinalBits - 1)) }

const (
	fanOut = 16

	// narrowEventsMax is how many events a row may have before it is wide. Stored versions are faster to
	// scan than derived ones, and so few events are cheap to fold again.
	narrowEventsMax = 8 * fanOut
)

// Ledger has what each event has contributed to a row of a view with additive rules. It is a forest in
// the order of the log, whose roots are stored with the row. As soon as fanOut roots have one height,
// they move to a node, and their total replaces them. With a fanOut of 3, after fourteen events:
//
//	     1-9        10-12   13   14
//	   /  |  \      / | \
//	1-3  4-6  7-9
//
// So changing one event, or finding the total up to any position, takes one node of each height.
type Ledger struct {
	// ClosedAt is the first event that could not be added exactly; 0: there is none. The ledger ends before
	// it, and the row continues like that of any other view.
	ClosedAt Source

	derivedFrom firn.Position // the versions that its events end from here on are not stored; 0: all are
	roots       []item        // their heights never rise
	total       Total         // of the roots
}

// IsWide reports whether the row's versions are derived from the ledger.
func (l *Ledger) IsWide() bool { return l.derivedFrom != 0 }

// IsEmpty reports whether the ledger has no events.
func (l *Ledger) IsEmpty() bool { return len(l.roots) == 0 }

// Total returns that of all events. The caller must not change it.
func (l *Ledger) Total() *Total { return &l.total }

// Bytes estimates the size of the roots as JSON, which is how rows in memory are counted.
func (l *Ledger) Bytes() int { return 12 * len(l.roots) * (1 + len(l.total.Cells)) }

func (l *Ledger) end() firn.Position {
	if l.IsEmpty() {
		return 0
	}
	return l.roots[len(l.roots)-1].last.Position()
}

func totalOf(items []item) (t Total) {
	for i := range items {
		t.Add(&items[i].Total)
	}
	return t
}

// Append adds the newest event of a row, and keeps its cells.
func (w *Writer) Append(l *Ledger, s Source, event Total) error {
	const nodesMax = narrowEventsMax / fanOut
	if !l.IsWide() && len(l.roots) >= nodesMax && l.roots[nodesMax-1].height > 0 {
		l.derivedFrom = s.Position()
	}
	l.total.Add(&event)
	l.roots = w.pack(append(l.roots, item{last: s, Total: event}))
	return w.nodes.flushIfFull()
}

// pack moves each run of fanOut roots with one height to a node.
func (w *Writer) pack(roots []item) []item {
	for i := 0; i+fanOut <= len(roots); i++ {
		if run := roots[i : i+fanOut]; run[0].height == run[fanOut-1].height {
			return w.pack(slices.Replace(roots, i, i+fanOut, w.nodes.put(slices.Clone(run))))
		}
	}
	return roots
}

// Edit inserts, changes or removes events of a wide row whose ledger is not closed. The sources must be
// sorted. change is called for each in turn, and gets and returns nil for an event that is not in the ledger.
func (w *Writer) Edit(t *Trail, sources []Source, horizon firn.Position, change func(*Total) *Total) error {
	l := &t.Ledger
	if t.count > 0 {
		if err := w.Remove(t, horizon); err != nil {
			return err
		}
	}
	roots, err := w.edit(l.roots, sources, change)
	if err != nil {
		return err
	}
	l.derivedFrom, l.roots = 1, w.pack(roots)
	l.total = totalOf(l.roots)
	return w.nodes.flushIfFull()
}

func (w *Writer) edit(items []item, sources []Source, change func(*Total) *Total) ([]item, error) {
	for len(sources) > 0 {
		i := sort.Search(len(items), func(i int) bool { return items[i].last >= sources[0] })
		if i == len(items) || items[i].height == 0 {
			items, sources = editEvent(items, i, sources[0], change), sources[1:]
			continue
		}
		within, _ := slices.BinarySearch(sources, items[i].last+1)
		children, err := w.nodes.take(&items[i])
		if err == nil {
			children, err = w.edit(children, sources[:within], change)
		}
		if err != nil {
			return nil, err
		}
		parents := make([]item, 0, 2)
		for ; len(children) >= 2*fanOut; children = children[fanOut:] {
			parents = append(parents, w.nodes.put(children[:fanOut:fanOut]))
		}
		if len(children) > 0 {
			parents = append(parents, w.nodes.put(children))
		}
		items, sources = slices.Replace(items, i, i+1, parents...), sources[within:]
	}
	return items, nil
}

// editEvent takes the index at which a source is, or belongs.
func editEvent(items []item, i int, s Source, change func(*Total) *Total) []item {
	var old *Total
	if i < len(items) && items[i].last == s {
		old = new(items[i].Total)
		items = slices.Delete(items, i, i+1)
	}
	if event := change(old); event != nil {
		items = slices.Insert(items, i, item{last: s, Total: *event})
	}
	return items
}

// RemoveLedger empties a ledger, and calls removed for each of its events.
func (w *Writer) RemoveLedger(l *Ledger, removed func(Source) error) error {
	roots := l.roots
	*l = Ledger{}
	return w.removeItems(roots, removed)
}

func (w *Writer) removeItems(items []item, removed func(Source) error) (err error) {
	for i := range items {
		var children []item
		if items[i].height == 0 {
			err = removed(items[i].last)
		} else if children, err = w.nodes.take(&items[i]); err == nil {
			err = w.removeItems(children, removed)
		}
		if err != nil {
			return err
		}
	}
	return w.nodes.flushIfFull()
}

// A ledger precedes the rest of its row's trail, which never begins with 0:
//
//	0            1 byte
//	is wide      1 byte, so that SQL can select such rows; see [IsWideSQL]
//	derivedFrom  uvarint
//	ClosedAt     uvarint
//	roots        see total.go
func (l *Ledger) appendTo(b []byte) []byte {
	if l.IsEmpty() && l.ClosedAt == 0 {
		return b
	}
	b = slices.Grow(b, 64+l.Bytes()/2)
	return appendItems(appendUvarints(b, 0, flagIf(l.IsWide(), 1), uint64(l.derivedFrom), uint64(l.ClosedAt)), l.roots)
}

// IsWideSQL is [Ledger.IsWide] for the column trail.
const IsWideSQL = "trail BETWEEN x'0001' AND x'0002'"

func (d *decoder) ledger() (l Ledger) {
	if len(d.rest) == 0 || d.rest[0] != 0 {
		return l
	}
	d.bytes(2)
	l.derivedFrom, l.ClosedAt = firn.Position(d.uvarint()), Source(d.uvarint())
	l.roots = d.items()
	l.total = totalOf(l.roots)
	return l
}
