package engine

import (
	"github.com/firndb/firn"
	"github.com/firndb/firn/engine/command"
	"github.com/firndb/firn/engine/internal/lookup"
)

// CountStream returns how many visible events a stream has after one position, up to another. Unless
// owed is zero, the events that are owed after that cutoff count too.
func (s Sight) CountStream(stream string, after, through firn.Position, owed command.Cutoff) (n uint64, err error) {
	visible, err := s.Visible([]string{stream})
	if err != nil {
		return 0, err
	}
	err = s.withReader(func(l *lookup.Reader) error {
		counted := uint64(visible[0].First)
		if owed.Position > 0 && counted > 0 {
			firstOwed, err := l.FirstVisible(stream, owedBound(owed))
			if err != nil {
				return err
			}
			counted = min(counted, firstOwed)
		}
		first, err := l.NextAt(stream, after)
		if err != nil {
			return err
		}
		end, err := l.NextAt(stream, through)
		n = end - min(end, max(first, counted))
		return err
	})
	return n, err
}
