package keys

import (
	"encoding/binary"
	"slices"

	"github.com/firndb/firn"
	"github.com/firndb/firn/internal/encoding/codec"
)

// Progress is the state of the store, a single value that every batch rewrites.
// Because it is in the same batch as the changes that it describes, each entry
// is applied exactly once, even after a crash.
//
//	version     1
//	index       uvarint, of the last entry applied
//	term        uvarint
//	chain       8 bytes, the hash after that entry
//	head        uvarint
//	time        uvarint, µs since 1970, of the last event
//	layer       uvarint, the open one
//	first       uvarint, its first position
//	totals      uvarint each: system events, streams, system streams, bytes of
//	            records, changes of life, limits set on categories, snapshots
type Progress struct {
	Index, Term uint64
	Chain       uint64
	Head        firn.Position
	Time        int64
	Layer       uint32
	First       firn.Position
	Totals      Totals
}

// Totals count everything that was ever written, including what is hidden now.
// Only Snapshots counts what exists now.
type Totals struct {
	SystemEvents  uint64
	Streams       uint64
	SystemStreams uint64
	Bytes         uint64
	Changes       uint64
	Shared        uint64 // changes of the limits of categories
	Snapshots     uint64 // existing snapshots
}

func (p *Progress) Append(dst []byte) []byte {
	dst = append(dst, ValueVersion)
	dst = binary.AppendUvarint(dst, p.Index)
	dst = binary.AppendUvarint(dst, p.Term)
	dst = binary.BigEndian.AppendUint64(dst, p.Chain)
	for _, n := range []uint64{
		uint64(p.Head), uint64(p.Time), uint64(p.Layer), uint64(p.First),
		p.Totals.SystemEvents, p.Totals.Streams, p.Totals.SystemStreams, p.Totals.Bytes, p.Totals.Changes, p.Totals.Shared, p.Totals.Snapshots,
	} {
		dst = binary.AppendUvarint(dst, n)
	}
	return dst
}

func ParseProgress(value []byte) (Progress, error) {
	r := ReadValue(value)
	p := Progress{Index: r.Uvarint(), Term: r.Uvarint(), Chain: r.Uint64()}
	p.Head, p.Time = firn.Position(r.Uvarint()), int64(r.Uvarint())
	p.Layer, p.First = r.Uvarint32(), firn.Position(r.Uvarint())
	p.Totals = Totals{
		SystemEvents: r.Uvarint(), Streams: r.Uvarint(), SystemStreams: r.Uvarint(),
		Bytes: r.Uvarint(), Changes: r.Uvarint(), Shared: r.Uvarint(), Snapshots: r.Uvarint(),
	}
	if !r.Done() || p.First == 0 || p.First > p.Head+1 {
		return Progress{}, DamagedValue(Meta(MetaApplied), value)
	}
	return p, nil
}

// Settings are the limits on which the results of Apply depend.
type Settings struct {
	LayerEvents int
	LayerBytes  int
	Window      uint64
}

// InWindow reports whether a repeated append may still have to be recognised by a layer's events.
func (s Settings) InWindow(layer *Layer, head firn.Position) bool {
	return uint64(layer.Last)+s.Window > uint64(head)
}

// The highest settings that the formats allow.
const (
	LayerEventsMax = 1 << 24 // tables of ids store a place and a kind in one number
	LayerBytesMax  = 1 << 30 // blocks and offsets within a layer have 32 bits
	WindowMax      = 1 << 32
)

// Append encodes the settings: version 1, then layer events, layer bytes and
// window, uvarint each.
func (s *Settings) Append(dst []byte) []byte {
	dst = append(dst, ValueVersion)
	dst = binary.AppendUvarint(dst, uint64(s.LayerEvents))
	dst = binary.AppendUvarint(dst, uint64(s.LayerBytes))
	return binary.AppendUvarint(dst, s.Window)
}

func ParseSettings(value []byte) (Settings, error) {
	r := ReadValue(value)
	events, size, window := r.Uvarint(), r.Uvarint(), r.Uvarint()
	if !r.Done() || events == 0 || events > LayerEventsMax || size == 0 || size > LayerBytesMax || window == 0 || window > WindowMax {
		return Settings{}, DamagedValue(Meta(MetaSettings), value)
	}
	return Settings{LayerEvents: int(events), LayerBytes: int(size), Window: window}, nil
}

// Identity is set by a SetIdentity command: version 1, cluster, history, 16 bytes
// each. In version 2 one or more forks follow: position, uvarint; history, 16 bytes.
type Identity struct {
	Cluster, History [16]byte
	Forks            []Fork // by position; never changed in place
}

// Fork says that a restore or a recovery began a history after a position. The history
// before may have had other events after it.
type Fork struct {
	After   firn.Position
	History [16]byte
}

// Forked returns the forks of a history that begins after a position.
func (i *Identity) Forked(after firn.Position, history [16]byte) []Fork {
	earlier := slices.DeleteFunc(slices.Clone(i.Forks), func(f Fork) bool { return f.After >= after })
	return append(earlier, Fork{after, history})
}

const identityVersionForks = 2

func (i *Identity) Append(dst []byte) []byte {
	version := byte(ValueVersion)
	if len(i.Forks) > 0 {
		version = identityVersionForks
	}
	dst = append(dst, version)
	dst = append(append(dst, i.Cluster[:]...), i.History[:]...)
	for _, f := range i.Forks {
		dst = append(binary.AppendUvarint(dst, uint64(f.After)), f.History[:]...)
	}
	return dst
}

func ParseIdentity(value []byte) (i Identity, err error) {
	r := ReadValue(value)
	moreForks := len(value) > 0 && value[0] == identityVersionForks
	if moreForks {
		r = codec.Reader{Rest: value[1:]}
	}
	copy(i.Cluster[:], r.Take(len(i.Cluster)))
	copy(i.History[:], r.Take(len(i.History)))
	for ; moreForks; moreForks = len(r.Rest) > 0 && r.Failed == "" {
		f := Fork{After: firn.Position(r.Uvarint())}
		copy(f.History[:], r.Take(len(f.History)))
		i.Forks = append(i.Forks, f)
	}
	if !r.Done() {
		return Identity{}, DamagedValue(Meta(MetaIdentity), value)
	}
	return i, nil
}

// AppendChain encodes the value of m|chain: version 1, then the hash, 8 bytes.
func AppendChain(dst []byte, hash uint64) []byte {
	return binary.BigEndian.AppendUint64(append(dst, ValueVersion), hash)
}

func ParseChain(key, value []byte) (uint64, error) {
	r := ReadValue(value)
	hash := r.Uint64()
	if !r.Done() {
		return 0, DamagedValue(key, value)
	}
	return hash, nil
}
