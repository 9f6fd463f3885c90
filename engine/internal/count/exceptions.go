package count

import (
	"bytes"
	"cmp"
	"errors"
	"slices"

	"github.com/firndb/firn"
	"github.com/firndb/firn/engine/internal/keys"
	"github.com/firndb/firn/engine/internal/layers"
	"github.com/firndb/firn/engine/internal/pebbledb"
	"github.com/firndb/firn/engine/record"
)

// exception is an event that may not belong to its layer's majority.
type exception struct {
	position firn.Position
	stream   string
	revision uint64
}

// The budget of a search is in reads of a small event. One that gives up has taken about half as long
// as listing the layer then does.
const (
	positionsPerRead = 10
	budgetMin        = 8 * singleCost
	bytesPerRead     = 512
)

var errTooMany = errors.New("the layer has too many exceptions")

// exceptionSearch reads the exceptions of a sealed layer.
type exceptionSearch struct {
	layer  *keys.Layer
	budget int

	events pebbledb.Iterator
	found  []exception
}

// find returns the exceptions by position. db must show the store at one moment.
func (s *exceptionSearch) find(db pebbledb.Reader, m *majority) (_ []exception, err error) {
	if s.events, err = pebbledb.LayerIter(db, keys.PrefixEvent, s.layer.Number); err != nil {
		return nil, err
	}
	defer s.events.Close()
	var ranges [][2][]byte
	if m.prefix != "" {
		end := keys.AppendLayerKey(nil, keys.PrefixEvent, s.layer.Number+1)
		ranges = [][2][]byte{{s.key(""), s.key(m.prefix)}, {keys.PrefixEnd(s.key(m.prefix)), end}}
	}
	for _, prefix := range m.except {
		ranges = append(ranges, [2][]byte{s.key(prefix), keys.PrefixEnd(s.key(prefix))})
	}
	for _, r := range ranges {
		if err := s.addRange(r[0], r[1]); err != nil {
			return nil, err
		}
	}
	if err := s.addChanged(db, m.prefix); err != nil {
		return nil, err
	}
	if err := layers.EachRemoved(db, s.layer.Number, s.addRemoved); err != nil {
		return nil, err
	}
	slices.SortFunc(s.found, func(a, b exception) int { return cmp.Compare(a.position, b.position) })
	return slices.Compact(s.found), nil
}

func (s *exceptionSearch) key(prefix string) []byte {
	return append(keys.AppendLayerKey(nil, keys.PrefixEvent, s.layer.Number), prefix...)
}

func (s *exceptionSearch) spend(reads int) error {
	if s.budget -= reads; s.budget < 0 {
		return errTooMany
	}
	return nil
}

// addRange adds the events from one key to before another, and leaves the iterator at the next.
func (s *exceptionSearch) addRange(lower, upper []byte) error {
	if err := s.spend(singleCost); err != nil {
		return err
	}
	stream := ""
	for ok := s.events.SeekGE(lower); ok && bytes.Compare(s.events.Key(), upper) < 0; ok = s.events.Next() {
		_, name, revision, valid := keys.ParseEventKey(s.events.Key())
		if !valid {
			return keys.DamagedKey(s.events.Key())
		}
		stored, err := s.events.ValueAndErr()
		if err != nil {
			return err
		}
		n, _, err := record.ParseNode(name, stored)
		if err != nil {
			return err
		}
		if string(name) != stream {
			stream = string(name)
		}
		s.found = append(s.found, exception{n.Position, stream, revision})
		if err := s.spend(1 + len(stored)/bytesPerRead); err != nil {
			return err
		}
	}
	return s.events.Error()
}

// addChanged adds the streams with a prefix that have a life. Lives and events each skip to the
// other's next stream.
func (s *exceptionSearch) addChanged(db pebbledb.Reader, prefix string) error {
	lives, err := pebbledb.PrefixIter(db, keys.PrefixLife)
	if err != nil {
		return err
	}
	defer lives.Close()
	start := append([]byte{keys.PrefixLife}, prefix...)
	for next := start; lives.SeekGE(next) && bytes.HasPrefix(lives.Key(), start); {
		stream, _, ok := keys.ParseNamed(lives.Key()[1:])
		if !ok {
			return keys.DamagedKey(lives.Key())
		}
		lower := append(s.key(string(stream)), keys.NameEnd)
		if err := s.addRange(lower, keys.PrefixEnd(lower)); err != nil || !s.events.Valid() {
			return err
		}
		if _, stream, _, ok = keys.ParseEventKey(s.events.Key()); !ok {
			return keys.DamagedKey(s.events.Key())
		}
		next = keys.AppendLifePrefix(nil, stream)
	}
	return lives.Error()
}

func (s *exceptionSearch) addRemoved(stream string, r *keys.Removed) error {
	for i := range r.Events {
		s.found = append(s.found, exception{r.Events[i].Position, stream, r.First + uint64(i)})
	}
	return s.spend(len(r.Events))
}
