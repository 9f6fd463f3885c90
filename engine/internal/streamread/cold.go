package streamread

import (
	"github.com/firndb/firn/engine/internal/keys"
	"github.com/firndb/firn/engine/internal/lookup"
)

// warm fetches the archived runs of the next events side by side. In turn, each would cost two
// round trips to the bucket.
func (src *Source) warm(l *lookup.Reader, want int) error {
	if !l.IsCold(0) || src.warmed > 0 || keys.StaysLocal(src.stream) {
		return nil
	}
	var cold []lookup.Run // First is the first wanted revision
	for at, end := src.next, false; !end && len(cold) < lookup.WarmMax && max(at, src.next)-min(at, src.next) < uint64(want); {
		run, err := l.RunOf(src.stream, at)
		if err != nil || run == lookup.NoRun {
			return err
		}
		if l.IsCold(run.Layer) {
			cold = append(cold, lookup.Run{First: at, Layer: run.Layer})
		} else if !src.backwards {
			break
		}
		if src.backwards {
			at, end = run.First-1, run.First <= src.last
			continue
		}
		stretch, err := l.Stretch(src.stream, at)
		if err != nil {
			return err
		}
		at, end = stretch.End, stretch.End > src.last
	}
	if len(cold) < 2 {
		return nil
	}
	src.warmed = max(cold[len(cold)-1].First, src.next) - min(cold[len(cold)-1].First, src.next)
	return l.Warm(len(cold), func(own *lookup.Reader, i int) error {
		it, err := own.EventsOf(cold[i].Layer, src.stream)
		if err != nil {
			return err
		}
		it.SeekGE(keys.AppendEventKey(nil, cold[i].Layer, src.stream, cold[i].First))
		return it.Error()
	})
}

// startsCold reports whether the next event is archived. An error comes again when it is read.
func (src *Source) startsCold(l *lookup.Reader) bool {
	run, err := l.RunOf(src.stream, src.next)
	return err == nil && l.IsCold(run.Layer)
}
