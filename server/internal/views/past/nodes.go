package past

import (
	"maps"
	"math"
	"slices"

	"github.com/firndb/firn"
)

const (
	heightBits      = 6
	changedCellsMax = 128 << 10
)

// nodes reads the nodes of ledgers, and collects their changes.
type nodes struct {
	table   Table            // nil: the view has no ledgers
	changed map[int64][]item // nil: it is removed
	width   int              // the cells of an item
	buffer  []byte
}

// nodeKey sorts nodes by their last events, so new events write only at the end of the table.
func nodeKey(last Source, height int) int64 { return int64(last)<<heightBits | int64(height) }

func (n *nodes) get(parent *item) (children []item, err error) {
	key := nodeKey(parent.last, parent.height)
	children, isChanged := n.changed[key]
	if !isChanged {
		if _, n.buffer, err = n.table.Ceiling(key, key, n.buffer[:0]); err != nil {
			return nil, err
		}
		d := decoder{rest: n.buffer}
		if children = d.items(); d.short {
			return nil, ErrCorrupt
		}
	}
	if len(children) == 0 || len(children[0].Cells) != len(parent.Cells) {
		return nil, ErrCorrupt
	}
	return children, nil
}

// take is like get, and removes the node.
func (n *nodes) take(parent *item) ([]item, error) {
	children, err := n.get(parent)
	n.set(parent, nil)
	return children, err
}

func (n *nodes) put(children []item) (parent item) {
	last := &children[len(children)-1]
	parent = item{last.last, last.height + 1, totalOf(children)}
	n.set(&parent, children)
	return parent
}

func (n *nodes) set(parent *item, children []item) {
	if n.changed == nil {
		n.changed = map[int64][]item{}
	}
	n.changed[nodeKey(parent.last, parent.height)], n.width = children, len(parent.Cells)
}

func (n *nodes) changedCells() int { return len(n.changed) * fanOut * (1 + n.width) }

func (n *nodes) flushIfFull() error {
	if n.changedCells() < changedCellsMax {
		return nil
	}
	return n.flush()
}

func (n *nodes) flush() (err error) {
	for _, key := range slices.Sorted(maps.Keys(n.changed)) {
		if children := n.changed[key]; children == nil {
			err = n.table.Delete(key, key)
		} else {
			err = n.table.Put(key, appendItems(make([]byte, 0, 256), children))
		}
		if err != nil {
			return err
		}
	}
	n.changed = nil
	return nil
}

// truncate removes the nodes that events after a position have added.
func (n *nodes) truncate(after firn.Position) error {
	if n.table == nil {
		return nil
	}
	return n.table.Delete(nodeKey(SourceAt(after+1, 0), 0), math.MaxInt64)
}
