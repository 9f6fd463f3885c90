package jsonapi

import (
	"time"

	"github.com/firndb/firn"
	"github.com/firndb/firn/internal/encoding/jsonline"
)

// AppendResult answers POST /v1/append.
type AppendResult struct {
	Writes    []Written        `json:"writes"`   // One for each stream that was written
	Position  firn.Position    `json:"position"` // The position of the last event, or the position at which the conditions held
	Time      time.Time        `json:"time,omitzero"`
	Repeated  bool             `json:"repeated"`            // An earlier attempt stored the events, and this is its result
	Hidden    bool             `json:"hidden,omitempty"`    // Some events of that attempt can no longer be read
	Schedules []ScheduleResult `json:"schedules,omitempty"` // One result for each schedule change in the request
	// A stream or a pattern of streams whose removed or renamed events could not be compared with the command's `last`
	LastUnchecked string `json:"last_unchecked,omitempty"`
}

// Written is [firn.Written].
//
// The events of one stream. Events of the append's other streams can be between its first and its last
// position.
type Written struct {
	Stream        string        `json:"stream"`
	FirstRevision firn.Revision `json:"first_revision"`
	LastRevision  firn.Revision `json:"last_revision"`
	FirstPosition firn.Position `json:"first_position"`
	LastPosition  firn.Position `json:"last_position"`
	IDs           []firn.ID     `json:"ids"`
}

// AppendResultOf describes the result of an append.
func AppendResultOf(done *firn.Appended) AppendResult {
	result := AppendResult{Writes: []Written{}, Position: done.Position, Time: done.Time, Repeated: done.Repeated, Hidden: done.Hidden, LastUnchecked: done.LastUnchecked}
	for _, w := range done.Writes {
		result.Writes = append(result.Writes, Written(w))
	}
	for i := range done.Schedules {
		result.Schedules = append(result.Schedules, ScheduleResultOf(&done.Schedules[i]))
	}
	return result
}

// Appended returns the older form of an [AppendResult], which firn append and POST /streams
// keep: an object for one stream that includes time and repeated, or a list "writes" of
// these for several. Where there were only conditions the list is
// empty, and "position" says where they held.
func Appended(done *firn.Appended) []byte {
	if len(done.Writes) == 1 {
		return written(&done.Writes[0], done)
	}
	writes := make([][]byte, len(done.Writes))
	for i := range done.Writes {
		writes[i] = written(&done.Writes[i], done)
	}
	var o jsonline.Object
	o.JSON("writes", jsonline.List(writes))
	if len(writes) == 0 {
		o.Uint("position", uint64(done.Position))
	}
	return o.Bytes()
}

func written(w *firn.Written, done *firn.Appended) []byte {
	var o jsonline.Object
	o.String("stream", w.Stream)
	o.Uint("first_revision", uint64(w.FirstRevision))
	o.Uint("last_revision", uint64(w.LastRevision))
	o.Uint("first_position", uint64(w.FirstPosition))
	o.Uint("last_position", uint64(w.LastPosition))
	o.Time("time", done.Time)
	o.Strings("ids", IDs(w.IDs))
	o.Bool("repeated", done.Repeated)
	if done.Hidden {
		o.Bool("hidden", true)
	}
	return o.Bytes()
}

// IDs returns ids as text.
func IDs(ids []firn.ID) []string {
	texts := make([]string, len(ids))
	for i, id := range ids {
		texts[i] = id.String()
	}
	return texts
}
