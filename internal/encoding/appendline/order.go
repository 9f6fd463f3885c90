package appendline

import (
	"slices"

	"github.com/firndb/firn"
)

// InOrder returns the writes with the events in the order of their lines: one write for each run
// of events of a stream. The first of them has the stream's expectation.
func (a *Append) InOrder() []firn.Write {
	if slices.IsSorted(a.order) {
		return a.Writes
	}
	var writes []firn.Write
	others := 0 // the writes without events before this place in Writes are taken
	takeOthers := func(end int) {
		for ; others < end; others++ {
			if len(a.Writes[others].Drafts) == 0 {
				writes = append(writes, a.Writes[others])
			}
		}
	}
	taken := make([]int, len(a.Writes))
	for rest := a.order; len(rest) > 0; {
		i, n := rest[0], 1
		for n < len(rest) && rest[n] == i {
			n++
		}
		takeOthers(i)
		w := a.Writes[i]
		if w.Drafts = w.Drafts[taken[i] : taken[i]+n]; taken[i] > 0 {
			w.Expect = firn.Any
		}
		writes, taken[i], rest = append(writes, w), taken[i]+n, rest[n:]
	}
	takeOthers(len(a.Writes))
	return writes
}

// Result returns the result of the append with one entry for each stream, as in Writes.
func (a *Append) Result(done firn.Appended) firn.Appended {
	if slices.IsSorted(a.order) {
		return done
	}
	joined := make([]firn.Written, len(a.Writes))
	for _, w := range done.Writes {
		whole := &joined[a.place[w.Stream]]
		if whole.IDs == nil {
			whole.Stream, whole.FirstRevision, whole.FirstPosition = w.Stream, w.FirstRevision, w.FirstPosition
		}
		whole.LastRevision, whole.LastPosition, whole.IDs = w.LastRevision, w.LastPosition, append(whole.IDs, w.IDs...)
	}
	done.Writes = slices.DeleteFunc(joined, func(w firn.Written) bool { return w.IDs == nil })
	return done
}
