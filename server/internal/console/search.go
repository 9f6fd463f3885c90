package console

import (
	"errors"
	"slices"
	"strconv"
	"strings"

	"github.com/firndb/firn"
	"github.com/firndb/firn/internal/encoding/jsonapi"
)

// match is one meaning of a search text.
type match struct{ Meaning, Link string }

// finder returns the zero match if the text does not have its meaning.
type finder func(v *visit, text string) (match, error)

// exactFinders are tried in rounds. The first round with a match decides.
var exactFinders = [][]finder{
	{findID},
	{findStream, findPosition, findRelated("correlation", "correlation id"), findRelated("tag", "tag")},
	{findRelated("causation", "causation id")},
}

// prefixFinders use indexes, so they also reach what an unfinished scan has not.
var prefixFinders = []finder{findPrefix, findType}

type searchView struct {
	Text     string
	Matches  []match
	Sections []section
	Further  string // continues the unfinished sections; "": there are none
	Resumed  bool
}

// Found reports whether the page has anything to open.
func (s *searchView) Found() bool {
	return len(s.Matches) > 0 || slices.ContainsFunc(s.Sections, func(s section) bool { return len(s.Hits) > 0 })
}

// showSearch leads to the one thing that the text names, or lists the names that contain it.
func showSearch(v *visit) (answer, error) {
	s := &searchView{Text: strings.TrimSpace(v.param("q")), Resumed: v.param("further") != ""}
	if s.Text == "" {
		return redirect("streams"), nil
	}
	if !s.Resumed {
		for round := 0; round < len(exactFinders) && len(s.Matches) == 0; round++ {
			if err := s.find(v, exactFinders[round]); err != nil {
				return nil, err
			}
		}
		if err := s.scan(v, shortLists); err != nil {
			return nil, err
		}
		if best := s.best(); best != "" && v.param("all") == "" {
			return redirect(best), nil
		}
		if err := s.find(v, prefixFinders); err != nil {
			return nil, err
		}
	}
	listed := s.Sections
	s.Sections = nil
	err := s.scan(v, longLists)
	s.Sections = append(s.Sections, listed...)
	return page{template: "search", Title: "Search", Search: s.Text, data: s}, err
}

// best returns the page that the text means, or "". A process often has its stream's name as its
// correlation id or tag, so the stream comes before those.
func (s *searchView) best() string {
	stream := link("stream", params{"name": s.Text})
	isNumber := strings.Trim(s.Text, "0123456789") == "" // a position, and a part of names such as order-42
	switch {
	case len(s.Matches) == 0 || isNumber || s.hasNamesake():
		return ""
	case len(s.Matches) == 1:
		return s.Matches[0].Link
	case s.Matches[0].Link == stream && !strings.HasPrefix(s.Text, "@"):
		return withParam(stream, "ambiguous", 1)
	}
	return ""
}

// hasNamesake reports whether a group or a definition has the text as its whole name.
func (s *searchView) hasNamesake() bool {
	return slices.ContainsFunc(s.Sections, func(found section) bool {
		return slices.ContainsFunc(found.Hits, func(h hit) bool { return h.Name == s.Text })
	})
}

func (s *searchView) find(v *visit, finders []finder) error {
	for _, find := range finders {
		m, err := find(v, s.Text)
		if ignore(err, firn.ErrNotFound, firn.ErrInvalid, firn.ErrTooLarge, firn.ErrForbidden, firn.ErrUnsupported) != nil {
			return err
		}
		if err == nil && m.Link != "" {
			s.Matches = append(s.Matches, m)
		}
	}
	return nil
}

// scan searches the lists. A resumed search skips those that have no cursor in its address.
func (s *searchView) scan(v *visit, lists []nameList) error {
	cursors := params{}
	for _, list := range lists {
		if s.Resumed && v.param(list.param) == "" {
			continue
		}
		found := section{Title: list.title, text: strings.ToLower(s.Text), next: v.param(list.param)}
		if err := list.search(v, &found); errors.Is(err, firn.ErrForbidden) {
			continue
		} else if err != nil {
			return err
		}
		if found.Unfinished != "" {
			cursors[list.param] = found.next
		}
		if len(found.Hits) > 0 || found.Unfinished != "" {
			s.Sections = append(s.Sections, found)
		}
	}
	if len(cursors) > 0 {
		s.Further = link("search", cursors, params{"q": s.Text, "further": 1, "budget": v.param("budget")})
	}
	return nil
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
		return match{"The event with this id", link("event", params{"position": found.Events[0].Position})}, nil
	}
	return match{"The events with this id", link("related", params{"id": text})}, nil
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
	return match{"The streams with an event whose type starts with this", link("streams", params{"type": text})}, nil
}

func parsePosition(text string) (firn.Position, error) {
	n, err := strconv.ParseUint(strings.TrimPrefix(text, "@"), 10, 64)
	if err != nil || n == 0 {
		return 0, firn.Errorf(firn.ErrInvalid, "%.40q is not a position; positions are numbers from 1", text)
	}
	return firn.Position(n), nil
}
