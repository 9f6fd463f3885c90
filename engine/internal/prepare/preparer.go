package prepare

import (
	"runtime"
	"slices"
	"sync"
	"sync/atomic"

	"github.com/firndb/firn/engine/command"
)

const (
	chunkDrafts  = 32   // a goroutine takes so many drafts at once
	helperDrafts = 128  // so many drafts are worth waking a goroutine
	helpersMax   = 3    // more would only wait for Apply
	aheadMax     = 8192 // drafts of an entry that are prepared ahead; it limits memory
)

// Preparer prepares the drafts of one entry after the other, for one goroutine. The zero
// value is ready.
type Preparer struct {
	sources []source
	drafts  []Draft // one for each source
	next    int     // the source after those that Drafts returned last
	work    *work
	buf     []byte
}

type source struct {
	write  *command.Write
	record *[]byte // identifies the draft, also in a copy of the write
}

// work is shared with the helpers of one entry. A helper that starts after End finds all
// chunks done, and touches nothing else.
type work struct {
	taken  atomic.Int32 // number of chunks
	chunks []chunk
}

type chunk struct {
	once sync.Once
	done atomic.Bool
}

// Begin starts to prepare the appends among the items of an entry.
func (p *Preparer) Begin(items []command.Item) {
	for _, item := range items {
		writes := command.WritesOf(item)
		for i := range writes {
			if w := &writes[i]; len(p.sources)+len(w.Records) <= aheadMax {
				for j := range w.Records {
					p.sources = append(p.sources, source{w, &w.Records[j]})
				}
			}
		}
	}
	n := len(p.sources)
	p.drafts = slices.Grow(p.drafts, n)[:n]
	if n < helperDrafts {
		p.prepare(0, n, &p.buf)
		return
	}
	w := &work{chunks: make([]chunk, (n+chunkDrafts-1)/chunkDrafts)}
	p.work = w
	for range min(n/helperDrafts, runtime.GOMAXPROCS(0)-1, helpersMax) {
		go func() {
			var buf []byte
			for p.takeChunk(w, &buf) {
			}
		}()
	}
}

// Drafts returns the drafts of any write. They are valid until End.
func (p *Preparer) Drafts(w *command.Write) []Draft {
	if len(w.Records) == 0 {
		return nil
	}
	skipped := slices.IndexFunc(p.sources[p.next:], func(s source) bool { return s.record == &w.Records[0] })
	if skipped < 0 {
		drafts := make([]Draft, len(w.Records))
		for i, raw := range w.Records {
			p.buf = drafts[i].prepare(p.buf, w, raw)
		}
		return drafts
	}
	from := p.next + skipped
	p.next = from + len(w.Records)
	for c := from / chunkDrafts; p.work != nil && c*chunkDrafts < p.next; c++ {
		for !p.work.chunks[c].done.Load() && p.takeChunk(p.work, &p.buf) { // instead of waiting
		}
		p.finishChunk(p.work, c, &p.buf)
	}
	return p.drafts[from:p.next]
}

// End ends the work on an entry. Afterwards nothing reads its bytes.
func (p *Preparer) End() {
	if p.work != nil {
		for c := range p.work.chunks {
			p.work.chunks[c].once.Do(func() {})
		}
	}
	clear(p.sources)
	clear(p.drafts)
	p.sources, p.drafts, p.next, p.work = p.sources[:0], p.drafts[:0], 0, nil
}

// takeChunk prepares the first chunk that nobody has taken, and reports whether there was one.
func (p *Preparer) takeChunk(w *work, buf *[]byte) bool {
	c := int(w.taken.Add(1)) - 1
	if c < len(w.chunks) {
		p.finishChunk(w, c, buf)
	}
	return c < len(w.chunks)
}

// finishChunk prepares a chunk, or waits for the goroutine that does.
func (p *Preparer) finishChunk(w *work, c int, buf *[]byte) {
	w.chunks[c].once.Do(func() {
		p.prepare(c*chunkDrafts, min((c+1)*chunkDrafts, len(p.sources)), buf)
		w.chunks[c].done.Store(true)
	})
}

func (p *Preparer) prepare(from, to int, buf *[]byte) {
	for i := from; i < to; i++ {
		*buf = p.drafts[i].prepare(*buf, p.sources[i].write, *p.sources[i].record)
	}
}
