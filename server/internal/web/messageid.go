package web

import (
	"strconv"
	"strings"

	"github.com/firndb/firn"
)

// The id of a server-sent event is what a client continues after:
//
//	120-01a21056-d5a1-7c3b-a4f2-3b0b8f6d7c11    position, then history
//	120                                         position alone, as earlier releases wrote it
//
// The history tells whether a store was restored since: its positions then
// belong to other events.
func appendMessageID(dst []byte, at firn.Position, history firn.ID) []byte {
	dst = strconv.AppendUint(dst, uint64(at), 10)
	if !history.IsZero() {
		dst = append(append(dst, '-'), history.String()...)
	}
	return dst
}

func parseMessageID(id string) (at firn.Position, history firn.ID, err error) {
	position, noted, full := strings.Cut(id, "-")
	n, err := strconv.ParseUint(position, 10, 63)
	if err == nil && full {
		history, err = firn.ParseID(noted)
	}
	if err != nil {
		return 0, history, firn.Errorf(firn.ErrInvalid, "Last-Event-ID: %.60s is not valid; use the id of an event or mark that you received", id)
	}
	return firn.Position(n), history, nil
}
