package command

import (
	"encoding/binary"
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
	catchesUp := byte(0) // the leader has replaced the default
	if r.CatchUp == firn.CatchUpAll {
		catchesUp = 1
	}
	return appendTime(append(dst, catchesUp), r.Until)
}

// ReadRecurrence is the inverse of [AppendRecurrence].
func ReadRecurrence(r *codec.Reader) firn.Recurrence {
	read := firn.Recurrence{Every: time.Duration(r.Varint()), Cron: string(r.Bytes()), TimeZone: string(r.Bytes())}
	policy := r.Byte()
	read.CatchUp, read.Until = firn.CatchUpOnce, readTime(r)
	if policy == 1 {
		read.CatchUp = firn.CatchUpAll
	}
	if policy > 1 || read.Cron == "" && read.Every < time.Second {
		r.Fail("recurrence")
	}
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
