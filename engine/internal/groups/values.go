package groups

import (
	"encoding/binary"
	"slices"

	"github.com/firndb/firn"
	"github.com/firndb/firn/engine/command"
	"github.com/firndb/firn/engine/internal/keys"
	"github.com/firndb/firn/internal/encoding/codec"
)

// Progress is the progress of a group. The caller must not change what it
// points to.
//
// Every matching event is in one of these cases:
//
//   - its position is after Through;
//   - it is in Open;
//   - it is set aside, or waits for an earlier event of its stream that is set
//     aside and holds the stream;
//   - it is settled.
type Progress struct {
	Name    string
	Created firn.Position // position of the group's first definition; differs if a group is deleted and created again
	Step    uint64        // number of steps applied since
	Through firn.Position
	Reached firn.Position   // the highest Through before a rewind: events up to here were delivered before
	Open    []firn.Position // at or below Through, in ascending order
	Counts  command.Counts
	Hidden  uint64 // events that were hidden before the group handled them

	// Since is the position from which the group is known to have left out no event; 0: not recorded yet.
	Since firn.Position

	RewoundAt int64 // µs, of the last rewind since command.VersionHolds; 0: none
}

// Floor returns the position up to which no event is open.
func (g *Progress) Floor() firn.Position {
	if len(g.Open) > 0 {
		return g.Open[0] - 1
	}
	return g.Through
}

// The value of g … p:
//
//	version  1
//	created, step, through, reached  uvarint each
//	due, retrying, parked, waiting   uvarint each
//	open     uvarint count, then each: uvarint, position less the one before
//	hidden   uvarint, only if it or since is above 0
//	since    uvarint, only if above 0
//	rewound  uvarint, only if it and since are above 0
func (g *Progress) Append(dst []byte) []byte {
	dst = append(dst, keys.ValueVersion)
	for _, n := range []uint64{uint64(g.Created), g.Step, uint64(g.Through), uint64(g.Reached), g.Counts.Due, g.Counts.Retrying, g.Counts.Parked, g.Counts.Waiting} {
		dst = binary.AppendUvarint(dst, n)
	}
	if dst = command.AppendGroupTail(command.AppendOpen(dst, g.Open), g.Hidden, g.Since); g.Since == 0 || g.RewoundAt == 0 {
		return dst
	}
	return binary.AppendUvarint(dst, uint64(g.RewoundAt))
}

func ParseProgress(key, value []byte) (*Progress, error) {
	name, rest, ok := parseKey(key)
	r := keys.ReadValue(value)
	g := &Progress{Name: name, Created: firn.Position(r.Uvarint()), Step: r.Uvarint(), Through: firn.Position(r.Uvarint()), Reached: firn.Position(r.Uvarint())}
	g.Counts = command.Counts{Due: r.Uvarint(), Retrying: r.Uvarint(), Parked: r.Uvarint(), Waiting: r.Uvarint()}
	before := firn.Position(0)
	for n := r.Count(); n > 0 && r.Failed == ""; n-- {
		before += firn.Position(r.Uvarint())
		g.Open = append(g.Open, before)
	}
	if g.Hidden, g.Since = command.ReadGroupTail(&r); len(r.Rest) > 0 {
		if g.RewoundAt = int64(r.Uvarint()); g.RewoundAt == 0 {
			r.Fail("rewound")
		}
	}
	if !ok || string(rest) != string(rune(kindProgress)) || !r.Done() {
		return nil, keys.DamagedValue(key, value)
	}
	return g, nil
}

// The value of g … a:
//
//	version   1
//	flags     1 byte: 1 holds · 2 replay · 4 queued · 8 settled
//	revision, attempts  uvarint each
//	due, parked         uvarint each, µs since 1970
//	reason    uvarint length, bytes
func AppendAside(dst []byte, a *command.Aside) []byte {
	dst = append(dst, keys.ValueVersion, a.Flags())
	for _, n := range []uint64{a.Revision, uint64(a.Attempts), a.Due, a.Parked} {
		dst = binary.AppendUvarint(dst, n)
	}
	return codec.AppendBytes(dst, a.Reason)
}

func ParseAside(key, value []byte) (a command.Aside, err error) {
	_, rest, ok := parseKey(key)
	ok = ok && parseAsideKey(rest, &a)
	r := keys.ReadValue(value)
	if flags := r.Take(1); flags != nil {
		ok = ok && a.SetFlags(flags[0])
	}
	a.Revision, a.Attempts, a.Due, a.Parked = r.Uvarint(), r.Uvarint32(), r.Uvarint(), r.Uvarint()
	a.Reason = slices.Clone(r.Bytes())
	if !ok || !r.Done() {
		return command.Aside{}, keys.DamagedValue(key, value)
	}
	return a, nil
}

// The value of g … h: version 1, state, position, uvarint each.
func AppendHolder(dst []byte, a *command.Aside) []byte {
	dst = binary.AppendUvarint(append(dst, keys.ValueVersion), uint64(a.State))
	return binary.AppendUvarint(dst, uint64(a.Position))
}

func ParseHolder(key, value []byte) (state command.AsideState, p firn.Position, err error) {
	r := keys.ReadValue(value)
	number, p := r.Uvarint(), firn.Position(r.Uvarint())
	if !r.Done() || number == 0 || number > uint64(command.AsideParked) {
		return 0, 0, keys.DamagedValue(key, value)
	}
	return command.AsideState(number), p, nil
}
