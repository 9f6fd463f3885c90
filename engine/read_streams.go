package engine

import (
	"bytes"
	"context"
	"iter"
	"strings"
	"time"

	"github.com/firndb/firn"
	"github.com/firndb/firn/engine/internal/keys"
	"github.com/firndb/firn/engine/internal/lookup"
	"github.com/firndb/firn/engine/internal/streamread"
	"github.com/firndb/firn/engine/record"
	"github.com/firndb/firn/internal/fair"
)

// Stream describes a stream as of a point. now is the caller's clock.
func (e *Engine) Stream(ctx context.Context, name string, at firn.Point, now time.Time) (firn.StreamInfo, error) {
	if err := firn.CheckStreamName(name); err != nil {
		return firn.StreamInfo{}, err
	}
	if err := ctx.Err(); err != nil {
		return firn.StreamInfo{}, err
	}
	var info firn.StreamInfo
	err := e.store.WithReader(ctx, e.store.State(), func(l *lookup.Reader) error {
		b, err := l.Bound(at, name, now)
		if err != nil {
			return err
		}
		st, err := l.Status(name, b)
		if err != nil {
			return err
		}
		if st.Next == 0 {
			return lookup.NotFoundError(name) // also if an unused name was tombstoned
		}
		info, err = describe(l, name, &st, b)
		return err
	})
	return info, err
}

// describe converts a status to a StreamInfo without Bytes. Its cost does not
// depend on the number of events.
func describe(l *lookup.Reader, name string, st *lookup.Status, b lookup.Bound) (firn.StreamInfo, error) {
	info := firn.StreamInfo{
		Name: name, State: st.State, Position: b.Position, Open: b.Open,
		Revision: firn.Revision(st.Next - 1), Expires: st.Expires,
	}
	if st.Life != nil {
		info.MaxAge, info.MaxCount = duration(st.Life.MaxAge), st.Life.MaxCount
	}
	var err error
	if info.Metadata, err = readMetadata(l, name, st.Life); err != nil || st.First >= st.Next {
		return info, err
	}
	info.FirstRevision, info.Events = firn.Revision(st.First), st.Next-st.First
	first, err := l.Node(name, st.First)
	if err != nil {
		return info, err
	}
	last, err := l.Node(name, st.Next-1)
	if err != nil {
		return info, err
	}
	info.FirstTime, info.LastTime = record.Time(first.Time), record.Time(last.Time)
	return info, nil
}

// describeWithBytes is describe with the size of the stream's visible events. It reads all of them.
func (e *Engine) describeWithBytes(ctx context.Context, name string, b lookup.Bound) (info firn.StreamInfo, err error) {
	err = RetryAfterLoss(func() error {
		c, err := e.openCursor(ctx, e.store.State(), &firn.Query{Stream: name}, failOnRemoval, func(l *lookup.Reader) (source, lookup.Bound, error) {
			st, err := l.Status(name, b)
			if err != nil {
				return nil, b, err
			}
			if info, err = describe(l, name, &st, b); err != nil || info.Events == 0 {
				return nil, b, err
			}
			return streamread.Forward(l, name, st.First, st.Next-1), b, nil
		})
		if err != nil {
			return err
		}
		return c.each(ctx, func(found *lookup.Event) bool {
			info.Bytes += uint64(len(found.Stored))
			return true
		})
	})
	return info, err
}

// readMetadata returns the metadata as of a state of life, or nil if there is none.
func readMetadata(l *lookup.Reader, stream string, life *keys.Life) ([]byte, error) {
	if life == nil || life.Metadata == 0 {
		return nil, nil
	}
	system, revision := keys.LifeStream(stream), life.Metadata-1
	src := streamread.Forward(l, system, revision, revision)
	events, err := src.Fill(context.Background(), l, 1)
	if err != nil {
		return nil, err
	}
	d, err := record.ParseDraft(events[0].Client)
	if err != nil {
		return nil, keys.DamagedRecord(&events[0].Node, system, err)
	}
	if d.Erased || l.State.Erased.Has(events[0].Node.Position) {
		return nil, nil
	}
	return bytes.Clone(d.Data), nil
}

// Streams returns the streams that the query selects, sorted by name. It
// includes every stream with at least one event as of the bound, even if no
// event is visible.
func (e *Engine) Streams(ctx context.Context, q firn.StreamQuery, now time.Time) iter.Seq2[firn.StreamInfo, error] {
	return func(yield func(firn.StreamInfo, error) bool) {
		list := streamList{engine: e, query: &q, state: e.store.State(), now: now, after: q.After}
		if err := RetryAfterLoss(func() error { return list.findMatching(ctx) }); err != nil {
			yield(firn.StreamInfo{}, err)
			return
		}
		for left := q.Limit; ; {
			infos, err := list.fill(ctx)
			for _, info := range infos {
				var sizeErr error
				if q.Bytes && info.Events > 0 {
					info, sizeErr = e.describeWithBytes(ctx, info.Name, list.bound)
				}
				if !yield(info, sizeErr) || sizeErr != nil {
					return
				}
				left--
				if left == 0 && q.Limit > 0 {
					return
				}
			}
			if err != nil {
				yield(firn.StreamInfo{}, err)
				return
			}
			if list.done {
				return
			}
		}
	}
}

