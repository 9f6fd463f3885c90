package hold

import (
	"cmp"
	"fmt"
	"slices"
	"strings"

	"github.com/firndb/firn"
	"github.com/firndb/firn/engine"
)

// lostStreamsMax is how many streams a loss names.
const lostStreamsMax = 5

// lostEvents sums up what a holder loses.
type lostEvents struct {
	events      uint64
	first, last firn.Position
	streams     []lostRevisions
	more        bool // there are other streams
}

type lostRevisions struct {
	stream      string
	first, last uint64
}

func (l *lostEvents) add(e engine.Place) {
	l.events++
	l.first, l.last = min(cmp.Or(l.first, e.Position), e.Position), max(l.last, e.Position)
	switch i := slices.IndexFunc(l.streams, func(r lostRevisions) bool { return r.stream == e.Stream }); {
	case i >= 0:
		l.streams[i].first, l.streams[i].last = min(l.streams[i].first, e.Revision), max(l.streams[i].last, e.Revision)
	case len(l.streams) < lostStreamsMax:
		l.streams = append(l.streams, lostRevisions{e.Stream, e.Revision, e.Revision})
	default:
		l.more = true
	}
}

func (l *lostEvents) describe(why string) string {
	var names []string
	for _, r := range l.streams {
		names = append(names, fmt.Sprintf("%s of %q", span("revision", r.first, r.last), r.stream))
	}
	if l.more {
		names = append(names, "and other streams")
	}
	events := fmt.Sprint(l.events, " events")
	if l.events == 1 {
		events = "1 event"
	}
	return fmt.Sprintf("%s at %s (%s), scavenged %s", events, span("position", uint64(l.first), uint64(l.last)), strings.Join(names, ", "), why)
}

func span(noun string, first, last uint64) string {
	if first == last {
		return fmt.Sprint(noun, " ", first)
	}
	return fmt.Sprintf("%ss %d to %d", noun, first, last)
}
