package verify

import (
	"context"
	"errors"
	"strings"

	"github.com/firndb/firn"
	"github.com/firndb/firn/engine/internal/archive"
	"github.com/firndb/firn/engine/internal/keys"
	"github.com/firndb/firn/engine/internal/layers"
	"github.com/firndb/firn/engine/internal/lookup"
	"github.com/firndb/firn/engine/internal/pebbledb"
	"github.com/firndb/firn/engine/record"
)

// streams checks that each entry of the index is correct (3), and that a
// stream's revisions have no gap between two layers, except a truncated one (2).
func (v *verifier) streams(ctx context.Context) error {
	it, err := v.db.NewIter(nil)
	if err != nil {
		return err
	}
	defer it.Close()
	var stream string
	var next uint64 // the revision after the last one in the layer of the previous entry
	var layer int64
	var buf []byte
	return v.each(ctx, []byte{keys.PrefixIndex}, []byte{keys.PrefixIndex + 1}, func(key, value []byte) error {
		raw, first, ok := keys.ParseNamed(key[1:])
		number, err := keys.ParseNumber(key, value)
		if !ok || err != nil {
			return v.fault(11, key, "", 0, "invalid index entry: %v", err)
		}
		if string(raw) != stream {
			stream, next, layer = string(raw), 0, -1
			if err := v.beginStream(stream); err != nil {
				return err
			}
		}
		if v.report.Streams <= v.skip {
			return nil
		}
		if first < next || first > next && !isTruncated(it, stream, first) {
			if err := v.fault(2, key, stream, 0, "after revision %d the index continues with revision %d", int64(next)-1, first); err != nil {
				return err
			}
		}
		if int64(number) <= layer || number > uint64(v.state.Progress.Layer) {
			return v.fault(3, key, stream, 0, "the index continues in layer %d after layer %d; the open one is %d", number, layer, v.state.Progress.Layer)
		}
		layer = int64(number)
		if uint32(number) < v.dropped {
			run, err := archive.ReadRun(it, uint32(number), stream)
			if errors.Is(err, firn.ErrDamaged) || err == nil && run.First != first {
				return v.fault(3, key, stream, 0, "the index says that layer %d holds the stream from revision %d on; its stub does not", number, first)
			}
			if err == nil {
				next = run.End()
			}
			return v.unreadable(key, err)
		}
		last, stored, err := lookup.LastIn(it, buf, uint32(number), stream, keys.MaxRevision)
		if err != nil {
			return v.unreadable(key, err)
		}
		if stored == nil || last < first {
			r, err := layers.ReadRemoved(v.db, uint32(number), stream)
			if err == nil && r.Has(first) {
				next = r.End()
				return nil
			}
			return v.fault(3, key, stream, 0, "the index says that layer %d holds the stream from revision %d on; it does not", number, first)
		}
		next = last + 1
		return nil
	})
}

// beginStream counts a stream of the index. All before it are checked.
func (v *verifier) beginStream(stream string) error {
	done := v.report.Streams
	v.report.Streams++
	if firn.IsSystem(stream) {
		v.counted.SystemStreams++
	} else {
		v.counted.Streams++
	}
	if done < v.skip {
		return nil
	}
	return v.reach(done)
}

// isTruncated reports whether a truncation hides a revision.
func isTruncated(it pebbledb.Iterator, stream string, revision uint64) bool {
	life, err := lookup.LifeAt(it, nil, stream, keys.MaxPosition)
	return err == nil && life != nil && revision < life.Truncated
}

