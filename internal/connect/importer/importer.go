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

	Strict         bool // stop at the first wrong record
	Again          bool // ignore the stored progress
	KeepTime       bool
	Follow         bool // see FromSource
	DryRun         bool
	AllowGaps      bool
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
	blocked  map[string]bool // streams whose further events are left out
	unsaved  []string        // those of them that the stored progress does not name yet

	batch    batch
	clock    clock
	order    order
	old      oldEvents
	versions map[string]lastVersion
	renamed  map[string]string // the earlier names of streams
	queues   queues
	lost     int  // events that an earlier run held back, and this one has not found yet
	heldBack int  // events that were taken later than they were read
	read     mark // after the last record that was read
	unread   int  // records since one whose stream is not known

	result    Result
	wrong     int // records in this run
	skipped   tallies
	warnings  tallies
	noted     map[string]bool // the Notes of events that were shown
	hintTimes bool            // --keep-time is still to be suggested
}

func newImporter(ctx context.Context, db Store, o Options, name, input, unit string) *importer {
	return &importer{
		Options: o, ctx: ctx, db: db, input: input, unit: unit, began: o.Now(),
		stream:   firn.ImportStreamPrefix + name,
		blocked:  map[string]bool{},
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
		why := e.Err
		if im.unread == 0 && e.Stream == "" && !im.Strict {
			why = fmt.Errorf("%w; its stream is unknown, so nothing after it is imported", why)
		}
		if err := im.refuse(im.read.Line, e.Place, why); err != nil {
			return err
		}
	}
	if im.unread > 0 || e.Stream == "" {
		if im.unread++; im.unread > 1 || before.Line <= im.progress.Line && len(im.batch.entries) == 0 {
			return nil
		}
		return im.flush(before, false)
	}
	next := entry{mark: im.read, place: e.Place, stream: e.Stream, wrong: e.Err != nil}
	if !next.wrong {
		im.advise(e)
		next.draft, next.old, next.redelivered = e.Draft, e.Identity.Stored, e.Identity.Redelivered
		next.time, next.late = im.clock.timeFor(e, im.Now())
		next.revision, next.compacted, next.standIn = im.revisionOf(e), e.Version.Compacted, e.StandsFor != ""
		next.mayCollide = im.mayCollide(e, isFirstOfStream)
		if next.standIn {
			im.skipped.add(e.StandsFor, e.Place)
		}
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
