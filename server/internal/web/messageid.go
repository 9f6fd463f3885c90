package web

import (
	"strconv"
	"strings"

	"github.com/firndb/firn"
)

// The id of a server-sent event is what a client continues after:
//
//	120-01a21056-d5a1-7c3b-a4f2-3b0b8f6d7c11                         position, then history
//	120-01a21056-d5a1-7c3b-a4f2-3b0b8f6d7c11-500.1772000000000000    and [firn.Mark].Began
//	120                                                              position alone
//
// The history tells whether a store was restored since: its positions then
// belong to other events.
func appendMessageID(dst []byte, at firn.Position, history firn.ID, began firn.Beginning) []byte {
	dst = strconv.AppendUint(dst, uint64(at), 10)
	if !history.IsZero() {
		dst = append(append(dst, '-'), history.String()...)
	}
	if at < began.Position {
		dst = append(append(dst, '-'), began.String()...)
	}
	return dst
}

func parseMessageID(id string) (m firn.Mark, err error) {
	place, began := id, ""
	if before, last, _ := strings.CutLast(id, "-"); strings.Contains(last, ".") { // a history has no dot
		place, began = before, last
	}
	position, noted, full := strings.Cut(place, "-")
	n, err := strconv.ParseUint(position, 10, 63)
	if err == nil && full {
		m.History, err = firn.ParseID(noted)
	}
	if err != nil || m.Began.UnmarshalText([]byte(began)) != nil {
		return m, firn.Errorf(firn.ErrInvalid, "Last-Event-ID: %.60s is not valid; use the id of an event or mark that you received", id)
	}
	m.At = firn.Position(n)
	return m, nil
}
