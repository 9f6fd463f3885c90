package history

import (
	"context"
	"strconv"

	"github.com/firndb/firn"
	"github.com/firndb/firn/internal/encoding/rawjson"
)

// Blame returns the fields of the state at p.End, each with the last event that
// changed it: before that event the field did not exist or had another value.
// Fields are scalars, and empty objects and arrays. An item of an array is
// identified by its index, so an item that moved counts as changed. within
// selects one field, or the fields in it, as a JSON Pointer; "" selects all.
//
// Blame reads only as much of the past as it needs: it goes backwards from the
// end, in pieces that grow, until every field has its event.
func (p *Past) Blame(ctx context.Context, within string) ([]firn.BlamedField, error) {
	pointer, err := rawjson.ParsePointer(within)
	if err != nil {
		return nil, firn.Errorf(firn.ErrInvalid, "%v", err)
	}
	last, err := p.Source.State(ctx, p.End)
	if err != nil {
		return nil, err
	}
	tree, err := parse(last.State)
	if err != nil {
		return nil, err
	}
	top := tree.Get(pointer)
	if top == nil {
		return nil, firn.Errorf(firn.ErrNotFound, "the state has no field %.100q", within)
	}
	b := blame{root: &field{}, pointer: pointer}
	b.add(b.root, within, top)
	if b.bytes > ReportBytesMax {
		return nil, firn.Errorf(firn.ErrTooLarge, "the fields and their paths exceed the limit of %d bytes; select a part of the state", ReportBytesMax)
	}
	if p, err = p.anchored(ctx, p.Begin); err != nil {
		return nil, err
	}
	size := uint64(256)
	for end := p.End; end > p.Begin && b.open > 0; size *= 8 {
		from := p.Begin
		if end-p.Begin > size {
			from = end - size
		}
		if err := p.changes(ctx, from, end, b.step); err != nil {
			return nil, err
		}
		b.settle()
		end = from
	}
	return b.found, nil
}

// field is a field of the state, or an object or array that has fields.
type field struct {
	name     rawjson.Name
	item     int // index in an array; -1: it is a member of an object
	children []*field
	names    map[string]*field // children by name, once one was looked up
	place    int               // index in blame.found; only for a leaf
	last     *firn.EventInfo   // the last event in the current piece that changed it
	settled  bool              // it has its event, and so has everything in it
}

// aroundField is about how many bytes a field takes besides its path and value.
const aroundField = 96

type blame struct {
	pointer rawjson.Pointer
	root    *field
	found   []firn.BlamedField
	open    int // number of fields without an event
	bytes   int // size of found
}

// add adds the fields of a value.
func (b *blame) add(f *field, path string, v *rawjson.Value) {
	if b.bytes > ReportBytesMax {
		return // too large: the result will not be used
	}
	if v.Len() == 0 {
		b.bytes += len(path) + len(v.Bytes()) + aroundField
		f.place = len(b.found)
		b.found = append(b.found, firn.BlamedField{Path: path, Value: v.Bytes()})
		b.open++
		return
	}
	for name, child := range v.Members() {
		c := &field{name: name, item: -1}
		f.children = append(f.children, c)
		b.add(c, path+"/"+rawjson.EscapeToken(name.String()), child)
	}
	if v.Kind() == rawjson.Array {
		for i := range v.Len() {
			c := &field{item: i}
			f.children = append(f.children, c)
			b.add(c, path+"/"+strconv.Itoa(i), v.Item(i))
		}
	}
}

// step records which fields an event has changed.
func (b *blame) step(s *step) error {
	var event *firn.EventInfo
	b.walk(b.root, s.before.Get(b.pointer), s.after.Get(b.pointer), func(f *field) {
		if event == nil {
			event = described(s.event)
		}
		f.last = event
	})
	return nil
}

func (b *blame) walk(f *field, before, after *rawjson.Value, changed func(*field)) {
	if f.settled || before == nil && after == nil || before != nil && after != nil && before.SameText(after) {
		return
	}
	if len(f.children) == 0 {
		if !equal(before, after) {
			changed(f)
		}
		return
	}
	if f.children[0].item >= 0 {
		for i := range min(len(f.children), max(length(before), length(after))) {
			b.walk(f.children[i], item(before, i), item(after, i), changed)
		}
		return
	}
	// What the states have is looked up in f, which may have far more.
	for name, v := range members(before) {
		if c := f.member(name); c != nil {
			b.walk(c, v, member(after, name), changed)
		}
	}
	for name, w := range members(after) {
		if c := f.member(name); c != nil && member(before, name) == nil {
			b.walk(c, nil, w, changed)
		}
	}
}

// member returns the field of that name in f, or nil.
func (f *field) member(name rawjson.Name) *field {
	if f.names == nil {
		f.names = make(map[string]*field, len(f.children))
		for _, c := range f.children {
			f.names[c.name.String()] = c
		}
	}
	return f.names[name.String()]
}

// settle fixes the results of a piece. Earlier pieces cannot change them.
func (b *blame) settle() { b.settleField(b.root) }

func (b *blame) settleField(f *field) bool {
	if f.settled {
		return true
	}
	if len(f.children) == 0 {
		if f.last != nil {
			b.found[f.place].Event = f.last
			f.settled = true
			b.open--
		}
		return f.settled
	}
	f.settled = true
	for _, c := range f.children {
		f.settled = b.settleField(c) && f.settled
	}
	return f.settled
}