// lives checks each state of life against the event that records the change,
// and that each such event has a state (7).
func (v *verifier) lives(ctx context.Context) error {
	if len(v.report.Faults) > 0 {
		return nil // events cannot be found by position then
	}
	l := v.reader()
	defer l.Close()
	var stream string
	var before *keys.Life
	var states uint64
	err := v.each(ctx, []byte{keys.PrefixLife}, []byte{keys.PrefixLife + 1}, func(key, value []byte) error {
		raw, _, ok := keys.ParseNamed(key[1:])
		state, err := keys.ParseLife(key, value)
		if !ok || err != nil {
			return v.fault(7, key, "", 0, "invalid lifecycle state: %v", err)
		}
		if string(raw) != stream {
			stream, before = string(raw), nil
		}
		previous := before
		before = state
		if states++; states < v.skip {
			return nil
		}
		if states > v.skip {
			if err := v.life(l, key, stream, previous, state); err != nil {
				return err
			}
		}
		return v.reach(states)
	})
	if err != nil || v.skip > 0 { // skipped states were not counted
		return err
	}
	events, err := v.lifeEvents(l)
	if err != nil {
		return err
	}
	if found := v.counted.Changes + v.counted.Shared; events != found {
		return v.fault(7, []byte{keys.PrefixLife}, "", 0, "%d events record lifecycle changes, but there are %d states", events, found)
	}
	return nil
}

// loadTail reads the open layer, so that its events can be found by position.
func (v *verifier) loadTail(context.Context) error {
	if len(v.report.Faults) > 0 {
		return nil
	}
	p := &v.state.Progress
	tail, _, err := layers.ReadOpen(v.db, p.Layer, p.First, int(p.Head-p.First+1))
	v.state.Tail = tail
	return err
}

// life checks one state against the previous one and its event.
func (v *verifier) life(l *lookup.Reader, key []byte, stream string, before, state *keys.Life) error {
	if state.Position == 0 || state.Position > v.state.Progress.Head {
		return v.fault(7, key, stream, state.Position, "a lifecycle state refers to a position that does not exist")
	}
	recordedIn := keys.LifeStream(stream)
	if strings.HasPrefix(stream, keys.CategoryLimit) {
		recordedIn = firn.CategoriesStream
	}
	found, err := v.systemEvent(l, recordedIn, state.Position)
	if err != nil {
		return v.unreadable(key, err)
	}
	d, err := record.ParseDraft(found.Client)
	if err != nil {
		return err
	}
	life, gone, category, ok := keys.ParseLifeEvent(string(d.Type), d.Data)
	erased := string(d.Type) == firn.TypeErased
	system, next := keys.LifeStream(stream), uint64(0)
	if category != "" {
		system, before = firn.CategoriesStream, nil
		v.counted.Shared++
		ok = ok && stream == keys.CategoryLimit+category
	} else {
		v.counted.Changes++
		if next, err = l.NextAt(stream, state.Position); err != nil {
			return v.unreadable(key, err)
		}
	}
	if !ok && !erased || found.Stream != system {
		return v.fault(7, key, stream, state.Position, "at the position is an event of type %q in stream %q, which records no change of this stream", d.Type, found.Stream)
	}
	want := before.Change(state.Position, next, life, uint64(found.Node.Revision), gone)
	if erased {
		want = before.Erase(state.Position, next)
	}
	if string(d.Type) == firn.TypeMetadata && string(d.Data) == "null" && state.Metadata > 0 {
		want.Metadata = uint64(found.Node.Revision) + 1 // the metadata was set to null, which differs from no metadata
	}
	if *want != *state {
		return v.fault(7, key, stream, state.Position, "the state is %+v; by the event and the state before it, it should be %+v", *state, *want)
	}
	return nil
}

// lifeEvents counts the events that record changes of life: all events of the
// system streams for them.
func (v *verifier) lifeEvents(l *lookup.Reader) (uint64, error) {
	it, err := v.db.NewIter(&pebbledb.IterOptions{LowerBound: []byte{keys.PrefixIndex, '$'}, UpperBound: []byte{keys.PrefixIndex, '$' + 1}})
	if err != nil {
		return 0, err
	}
	defer it.Close()
	events := uint64(0)
	for ok := it.First(); ok; ok = it.NextPrefix() {
		raw, _, _ := keys.ParseNamed(it.Key()[1:])
		if name := string(raw); name == firn.CategoriesStream || len(name) > 2 && name[:2] == "$$" {
			n, err := l.NextAt(name, v.state.Progress.Head)
			if err != nil {
				return 0, err
			}
			events += n
		}
	}
	return events, it.Error()
}
