package console

import (
	"cmp"
	"slices"
	"strconv"

	"github.com/firndb/firn"
	"github.com/firndb/firn/internal/encoding/jsonapi"
)

// streamList is a page of streams. Only its counts pass over all streams, for a limited time.
type streamList struct {
	Name, Category, Type, Order string // the filter

	Rows       []streamRow
	Categories []string
	Counts     *counts // nil: not shown
	TooMany    bool    // more than sortedStreamsMax names match, so they are in order of name
	Next       string
	Problem    error
	MayAppend  bool
}

type streamRow struct {
	jsonapi.Stream
	Last *jsonapi.Event // the latest event that the filter matches; nil: not read
}

const (
	streamsPerPage   = 25
	sortedStreamsMax = 2000
	scannedEventsMax = 2000    // for one page
	scannedBytesMax  = 4 << 20 // for one page
	categoryStepsMax = 24
)

func showStreams(v *visit) (answer, error) {
	l := &streamList{Name: v.param("name"), Category: v.param("category"), Type: v.param("type"), Order: v.param("order")}
	l.MayAppend = !v.viewer.NoAppends
	if l.Type == "" && (l.Name != "" || l.Order == "name") {
		l.Problem = l.readNames(v)
	} else {
		l.Problem = l.readLog(v)
	}
	firstPage := v.param("from") == "" && v.param("after") == ""
	if l.Problem == nil && firstPage && l.Name+l.Type == "" {
		l.Problem = l.readCounts(v)
	}
	if err := ignore(l.Problem, firn.ErrInvalid, firn.ErrForbidden); err != nil {
		return nil, err
	}
	return page{template: "streams", data: l, Title: "Streams", Section: "streams"}, l.readCategories(v)
}

func (l *streamList) link(p params) string {
	return link("streams", params{"name": l.Name, "category": l.Category, "type": l.Type, "order": l.Order}, p)
}

// readLog finds the streams that changed last by reading the log backwards.
func (l *streamList) readLog(v *visit) error {
	filter := params{"category": l.Category, "stream-prefix": l.Name, "type-prefix": l.Type, "backwards": true, "limit": 200}
	from, seen := v.param("from"), map[string]bool{}
	for events, bytes := 0, 0; events < scannedEventsMax && bytes < scannedBytesMax; {
		found, err := v.events(filter, params{"from": from})
		if err != nil {
			return err
		}
		for _, e := range found.Events {
			events, bytes = events+1, bytes+len(e.Data)+len(e.Metadata)
			if seen[e.Stream] {
				continue
			}
			if len(l.Rows) == streamsPerPage {
				l.Next = l.link(params{"from": firn.PositionPoint(e.Position)})
				return nil
			}
			seen[e.Stream] = true
			s, err := get[jsonapi.Stream](v, "/v1/stream", local, params{"stream": e.Stream})
			if err != nil {
				return err
			}
			if onEarlierPage := v.param("from") != "" && l.Type == "" && s.Revision > e.Revision; !onEarlierPage {
				l.Rows = append(l.Rows, streamRow{s, &e})
			}
		}
		if from = found.Next; !found.More {
			return nil
		}
	}
	l.Next = l.link(params{"from": from})
	return nil
}

// readNames lists streams by name, and puts the newest first if that is wanted
// and few enough match.
func (l *streamList) readNames(v *visit) error {
	newestFirst, limit := l.Order != "name", streamsPerPage
	if newestFirst {
		limit = sortedStreamsMax
	}
	found, err := get[jsonapi.StreamPage](v, "/v1/streams", params{
		"prefix": l.Name, "category": l.Category, "after": v.param("after"), "limit": limit, "system": firn.IsSystem(l.Name),
	})
	if err != nil {
		return err
	}
	shown := found.Streams[:min(len(found.Streams), streamsPerPage)]
	if found.More {
		l.TooMany, l.Next = newestFirst, l.link(params{"order": "name", "after": shown[len(shown)-1].Stream})
	} else if newestFirst {
		slices.SortStableFunc(found.Streams, func(a, b jsonapi.Stream) int { return b.LastTime.Compare(a.LastTime) })
		skip, err := strconv.ParseUint(cmp.Or(v.param("skip"), "0"), 10, 16)
		if err != nil {
			return firn.Errorf(firn.ErrInvalid, "skip=%.20s is not a valid number of streams; omit it", v.param("skip"))
		}
		if shown = found.Streams[min(int(skip), len(found.Streams)):]; len(shown) > streamsPerPage {
			shown, l.Next = shown[:streamsPerPage], l.link(params{"skip": skip + streamsPerPage})
		}
	}
	return l.addRows(v, shown)
}

func (l *streamList) addRows(v *visit, streams []jsonapi.Stream) error {
	bytes := 0
	for _, s := range streams {
		row := streamRow{Stream: s}
		if s.Events > 0 && bytes < scannedBytesMax {
			last, err := v.events(local, params{"stream": s.Stream, "backwards": true, "limit": 1})
			if ignore(err, firn.ErrDeleted, firn.ErrTombstoned) != nil {
				return err
			}
			for _, e := range last.Events {
				row.Last, bytes = &e, bytes+len(e.Data)+len(e.Metadata)
			}
		}
		l.Rows = append(l.Rows, row)
	}
	return nil
}

// readCategories finds the first categories, with one seek for each.
func (l *streamList) readCategories(v *visit) error {
	after := ""
	for range categoryStepsMax {
		found, err := get[jsonapi.StreamPage](v, "/v1/streams", local, params{"after": after, "limit": 1})
		if err != nil {
			return err
		}
		if len(found.Streams) == 0 {
			break
		}
		s := found.Streams[0]
		if after = s.Stream; s.Category != "" {
			l.Categories = append(l.Categories, s.Category)
			after = s.Category + "." // '.' comes after '-'
		}
	}
	if l.Category != "" && !slices.Contains(l.Categories, l.Category) {
		l.Categories = append(l.Categories, l.Category)
	}
	return nil
}
