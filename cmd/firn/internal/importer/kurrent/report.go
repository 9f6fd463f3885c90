package kurrent

import (
	"fmt"
	"maps"
	"slices"
	"strings"

	"github.com/firndb/firn/cmd/firn/internal/importer"
)

const shownMax = 20 // differences, and kinds of system streams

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
	r.notef("start every node with --kurrentdb-show-deleted, so that subscribers of $all get soft-deleted and expired events until a scavenge, as they did")
	switch {
	case len(end.differences) > 0:
		err = fmt.Errorf("this store and %s differ in %s; if both are meant to be the same, import into an empty store", r.source, count(len(end.differences), "stream"))
	case end.busy && r.Follow:
		err = importer.Stopped{Where: "no cut-over", Err: fmt.Errorf("%s is still written to; stop its writers first", r.source)}
	case p.Refused > 0:
		err = fmt.Errorf("%s left out, in the streams %.80q", count(p.Refused, "event"), p.LeftOut)
	case end.busy:
		r.notef("%s is still written to; the same command brings what is new, and --follow keeps doing so", r.source)
	case !r.DryRun:
		r.notef("Firn and %s have the same events; %d were copied", r.source, p.Events)
	}
	return &r.result, err
}

func (r *run) showSkipped() {
	var kinds []string
	for _, kind := range firstKeys(r.skipped) {
		kinds = append(kinds, fmt.Sprintf("%d of %q", r.skipped[kind], kind))
	}
	if len(kinds) > 0 {
		r.notef("events of system streams are not copied: %s", strings.Join(kinds, ", "))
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
