package command

import (
	"encoding/binary"
	"slices"
	"time"

	"github.com/firndb/firn"
	"github.com/firndb/firn/engine/record"
	"github.com/firndb/firn/internal/encoding/codec"
)

// AppendRecurrence appends a recurrence that is not zero.
//
//	every      varint, ns; 0 with a cron expression
//	cron       uvarint length, bytes
//	time zone  uvarint length, bytes
//	catch up   1 byte: 0 once, 1 all
//	until      varint, µs since 1970; the zero time for none
func AppendRecurrence(dst []byte, r firn.Recurrence) []byte {
	dst = binary.AppendVarint(dst, int64(r.Every))
	dst = codec.AppendBytes(codec.AppendBytes(dst, r.Cron), r.TimeZone)
	return appendTime(append(dst, byte(slices.Index(CatchUps, r.CatchUp))), r.Until)
}

// CatchUps has each policy at its number, on disk and on the wire. The leader replaces the default, so
// that is never stored.
var CatchUps = []firn.CatchUp{firn.CatchUpOnce, firn.CatchUpAll, firn.CatchUpDefault}

// ReadRecurrence is the inverse of [AppendRecurrence].
func ReadRecurrence(r *codec.Reader) firn.Recurrence {
	read := firn.Recurrence{Every: time.Duration(r.Varint()), Cron: string(r.Bytes()), TimeZone: string(r.Bytes())}
	policy := int(r.Byte())
	if policy >= len(CatchUps) || read.Cron == "" && read.Every < time.Second {
		r.Fail("recurrence")
		return read
	}
	read.CatchUp, read.Until = CatchUps[policy], readTime(r)
	return read
}

// Advance is what the leader has computed for the firing of a recurring schedule, so that Apply
// needs no time zones.
//
//	due     varint, µs since 1970
//	missed  uvarint
//	next    varint, µs since 1970
type Advance struct {
	Due    time.Time // as in [firn.Occurrence]
	Missed uint64
	Next   time.Time // zero: the schedule ends
}

func (f *Fire) appendAdvances(dst []byte) []byte {
	for i := range f.Firings {
		if a := f.Firings[i].Advance; a != nil {
			dst = appendTime(binary.AppendUvarint(dst, uint64(i)), a.Due)
			dst = appendTime(binary.AppendUvarint(dst, a.Missed), a.Next)
		}
	}
	if f.Dated {
		dst = binary.AppendUvarint(dst, uint64(len(f.Firings)))
	}
	return dst
}

func (f *Fire) readAdvances(r *codec.Reader) {
	for from := uint64(0); len(r.Rest) > 0 && r.Failed == ""; {
		i := r.Uvarint()
		if f.Dated = i == uint64(len(f.Firings)); f.Dated {
			return
		}
		if i < from || i >= uint64(len(f.Firings)) {
			r.Fail("advance")
			return
		}
		f.Firings[i].Advance, from = &Advance{Due: readTime(r), Missed: r.Uvarint(), Next: readTime(r)}, i+1
	}
}

func appendTime(dst []byte, t time.Time) []byte { return binary.AppendVarint(dst, record.Micros(t)) }

func readTime(r *codec.Reader) time.Time { return record.Time(r.Varint()) }
