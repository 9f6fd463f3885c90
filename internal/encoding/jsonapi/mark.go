package jsonapi

import (
	"github.com/firndb/firn"
	"github.com/firndb/firn/internal/encoding/jsonline"
)

// AddMark adds the members of a subscription's mark: what sort it is, the position
// that it speaks of, with its history and its event's time; for a change of life
// also the stream and which change it was, and for an erasure what was erased.
func AddMark(o *jsonline.Object, m *firn.Mark) {
	o.String("mark", m.Kind.String())
	o.Uint("at", uint64(m.At))
	if !m.History.IsZero() {
		o.String("history", m.History.String())
	}
	if m.Kind == firn.LifeMark || m.Erased != nil {
		addChange(o, m)
	}
	if !m.Time.IsZero() {
		o.Time("time", m.Time)
	}
	if !m.Began.IsZero() {
		o.String("began", m.Began.String())
	}
}

func addChange(o *jsonline.Object, m *firn.Mark) {
	o.String("stream", m.Stream)
	if e := m.Erased; e != nil {
		o.UUID("erasure", e.Erasure)
		if e.Subject != "" {
			o.String("subject", e.Subject)
		}
		o.Uint("first_revision", uint64(e.First))
		o.Uint("last_revision", uint64(e.Last))
	} else {
		o.String("change", Change(m.Life))
	}
}

// Change names a change to a stream as a whole, "" for none.
func Change(life firn.Life) string {
	switch life.(type) {
	case firn.Delete:
		return "delete"
	case firn.Tombstone:
		return "tombstone"
	case firn.Truncate:
		return "truncate"
	case firn.Limits:
		return "limits"
	case firn.Metadata:
		return "metadata"
	}
	return ""
}
