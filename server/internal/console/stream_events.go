package console

import (
	"slices"

	"github.com/firndb/firn/internal/encoding/jsonapi"
)

// eventTable is one page of a stream's events.
type eventTable struct {
	Events      []jsonapi.Event
	Deliveries  *outstanding
	OldestFirst bool
	Start, Next string // addresses; "": this is the first or the last page
}

// tableLink returns the address of the table's page that begins at a point.
func (s *streamView) tableLink(v *visit, from string) string {
	return link("stream", params{"name": s.Name, "view": "events", "order": v.param("order"), "from": from})
}

func (s *streamView) readTable(v *visit) error {
	t := &eventTable{OldestFirst: v.param("order") == "oldest", Deliveries: s.Outstanding}
	s.Table, s.Outstanding.back = t, s.tableLink(v, v.param("from"))
	if v.param("from") != "" {
		t.Start = s.tableLink(v, "")
	}
	if s.Latest.Events == 0 {
		return nil
	}
	found, err := v.events(params{"stream": s.Name, "from": v.param("from"), "at": s.latestPoint(), "backwards": !t.OldestFirst, "limit": eventsPerPage})
	if err != nil || len(found.Events) == 0 {
		return err
	}
	t.Events = found.Events
	if found.More {
		t.Next = s.tableLink(v, found.Next)
	}
	if len(s.Outstanding.Groups) > 0 {
		first := min(t.Events[0].Revision, t.Events[len(t.Events)-1].Revision)
		t.Deliveries = v.outstanding(s.Name, params{"from": first, "count": len(t.Events)})
	}
	return nil
}

// Correlation returns the correlation id of the current event, or the first one in the table.
func (s *streamView) Correlation() string {
	if e := s.Timeline.Current; e != nil {
		return e.CorrelationID
	}
	if s.Table == nil {
		return ""
	}
	if i := slices.IndexFunc(s.Table.Events, func(e jsonapi.Event) bool { return e.CorrelationID != "" }); i >= 0 {
		return s.Table.Events[i].CorrelationID
	}
	return ""
}
