package past

import (
	"cmp"
	"math"
	"math/bits"
	"slices"

	"github.com/firndb/firn"
)

// Writer collects changes of the past, and writes them in the order of the tables.
//
// Its caller keeps the horizon: no stored version ends at or before it.
type Writer struct {
	tables Tables
	nodes  nodes

	levels    [untilBits + 1][]entry
	changes   int    // in all levels
	bodies    []byte // of the added versions
	texts     []textChange
	textBytes int
}

type textChange struct {
	key  int64
	text string // "": it is removed
}

// NewWriter returns a writer without changes.
func NewWriter(t Tables) *Writer { return &Writer{tables: t, nodes: nodes{table: t.Nodes}} }

// Buffered returns about how many bytes wait for [Writer.Flush].
func (w *Writer) Buffered() int { return len(w.bodies) + w.textBytes + 32*w.changes }

// Add adds the newest version of a row. Its values are the Next of the one before, if that has any.
func (w *Writer) Add(t *Trail, e *Ended, horizon firn.Position) {
	if e.Until <= horizon {
		w.clear(t)
		return
	}
	t.count++
	kept, start := len(t.roots)-bits.TrailingZeros64(t.count), len(w.bodies)
	b := e.appendHeader(w.bodies, t.roots[kept:])
	for column, value := range e.Values {
		if text, _ := value.(string); len(text) >= sharedBytesMin {
			b = w.appendLarge(b, t, e, column, text)
		} else {
			b = appendValue(b, value)
		}
	}
	added := entry{e.id(), b[start:]}
	w.bodies, t.roots = b, append(t.roots[:kept], added.id)
	w.change(added)
}

func (w *Writer) change(e entry) {
	w.levels[e.id.level()] = append(w.levels[e.id.level()], e)
	w.changes++
}

// clear empties a trail whose versions are gone.
func (w *Writer) clear(t *Trail) {
	for _, s := range t.shares {
		w.texts = append(w.texts, textChange{key: s.text})
	}
	*t = Trail{Ledger: t.Ledger}
}

// remove removes a version of which no column was read, with the texts that belong to it.
func (w *Writer) remove(v *Version) error {
	w.change(entry{id: v.id})
	for len(v.unread.rest) > 0 {
		if f := v.unread.field(); f.tag == tagLastShared {
			w.texts = append(w.texts, textChange{key: int64(f.number)})
		}
	}
	return v.unread.err()
}

// Remove removes all stored versions of a row.
func (w *Writer) Remove(t *Trail, horizon firn.Position) error {
	const changesMax = 1 << 16
	if t.count > 0 && len(w.bodies) > 0 {
		if err := w.Flush(); err != nil {
			return err
		}
	}
	walk := NewWalk(w.tables)
	walk.Start(t, After(horizon), true) // which reads no version twice
	w.clear(t)
	for {
		v, err := walk.Next()
		if v == nil {
			return err
		}
		if err = w.remove(v); err == nil && w.changes >= changesMax {
			err = w.Flush()
		}
		if err != nil {
			return err
		}
	}
}

// Expire moves the horizon towards a position, by about n versions. It returns the new horizon.
func (w *Writer) Expire(through firn.Position, n int) (horizon firn.Position, _ error) {
	if err := w.Flush(); err != nil {
		return 0, err
	}
	scan := NewScan(w.tables)
	scan.Start(Range{SinceMax: through, UntilMax: through})
	for ; ; n-- {
		v, err := scan.Next()
		if v == nil {
			return through, err
		}
		if n <= 0 && v.Until > horizon {
			return horizon, nil
		}
		if err := w.remove(v); err != nil {
			return 0, err
		}
		horizon = v.Until
	}
}

// Truncate removes what was added after a position, for a caller whose trails are of that position.
func (w *Writer) Truncate(after firn.Position) error {
	if err := w.Flush(); err != nil {
		return err
	}
	if err := w.nodes.truncate(after); err != nil {
		return err
	}
	if err := w.tables.Texts.Delete(textKey(after+1, 0, 0), math.MaxInt64); err != nil {
		return err
	}
	scan := NewScan(w.tables)
	scan.Start(After(after))
	for {
		v, err := scan.Next()
		if v == nil {
			return err
		}
		w.change(entry{id: v.id})
	}
}

// Flush writes the changes. After an error the caller must undo its transaction.
func (w *Writer) Flush() (err error) {
	if err := w.nodes.flush(); err != nil {
		return err
	}
	m := merger{table: w.tables.Blocks}
	for level, changes := range &w.levels {
		// A version is never removed while it is buffered, so its removal is the earlier change.
		slices.SortFunc(changes, func(a, b entry) int { return cmp.Or(cmp.Compare(a.id, b.id), len(a.body)-len(b.body)) })
		if err := m.merge(changes); err != nil {
			return err
		}
		clear(changes)
		w.levels[level] = changes[:0]
	}
	for _, t := range w.texts {
		if t.text == "" {
			err = w.tables.Texts.Delete(t.key, t.key)
		} else {
			err = w.tables.Texts.Put(t.key, []byte(t.text))
		}
		if err != nil {
			return err
		}
	}
	w.changes, w.bodies, w.texts, w.textBytes = 0, w.bodies[:0], nil, 0
	return nil
}
