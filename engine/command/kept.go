package command

import (
	"cmp"
	"encoding/binary"
	"maps"
	"slices"
	"time"

	"github.com/firndb/firn"
	"github.com/firndb/firn/internal/encoding/codec"
)

// HoldDefault is not stored with a group, so that 0.6 encodes the same definition.
const HoldDefault = 7 * 24 * time.Hour

// HoldOf returns how long scavenges leave hidden events for a group.
func HoldOf(g *firn.Group) time.Duration {
	if g.SkipHidden {
		return 0
	}
	return cmp.Or(g.Hold, HoldDefault)
}

// Cutoff is a position and a time as of which events are hidden or not.
type Cutoff struct {
	Position firn.Position `json:"position"`
	Micros   int64         `json:"time_us"`
}

// Earliest returns a cutoff that is after neither of two.
func (c Cutoff) Earliest(other Cutoff) Cutoff {
	return Cutoff{min(c.Position, other.Position), min(c.Micros, other.Micros)}
}

// Kept bounds a scavenge: it says which hidden events stay, unless their stream is tombstoned. The leader
// computes it; see package hold. The event that records the scavenge has it as JSON.
//
//	cutoff      uvarint each: position, time in µs
//	categories  uvarint count, then each, by name: uvarint length, name, cutoff
//	streams     uvarint count, then each, by name: uvarint length, name, uvarint revision
type Kept struct {
	// What was hidden after the cutoff stays, because the leader has not looked at it.
	Cutoff

	Categories map[string]Cutoff `json:"categories,omitempty"` // have an earlier cutoff; "": all streams
	Streams    map[string]uint64 `json:"streams,omitempty"`    // keep their events from this revision on
}

// HasHolds reports whether more stays than what was hidden after the cutoff. k may be nil.
func (k *Kept) HasHolds() bool { return k != nil && len(k.Categories)+len(k.Streams) > 0 }

// CutoffOf returns the cutoff of a category's streams.
func (k *Kept) CutoffOf(category string) Cutoff {
	at := k.Cutoff
	for _, name := range [...]string{"", category} {
		if earlier, found := k.Categories[name]; found {
			at = at.Earliest(earlier)
		}
	}
	return at
}

// FirstCutoff returns a cutoff that is after that of no category.
func (k *Kept) FirstCutoff() Cutoff {
	at := k.Cutoff
	for _, earlier := range k.Categories {
		at = at.Earliest(earlier)
	}
	return at
}

// Append appends the cutoff's encoding.
func (c Cutoff) Append(dst []byte) []byte {
	return binary.AppendUvarint(binary.AppendUvarint(dst, uint64(c.Position)), uint64(c.Micros))
}

// ReadCutoff reads what [Cutoff.Append] has written.
func ReadCutoff(r *codec.Reader) Cutoff {
	return Cutoff{firn.Position(r.Uvarint()), int64(r.Uvarint())}
}

// Append appends the encoding.
func (k *Kept) Append(dst []byte) []byte {
	dst = binary.AppendUvarint(k.Cutoff.Append(dst), uint64(len(k.Categories)))
	for _, name := range slices.Sorted(maps.Keys(k.Categories)) {
		dst = k.Categories[name].Append(codec.AppendBytes(dst, name))
	}
	dst = binary.AppendUvarint(dst, uint64(len(k.Streams)))
	for _, name := range slices.Sorted(maps.Keys(k.Streams)) {
		dst = binary.AppendUvarint(codec.AppendBytes(dst, name), k.Streams[name])
	}
	return dst
}

// ReadKept reads what [Kept.Append] has written.
func ReadKept(r *codec.Reader) *Kept {
	return &Kept{ReadCutoff(r), readNamed(r, ReadCutoff), readNamed(r, (*codec.Reader).Uvarint)}
}

func readNamed[T any](r *codec.Reader, read func(*codec.Reader) T) (all map[string]T) {
	var last string
	for n := r.Count(); n > 0 && r.Failed == ""; n-- {
		name := string(r.Bytes())
		if all == nil {
			all = map[string]T{}
		} else if name <= last {
			r.Fail("order of names")
		}
		all[name], last = read(r), name
	}
	return all
}
