package schedules

import (
	"encoding/json"

	"github.com/firndb/firn"
	"github.com/firndb/firn/engine/command"
	"github.com/firndb/firn/engine/internal/pebbledb"
	"github.com/firndb/firn/engine/record"
)

// Log is the rest of the engine, while it applies one item.
type Log interface {
	Head() firn.Position

	// Clock is the time that the leader has proposed for the entry, in µs. The time of
	// events is no measure for what is due: it stays ahead after a clock was ahead.
	Clock() int64

	// Time is the time that events get, in µs.
	Time() int64

	// Version is the cluster version.
	Version() uint64

	// Scavenged is the position of the newest scavenge, or 0.
	Scavenged() firn.Position

	// Defined is the [Fingerprint] of the definitions in force.
	Defined() uint64

	// BeginFiring says which firing of a Fire the next Append belongs to.
	BeginFiring(i int)

	// Check returns an error if an append is invalid in itself.
	Check(*command.Append) error

	// CheckCondition returns an error if a condition does not fit the store.
	CheckCondition(*firn.Condition) error

	// CheckOpen returns an error if a stream is tombstoned.
	CheckOpen(stream string) error

	// DeletedAt returns where a stream last lost its events by a delete or a tombstone, or 0.
	DeletedAt(stream string) (firn.Position, error)

	// EndedSince reports whether a stream is tombstoned, or was deleted after a position.
	EndedSince(stream string, p firn.Position) (bool, error)

	// MayBeErased reports whether a stream is tombstoned or has lost events to a scavenge.
	// Only then may a node have erased the writes of a schedule for it.
	MayBeErased(stream string) (bool, error)

	// FirstVisibleMatch returns the position of the first event that fails a condition, or 0.
	FirstVisibleMatch(*firn.Condition) (firn.Position, error)

	// FirstAppendedMatch is the same for all events after a position, visible or not. No node
	// must have swept any of them.
	FirstAppendedMatch(c *firn.Condition, after firn.Position) (firn.Position, error)

	// FirstMatchAmong is the same for the events of the writes that were just appended.
	FirstMatchAmong(c *firn.Condition, appended []command.Write) firn.Position

	// HasPassed reports whether a stream has too many events to meet an expectation.
	HasPassed(stream []byte, expect firn.Expectation) (bool, error)

	// Append applies an append. Unless it is refused or a repetition, accepted is called
	// before its events are written, and may still refuse it. accepted may be nil.
	Append(item *command.Append, accepted func() error) (firn.Appended, error)

	// Record appends an event to [firn.SchedulesStream].
	Record(actor []byte, own firn.Draft) error
}

// Applier applies the commands that concern schedules. It belongs to the goroutine that
// applies entries, except for its Queue.
type Applier struct {
	Queue *Queue

	db      pebbledb.Reader
	w       writer // has a Reader from the first use in a batch until Release
	log     Log
	review  *Review // nil: none is under way
	changed bool    // since Publish
}

// Load returns the applier of a store. It reads through applyDB, and its Queue through db.
func Load(db pebbledb.DB, applyDB pebbledb.Reader) (*Applier, error) {
	a := &Applier{db: applyDB}
	err := Read(db, func(r *Reader) (err error) {
		if a.w.totals, err = r.Totals(); err == nil {
			a.review, err = r.Review()
		}
		return err
	})
	a.Queue = newQueue(db, a.w.totals, a.review != nil)
	return a, err
}

// use prepares the applier for an item.
func (a *Applier) use(log Log, batch pebbledb.Batch) error {
	if a.w.Reader == nil {
		r, err := open(a.db)
		if err != nil {
			return err
		}
		r.written = map[string][]byte{}
		a.w.Reader, a.w.batch = r, batch
	}
	a.log, a.changed = log, true
	return nil
}

// Apply applies a Fire, a PauseSchedules, a ReviewSchedules, or an Append with operations
// on schedules.
func (a *Applier) Apply(log Log, batch pebbledb.Batch, item command.Item) (done firn.Appended, err error) {
	if err := a.use(log, batch); err != nil {
		return done, err
	}
	switch item := item.(type) {
	case *command.Append:
		done, err = a.append(item)
	case *command.Fire:
		done.Schedules, err = a.fireAll(item)
	case *command.PauseSchedules:
		a.w.totals.Paused = item.Paused
	case *command.ReviewSchedules:
		if item.Key == "" {
			err = a.stepReview()
		} else {
			err = a.reviewKey(item.Key)
		}
	}
	if err != nil || done.Repeated {
		return done, err
	}
	return done, a.w.finish()
}

// Release ends the use of a batch.
func (a *Applier) Release() {
	if a.w.Reader != nil {
		a.w.it.Close()
		a.w.Reader, a.w.batch, a.w.added = nil, nil, nil
	}
}

// Publish tells the queue what was committed.
func (a *Applier) Publish() {
	if a.changed {
		a.Queue.update(&a.w, a.review != nil)
		a.changed, a.w.lowest, a.w.changes, a.w.rewritten = false, nil, nil, false
	}
}

// record appends the event that records a change of a schedule.
func (a *Applier) record(actor []byte, s *Schedule, own firn.Draft) (err error) {
	data := firn.ScheduleEvent{Key: givenKey(s.Key), ID: s.ID, Due: record.Time(s.Due)}
	if s.Reason != 0 {
		data.Reason = s.Reason.String()
	}
	if own.Data, err = json.Marshal(&data); err != nil {
		return err
	}
	return a.log.Record(actor, own)
}
