package continuous

import (
	"cmp"
	"context"
	"slices"
)

// windowObjects is how many objects of the log one listing of a check has at most.
const windowObjects = 5000

// logCursor is where a rolling listing of the log continues.
type logCursor struct {
	index  uint64
	marked logObject // the last marked object up to there; zero: not known
}

// logWindow is all that the bucket has of the indexes after from and up to to.
type logWindow struct {
	from    logCursor
	to      uint64
	objects []logObject
	next    logCursor // zero: the window reaches the end of the log
}

// listWindow lists some objects after a cursor. uploaded must be from before the call.
func (s *Store) listWindow(ctx context.Context, from logCursor, uploaded uint64) (*logWindow, error) {
	w, at := &logWindow{from: from, to: max(from.index, uploaded)}, from
	for o, err := range s.logAfter(ctx, from.index) {
		if err != nil {
			return nil, err
		}
		w.objects, at.index = append(w.objects, o), o.last
		if o.marked {
			at.marked = o
		}
		if len(w.objects) == windowObjects {
			w.to, w.next = o.last, at
			break
		}
	}
	return w, nil
}

func (w *logWindow) isWholeLog() bool { return w.from.index == 0 && w.next.index == 0 }

func (w *logWindow) runs(isFaulty func(*logObject) bool) (seen runs) {
	for _, o := range w.objects {
		if !isFaulty(&o) {
			seen = seen.with(runOf(o))
		}
	}
	return seen
}

// replace returns the runs with what was seen in place of the indexes after from and up to to.
func (all runs) replace(from logCursor, to uint64, seen runs) (joined runs) {
	parts := slices.Clone(seen)
	for _, r := range all {
		if r.first <= from.index {
			before := run{r.first, min(r.last, from.index), r.end}
			if r.end.last > from.index {
				before.end = from.marked
			}
			parts = append(parts, before)
		}
		if r.last > to {
			parts = append(parts, run{max(r.first, to+1), r.last, r.end})
		}
	}
	slices.SortFunc(parts, func(a, b run) int { return cmp.Compare(a.last, b.last) })
	for _, r := range parts {
		joined = joined.with(r)
	}
	return joined
}

// firstGap returns the first indexes from first to last that no run has.
func (all runs) firstGap(first, last uint64) (gap run, found bool) {
	for _, r := range all {
		if r.first > first {
			last = min(last, r.first-1)
			break
		}
		first = max(first, r.last+1)
	}
	return run{first: first, last: last}, first <= last
}
