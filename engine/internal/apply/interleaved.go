package apply

import (
	"github.com/firndb/firn"
	"github.com/firndb/firn/engine/command"
)

// checkInterleaved checks the writes of an append in which a stream occurs more
// than once.
func (a *Applier) checkInterleaved(writes []command.Write) error {
	if a.version < command.VersionInterleaved {
		return firn.Errorf(firn.ErrInvalid, "a stream stands in two of the append's %d writes, which the cluster takes once all its nodes run this release; put its drafts into one", len(writes))
	}
	type event struct {
		stream string
		id     firn.ID
	}
	expects, events, n := map[string]firn.Expectation{}, map[event]bool{}, 0
	for i := range writes {
		w, stream := &writes[i], string(writes[i].Stream)
		before, again := expects[stream]
		var err error
		if a.version >= command.VersionOrderedAppends {
			expects[stream], err = firn.JoinExpectations(stream, before, w.Expect)
		} else if again && (before != firn.Any && !w.Lenient || w.Expect != firn.Any) {
			err = firn.Errorf(firn.ErrInvalid, "the stream %.64q stands in several writes of one append, and one of them expects something of it; put its drafts into one", stream)
		} else {
			expects[stream] = w.Expect
		}
		if err != nil {
			return err
		}
		for range w.Records {
			e := event{stream, a.drafts[n].ID}
			if events[e] {
				return a.errIDTwice(stream, e.id)
			}
			events[e] = true
			n++
		}
	}
	if a.version >= command.VersionOrderedAppends {
		a.runs = streamRuns(writes, expects)
	}
	return nil
}

// run is a series of drafts that get consecutive revisions of one stream, as seen from one write.
type run struct {
	expect firn.Expectation
	before int // how many of them earlier writes have
	count  int
	last   int // the number of its last draft in the append
}

// writeRun returns the run of a write alone, whose first draft has a number in the append.
func writeRun(w *command.Write, first int) run {
	return run{expect: w.Expect, count: len(w.Records), last: first + len(w.Records) - 1}
}

// streamRuns returns for each write the run of all drafts of its stream.
func streamRuns(writes []command.Write, expects map[string]firn.Expectation) []run {
	runs, whole, n := make([]run, len(writes)), make(map[string]run, len(expects)), 0
	for i := range writes {
		if count := len(writes[i].Records); count > 0 {
			stream := string(writes[i].Stream)
			runs[i].before = whole[stream].count
			n += count
			whole[stream] = run{expect: expects[stream], count: runs[i].before + count, last: n - 1}
		}
	}
	for i := range runs {
		r := whole[string(writes[i].Stream)]
		r.before = runs[i].before
		runs[i] = r
	}
	return runs
}

// expectation returns what an append expects of the stream of its write i.
func (a *Applier) expectation(item *command.Append, i int) firn.Expectation {
	if a.runs != nil {
		return a.runs[i].expect
	}
	return item.Writes[i].Expect
}
