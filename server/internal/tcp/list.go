package tcp

import (
	"iter"

	"github.com/firndb/firn/server/wire"
)

// list answers a call with a list: with frames that have some items each, as
// far as the credit allows, then End.
type list[T any] struct {
	items   iter.Seq2[T, error]
	credit  uint64       // that the request grants
	size    func(*T) int // bytes of the item's strings; numbers are added by list
	message func([]T) wire.Message
}

const (
	itemsMax   = 512 // in one frame
	itemAround = 128 // bytes for the numbers of one item
)

func (l list[T]) answer(j job) (wire.Message, error) {
	j.call.grant(l.credit)
	var some []T
	bytes := 0
	flush := func() error {
		if len(some) == 0 {
			return nil
		}
		if err := j.beginBatch(); err != nil {
			return err
		}
		frame := j.frame(l.message(some))
		some, bytes = some[:0], 0
		return j.endBatch(frame)
	}
	for item, err := range l.items {
		if err != nil {
			// The client still gets what was listed before the error.
			if flushErr := flush(); flushErr != nil {
				return nil, flushErr
			}
			return nil, err
		}
		size := l.size(&item) + itemAround
		if len(some) == itemsMax || bytes+size > min(batchBytes, int(j.conn.limits.FrameBytes)-itemAround) {
			if err := flush(); err != nil {
				return nil, err
			}
		}
		some = append(some, item)
		bytes += size
	}
	if err := flush(); err != nil {
		return nil, err
	}
	return &wire.Plain{Is: wire.KindEnd}, nil
}

// each yields the error if there is one, or else the items.
func each[T any](items []T, err error) iter.Seq2[T, error] {
	return func(yield func(T, error) bool) {
		if err != nil {
			var none T
			yield(none, err)
			return
		}
		for _, item := range items {
			if !yield(item, nil) {
				return
			}
		}
	}
}
