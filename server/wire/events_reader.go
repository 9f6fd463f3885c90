package wire

// EventsReader iterates over the body of an Events frame. Call Reset first. If
// you reuse it for many frames, consecutive events of a stream share one string
// for its name.
type EventsReader struct {
	r      *reader
	left   int
	later  int
	named  bool
	stream string
}

// Reset starts with the body of another frame.
func (e *EventsReader) Reset(body []byte) {
	if e.r == nil {
		e.r = new(reader)
	}
	*e.r = reader{body: body}
	e.begin()
}

func (e *EventsReader) begin() {
	e.later, e.left, e.named = e.r.array(), 0, false
	if e.later > 0 {
		e.later, e.left = e.later-1, e.r.array()
	}
}

// Next returns the next event. The record points into the body. After the last
// event ok is false; Err then says whether the body was valid.
func (e *EventsReader) Next() (stream string, record []byte, ok bool) {
	for e.left > 0 && e.r.failed == "" {
		e.left--
		item, name := e.r.item()
		switch {
		case e.r.failed != "":
		case !name && e.named:
			return e.stream, item, true
		case !name:
			e.r.fail("records: one has no stream")
		default:
			if e.named = true; string(item) != e.stream {
				e.stream = string(item)
			}
		}
	}
	if e.later > 0 {
		e.r.end(e.later)
		e.later = 0
	}
	return "", nil, false
}

// Err returns what is wrong with the body, or nil. Call it after Next has
// returned false.
func (e *EventsReader) Err() error {
	if e.r == nil {
		return nil
	}
	if failed := e.r.finish(); failed != "" {
		return malformed(KindEvents, failed)
	}
	return nil
}
