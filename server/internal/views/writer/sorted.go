package writer

import (
	"context"
	"time"

	"github.com/firndb/firn"
	"github.com/firndb/firn/engine"
	"github.com/firndb/firn/engine/record"
	"github.com/firndb/firn/server/internal/views/definition"
	"github.com/firndb/firn/server/internal/views/extsort"
)

// In the order of the log, a build of many streams changes rows all over its table, and writes a page
// for each. A sorted pass takes a long range of the log at once instead:
//
//  1. It collects the events in a temporary file, sorted by stream.
//  2. It folds one stream after the other, and so writes rows and cuts in the order of their tables.
//  3. It writes what has another order, such as versions, from a second file (sortedwrites.go).
//  4. It creates the indexes (indexes.go).
//
// The build's position moves only at the end, when the files are gone. So a purge, which waits for
// the position, also waits for that. A pass ends at or before Began, and ignores records of deletes,
// limits and erasures: it sees the effects of the earlier ones, and the build follows the later ones
// afterwards. It never resets a row.
//
// The files have no names, and do not survive the process. From step 2 on the tables are of no use
// without them, so the build is Incomplete.

// sortedPass is a pass in progress.
type sortedPass struct {
	end firn.Position // of the collected events

	events, writes *extsort.Sorter
	folding        *extsort.Merge // of events; nil while they are collected
	writing        *extsort.Merge // of writes; nil while more are added
	hasWrites      bool           // events were folded since writes was emptied

	entries []definition.Entry // a buffer
	indexes []string           // the statements that create the missing ones
}

// The shares of a pass's time, for showing progress.
const (
	collectShare = 0.3
	foldShare    = 0.55
	writeShare   = 0.1
)

func (p *sortedPass) fraction() float64 {
	switch {
	case p.folding == nil:
		return collectShare
	case p.folding.Valid() || p.writing == nil:
		return collectShare + foldShare*p.folding.Fraction()
	}
	return collectShare + foldShare + writeShare*p.writing.Fraction()
}

// estimateProgress precedes each step. The fraction does not count indexes, nor writes in the middle
// of a pass. These steps must still show, because a client that waits takes no progress for a stall.
func (b *build) estimateProgress() {
	p := b.pass
	span := p.end - b.Position
	if p.folding != nil && b.Ahead+1 < span {
		b.Ahead++
	}
	b.Ahead = max(b.Ahead, firn.Position(p.fraction()*float64(span)))
}

// sortedBytes returns the size of the build's temporary files.
func (b *build) sortedBytes() int64 {
	if b.pass == nil {
		return 0
	}
	return b.pass.events.FileBytes() + b.pass.writes.FileBytes()
}

// closePass removes the temporary files.
func (b *build) closePass() {
	if b.pass != nil {
		b.pass.events.Close()
		b.pass.writes.Close()
		b.pass = nil
	}
}

// advancePass is advance during a pass. The slice ends with the pass, so that a later failure of the
// archive cannot undo a part of it.
func (b *build) advancePass(ctx context.Context, s engine.Sight, hasTime func() bool) error {
	for {
		if err := ctx.Err(); err != nil {
			return err
		}
		if err := b.stepPass(ctx, s); err != nil {
			return err
		}
		if b.pass == nil || b.waitsForArchive() || !hasTime() {
			return nil
		}
	}
}

func (b *build) stepPass(ctx context.Context, s engine.Sight) (err error) {
	p := b.pass
	b.estimateProgress()
	switch {
	case p.folding == nil && b.mayCollectMore():
		return b.collect(ctx, s)
	case p.folding == nil:
		return b.beginFolding()
	case len(p.indexes) > 0 && !b.mayLackIndexes():
		return b.createNextIndex()
	case p.writing != nil:
		return b.writeSorted()
	case p.folding.Valid() && p.writes.MergeBytes() < b.sorting.MergeBytes:
		return b.foldSorted(ctx, s)
	case p.hasWrites:
		b.sorting.OnStage("write")
		p.writing, err = p.writes.Merge()
		return err
	case len(p.indexes) > 0:
		return b.createNextIndex()
	}
	b.Position, b.Ahead, b.Incomplete = p.end, 0, false
	b.closePass()
	return nil
}

