package engine

import (
	"github.com/firndb/firn"
	"github.com/firndb/firn/engine/internal/lookup"
)

// CountStream returns how many visible events a stream has after one position, up to another.
func (s Sight) CountStream(stream string, after, through firn.Position) (n uint64, err error) {
	visible, err := s.Visible([]string{stream})
	if err != nil {
		return 0, err
	}
	err = s.withReader(func(l *lookup.Reader) error {
		first, err := l.NextAt(stream, after)
		if err != nil {
			return err
		}
		end, err := l.NextAt(stream, through)
		n = end - min(end, max(first, uint64(visible[0].First)))
		return err
	})
	return n, err
}
