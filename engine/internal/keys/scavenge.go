package keys

import (
	"encoding/binary"

	"github.com/firndb/firn"
)

// Scavenge is a scavenge that decides which events are gone.
type Scavenge struct {
	Position firn.Position // of the event that records it
	Time     int64         // by which ages are judged; never earlier than that of the scavenge before
	Shared   uint64        // number of changes of category limits before it
}

// The value of m|scavenged:
//
//	version    1
//	scavenges  uvarint count, then each: uvarint position, time, changes of the
//	           limits of categories before it
func AppendScavenges(dst []byte, all []Scavenge) []byte {
	dst = binary.AppendUvarint(append(dst, ValueVersion), uint64(len(all)))
	for _, s := range all {
		for _, n := range []uint64{uint64(s.Position), uint64(s.Time), s.Shared} {
			dst = binary.AppendUvarint(dst, n)
		}
	}
	return dst
}

func ParseScavenges(key, value []byte) ([]Scavenge, error) {
	r := ReadValue(value)
	all := make([]Scavenge, r.Count())
	for i := range all {
		all[i] = Scavenge{firn.Position(r.Uvarint()), int64(r.Uvarint()), r.Uvarint()}
		if all[i].Position == 0 || i > 0 && all[i].Position <= all[i-1].Position {
			r.Fail("positions")
		}
	}
	if !r.Done() || len(all) == 0 {
		return nil, DamagedValue(key, value)
	}
	return all, nil
}

// WithScavenge returns the list after one more scavenge. The last scavenge
// stays in the list only if limits of a category were changed after it.
func WithScavenge(all []Scavenge, s Scavenge) []Scavenge {
	if last := len(all) - 1; last >= 0 && all[last].Shared == s.Shared {
		all = all[:last]
	}
	return append(all[:len(all):len(all)], s)
}
