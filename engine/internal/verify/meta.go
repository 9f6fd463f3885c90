package verify

import (
	"context"
	"encoding/binary"
	"math"
	"strings"

	"github.com/firndb/firn"
	"github.com/firndb/firn/engine/internal/keys"
	"github.com/firndb/firn/engine/internal/layers"
	"github.com/firndb/firn/engine/internal/lookup"
)

// meta reads and checks the m keys (12), which the other passes need.
func (v *verifier) meta() error {
	v.state = &lookup.State{Progress: keys.Progress{First: 1}, Tail: &layers.View{}}
	lower, upper := []byte{keys.PrefixMeta}, []byte{keys.PrefixMeta + 1}
	chains := map[uint64]uint64{} // at most chainKept
	err := v.each(context.Background(), lower, upper, func(key, value []byte) (err error) {
		switch name := string(key[1:]); {
		case name == keys.MetaApplied:
			v.state.Progress, err = keys.ParseProgress(value)
		case name == keys.MetaSettings:
			v.state.Settings, err = keys.ParseSettings(value)
		case name == keys.MetaIdentity:
			v.state.Identity, err = keys.ParseIdentity(value)
		case name == keys.MetaScavenged:
			v.state.Scavenges, err = keys.ParseScavenges(key, value)
		case name == keys.MetaHolds:
			_, err = keys.ParseHoldsBegan(key, value)
		case name == keys.MetaArchive:
			_, err = keys.ParseArchive(key, value)
		case name == keys.MetaBucket:
			_, err = keys.ParseBucketRecord(key, value)
		case name == keys.MetaSwept, name == keys.MetaLoosenings:
			_, err = keys.ParseNumber(key, value)
		case name == keys.MetaResized:
			v.resized, err = keys.ParseNumber(key, value)
		case name == keys.MetaVersion:
			v.state.Version, err = keys.ParseNumber(key, value)
		case name == keys.MetaFormat:
			var version uint64
			if version, err = keys.ParseNumber(key, value); err == nil && version != keys.FormatVersion {
				return v.fault(12, key, "", 0, "the format is %d, this release supports %d", version, keys.FormatVersion)
			}
		case strings.HasPrefix(name, keys.MetaChain+"\x00") && len(name) == len(keys.MetaChain)+9:
			chains[binary.BigEndian.Uint64(key[len(key)-8:])], err = keys.ParseChain(key, value)
		default:
			return v.fault(11, key, "", 0, "a key of no known name under m")
		}
		if err != nil {
			return v.fault(12, key, "", 0, "%v", err)
		}
		return nil
	})
	p := &v.state.Progress
	v.report.Index, v.report.Chain = p.Index, p.Chain
	v.state.Tail.Layer, v.state.Tail.First = p.Layer, p.First
	if err != nil {
		return err
	}
	if p.Index > 0 && v.state.Settings.LayerEvents == 0 {
		return v.fault(12, keys.Meta(keys.MetaSettings), "", 0, "entries were applied, but there are no settings")
	}
	for index, hash := range chains {
		if index > p.Index || index == p.Index && hash != p.Chain {
			return v.fault(12, keys.Chain(index), "", 0, "the chain at index %d is %016x; the store is at index %d with %016x", index, hash, p.Index, p.Chain)
		}
	}
	return nil
}

// prefixes checks that there are no keys with unknown prefixes (11).
func (v *verifier) prefixes(ctx context.Context) error {
	unknown := func(key, _ []byte) error { return v.fault(11, key, "", 0, "a key of no known prefix") }
	var lower []byte // the end of the last known prefix
	for first := range byte(math.MaxUint8) {
		if _, known := keys.FindPrefix(first); !known {
			continue
		}
		if lower == nil || lower[0] < first {
			if err := v.each(ctx, lower, []byte{first}, unknown); err != nil {
				return err
			}
		}
		lower = []byte{first + 1}
	}
	return v.each(ctx, lower, nil, unknown)
}

// totals compares the stored totals with the counted ones (9).
func (v *verifier) totals() error {
	stated := v.state.Progress.Totals
	stated.Bytes += v.resized
	if len(v.report.Faults) > 0 || v.skippedSome {
		return nil // unreadable and skipped parts were not counted
	}
	if v.report.Events != uint64(v.state.Progress.Head) {
		return v.fault(9, keys.Meta(keys.MetaApplied), "", 0, "the head is %d, and there are %d events", v.state.Progress.Head, v.report.Events)
	}
	if v.counted != stated {
		return v.fault(9, keys.Meta(keys.MetaApplied), "", 0, "the totals are %+v, counted were %+v", stated, v.counted)
	}
	if v.report.Events > 0 && v.lastTime != v.state.Progress.Time {
		return v.fault(8, keys.Meta(keys.MetaApplied), "", firn.Position(v.report.Events), "the time of the head is %d, that of the last event %d (µs)", v.state.Progress.Time, v.lastTime)
	}
	return nil
}
