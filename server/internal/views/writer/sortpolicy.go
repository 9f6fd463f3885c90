package writer

import (
	"time"

	"github.com/ncruces/go-sqlite3"

	"github.com/firndb/firn/server/internal/views/extsort"
)

// A sorted pass writes each event once more. That is wasted on a view with few rows, or on streams that
// come one after the other in the order of their names. So a build begins in the order of the log, and
// sorts once that costs more: by rewriting pages, or by returning to rows for a few events each time.

// Sorting says when builds begin a sorted pass, and bounds its memory.
type Sorting struct {
	RowsMin        int64
	ExcessBytesMin int64 // see passPolicy
	RunBytes       int
	MergeBytes     int // for each of its two files

	OnStage func(stage string) // lets tests interrupt a pass
}

// DefaultSorting lets one pass take about 32 GiB of events.
var DefaultSorting = Sorting{RowsMin: 1 << 14, ExcessBytesMin: 16 << 20, RunBytes: 16 << 20, MergeBytes: 32 << 20, OnStage: func(string) {}}

const (
	passesMax         = 4 // at once
	passSpareBytesMin = 256 << 20

	// A build that waits for its pass gets a slice this often, so that no client takes it for stalled.
	waitingSliceEvery = time.Second

	returnCostBytes = 1024 // returning to a row takes about as long as sorting so many bytes
)

// passPolicy is what a build knows to begin a pass, and to bound it.
type passPolicy struct {
	sorting      Sorting
	tempBytesMax int64
	excessBytes  int64 // what the order of the log has lately cost, less the bytes of the events

	slicedAt   time.Time // when its last slice began
	sizeBytes  int64     // of its tables, at that time
	spareBytes int64     // on the disk until it pauses, likewise
}

// wantsPass reports whether a build should begin a pass. Near its end, that is not worth new indexes.
func (w *Writer) wantsPass(b *build) bool {
	can := !b.HasKey() && !b.Serving && !b.Refolds && b.pass == nil && !w.unsorted[b.ID]
	isScattered := max(b.Rows+b.Failed, int64(len(b.cache.rows))) >= w.sorting.RowsMin && b.excessBytes >= w.sorting.ExcessBytesMin
	isFarFromEnd := b.Position+b.Position/16 < b.Began
	return can && isScattered && isFarFromEnd && w.room-w.margin(b) >= passSpareBytesMin
}

// passes counts the builds in a pass, and those of them that make progress.
func (w *Writer) passes() (all, running int) {
	for _, b := range w.builds {
		if b.pass == nil {
			continue
		}
		all++
		if !w.isPaused(b) && b.cold.status() == "" {
			running++
		}
	}
	return all, running
}

// waitsForPass reports whether a build waits for the memory of another one's pass.
func (w *Writer) waitsForPass(b *build) bool {
	if !w.wantsPass(b) || time.Since(b.slicedAt) >= waitingSliceEvery {
		return false
	}
	all, running := w.passes()
	return all >= passesMax && running > 0
}

// preparePass precedes each slice of a build, and begins a pass if it is time.
func (w *Writer) preparePass(b *build) error {
	b.slicedAt, b.sizeBytes, b.spareBytes = time.Now(), w.sizes.bytes[b.ID], w.room-w.margin(b)
	if !w.wantsPass(b) {
		return nil
	}
	if all, _ := w.passes(); all >= passesMax {
		return nil
	}
	if err := b.truncatePast(); err != nil {
		return err
	}
	if err := b.flush(); err != nil {
		return err
	}
	b.dropFollower()
	create := w.files.NewScratch
	b.cache, b.sorting, b.tempBytesMax = newRowCache(), w.sorting, w.files.TempBytesMax()
	b.pass = &sortedPass{
		end:    b.Position,
		events: extsort.New(create, w.sorting.RunBytes), writes: extsort.New(create, w.sorting.RunBytes),
	}
	b.sorting.OnStage("collect")
	return nil
}

// abandonPassesFor makes room for a build, if only temporary files keep it from continuing. A paused pass
// would keep its files, and so wait for ever on a disk that is large enough for the view.
func (w *Writer) abandonPassesFor(needy *build) {
	gain := min(needy.sortedBytes(), int64(w.disk.Reserve)) // by which its margin can shrink
	for _, b := range w.builds {
		gain += b.sortedBytes()
	}
	if w.room+gain < w.roomNeeded(needy) {
		return
	}
	for _, b := range w.builds {
		if b.sortedBytes() > 0 && w.room < w.roomNeeded(needy) {
			w.abandonPass(b)
			w.room = w.disk.Room()
		}
	}
}

// abandonPass returns a build to the order of the log for good. An incomplete one begins again.
func (w *Writer) abandonPass(b *build) {
	w.logger.Warn("building the view more slowly, because there is not enough disk space to sort its events", "repair", "view-sort", "view", b.Name)
	w.unsorted[b.ID] = true
	b.dropFollower()
	b.closePass()
	b.forgetDeferred()
}

// chargeReturns counts the rows that a step does not begin.
func (b *build) chargeReturns(work []rowWork) {
	for i := range work {
		if !work[i].isNew {
			b.excessBytes += returnCostBytes
		}
	}
}

// chargeRewrites runs a transaction of some builds, and shares among them the pages that it wrote
// without adding them. Each is written twice: to the WAL, and by a checkpoint.
func (w *Writer) chargeRewrites(builds []*build, transaction func() error) error {
	if builds[0].Serving {
		return transaction()
	}
	before, err := w.rewrittenBytes()
	if err != nil {
		return err
	}
	if err := transaction(); err != nil {
		return err
	}
	after, err := w.rewrittenBytes()
	if err != nil {
		return err
	}
	for _, b := range builds {
		b.excessBytes = max(0, b.excessBytes+2*(after-before)/int64(len(builds)))
	}
	return nil
}

// rewrittenBytes is a counter of which only differences have a meaning.
func (w *Writer) rewrittenBytes() (int64, error) {
	pages, _, err := w.db.Status(sqlite3.DBSTATUS_CACHE_WRITE, false)
	if err != nil {
		return 0, err
	}
	u, err := usageOf(w.db)
	return pages*u.page - u.used, err
}
