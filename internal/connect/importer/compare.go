package importer

import (
	"bytes"
	"context"
	"crypto/sha256"
	"errors"
	"fmt"
	"strings"

	"github.com/firndb/firn"
	"github.com/firndb/firn/internal/noevents"
	"github.com/firndb/firn/internal/scratch"
)

// digest sums up a list of ids, with their order.
type digest [16]byte

func (d *digest) add(id firn.ID) {
	sum := sha256.Sum256(append(d[:], id[:]...))
	copy(d[:], sum[:])
}

// streamDigests describes a stream on both sides.
type streamDigests struct {
	source, firn digest
	version      int64 // of the source's last event
	isUnsorted   bool  // the source's digest is not in the stream's order
}

// comparison compares the events that a source has up to the import's cursor with those in Firn.
// A first pass over both sides compares digests. A second one looks at single events, but only in
// the streams that differ.
type comparison struct {
	*copier
	streams map[string]*streamDigests
	events  int         // of the source
	rows    scratch.Map // of the streams that differ: [stream] 0 [id] → sourceRow
	missing scratch.Map // events that can still be appended: [number] → nothing

	absent  int // events in missing
	wrong   findings
	remarks map[string]*findings // by what is remarkable, though nothing is missing
}

// findings counts streams, and names the first ones.
type findings struct {
	count int
	names []string
}

func (f *findings) add(name string) {
	if f.count++; f.count <= wrongShown {
		f.names = append(f.names, name)
	}
}

func (f *findings) String() string {
	text := count(f.count, "stream") + ": " + strings.Join(f.names, ", ")
	if f.count > len(f.names) {
		text += ", …"
	}
	return text
}

const (
	remarkDeleted   = "Firn has imported events that the source does not have (they were deleted or compacted there, or come from another import)"
	remarkWritten   = "Firn has later events of its own"
	remarkRemoved   = "events were deleted, truncated or have expired in Firn since they were imported"
	remarkElsewhere = "events are in Firn under the name that their stream had when they were imported"
)

func (c *comparison) remark(what, stream string) {
	if c.remarks[what] == nil {
		c.remarks[what] = &findings{}
	}
	c.remarks[what].add(fmt.Sprintf("%q", stream))
}

// compare returns a comparison, which must be closed also after an error.
func (c *copier) compare(ctx context.Context) (*comparison, error) {
	cmp := &comparison{copier: c, streams: map[string]*streamDigests{}, remarks: map[string]*findings{}}
	for _, pass := range []func(context.Context) error{cmp.digestSource, cmp.digestStore, cmp.compareDiffering} {
		if err := pass(ctx); err != nil {
			return cmp, fmt.Errorf("comparing both sides: %w", err)
		}
	}
	return cmp, nil
}

func (c *comparison) close() {
	c.rows.Clear()
	c.missing.Clear()
}

func (c *comparison) digestSource(ctx context.Context) error {
	return c.source.Scan(ctx, Passed, func(e *Event) error {
		if e.Skip != "" {
			return nil
		}
		s := c.streams[e.Stream]
		if s == nil {
			s = &streamDigests{}
			c.streams[strings.Clone(e.Stream)] = s
		}
		if c.isOrdered(e) {
			s.isUnsorted = s.isUnsorted || e.Version.Number < s.version
			s.version = e.Version.Number
		}
		if s.source.add(e.Draft.ID); e.StandsFor == "" {
			c.events++
		}
		return nil
	})
}

// digestStore reads the whole store, unless reading the source's streams one by one is less work.
func (c *comparison) digestStore(ctx context.Context) error {
	const readCostsEvents = 100
	unknown := map[string]bool{}
	add := func(e *firn.Event) error {
		if s := c.streams[e.Stream]; s != nil {
			s.firn.add(e.ID)
		} else if isImported(e) && !unknown[e.Stream] {
			unknown[strings.Clone(e.Stream)] = true
			c.remark(remarkDeleted, e.Stream)
		}
		return nil
	}
	if int(c.headBefore) <= c.events+readCostsEvents*(len(c.streams)+1000) {
		if err := c.readStore(ctx, firn.Query{All: true}, add); !errors.Is(err, firn.ErrForbidden) {
			return err
		}
	}
	for stream := range c.streams {
		if err := c.readStore(ctx, firn.Query{Stream: stream}, add); err != nil {
			return err
		}
	}
	return nil
}

// isImported reports whether an event has the columns of a row in its metadata.
func isImported(e *firn.Event) bool { return bytes.Contains(e.Metadata, []byte(`"imported":{`)) }

// readStore calls do for the visible events of a query. It reads in pages, so that the timeout
// limits each call and not the whole.
func (c *comparison) readStore(ctx context.Context, q firn.Query, do func(*firn.Event) error) error {
	q.Raw, q.Limit = true, 4096
	for full := true; full && ctx.Err() == nil; {
		err := c.retry(func(ctx context.Context) error {
			n := uint64(0)
			for e, err := range c.db.Read(ctx, q) {
				if err == nil {
					err = do(&e)
				}
				if err != nil {
					return err
				}
				q.From = firn.PositionPoint(e.Position + 1)
				n++
			}
			full = n == q.Limit
			return nil
		})
		if noevents.Is(err) {
			return nil
		}
		if err != nil {
			return err
		}
	}
	return ctx.Err()
}