// streamList goes through the names in i keys, a batch at a time.
type streamList struct {
	engine *Engine
	query  *firn.StreamQuery
	state  *lookup.State
	now    time.Time
	bound  lookup.Bound
	after  string // the last name that was checked
	done   bool

	matching []string // for a query with a match: the names that are left
}

// streamsBatch is the number of names in a batch.
const streamsBatch = 64

func (s *streamList) fill(ctx context.Context) ([]firn.StreamInfo, error) {
	if err := fair.Pass(ctx); err != nil {
		return nil, err
	}
	var infos []firn.StreamInfo
	err := s.engine.store.WithReader(ctx, s.state, func(l *lookup.Reader) (err error) {
		infos, err = s.describeNext(l)
		return err
	})
	return infos, err
}

func (s *streamList) describeNext(l *lookup.Reader) (infos []firn.StreamInfo, err error) {
	if s.bound, err = l.Bound(s.query.Bound, "", s.now); err != nil {
		return nil, err
	}
	names, err := s.names(l, streamsBatch)
	if err != nil {
		return nil, err
	}
	for _, name := range names {
		st, err := l.Status(name, s.bound)
		if err != nil {
			return infos, err
		}
		if st.Next == 0 {
			continue
		}
		info, err := describe(l, name, &st, s.bound)
		if err != nil {
			return infos, err
		}
		infos = append(infos, info)
	}
	return infos, nil
}

// findMatching collects the names of the streams with a matching event.
func (s *streamList) findMatching(ctx context.Context) error {
	if s.query.Match == nil {
		return nil
	}
	q := firn.Query{Match: *s.query.Match, Category: s.query.Category, StreamPrefixes: []string{s.query.Prefix}, System: s.query.System, Bound: s.query.Bound}
	c, err := s.engine.Sight(s.now).openQuery(ctx, &q, onlyVisible, failOnRemoval)
	if err != nil {
		return err
	}
	page := namePage{after: s.after, limit: s.query.Limit, names: map[string]bool{}}
	if src, ok := c.src.(*tagSource); ok {
		src.needs = page.mayAdd
	}
	err = c.each(ctx, func(found *lookup.Event) bool {
		page.add(found.Stream)
		return true
	})
	s.state, s.matching = c.state, page.sorted()
	return err
}

// names returns the next names that the query selects, at most batch of them.
func (s *streamList) names(l *lookup.Reader, batch int) ([]string, error) {
	if s.query.Match != nil {
		names := s.matching[:min(len(s.matching), batch)]
		s.matching, s.done = s.matching[len(names):], len(names) < batch
		return names, nil
	}
	it, err := l.Iterator()
	if err != nil {
		return nil, err
	}
	// The prefix is the longer one of the query's prefix and category.
	prefix := s.query.Prefix
	if category := s.query.Category + "-"; s.query.Category != "" && strings.HasPrefix(category, prefix) {
		prefix = category
	}
	from := append([]byte{keys.PrefixIndex}, prefix...)
	if s.after != "" {
		if after := append(keys.AppendIndexPrefix(nil, s.after)[:1+len(s.after)], keys.NameEnd+1); bytes.Compare(after, from) > 0 {
			from = after
		}
	}
	if !s.query.System && prefix == "" {
		// Names of system streams begin with '$' and sort near the beginning, so they
		// can be skipped together.
		if system := []byte{keys.PrefixIndex, '$'}; bytes.HasPrefix(from, system) {
			from = []byte{keys.PrefixIndex, '$' + 1}
		}
	}
	var names []string
	wanted := append([]byte{keys.PrefixIndex}, prefix...)
	ok := it.SeekGE(from)
	for ok && len(names) < batch {
		key := it.Key()
		if !bytes.HasPrefix(key, wanted) {
			s.done = true
			return names, nil
		}
		raw, _, valid := keys.ParseNamed(key[1:])
		if !valid {
			return nil, keys.DamagedKey(key)
		}
		name := string(raw)
		s.after = name
		if firn.IsSystem(name) && !s.query.System {
			ok = it.SeekGE([]byte{keys.PrefixIndex, '$' + 1})
			continue
		}
		if s.query.Category == "" || firn.Category(name) == s.query.Category {
			names = append(names, name)
		}
		ok = it.NextPrefix()
	}
	if !ok {
		s.done = true
	}
	return names, it.Error()
}

func duration(micros uint64) time.Duration { return time.Duration(micros) * time.Microsecond }

// Tombstoned returns the error with which a tombstoned stream refuses everything, nil
// for any other stream.
func (e *Engine) Tombstoned(stream string) error {
	life, err := e.newestLife(stream)
	if life.Tombstoned > 0 {
		return lookup.TombstonedError(stream, life.Tombstoned)
	}
	return err
}

// newestLife returns a stream's state of life, which is zero if the stream was never changed.
func (e *Engine) newestLife(stream string) (life keys.Life, err error) {
	if e.store.State().Progress.Totals.Changes == 0 {
		return life, nil
	}
	err = e.store.WithNewest(func(l *lookup.Reader) error {
		_, newest, err := l.Life(stream, l.State.Progress.Head)
		if newest != nil {
			life = *newest
		}
		return err
	})
	return life, err
}

// NextRevisionAt returns the number of events that a stream had got up to a position.
func (e *Engine) NextRevisionAt(stream string, p firn.Position) (firn.Revision, error) {
	var next uint64
	err := e.store.WithNewest(func(l *lookup.Reader) (err error) {
		next, err = l.NextAt(stream, p)
		return err
	})
	return firn.Revision(next), err
}
