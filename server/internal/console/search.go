package console

import (
	"strconv"
	"strings"

	"github.com/firndb/firn"
	"github.com/firndb/firn/internal/jsonapi"
)

// match is one meaning of a search text.
type match struct{ Meaning, Link string }

// finder returns the zero match if the text does not have its meaning.
type finder func(v *visit, text string) (match, error)

// finders are tried in rounds. The first round with a match decides.
var finders = [][]finder{
	{findID},
	{findStream, findPosition, findRelated("correlation", "correlation id"), findRelated("tag", "tag")},
	{findRelated("causation", "causation id"), findPrefix},
	{findType},
}

// showSearch leads to what the text names, or lets the viewer choose.
func showSearch(v *visit) (answer, error) {
	text := strings.TrimSpace(v.param("q"))
	if text == "" {
		return redirect("streams"), nil
	}
	var matches []match
	for round := 0; round < len(finders) && len(matches) == 0; round++ {
		for _, find := range finders[round] {
			m, err := find(v, text)
			if ignore(err, firn.ErrNotFound, firn.ErrInvalid, firn.ErrTooLarge, firn.ErrForbidden, firn.ErrUnsupported) != nil {
				return nil, err
			}
			if err == nil && m.Link != "" {
				matches = append(matches, m)
			}
		}
	}
	if len(matches) == 1 {
		return redirect(matches[0].Link), nil
	}
	return page{template: "search", Title: "Search", data: struct {
		Text    string
		Matches []match
	}{text, matches}}, nil
}

func findID(v *visit, text string) (match, error) {
	if id, err := firn.ParseID(text); err != nil || id.IsZero() {
		return match{}, nil
	}
	found, err := v.events(params{"id": text, "limit": 2})
	switch len(found.Events) {
	case 0:
		return match{}, err
	case 1:
		return match{Link: link("event", params{"position": found.Events[0].Position})}, nil
	}
	return match{Link: link("related", params{"id": text})}, nil
}

func findStream(v *visit, text string) (match, error) {
	_, err := get[jsonapi.Stream](v, "/v1/stream", params{"stream": text})
	return match{"The stream of this name", link("stream", params{"name": text})}, err
}

func findPosition(v *visit, text string) (match, error) {
	position, err := parsePosition(text)
	if err == nil {
		_, err = v.eventAt(position, true)
	}
	return match{"The event at this position", link("event", params{"position": position})}, err
}

func findRelated(by, noun string) finder {
	return func(v *visit, text string) (match, error) {
		if found, err := v.events(params{by: text, "limit": 1}); len(found.Events) == 0 {
			return match{}, err
		}
		return match{"The events with this " + noun, link("related", params{by: text})}, nil
	}
}

func findPrefix(v *visit, text string) (match, error) {
	if found, err := get[jsonapi.StreamPage](v, "/v1/streams", params{"prefix": text, "limit": 1}); len(found.Streams) == 0 {
		return match{}, err
	}
	return match{"The streams whose names start with this", link("streams", params{"name": text})}, nil
}

func findType(v *visit, text string) (match, error) {
	if found, err := v.events(params{"type-prefix": text, "limit": 1}); len(found.Events) == 0 {
		return match{}, err
	}
	return match{Link: link("streams", params{"type": text})}, nil
}

func parsePosition(text string) (firn.Position, error) {
	n, err := strconv.ParseUint(strings.TrimPrefix(text, "@"), 10, 64)
	if err != nil || n == 0 {
		return 0, firn.Errorf(firn.ErrInvalid, "%.40q is not a position; positions are numbers from 1", text)
	}
	return firn.Position(n), nil
}
