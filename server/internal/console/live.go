package console

import (
	"fmt"
	"strings"
	"time"

	"github.com/firndb/firn"
	"github.com/firndb/firn/internal/encoding/jsonapi"
)

// liveView is the newest events up to a point. Without Until it follows the
// head. Each update is a whole page, so no rate of appends can flood a browser.
type liveView struct {
	Stream, Category, Type, Until string // the filter; Stream and Type are prefixes
	Only                          string // one stream, instead of Stream and Category
	Data                          string // see dataFilter

	Filter  dataFilter
	Checked int // events that Filter was applied to
	Events  []jsonapi.Event
	Head    firn.Position
	Skipped int // at least so many events were appended since the last update, and do not fit
	Older   string
	Problem error
}

const (
	eventsPerPage = 50
	liveWait      = 20 * time.Second

	// How much one page searches for events whose data matches.
	filteredEventsMax = 50_000
	filterTimeMax     = 2 * time.Second
)

func showLive(v *visit) (answer, error) {
	l := &liveView{Only: v.param("only"), Stream: v.param("stream"), Category: v.param("category"), Type: v.param("type"), Until: v.param("until")}
	l.Data = strings.TrimSpace(v.param("data"))
	p := page{template: "live", data: l, Title: "Live", Section: "live"}
	l.Problem = ignore(l.read(v), firn.ErrBeforeStore, firn.ErrNotFound, firn.ErrDeleted)
	if l.Until == "" && l.Problem == nil {
		p.Poll = l.With("await", l.Head+1)
	}
	return p, ignore(l.Problem, firn.ErrInvalid, firn.ErrForbidden)
}

// With returns the address of the filter with one more parameter.
func (l *liveView) With(name string, value any) string {
	return link("live", params{"only": l.Only, "stream": l.Stream, "category": l.Category, "type": l.Type, "data": l.Data, name: value})
}

func (l *liveView) read(v *visit) error {
	until, err := v.parsePoint(l.Until, false)
	if err != nil {
		return err
	}
	if l.Filter, err = parseDataFilter(l.Data); err != nil {
		return err
	}
	selection := params{"stream": l.Only, "stream-prefix": l.Stream, "category": l.Category, "type-prefix": l.Type}
	arrived, err := l.await(v, selection)
	if ignore(err, firn.ErrOtherHistory) != nil { // after a restore, start again at the head
		return err
	}
	head, err := get[jsonapi.Head](v, "/v1/head", params{"at": until})
	if l.Head = head.Position; err != nil || l.Head == 0 {
		return err
	}
	unread, err := l.readBack(v, selection)
	if unread == 0 {
		return err
	}
	l.Older = l.With("until", unread)
	for _, p := range arrived {
		if p <= unread {
			l.Skipped++
		}
	}
	return nil
}

// await returns the positions of new events that match, as soon as there are any. Other events
// do not end the wait, because each answer costs a search.
func (l *liveView) await(v *visit, selection params) (arrived []firn.Position, err error) {
	next, filter := v.param("await"), l.Filter // a copy, so that no failure is counted twice
	for end := time.Now().Add(liveWait); next != "" && len(arrived) == 0; {
		left := time.Until(end).Truncate(time.Millisecond)
		if left <= 0 {
			break
		}
		found, err := get[jsonapi.FollowPage](v, "/v1/follow", selection, params{"from": "@" + next, "wait": left, "accept-missed": true})
		if err != nil || len(found.Events) == 0 {
			return nil, ignore(err, firn.ErrProgram) // the page shows an event that could not be upcast
		}
		for _, e := range found.Events {
			if time.Now().After(end) {
				break
			}
			if next = fmt.Sprint(e.Position + 1); filter.matches(v.r.Context(), e.Data) {
				arrived = append(arrived, e.Position)
			}
		}
	}
	return arrived, nil
}

// readBack fills the page, from Head backwards. It returns the position of the newest event that
// it has not checked, or 0 if there is none.
func (l *liveView) readBack(v *visit, selection params) (unread firn.Position, err error) {
	limit := eventsPerPage + 1
	if l.Data != "" {
		limit = 1000
	}
	for start, from := time.Now(), firn.PositionPoint(l.Head).String(); ; {
		found, err := v.events(local, selection, params{"from": from, "backwards": true, "limit": limit})
		if err != nil {
			return 0, err
		}
		for _, e := range found.Events {
			tired := l.Checked == filteredEventsMax || l.Checked > 0 && time.Since(start) > filterTimeMax
			if tired || len(l.Events) == eventsPerPage {
				return e.Position, nil
			}
			if l.Checked++; l.Filter.matches(v.r.Context(), e.Data) {
				l.Events = append(l.Events, e)
			}
		}
		if !found.More {
			return 0, nil
		}
		if from = found.Next; l.Data == "" { // large events fill a page of the API early
			return l.Events[len(l.Events)-1].Position - 1, nil
		}
	}
}
