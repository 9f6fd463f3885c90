package importer

import (
	"context"
	"fmt"
	"time"

	"github.com/firndb/firn"
)

// Store is where events are imported to.
type Store interface {
	firn.Store
	firn.Dated
}

// Options are the settings of an import. All functions must be set.
type Options struct {
	Name    string // tells imports apart; "": the input's own name
	Mapping string // the flags that decide what becomes of a row; an import cannot change them
	Rate    uint64 // events a second; 0: no limit
	Batch   int    // events in one append, 1 to BatchMax
	Timeout time.Duration

	Again          bool // ignore the stored progress
	KeepTime       bool
	Follow         bool // see FromSource
	DryRun         bool
	AllowGaps      bool
	AllowOlder     bool // an event may follow a newer one of its stream
	KeepOrder      bool // likewise, but only one of the same file
	IgnoreVersions bool
	Similar        string // what becomes of a file's rows that may be stored: SkipSimilar, AppendSimilar; "": the import stops

	Now      func() time.Time
	Note     func(line string)       // shows a line to the user
	Progress func(done, total int64) // total is -1 if it is not known
}

// importer is one run of an import.
type importer struct {
	Options
	ctx   context.Context
	db    Store
	input string // for messages
	unit  string // what the input's numbers count: "line"
	began time.Time

	isLive     bool          // the input is a Source
	headBefore firn.Position // of the store, when this run began

	stream   string           // holds the progress
	expect   firn.Expectation // of that stream
	first    progress         // when this run began
	progress progress

	batch    batch
	clock    clock
	order    *order // checks each batch; nil: the input was checked ahead, or need not be
	old      oldEvents
	versions map[string]lastVersion
	renamed  map[string]string // the earlier names of streams
	queues   queues
	lost     int  // events that an earlier run held back, and this one has not found yet
	heldBack int  // events that were taken later than they were read
	read     mark // after the last record that was read

	result    Result
	skipped   tallies
	warnings  tallies
	noted     map[string]bool // the Notes of events that were shown
	hintTimes bool            // --keep-time is still to be suggested
}

func newImporter(ctx context.Context, db Store, o Options, name, input, unit string) *importer {
	return &importer{
		Options: o, ctx: ctx, db: db, input: input, unit: unit, began: o.Now(),
		stream:   firn.ImportStreamPrefix + name,
		noted:    map[string]bool{},
		clock:    clock{keeping: o.KeepTime},
		versions: map[string]lastVersion{},
		renamed:  map[string]string{},
		queues:   queues{streams: map[string]*queue{}},
		result:   Result{Name: name},
	}
}

func (im *importer) notef(format string, args ...any) { im.Note(fmt.Sprintf(format, args...)) }

// take adds the event between the marks before and im.read to the batch. It appends the batch
// first if the event does not fit.
func (im *importer) take(before mark, e *Event) error {
	if e.Skip != "" {
		im.skipped.add(e.Skip, e.Place)
		return nil
	}
	last, seen := im.versions[e.Stream]
	isFirstOfStream := !seen || last.isStored
	if err := im.checkVersion(e); err != nil {
		return err
	}
	if e.Err != nil {
		return im.refuse(e.Place, e.Err)
	}
	im.advise(e)
	next := entry{
		mark: im.read, place: e.Place, stream: e.Stream, draft: e.Draft, old: e.Identity.Stored, redelivered: e.Identity.Redelivered,
		revision: im.revisionOf(e), compacted: e.Version.Compacted, standIn: e.StandsFor != "", mayCollide: im.mayCollide(e, isFirstOfStream),
	}
	next.time, next.late = im.clock.timeFor(e, im.Now())
	if im.order != nil {
		next.event = e
	}
	if next.standIn {
		im.skipped.add(e.StandsFor, e.Place)
	}
	if !im.batch.fits(&next, im.batchEvents()) {
		if err := im.flush(before, false); err != nil {
			return err
		}
	}
	im.batch.add(next)
	return nil
}

// advise shows the warnings that an event gives rise to, each once.
func (im *importer) advise(e *Event) {
	for _, warning := range e.Warnings {
		im.warnings.add(warning, e.Place)
	}
	if e.Note != "" && !im.noted[e.Note] {
		im.noted[e.Note] = true
		im.notef("%s: %s", e.Place, e.Note)
	}
	if im.hintTimes && !e.Time.IsZero() {
		im.hintTimes = false
		im.Note("firn: the store is empty: --keep-time would keep the events' original times, so that --at can read their past; it works only as a store's first write")
	}
}