// mayCollectMore leaves most of the disk's room to the second file and the tables.
func (b *build) mayCollectMore() bool {
	p := b.pass
	return p.end < b.Began && p.events.MergeBytes() < b.sorting.MergeBytes && p.events.FileBytes() < b.spareBytes/4
}

// collect adds the next events to the pass. One that is gone has an empty value, so that its stream
// still gets a cut.
func (b *build) collect(ctx context.Context, s engine.Sight) error {
	p := b.pass
	if err := b.followAfter(p.end); err != nil {
		return err
	}
	batch, ok, err := b.nextBatch(ctx, s)
	if !ok || err != nil {
		return err
	}
	var stream []byte
	for i := range batch.Events {
		if e := &batch.Events[i]; !e.Change && e.Position <= b.Began {
			stream = append(stream[:0], e.Stream...)
			if err := p.events.Add(stream, e.Bytes); err != nil {
				return err
			}
		}
	}
	b.through, p.end = batch.Through, min(batch.Through, b.Began)
	return nil
}

func (b *build) beginFolding() (err error) {
	b.sorting.OnStage("fold")
	b.dropFollower()
	b.Incomplete = true
	if b.pass.folding, err = b.pass.events.Merge(); err != nil {
		return err
	}
	return b.dropIndexes()
}

// foldSorted folds the next events of the pass, and writes their rows.
func (b *build) foldSorted(ctx context.Context, s engine.Sight) error {
	entries, streams, err := b.nextSorted()
	if err != nil {
		return err
	}
	cuts, err := b.cutsInPass(ctx, s, streams)
	if err != nil {
		return err
	}
	events := afterCuts(entries, cuts)
	b.meetsNewShape(events) // only notes the shapes, because the build has no successor
	if err := b.timed(len(entries), func() error { return b.foldNew(ctx, events) }); err != nil {
		return err
	}
	b.pass.hasWrites = true
	if err := b.flush(); err != nil {
		return err
	}
	last := b.cache.rows[streams[len(streams)-1]] // no other row can have more events
	b.cache = newRowCache()
	if last != nil {
		b.cache.rows[last.key], b.cache.bytes = last, rowOverhead+last.bytes
	}
	return nil
}

func (b *build) nextSorted() (entries []definition.Entry, streams []string, err error) {
	m, left := b.pass.folding, budget{events: b.stride, bytes: stepBytesMax}
	clear(b.pass.entries)
	entries = b.pass.entries[:0]
	for stream := ""; m.Valid() && !left.spent(); {
		key, value := m.Record()
		if string(key) != stream {
			stream = string(key)
			streams = append(streams, stream)
		}
		if len(value) > 0 {
			e, err := b.decoder.Stored(&record.Stored{Stream: stream, Bytes: value})
			if err != nil {
				return nil, nil, err
			}
			entries = append(entries, definition.Entry{Event: e})
		}
		left.events, left.bytes = left.events-1, left.bytes-len(value)
		if err := m.Next(); err != nil {
			return nil, nil, err
		}
	}
	b.pass.entries = entries
	if !m.Valid() {
		b.pass.events.Close()
	}
	return entries, streams, nil
}

// cutsInPass moves only the cuts that reset no row. The others become overdue, so the build moves them
// after the pass and before it serves.
func (b *build) cutsInPass(ctx context.Context, s engine.Sight, streams []string) (map[string]cut, error) {
	if !s.MayHide() {
		return nil, nil
	}
	return b.examine(ctx, s, streams, time.Unix(0, 0), func(stream string, held cut, now engine.Visible) (bool, error) {
		return b.hidesNothingFolded(stream, held.first, now.First)
	})
}
