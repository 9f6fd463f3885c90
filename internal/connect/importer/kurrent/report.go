package kurrent

import (
	"fmt"
	"maps"
	"slices"
	"strings"

	"github.com/firndb/firn/internal/connect/importer"
)

const shownMax = 20 // differences, kinds of system streams, and rewritten metadata

// tally counts events of one kind.
type tally struct {
	Count int    `json:"count"`
	First string `json:"first"`
}

func (t *tally) add(e *event) {
	if t.Count++; t.Count == 1 {
		t.First = fmt.Sprintf("%.100s", e)
	}
}

func (t tally) String() string { return fmt.Sprintf("%d, the first is %q", t.Count, t.First) }

func (r *run) notef(format string, args ...any) {
	r.showing.Lock()
	defer r.showing.Unlock()
	r.Note("firn: " + fmt.Sprintf(format, args...))
}

func (r *run) showProgress(done, total uint64) {
	r.showing.Lock()
	defer r.showing.Unlock()
	r.Progress(int64(min(done, total)), int64(total))
}

func (r *run) report(end outcome) (_ *importer.Result, err error) {
	p := &r.progress
	r.result.Name, r.result.Lines, r.result.Events, r.result.Refused = r.Name, p.Read, p.Events, p.Refused
	r.showSkipped()
	r.showDifferences(end)
	r.notef("start every node with --kurrentdb-show-deleted, so that subscribers of $all get soft-deleted and expired events until a scavenge, as they did in KurrentDB")
	switch {
	case len(end.differences) > 0:
		err = fmt.Errorf("this store and %s differ in %s: %.80q; if they were changed since they were copied, import into an empty store; "+
			"if the source lacks a revision between two events, truncate the stream there after that gap", r.source, count(len(end.differences), "stream"), firstKeys(end.differences))
	case end.busy && r.Follow:
		err = importer.Stopped{Where: "no cut-over", Err: fmt.Errorf("%s is still receiving writes; stop its writers first", r.source)}
	case p.Refused > 0:
		err = fmt.Errorf("%s left out, in the streams %.80q", count(p.Refused, "event"), p.LeftOut)
	case end.busy:
		r.notef("%s is still receiving writes; run the same command again to import new events, or use --follow", r.source)
	case !r.DryRun:
		r.notef("Firn and %s have the same events; %d were copied", r.source, p.Events)
	}
	return &r.result, err
}

func (r *run) showSkipped() {
	var kinds []string
	for _, kind := range firstKeys(r.skipped) {
		kinds = append(kinds, fmt.Sprintf("%d of %q (first %q)", r.skipped[kind].Count, kind, r.skipped[kind].First))
	}
	if more := len(r.skipped) - len(kinds); more > 0 {
		kinds = append(kinds, "and those of "+count(more, "other name"))
	}
	if len(kinds) > 0 {
		r.notef("events of system streams are not copied: %s", strings.Join(kinds, ", "))
	}
	if t := r.progress.Repeated; t.Count > 0 {
		r.notef("records that are skipped, since their stream had passed their revision: %s", t)
	}
	if t := r.progress.Reordered; t.Count > 0 {
		r.notef("events that are copied in their stream's order, earlier than in $all: %s", t)
	}
	if t := r.progress.Rewritten; t.Count > 0 {
		r.notef("metadata events that are rewritten to keep their meaning: %s", t)
	}
}

func (r *run) showDifferences(end outcome) {
	for _, stream := range firstKeys(end.differences) {
		r.notef("the stream %q differs: %s", stream, end.differences[stream])
	}
}

func firstKeys[T any](m map[string]T) []string {
	return slices.Sorted(maps.Keys(m))[:min(len(m), shownMax)]
}

func count(n int, noun string) string {
	if n != 1 {
		noun += "s"
	}
	return fmt.Sprintf("%d %s", n, noun)
}
