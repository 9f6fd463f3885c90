package console

import (
	"time"

	"github.com/firndb/firn"
	"github.com/firndb/firn/internal/encoding/jsonapi"
)

// timeline is the events around the one that is shown.
type timeline struct {
	Entries        []timelineEntry
	Current        *jsonapi.Event // nil: the stream has no state at this point
	Earlier, Later string         // addresses; "": there are none
}

type timelineEntry struct {
	jsonapi.Event
	Gap             time.Duration // since the event before
	Summary         summary
	Current, Future bool
}

const timelineEvents = 50

// readTimeline reads fixed blocks of events, so that the list stands still while
// the viewer steps through it. The last block overlaps the one before it, so that it is full.
func (s *streamView) readTimeline(v *visit) error {
	if s.Absent != "" && s.Latest.Events == 0 {
		return nil
	}
	lastBlock := max(s.Now.Revision+1, s.First+timelineEvents) - timelineEvents
	log, err := s.readLog(v, min(lastBlock, s.Revision-(s.Revision-s.First)%timelineEvents))
	if len(log) > 0 && log[len(log)-1].Event.Revision < s.Revision { // large events have filled the page
		log, err = s.readLog(v, s.Revision)
	}
	if len(log) == 0 {
		return err
	}
	t := &s.Timeline
	for i, l := range log {
		entry := timelineEntry{Event: l.Event, Summary: summarize(&l), Future: s.Absent != "" || l.Event.Revision > s.Revision}
		if i > 0 {
			entry.Gap = l.Event.Time.Sub(log[i-1].Event.Time)
		}
		if s.Absent == "" && l.Event.Revision == s.Revision {
			entry.Current, t.Current = true, &l.Event
		}
		t.Entries = append(t.Entries, entry)
	}
	if first := log[0].Event.Revision; first > s.First {
		t.Earlier = s.With("at", first-1)
	}
	if last := log[len(log)-1].Event.Revision; last < s.Now.Revision {
		t.Later = s.With("at", last+1)
	}
	return nil
}

// readLog returns events with their changes, or without if the fold fails.
func (s *streamView) readLog(v *visit, from firn.Revision) ([]jsonapi.LogEntry, error) {
	block := params{"stream": s.Name, "from": from, "at": s.latestPoint(), "limit": timelineEvents}
	if s.Revision < s.Latest.FirstRevision { // a later deletion hides these events
		block["at"] = s.Revision
	}
	log, err := get[jsonapi.LogPage](v, "/v1/log", block, s.folded())
	if !isAny(err, firn.ErrProgram, firn.ErrTooLarge) {
		return log.Entries, err
	}
	plain, err := v.events(block)
	for _, e := range plain.Events {
		log.Entries = append(log.Entries, jsonapi.LogEntry{Event: e})
	}
	return log.Entries, err
}
