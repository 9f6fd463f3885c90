package console

import (
	"cmp"
	"encoding/json"
	"fmt"
	"strconv"
	"strings"

	"github.com/firndb/firn"
	"github.com/firndb/firn/internal/encoding/jsonapi"
)

// appendForm is an event as the viewer has typed it.
type appendForm struct {
	Stream, Type, Data, Metadata, Tags, Version, Expect string

	ID      string // chosen when the form is shown, so that sending it twice appends once
	Problem error

	address string // see page.Address
}

func (f *appendForm) page() page {
	return page{template: "append", data: f, status: formStatus(f.Problem), Title: "Append an event", Section: "streams", Address: f.address}
}

// TagList takes commas for separators too, because that is how people write lists.
func (f *appendForm) TagList() []string { return strings.Fields(strings.ReplaceAll(f.Tags, ",", " ")) }

// Fields are what the question passes on.
func (f *appendForm) Fields() params {
	return params{"stream": f.Stream, "type": f.Type, "data": f.Data, "metadata": f.Metadata, "tags": f.Tags, "version": f.Version, "expect": f.Expect, "id": f.ID}
}

func showAppend(v *visit) (answer, error) {
	f := &appendForm{Stream: v.param("stream"), Data: "{}", Expect: "none", ID: firn.NewID().String()}
	if v.viewer.NoAppends || f.Stream != "" && !v.viewer.mayAppend(f.Stream) {
		return nil, firn.Errorf(firn.ErrForbidden, "you may not append to %.200s; ask an admin for the append permission", cmp.Or(f.Stream, "any stream"))
	}
	if f.Stream == "" {
		return f.page(), nil
	}
	s, err := get[jsonapi.Stream](v, "/v1/stream", params{"stream": f.Stream})
	switch {
	case isAny(err, firn.ErrForbidden): // the viewer may append, but not read
		f.Expect = "any"
	case s.Life == firn.Live.String():
		f.Expect = fmt.Sprint(s.Revision)
	}
	return f.page(), ignore(err, firn.ErrNotFound, firn.ErrForbidden)
}

func appendEvent(v *visit) (answer, error) {
	f := &appendForm{
		Stream: v.param("stream"), Type: v.param("type"), Data: v.param("data"), Metadata: v.param("metadata"),
		Tags: v.param("tags"), Version: v.param("version"), Expect: v.param("expect"), ID: v.param("id"), address: "append",
	}
	if v.param("do") == "edit" {
		return f.page(), nil
	}
	return confirm(v, f)
}

// ask needs no dry run. The plan is the event's id, and the node checks the expectation.
func (f *appendForm) ask(*visit) (page, error) {
	if _, f.Problem = f.event(); f.Problem != nil {
		return f.page(), nil
	}
	p := f.page()
	p.template = "append-question"
	return p, nil
}

func (f *appendForm) apply(v *visit, _ string) (answer, error) {
	written, err := f.send(v)
	switch {
	case isAny(err, firn.ErrUnauthenticated):
		return nil, err
	case isAny(err, firn.ErrIDReused):
		f.ID = firn.NewID().String()
		err = firn.Errorf(firn.ErrConflict, "this form has already appended another event; send it again to append this one too")
	case isAny(err, firn.ErrConflict):
		err = fmt.Errorf("nothing was appended: %w", err)
	case err == nil && v.viewer.may(firn.RightRead, f.Stream):
		return redirect(link("stream", params{"name": f.Stream, "at": written.LastRevision})), nil
	case err == nil:
		return page{template: "appended", data: written, Title: "Appended", Section: "streams"}, nil
	}
	f.Problem = err
	return f.page(), nil
}

func (f *appendForm) event() (_ map[string]any, err error) {
	event := map[string]any{"stream": f.Stream, "type": f.Type, "id": f.ID, "expect": strings.TrimSpace(f.Expect)}
	for _, part := range []struct{ name, text string }{{"data", f.Data}, {"metadata", f.Metadata}} {
		if strings.TrimSpace(part.text) == "" {
			continue
		}
		var value json.RawMessage
		if err := json.Unmarshal([]byte(part.text), &value); err != nil {
			return nil, firn.Errorf(firn.ErrInvalid, `the %s is not JSON: %v; write it like {"total": 5}`, part.name, err)
		}
		event[part.name] = value
	}
	if tags := f.TagList(); len(tags) > 0 {
		event["tags"] = tags
	}
	if f.Version != "" {
		if event["schema"], err = strconv.ParseUint(f.Version, 10, 32); err != nil {
			return nil, firn.Errorf(firn.ErrInvalid, "the schema version %.20q is not a number; use 1, 2, 3 … or leave it empty", f.Version)
		}
	}
	return event, nil
}

func (f *appendForm) send(v *visit) (none firn.Written, _ error) {
	event, err := f.event()
	if err != nil {
		return none, err
	}
	done, err := post[firn.Appended](v, "/v1/append", map[string]any{"events": []any{event}})
	if err != nil {
		return none, err
	}
	return done.Writes[0], nil
}
