package kurrentdb

import (
	"strconv"
	"strings"

	"github.com/firndb/firn"
)

// Link returns the data of a link to an event.
func Link(stream string, r firn.Revision) []byte {
	return append(append(strconv.AppendUint(nil, uint64(r), 10), '@'), stream...)
}

// ParseLink returns the event that a link's data names.
func ParseLink(data []byte) (stream string, r firn.Revision, ok bool) {
	number, stream, _ := strings.Cut(string(data), "@")
	n, err := strconv.ParseUint(number, 10, 63)
	return stream, firn.Revision(n), err == nil && firn.CheckStreamName(stream) == nil
}
