package tcp

import (
	"iter"

	"github.com/firndb/firn"
	"github.com/firndb/firn/engine/record"
	"github.com/firndb/firn/server/wire"
)

func (j job) sendMark(m *firn.Mark) error {
	if err := j.beginBatch(); err != nil {
		return err
	}
	return j.endBatch(j.frame(&wire.Marks{Marks: []firn.Mark{*m}}))
}

// markFirst sends the mark of a read as soon as the read has set it. A client that has any of the
// events then has their mark too, even if it loses the connection.
func (j job) markFirst(m *firn.Mark, records iter.Seq2[record.Stored, error]) iter.Seq2[record.Stored, error] {
	return func(yield func(record.Stored, error) bool) {
		sent := false
		for stored, err := range records {
			if !sent && err == nil {
				sent, err = true, j.sendMark(m)
			}
			if !yield(stored, err) || err != nil {
				return
			}
		}
		if !sent {
			if err := j.sendMark(m); err != nil {
				yield(record.Stored{}, err)
			}
		}
	}
}
