package presearch

import (
	"bytes"
	"cmp"

	"github.com/firndb/firn"
	"github.com/firndb/firn/engine/internal/keys"
	"github.com/firndb/firn/engine/internal/layers"
	"github.com/firndb/firn/engine/internal/lookup"
)

const (
	skipEvery     = 16 // candidates, so that a short search pays nothing for skipping
	categoriesMax = 64 // a layer with more is not skipped
)

// skipper is what a [Finder] remembers in order to skip expired events without their postings.
type skipper struct {
	candidates int
	notBefore  firn.Position            // nothing can be skipped up to here
	outliving  map[string]firn.Position // the next event of each stream in [lookup.Expiry.Except]
}

// skipExpired is called after each candidate. It moves the search to the first position at which
// the condition may see an event.
func (f *Finder) skipExpired(l *lookup.Reader) error {
	if f.candidates++; f.candidates%skipEvery != 0 || f.cond.HiddenToo || f.cond.Streams.Stream != "" {
		return nil
	}
	for !f.done() && f.search.Left.From > f.notBefore {
		from := f.search.Left.From
		next, last, err := f.firstUnexpired(l, from)
		if err != nil {
			return err
		}
		f.search.SkipTo(next)
		if next == from {
			f.notBefore = last
		} else {
			f.search.Skipped = true
		}
		if next <= last {
			break
		}
	}
	return nil
}

// firstUnexpired returns how far a search can skip from a position, and where that position's layer ends.
func (f *Finder) firstUnexpired(l *lookup.Reader, from firn.Position) (next, last firn.Position, err error) {
	number, last := l.State.Progress.Layer, l.State.Progress.Head
	if layer, sealed := layers.Find(l.State.Sealed, from); sealed {
		number, last = layer.Number, layer.Last
	}
	ofPrefix := firn.Category(f.cond.Streams.Prefix)
	if category := cmp.Or(f.cond.Streams.Category, ofPrefix); category != "" {
		next, err = f.nextInCategory(l, category, from)
		return next, last, err
	}
	if number < l.State.Archive.Boundary {
		return from, last, nil
	}
	categories, err := f.categoriesIn(l, number)
	if err != nil || !isSkippable(categories) {
		return from, last, err
	}
	next = last + 1
	for category := range categories {
		own, err := f.nextInCategory(l, category, from)
		if err != nil {
			return 0, 0, err
		}
		next = min(next, own)
	}
	return next, last, f.search.Spend(len(categories) * eventSteps)
}

// firstWanted returns the first position left at which the condition may see an event of a category.
func (f *Finder) firstWanted(l *lookup.Reader, category string) (firn.Position, error) {
	if !lookup.MayCover(f.cond.Streams, keys.Posting{StreamStart: category + "-"}) {
		return l.State.Progress.Head + 1, nil
	}
	if f.cond.HiddenToo || l.State.Progress.Totals.Shared == 0 {
		return f.search.Left.From, nil
	}
	return f.nextInCategory(l, category, f.search.Left.From)
}

// nextInCategory returns the first position from one on where a category may have a visible event.
// from never goes back from one call to the next.
func (f *Finder) nextInCategory(l *lookup.Reader, category string, from firn.Position) (firn.Position, error) {
	expiry, err := f.ranks.Expiry(l, category)
	if err != nil || expiry.Through < from {
		return from, err
	}
	if f.outliving == nil {
		f.outliving = map[string]firn.Position{}
	}
	next := expiry.Through + 1
	for _, stream := range expiry.Except {
		if f.outliving[stream] < from {
			if err := f.search.Spend(eventSteps); err != nil {
				return 0, err
			}
			if _, f.outliving[stream], err = f.nextInStream(l, stream, from); err != nil {
				return 0, err
			}
		}
		next = min(next, f.outliving[stream])
	}
	return next, nil
}

func isSkippable(categories map[string]bool) bool {
	return !categories[""] && len(categories) <= categoriesMax
}

// categoriesIn returns the categories of a layer's streams that the condition covers. It ends once
// they are not skippable. The layer's summary would not show the streams without a category.
func (f *Finder) categoriesIn(l *lookup.Reader, layer uint32) (map[string]bool, error) {
	categories := map[string]bool{}
	if v := l.InMemory(layer); v != nil {
		for i := 0; i < len(v.Streams) && isSkippable(categories); i++ {
			if f.cond.Streams.Covers(v.Streams[i]) {
				categories[firn.Category(v.Streams[i])] = true
			}
		}
		return categories, nil
	}
	it, err := l.EventsOf(layer, "")
	if err != nil {
		return nil, err
	}
	key := func(start string) []byte { return append(keys.AppendLayerKey(nil, keys.PrefixEvent, layer), start...) }
	covered := key(f.cond.Streams.Prefix)
	for ok := it.SeekGE(covered); ok && bytes.HasPrefix(it.Key(), covered) && isSkippable(categories); {
		_, stream, _, valid := keys.ParseEventKey(it.Key())
		if !valid {
			return nil, keys.DamagedKey(it.Key())
		}
		passed := "$"
		if name := string(stream); !firn.IsSystem(name) {
			categories[firn.Category(name)] = true
			passed = firn.Category(name) + "-"
		}
		ok = it.SeekGE(key(passed + "\xff")) // names are UTF-8
	}
	return categories, it.Error()
}
