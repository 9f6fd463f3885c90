package keys

import (
	"encoding/binary"
	"slices"

	"github.com/firndb/firn"
	"github.com/firndb/firn/engine/command"
	"github.com/firndb/firn/internal/encoding/codec"
)

// Scavenge is a scavenge that decides which events are gone.
type Scavenge struct {
	Position firn.Position // of the event that records it
	Time     int64         // by which ages are judged; never earlier than that of the scavenge before
	Shared   uint64        // number of changes of category limits before it
	Kept     *command.Kept // nil: nothing
}

const scavengesVersionKept = 2

// The value of m|scavenged:
//
//	version    1; 2 if any scavenge has kept something
//	scavenges  uvarint count, then each: uvarint position, time, changes of the
//	           limits of categories before it; in version 2 then 0, or 1 and a command.Kept
func AppendScavenges(dst []byte, all []Scavenge) []byte {
	version := byte(ValueVersion)
	if slices.ContainsFunc(all, func(s Scavenge) bool { return s.Kept != nil }) {
		version = scavengesVersionKept
	}
	dst = binary.AppendUvarint(append(dst, version), uint64(len(all)))
	for _, s := range all {
		for _, n := range []uint64{uint64(s.Position), uint64(s.Time), s.Shared} {
			dst = binary.AppendUvarint(dst, n)
		}
		if s.Kept != nil {
			dst = s.Kept.Append(append(dst, 1))
		} else if version == scavengesVersionKept {
			dst = append(dst, 0)
		}
	}
	return dst
}

func ParseScavenges(key, value []byte) ([]Scavenge, error) {
	r := ReadValue(value)
	withKept := len(value) > 0 && value[0] == scavengesVersionKept
	if withKept {
		r = codec.Reader{Rest: value[1:]}
	}
	all := make([]Scavenge, r.Count())
	for i := range all {
		all[i] = Scavenge{Position: firn.Position(r.Uvarint()), Time: int64(r.Uvarint()), Shared: r.Uvarint()}
		if withKept && r.Byte() != 0 {
			all[i].Kept = command.ReadKept(&r)
		}
		if all[i].Position == 0 || i > 0 && all[i].Position <= all[i-1].Position {
			r.Fail("positions")
		}
	}
	if !r.Done() || len(all) == 0 {
		return nil, DamagedValue(key, value)
	}
	return all, nil
}

// WithScavenge returns the list after one more scavenge. An earlier one stays in the list if limits of
// a category were changed after it, or if the new one has a cutoff before it.
func WithScavenge(all []Scavenge, s Scavenge) []Scavenge {
	first := command.Cutoff{Position: s.Position, Micros: s.Time}
	if s.Kept != nil {
		first = s.Kept.FirstCutoff()
	}
	return append(slices.DeleteFunc(slices.Clone(all), func(earlier Scavenge) bool {
		return earlier.Shared == s.Shared && earlier.Position <= first.Position && earlier.Time <= first.Micros
	}), s)
}

// AppendHoldsBegan appends the value of m|holds: version 1, then a command.Cutoff.
func AppendHoldsBegan(dst []byte, at command.Cutoff) []byte {
	return at.Append(append(dst, ValueVersion))
}

// ParseHoldsBegan reads the value of m|holds.
func ParseHoldsBegan(key, value []byte) (command.Cutoff, error) {
	r := ReadValue(value)
	at := command.ReadCutoff(&r)
	if !r.Done() {
		return at, DamagedValue(key, value)
	}
	return at, nil
}
