package past

import (
	"encoding/binary"
	"slices"
)

// Total is what one event, or several consecutive events of a row, do to its state.
type Total struct {
	Cells   []Cell // one for each field that the rules change; none if there is no event
	Exists  bool   // the state is not null afterwards
	Partial bool   // one of the events is of a stream with hidden events

	varies bool // a field may change among the events, even if it ends as it began
}

// Cell is what events do to one field: they add to it, or assign it.
type Cell struct {
	Units int64  // of the sum, each 10^-Places
	Size  int64  // the same sum without signs, which bounds the sum of any of the events; at most SizeMax
	Text  string // the last value that was assigned; "" in a sum

	Places      uint8
	IsSet       bool // otherwise the events leave the field as it is
	NeedsNumber bool // the events fail if the field is null before them
}

// SizeMax is the Size of a sum that has overflowed. Its Units mean nothing.
const SizeMax = 1e18

// Plus returns the cell for c's events, followed by those of next.
func (c Cell) Plus(next Cell) Cell {
	c.add(&next)
	return c
}

func (c *Cell) add(next *Cell) {
	switch {
	case !next.IsSet:
	case !c.IsSet || next.Text != "":
		*c = *next
	default:
		places := max(c.Places, next.Places)
		units, size := c.scaledTo(places)
		moreUnits, moreSize := next.scaledTo(places)
		c.Units, c.Size, c.Places = units+moreUnits, min(size+moreSize, SizeMax), places
	}
}

func (c *Cell) scaledTo(places uint8) (units, size int64) {
	units, size = c.Units, c.Size
	for range places - c.Places {
		units, size = 10*units, 10*min(size, SizeMax/10)
	}
	return units, size
}

// Add adds the events that follow. It changes t's cells in place.
func (t *Total) Add(next *Total) {
	if len(t.Cells) == 0 {
		t.Cells = append(t.Cells, make([]Cell, len(next.Cells))...)
	}
	t.Exists, t.Partial, t.varies = t.Exists || next.Exists, t.Partial || next.Partial, t.varies || next.varies
	for i := range next.Cells {
		sum, c := &t.Cells[i], &next.Cells[i]
		replaces := c.Text != "" && sum.IsSet && c.Text != sum.Text
		t.varies = t.varies || replaces || c.Size != 0
		sum.add(c)
	}
}

// Clone returns a total that shares no cells with t.
func (t Total) Clone() Total {
	t.Cells = slices.Clone(t.Cells)
	return t
}

// item is one event of a ledger, or the total of a node.
type item struct {
	last   Source
	height int // 0: an event; else its node has items of one less
	Total
}

// A list of items. Numbers are uvarints.
//
//	the number of items, and of the cells in each
//	for each item:
//	  its height and flags; how far its position is after that of the item before; its ordinal, if flagged
//	  for each cell its places and flags, and what these announce
const (
	itemExists = 1 << iota
	itemPartial
	itemVaries
	itemHasOrdinal
	itemFlagBits = iota
)

const (
	cellUnset    = iota
	cellPositive // the size, which equals the units
	cellSigned   // the size; the size minus the units
	cellText     // the length; the text
	cellSameText // as in the item before

	cellNeedsNumber = 1 << 3
	cellFlagBits    = 4
)

func flagIf(isSet bool, flag uint64) uint64 {
	if isSet {
		return flag
	}
	return 0
}

func appendUvarints(b []byte, numbers ...uint64) []byte {
	for _, n := range numbers {
		b = binary.AppendUvarint(b, n)
	}
	return b
}

func appendItems(b []byte, items []item) []byte {
	if len(items) == 0 {
		return append(b, 0, 0)
	}
	b = appendUvarints(b, uint64(len(items)), uint64(len(items[0].Cells)))
	var before item
	for _, it := range items {
		ordinal := uint64(it.last.Ordinal())
		flags := flagIf(it.Exists, itemExists) | flagIf(it.Partial, itemPartial) | flagIf(it.varies, itemVaries) | flagIf(ordinal > 0, itemHasOrdinal)
		b = appendUvarints(b, uint64(it.height)<<itemFlagBits|flags, uint64(it.last.Position()-before.last.Position()))
		if ordinal > 0 {
			b = appendUvarints(b, ordinal)
		}
		for i, c := range it.Cells {
			b = c.appendTo(b, before.Cells != nil && before.Cells[i].Text == c.Text)
		}
		before = it
	}
	return b
}

func (c Cell) appendTo(b []byte, hasSameText bool) []byte {
	flags := uint64(c.Places)<<cellFlagBits | flagIf(c.NeedsNumber, cellNeedsNumber)
	switch {
	case !c.IsSet:
		return append(b, cellUnset)
	case c.Text != "" && hasSameText:
		return append(b, cellSameText)
	case c.Text != "":
		return append(appendUvarints(b, cellText, uint64(len(c.Text))), c.Text...)
	case c.Units == c.Size:
		return appendUvarints(b, flags|cellPositive, uint64(c.Size))
	}
	return appendUvarints(b, flags|cellSigned, uint64(c.Size), uint64(c.Size-c.Units))
}

func (d *decoder) items() []item {
	count, width := d.uvarint(), d.uvarint()
	if max(count, width, count*width) > uint64(len(d.rest)) {
		*d = decoder{short: true}
		return nil
	}
	items, cells := make([]item, count), make([]Cell, count*width)
	before := item{Total: Total{Cells: cells}}
	for n := range items {
		flags := d.uvarint()
		it := item{height: int(flags >> itemFlagBits), last: SourceAt(before.last.Position(), 0) + Source(d.uvarint()<<OrdinalBits)}
		if flags&itemHasOrdinal != 0 {
			it.last += Source(d.uvarint())
		}
		it.Total = Total{cells[:width:width], flags&itemExists != 0, flags&itemPartial != 0, flags&itemVaries != 0}
		for i := range it.Cells {
			it.Cells[i] = d.cell(before.Cells[i].Text)
		}
		items[n], before, cells = it, it, cells[width:]
	}
	return items
}

func (d *decoder) cell(textBefore string) Cell {
	flags := d.uvarint()
	c := Cell{IsSet: flags != cellUnset, NeedsNumber: flags&cellNeedsNumber != 0, Places: uint8(flags >> cellFlagBits)}
	switch flags % cellNeedsNumber {
	case cellPositive:
		c.Size = int64(d.uvarint())
		c.Units = c.Size
	case cellSigned:
		c.Size = int64(d.uvarint())
		c.Units = c.Size - int64(d.uvarint())
	case cellText:
		c.Text = string(d.bytes(d.uvarint()))
	case cellSameText:
		c.Text = textBefore
	}
	return c
}
