package console

import (
	"github.com/firndb/firn"
	"github.com/firndb/firn/internal/jsonapi"
)

// liveView is the newest events up to a point. Without Until it follows the
// head. Each update is a whole page, so no rate of appends can flood a browser.
type liveView struct {
	Stream, Category, Type, Until string // the filter; Stream and Type are prefixes
	Only                          string // one stream, instead of Stream and Category

	Events  []jsonapi.Event
	Head    firn.Position
	Skipped int // at least so many events were appended since the last update, and do not fit
	Older   string
	Problem error
}

const eventsPerPage = 50

func showLive(v *visit) (answer, error) {
	l := &liveView{Only: v.param("only"), Stream: v.param("stream"), Category: v.param("category"), Type: v.param("type"), Until: v.param("until")}
	p := page{template: "live", data: l, Title: "Live", Section: "live"}
	l.Problem = ignore(l.read(v), firn.ErrBeforeStore, firn.ErrNotFound, firn.ErrDeleted)
	if l.Until == "" && l.Problem == nil {
		p.Poll = l.With("await", l.Head+1)
	}
	return p, ignore(l.Problem, firn.ErrInvalid, firn.ErrForbidden)
}

// With returns the address of the filter with one more parameter.
func (l *liveView) With(name string, value any) string {
	return link("live", params{"only": l.Only, "stream": l.Stream, "category": l.Category, "type": l.Type, name: value})
}

func (l *liveView) read(v *visit) error {
	until, err := parsePoint(l.Until, false)
	if err != nil {
		return err
	}
	filter := params{"stream": l.Only, "stream-prefix": l.Stream, "category": l.Category, "type-prefix": l.Type}
	var arrived jsonapi.FollowPage
	if next := v.param("await"); next != "" {
		arrived, err = get[jsonapi.FollowPage](v, "/v1/follow", filter, params{"from": "@" + next, "wait": "20s"})
		if ignore(err, firn.ErrOtherHistory) != nil { // after a restore, start again at the head
			return err
		}
	}
	head, err := get[jsonapi.Head](v, "/v1/head", params{"at": until})
	if l.Head = head.Position; err != nil || l.Head == 0 {
		return err
	}
	found, err := v.events(local, filter, params{"from": firn.PositionPoint(l.Head), "backwards": true, "limit": eventsPerPage})
	if l.Events = found.Events; !found.More {
		return err
	}
	oldest := l.Events[len(l.Events)-1].Position
	l.Older = l.With("until", oldest-1)
	for _, e := range arrived.Events {
		if e.Position < oldest {
			l.Skipped++
		}
	}
	return nil
}
