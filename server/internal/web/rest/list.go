package rest

import (
	"bytes"
	"time"

	"github.com/firndb/firn"
	"github.com/firndb/firn/engine/record"
	"github.com/firndb/firn/internal/encoding/jsonapi"
)

// mapped converts a list.
func mapped[From, To any](all []From, convert func(*From) To) []To {
	out := make([]To, len(all))
	for i := range all {
		out[i] = convert(&all[i])
	}
	return out
}

// list writes an answer whose first member is a list with events in it. encoding/json
// would scan each event again, and refuse the most deeply nested ones that Firn stores.
type list struct {
	out      *bytes.Buffer
	items    int
	lastTime time.Time // of the last record
	decoder  record.Decoder
	payloads jsonapi.Payloads
}

func (c *Call) beginList(name string) *list {
	c.Out.WriteString(`{"` + name + `":[`)
	return &list{out: c.Out, payloads: c.Payloads()}
}

func (l *list) full(limit int) bool { return l.items >= limit || l.out.Len() >= pageBytes }

func (l *list) nextItem() {
	if l.items++; l.items > 1 {
		l.out.WriteByte(',')
	}
}

// record adds an event, and returns the position at which its append ends.
func (l *list) record(r *record.Stored) (appendEnd firn.Position, err error) {
	e, err := l.decoder.Event(r.Stream, r.Bytes)
	e.StoredType, e.Fault, l.lastTime = r.StoredType, r.Fault, e.Time
	l.nextItem()
	l.out.Write(l.payloads.EventIn(l.out.AvailableBuffer(), &e))
	return e.Position + firn.Position(e.Count-1-e.Index), err
}

// eventIn adds an object with the event and further members.
func (l *list) eventIn(e *firn.Event, members map[string]any) error {
	l.beginEvent(e)
	err := l.closeObject(members)
	l.out.Truncate(l.out.Len() - 1) // the end of the line
	return err
}

func (l *list) beginEvent(e *firn.Event) {
	l.nextItem()
	l.out.WriteString(`{"event":`)
	l.out.Write(l.payloads.EventIn(l.out.AvailableBuffer(), e))
}

// end completes the answer with its other members.
func (l *list) end(members map[string]any) error {
	l.out.WriteByte(']')
	return l.closeObject(members)
}

func (l *list) closeObject(members any) error {
	brace := l.out.Len()
	if err := jsonapi.WriteLine(l.out, members); err != nil {
		return err
	}
	l.out.Bytes()[brace] = ','
	return nil
}
