package bench

import (
	"bytes"
	"encoding/json"
	"fmt"
	"strconv"

	"github.com/firndb/firn"
	"github.com/firndb/firn/internal/encoding/jsonapi"
	"github.com/firndb/firn/internal/encoding/jsonline"
)

// decodePage yields the events of an answer to GET /v1/events, and returns its other
// members. It checks the syntax of all of it.
func decodePage(text []byte, yield func(firn.Event, error) bool) (page jsonapi.EventPage, err error) {
	text = bytes.TrimPrefix(text, []byte(`{"events":[`))
	for !bytes.HasPrefix(text, []byte("],")) {
		var e firn.Event
		if text, err = decodeEvent(bytes.TrimPrefix(text, []byte(",")), &e); err != nil || !yield(e, nil) {
			return page, err
		}
	}
	err = json.Unmarshal(append([]byte("{"), text[2:]...), &page)
	return page, err
}

// decodeEvent decodes the fields that the workloads look at, and returns what follows the event.
func decodeEvent(text []byte, e *firn.Event) (rest []byte, err error) {
	return eachMember(text, func(name, value []byte) (err error) {
		switch string(name) {
		case `"revision"`:
			*(*uint64)(&e.Revision), err = strconv.ParseUint(string(value), 10, 64)
		case `"position"`:
			*(*uint64)(&e.Position), err = strconv.ParseUint(string(value), 10, 64)
		case `"id"`:
			err = e.ID.UnmarshalText(inside(value))
		case `"type"`:
			e.Type = string(inside(value))
		case `"time"`:
			err = e.Time.UnmarshalJSON(value)
		case `"data"`:
			e.Data = value
		}
		return err
	})
}

// decodeAppended does the same for the answer to an append to one stream.
func decodeAppended(text []byte, done *firn.Appended) error {
	done.Writes = make([]firn.Written, 1)
	var member func(name, value []byte) error
	member = func(name, value []byte) (err error) {
		switch string(name) {
		case `"writes"`:
			_, err = eachMember(inside(value), member)
		case `"first_revision"`:
			*(*uint64)(&done.Writes[0].FirstRevision), err = strconv.ParseUint(string(value), 10, 64)
		case `"last_revision"`:
			*(*uint64)(&done.Writes[0].LastRevision), err = strconv.ParseUint(string(value), 10, 64)
		case `"repeated"`:
			done.Repeated = string(value) == "true"
		}
		return err
	}
	_, err := eachMember(text, member)
	return err
}

// eachMember visits the members of the object that text begins with, and returns what follows it.
func eachMember(text []byte, visit func(name, value []byte) error) (rest []byte, err error) {
	for before := byte('{'); len(text) > 0 && text[0] == before; before = ',' {
		colon := 1 + jsonline.Span(text[1:])
		if colon == 1 || colon == len(text) || text[colon] != ':' {
			break
		}
		end := colon + 1 + jsonline.Span(text[colon+1:])
		if end == colon+1 || end == len(text) {
			break
		}
		if err := visit(text[1:colon], text[colon+1:end]); err != nil || text[end] == '}' {
			return text[end+1:], err
		}
		text = text[end:]
	}
	return nil, fmt.Errorf("an answer cannot be read at %.40q", text)
}

// inside returns a value without its quotes or brackets.
func inside(value []byte) []byte { return value[1:max(1, len(value)-1)] }
