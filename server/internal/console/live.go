package console

import (
	"crypto/sha256"
	"encoding/json"
	"fmt"
	"slices"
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
	Search  liveSearch
	Failure error // of the condition, on Search.Failed
	Events  []jsonapi.Event
	Skipped int  // at least so many events were appended since the last update, and do not fit
	Behind  bool // the search has not reached the newest event
	Resumed bool // the address has a Search
	Problem error
}

// liveSearch is what one update passes on to the next in the address, so that no event is searched twice.
// It has no data: an event may be erased or deleted in between.
type liveSearch struct {
	Basis             string          // see [liveView.basis]
	Through, Older    firn.Position   // the events after Older were searched, up to Through
	Matches           []firn.Position // newest first
	Checked, Failures int
	Failed            firn.Position // the first event searched on which the condition failed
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
	if isAny(l.Problem, firn.ErrTombstoned) {
		l.Problem = firn.Errorf(firn.ErrInvalid, "the stream %q was tombstoned or erased, so it has no events", l.Only)
	}
	if l.Until == "" && l.Problem == nil {
		p.Poll = l.Continued("await", l.Search.Through+1)
	}
	return p, ignore(l.Problem, firn.ErrInvalid, firn.ErrForbidden)
}

// With returns the address of the filter with one more parameter.
func (l *liveView) With(name string, value any) string {
	return link("live", params{"only": l.Only, "stream": l.Stream, "category": l.Category, "type": l.Type, "data": l.Data, name: value})
}

// Continued is like With, but keeps the matches. Without a filter that searches, an index has them at once.
func (l *liveView) Continued(name string, value any) string {
	if l.Data+l.Stream+l.Type == "" || l.Until != "" && !l.Resumed {
		return l.With(name, value)
	}
	search, _ := json.Marshal(l.Search) // numbers and an id always can be
	return withParam(l.With(name, value), "search", string(search))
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
	var arrived jsonapi.FollowPage
	if next := v.param("await"); next != "" && v.mayWait() {
		arrived, err = get[jsonapi.FollowPage](v, "/v1/follow", selection, params{"from": "@" + next, "wait": liveWait, "accept-missed": true, "erasures": true})
		if ignore(err, firn.ErrOtherHistory, firn.ErrProgram) != nil { // the page shows an event that could not be upcast
			return err
		}
	}
	head, err := get[jsonapi.Head](v, "/v1/head", params{"at": until})
	if err != nil || head.Position == 0 {
		return err
	}
	s, basis := &l.Search, l.basis(v, head.History)
	if l.Resumed = json.Unmarshal([]byte(v.param("search")), s) == nil && s.Basis == basis && s.Through <= head.Position; l.Resumed {
		return l.readOn(v, selection, head.Position)
	}
	*s = liveSearch{Basis: basis, Through: head.Position}
	s.Older, err = l.check(v, selection, params{"from": firn.PositionPoint(head.Position), "backwards": true}, eventsPerPage)
	for _, e := range arrived.Events {
		if e.Position <= s.Older {
			l.Skipped++
		}
	}
	return err
}

// basis is a hash of all that decides which events match. With another one, a search starts again.
func (l *liveView) basis(v *visit, history firn.ID) string {
	upcasters, _ := getOptional[jsonapi.DefinitionList](v, "/v1/definitions/upcasters", local) // none for some viewers
	text := fmt.Sprint(history, v.viewer.Admin, v.viewer.rules, l.With("until", ""))
	for _, d := range upcasters.Definitions {
		text += fmt.Sprint(" ", d.Name, " ", d.Version)
	}
	return fmt.Sprintf("%.8x", sha256.Sum256([]byte(text)))
}

// readOn searches the events that are new, and reads the earlier matches again.
func (l *liveView) readOn(v *visit, selection params, head firn.Position) error {
	s := &l.Search
	earlier := s.Matches[:min(len(s.Matches), eventsPerPage)]
	s.Matches = nil
	if s.Through < head {
		unread, err := l.check(v, selection, params{"from": firn.PositionPoint(s.Through + 1), "at": firn.PositionPoint(head)}, filteredEventsMax)
		if err != nil {
			return err
		}
		if s.Through, l.Behind = head, unread != 0; l.Behind {
			s.Through = unread - 1
		}
	}
	slices.Reverse(s.Matches)
	l.Skipped = max(0, len(s.Matches)-eventsPerPage)
	all := append(s.Matches, earlier...)
	if len(all) > eventsPerPage {
		all, s.Older = all[:eventsPerPage], all[eventsPerPage]
	}
	if s.Failed != 0 {
		all = append(all, s.Failed) // for its error
	}
	s.Matches = nil
	for _, p := range all {
		found, err := v.events(local, params{"from": firn.PositionPoint(p), "limit": 1})
		if err != nil {
			return err
		}
		if len(found.Events) == 0 || found.Events[0].Position != p {
			continue // deleted
		}
		if matches, err := l.Filter.matches(v.r.Context(), found.Events[0].Data); err != nil {
			l.Failure = err
		} else if matches && p != s.Failed {
			s.Matches, l.Events = append(s.Matches, p), append(l.Events, found.Events[0])
		}
	}
	if len(s.Matches) >= len(earlier) || s.Older == 0 {
		return nil
	}
	older := *l // older matches take the place of those that are gone
	older.Resumed = false
	unread, err := older.check(v, selection, params{"from": firn.PositionPoint(s.Older), "backwards": true}, eventsPerPage)
	l.Search, l.Events = older.Search, older.Events
	s.Older = unread
	return err
}

// check applies the filter to a range of events, until it has enough matches or has done enough for one
// page. It returns the position of the next event to check, or 0 if there is none.
func (l *liveView) check(v *visit, selection, events params, matchesMax int) (unread firn.Position, err error) {
	s, limit := &l.Search, 1000
	if l.Data == "" {
		limit = min(limit, matchesMax+1)
	}
	for start, checked := time.Now(), 0; ; {
		found, err := v.events(local, selection, events, params{"limit": limit})
		if err != nil {
			return 0, err
		}
		for _, e := range found.Events {
			tired := checked == filteredEventsMax || checked > 0 && time.Since(start) > filterTimeMax
			if tired || len(s.Matches) == matchesMax {
				return e.Position, nil
			}
			checked++
			s.Checked++
			switch matches, err := l.Filter.matches(v.r.Context(), e.Data); {
			case err != nil:
				if s.Failures++; s.Failures == 1 {
					s.Failed, l.Failure = e.Position, err
				}
			case matches:
				s.Matches = append(s.Matches, e.Position)
				if !l.Resumed { // readOn reads the few that fit
					l.Events = append(l.Events, e)
				}
			}
		}
		if !found.More {
			return 0, nil
		}
		if events["from"] = found.Next; l.Data == "" && !l.Resumed { // large events fill a page of the API early
			return l.Events[len(l.Events)-1].Position - 1, nil
		}
	}
}
