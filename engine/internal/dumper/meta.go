package dumper

import (
	"encoding/binary"
	"strings"

	"github.com/firndb/firn"
	"github.com/firndb/firn/engine/internal/keys"
	"github.com/firndb/firn/engine/record"
	"github.com/firndb/firn/internal/dump"
)

func (d *printer) meta(l *dump.Line, key, value []byte) error {
	name, _, isChain := strings.Cut(string(key[1:]), "\x00")
	l.Text("name", name)
	switch {
	case isChain && name == keys.MetaChain && len(key) == len(keys.Chain(0)):
		hash, err := keys.ParseChain(key, value)
		if err != nil {
			return err
		}
		l.Uint("index", binary.BigEndian.Uint64(key[len(key)-8:]))
		l.Hex("chain", binary.BigEndian.AppendUint64(nil, hash))
	case isChain:
		return keys.DamagedKey(key)
	case name == keys.MetaApplied:
		p, err := keys.ParseProgress(value)
		if err != nil {
			return err
		}
		applied(l, &p)
	case name == keys.MetaSettings:
		s, err := keys.ParseSettings(value)
		if err != nil {
			return err
		}
		l.Uint("layer_events", uint64(s.LayerEvents))
		l.Uint("layer_bytes", uint64(s.LayerBytes))
		l.Uint("window", s.Window)
	case name == keys.MetaIdentity:
		i, err := keys.ParseIdentity(value)
		if err != nil {
			return err
		}
		l.Text("cluster", firn.ID(i.Cluster).String())
		l.Text("history", firn.ID(i.History).String())
		for _, f := range i.Forks {
			l.Uint("forked_after", uint64(f.After))
		}
	case name == keys.MetaScavenged:
		all, err := keys.ParseScavenges(key, value)
		if err != nil {
			return err
		}
		last := all[len(all)-1]
		l.Uint("position", uint64(last.Position))
		l.Time("time", record.Time(last.Time))
		l.Uint("scavenges", uint64(len(all)))
	case name == keys.MetaHolds:
		at, err := keys.ParseHoldsBegan(key, value)
		l.Uint("position", uint64(at.Position))
		l.Time("time", record.Time(at.Micros))
		return err
	case name == keys.MetaBucket:
		b, err := keys.ParseBucketRecord(key, value)
		l.Uint("index", b.Index)
		l.Uint("term", b.Term)
		l.Uint("term_end", b.TermEnd)
		l.Text("record", b.Data)
		return err
	case name == keys.MetaArchive:
		return archiveState(l, key, value)
	case name == keys.MetaVersion, name == keys.MetaFormat, name == keys.MetaSwept, name == keys.MetaResized, name == keys.MetaLoosenings:
		n, err := keys.ParseNumber(key, value)
		if err != nil {
			return err
		}
		l.Uint("value", n)
	default:
		return keys.DamagedKey(key)
	}
	return nil
}

func applied(l *dump.Line, p *keys.Progress) {
	l.Uint("index", p.Index)
	l.Uint("term", p.Term)
	l.Hex("chain", binary.BigEndian.AppendUint64(nil, p.Chain))
	l.Uint("head", uint64(p.Head))
	l.Time("time", record.Time(p.Time))
	l.Uint("open_layer", uint64(p.Layer))
	l.Uint("open_first", uint64(p.First))
	l.Uint("streams", p.Totals.Streams)
	l.Uint("system_events", p.Totals.SystemEvents)
	l.Uint("system_streams", p.Totals.SystemStreams)
	l.Uint("bytes", p.Totals.Bytes)
	l.Uint("changes", p.Totals.Changes)
	l.Uint("category_limits", p.Totals.Shared)
	l.Uint("snapshots", p.Totals.Snapshots)
}
