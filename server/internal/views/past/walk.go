package past

import (
	"slices"

	"github.com/firndb/firn"
)

// Walk reads the versions of one row.
type Walk struct {
	blocks    Table
	wanted    Range
	backwards bool
	stack     []subtree
	children  []id
	block     block
	version   Version
}

// subtree is a version with its descendants, which are the versions just before it.
type subtree struct {
	root     id
	sinceMin firn.Position
	rootOnly bool
}

// NewWalk returns a walk without versions.
func NewWalk(t Tables) *Walk { return &Walk{blocks: t.Blocks, version: Version{texts: t.Texts}} }

// Start puts the walk before a row's oldest version in a range, or after its newest. The range
// must be after the horizon.
func (w *Walk) Start(t *Trail, r Range, backwards bool) {
	r.UntilMin = max(r.UntilMin, r.SinceMin+1)
	w.wanted, w.backwards, w.stack = r, backwards, w.stack[:0]
	w.push(t.roots, 0)
}

// push adds those of some siblings that may have versions in the range.
func (w *Walk) push(roots []id, sinceMin firn.Position) {
	before := len(w.stack)
	for _, root := range roots {
		if root.until() >= w.wanted.UntilMin && sinceMin <= w.wanted.SinceMax && sinceMin < w.wanted.UntilMax {
			w.stack = append(w.stack, subtree{root: root, sinceMin: sinceMin})
		}
		sinceMin = root.until()
	}
	if !w.backwards {
		slices.Reverse(w.stack[before:])
	}
}

// Next returns nil at the end, or with an error.
func (w *Walk) Next() (*Version, error) {
	for v := &w.version; len(w.stack) > 0; {
		depth := len(w.stack) - 1
		top := w.stack[depth]
		w.stack = w.stack[:depth]
		e, err := w.block.find(w.blocks, top.root)
		if err == nil {
			err = v.decode(e)
		}
		if err != nil {
			return nil, err
		}
		if !top.rootOnly {
			w.children = (&decoder{rest: v.children}).ids(w.children[:0])
			w.push(w.children, top.sinceMin)
		}
		switch {
		case !w.wanted.has(v):
		case w.backwards || len(w.stack) == depth:
			return v, nil
		default: // it follows its descendants
			w.stack = slices.Insert(w.stack, depth, subtree{root: top.root, rootOnly: true})
		}
	}
	return nil, nil
}
