package history

import (
	"fmt"
	"strconv"

	"github.com/firndb/firn"
	"github.com/firndb/firn/internal/encoding/jsonline"
	"github.com/firndb/firn/internal/encoding/rawjson"
)

// Patch is a list of operations that turn one state into another.
type Patch []firn.PatchOperation

// Diff returns a patch that turns one JSON value into another; it is empty if
// they are equal. Objects are compared member by member. Equal items of two
// arrays are matched with each other, unless the arrays differ in too many
// items.
func Diff(from, to []byte) (Patch, error) {
	a, err := parse(from)
	if err != nil {
		return nil, err
	}
	b, err := parse(to)
	if err != nil {
		return nil, err
	}
	return diff(&a, &b)
}

// ReportBytesMax limits the size of a patch, and of the result of [Past.Blame]:
// a long path may occur in it many times.
const ReportBytesMax = 12 << 20

// around is about how many bytes an operation takes besides its path and
// values.
const around = 16

func diff(a, b *rawjson.Value) (Patch, error) {
	var d differ
	d.value("", a, b)
	if d.bytes > ReportBytesMax {
		return nil, firn.Errorf(firn.ErrTooLarge, "the diff exceeds the limit of %d bytes; read the two states instead", ReportBytesMax)
	}
	return d.patch, nil
}

type differ struct {
	patch Patch
	bytes int // size of the patch
}

// room reserves space for an operation, and reports whether there is enough.
func (d *differ) room(path string, bytes int) bool {
	d.bytes += len(path) + bytes + around
	return d.bytes <= ReportBytesMax
}

func (d *differ) add(path string, is *rawjson.Value) {
	if b := is.Bytes(); d.room(path, len(b)) {
		d.patch = append(d.patch, firn.PatchOperation{Op: "add", Path: path, Is: b})
	}
}

func (d *differ) remove(path string, was *rawjson.Value) {
	if b := was.Bytes(); d.room(path, len(b)) {
		d.patch = append(d.patch, firn.PatchOperation{Op: "remove", Path: path, Was: b})
	}
}

func (d *differ) replace(path string, was, is *rawjson.Value) {
	if a, b := was.Bytes(), is.Bytes(); d.room(path, len(a)+len(b)) {
		d.patch = append(d.patch, firn.PatchOperation{Op: "replace", Path: path, Was: a, Is: b})
	}
}

func (d *differ) value(path string, a, b *rawjson.Value) {
	kind := a.Kind()
	switch {
	case d.bytes > ReportBytesMax: // too large: the result will not be used
	case equal(a, b):
	case kind != b.Kind() || kind != rawjson.Object && kind != rawjson.Array:
		d.replace(path, a, b)
	case kind == rawjson.Object:
		d.object(path, a, b)
	default:
		d.array(path, a, b)
	}
}

func (d *differ) object(path string, a, b *rawjson.Value) {
	for name, v := range a.Members() {
		at := path + "/" + rawjson.EscapeToken(name.String())
		if w := b.Member(name); w == nil {
			d.remove(at, v)
		} else {
			d.value(at, v, w)
		}
	}
	for name, w := range b.Members() {
		if a.Member(name) == nil {
			d.add(path+"/"+rawjson.EscapeToken(name.String()), w)
		}
	}
}

// array compares two arrays. Between two matched items, it pairs the removed
// items with the added ones in order. So an item that has partly changed is
// changed in place, not replaced.
func (d *differ) array(path string, a, b *rawjson.Value) {
	at := func(i int) string { return path + "/" + strconv.Itoa(i) }
	i, j, place := 0, 0, 0 // the next items of a and b, and the index in the patched array
	for _, keep := range append(kept(a, b), [2]int{a.Len(), b.Len()}) {
		for ; i < keep[0] && j < keep[1]; i, j, place = i+1, j+1, place+1 {
			d.value(at(place), a.Item(i), b.Item(j))
		}
		for ; i < keep[0]; i++ {
			d.remove(at(place), a.Item(i))
		}
		for ; j < keep[1]; j, place = j+1, place+1 {
			d.add(at(place), b.Item(j))
		}
		i, j, place = i+1, j+1, place+1
	}
}

// comparisonsMax limits how many pairs of items are compared to match equal
// ones. Above it, items are paired in order.
const comparisonsMax = 250_000

// kept returns the indexes, in a and b, of a longest common subsequence.
func kept(a, b *rawjson.Value) [][2]int {
	n, m := a.Len(), b.Len()
	head := 0
	var all [][2]int
	for ; head < n && head < m && equal(a.Item(head), b.Item(head)); head++ {
		all = append(all, [2]int{head, head})
	}
	tail := 0
	for tail < n-head && tail < m-head && equal(a.Item(n-1-tail), b.Item(m-1-tail)) {
		tail++
	}
	// longest[i][j] is for the items from i on in a, and from j on in b, of the
	// middle part.
	rows, columns := n-head-tail, m-head-tail
	if rows > 0 && columns > 0 && rows <= comparisonsMax/columns {
		longest := make([][]int32, rows+1)
		longest[rows] = make([]int32, columns+1)
		same := make([][]bool, rows)
		for i := rows - 1; i >= 0; i-- {
			longest[i], same[i] = make([]int32, columns+1), make([]bool, columns)
			for j := columns - 1; j >= 0; j-- {
				if same[i][j] = equal(a.Item(head+i), b.Item(head+j)); same[i][j] {
					longest[i][j] = longest[i+1][j+1] + 1
				} else {
					longest[i][j] = max(longest[i+1][j], longest[i][j+1])
				}
			}
		}
		for i, j := 0, 0; i < rows && j < columns; {
			switch {
			case same[i][j]:
				all = append(all, [2]int{head + i, head + j})
				i, j = i+1, j+1
			case longest[i+1][j] >= longest[i][j+1]:
				i++
			default:
				j++
			}
		}
	}
	for i := tail; i > 0; i-- {
		all = append(all, [2]int{n - i, m - i})
	}
	return all
}

// JSON returns the patch as a JSON Patch document (RFC 6902).
func (p Patch) JSON() []byte {
	all := make([][]byte, len(p))
	for i, op := range p {
		var o jsonline.Object
		o.String("op", op.Op)
		o.String("path", op.Path)
		if op.Is != nil {
			o.JSON("value", op.Is)
		}
		all[i] = o.Bytes()
	}
	return jsonline.List(all)
}

// Lines returns the patch for people, one operation per line: + for added, -
// for removed, ~ for changed. The index of an array's item is the one at the
// time of the operation.
func (p Patch) Lines() []string {
	lines := make([]string, len(p))
	for i, op := range p {
		path := Clean(op.Path)
		if path == "" {
			path = "(the whole)"
		}
		switch op.Op {
		case "add":
			lines[i] = fmt.Sprintf("+ %s: %s", path, Shown(op.Is))
		case "remove":
			lines[i] = fmt.Sprintf("- %s: %s", path, Shown(op.Was))
		default:
			lines[i] = fmt.Sprintf("~ %s: %s → %s", path, Shown(op.Was), Shown(op.Is))
		}
	}
	return lines
}

// Shown returns a value for display on one line. A long value is shortened.
func Shown(value []byte) string {
	const most = 200
	text := Clean(string(value))
	if runes := []rune(text); len(runes) > most {
		return string(runes[:most]) + "…"
	}
	return text
}
