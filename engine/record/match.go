package record

import (
	"encoding/binary"

	"github.com/firndb/firn"
	"github.com/firndb/firn/internal/encoding/codec"
)

// AppendMatch appends a query by types and tags, as the log and the protocol have it:
//
//	items  uvarint count, then each:
//	       all    1 byte, 0 or 1
//	       types  uvarint count, then each: uvarint length, bytes
//	       tags   likewise
func AppendMatch(dst []byte, m firn.Match) []byte {
	dst = binary.AppendUvarint(dst, uint64(len(m)))
	for _, item := range m {
		all := byte(0)
		if item.All {
			all = 1
		}
		dst = appendNames(appendNames(append(dst, all), item.Types), item.Tags)
	}
	return dst
}

func appendNames(dst []byte, names []string) []byte {
	dst = binary.AppendUvarint(dst, uint64(len(names)))
	for _, name := range names {
		dst = codec.AppendBytes(dst, name)
	}
	return dst
}

// decodedMax limits the items and names of a decoded match, and so its memory. It is
// above the limits of a valid one, so that [firn.Match.Check] can say what is wrong.
const decodedMax = 4 * firn.MatchNamesMax

// ReadMatch reads what AppendMatch has appended. The result is never nil, and is not
// checked.
func ReadMatch(r *codec.Reader) firn.Match {
	left := decodedMax
	count := func() int {
		n := r.Count()
		if left -= n; left < 0 {
			r.Fail("query (too many items, types and tags)")
			return 0
		}
		return n
	}
	names := func() (names []string) {
		for range count() {
			names = append(names, string(r.Bytes()))
		}
		return names
	}
	m := make(firn.Match, count())
	for i := range m {
		all := r.Byte()
		if all > 1 {
			r.Fail("query")
		}
		m[i] = firn.MatchItem{All: all == 1, Types: names(), Tags: names()}
	}
	return m
}

// AppendCondition appends a condition:
//
//	query    see AppendMatch
//	after    uvarint
//	history  16 bytes; zero: not given
func AppendCondition(dst []byte, c *firn.Condition) []byte {
	dst = AppendMatch(dst, c.FailIfEventsMatch)
	dst = binary.AppendUvarint(dst, uint64(c.After))
	return append(dst, c.History[:]...)
}

// ReadCondition reads what AppendCondition has appended. The result is not checked.
func ReadCondition(r *codec.Reader) *firn.Condition {
	c := &firn.Condition{FailIfEventsMatch: ReadMatch(r), After: firn.Position(r.Uvarint())}
	copy(c.History[:], r.Take(len(c.History)))
	return c
}
