package firn

import (
	"context"
	"sync"
	"time"
	"unicode"
	"unicode/utf8"
)

// MemoryOptions configure [NewMemory]. The zero value gives the store that
// [Memory] returns.
type MemoryOptions struct {
	Now    func() time.Time // the clock; nil: time.Now
	Window uint64           // positions within which a retry is recognised by its ids; 0: 4 Mi, as in every Firn

	// Personal has the rules by which subjects are erased, by the key of their tag. Without
	// any, only streams can be erased.
	Personal map[string]PersonalFields

	// Cron is cron.Parse. Without it, schedules with a cron expression are refused: this package
	// imports only the standard library.
	Cron func(expression, timeZone string) (Calendar, error)
}

// Memory returns an empty [Store] in memory, for unit tests. It never scavenges,
// and an append searches its whole stream, so it suits thousands of
// events, not millions. It has no folds, so it enforces no constraints, and no
// category is permanent.
//
// It is also the model that every other store is compared with. It consists of
// slices, maps, one lock and loops over everything, so that it can be checked
// by reading. To learn what a correct store does, read its files in this order:
// memory_append.go, memory_life.go, memory_read.go, memory_schedule.go, memory_erase.go.
func Memory() Store { return NewMemory(MemoryOptions{}) }

// NewMemory returns an empty [Store] in memory, like [Memory], with options
// such as a clock for tests. It is also a [Scheduler] and an [Eraser]. With a clock
// of the caller, schedules that have become due fire at the next call, such as one of Head.
func NewMemory(o MemoryOptions) Store {
	byHand := o.Now != nil
	if !byHand {
		o.Now = time.Now
	}
	if o.Window == 0 {
		o.Window = 4 << 20
	}
	return &memory{
		now:     o.Now,
		window:  o.Window,
		history: NewID(),
		streams: map[string][]Event{},
		changes: map[string][]change{},
		shared:  map[string][]change{},
		moved:   make(chan struct{}),

		parseCron: o.Cron,

		personal: o.Personal, erasedAt: map[string]Position{}, erasedDrafts: map[draftName]bool{},

		schedules: schedules{latest: map[string]*ScheduleInfo{}, receipts: map[ID]receipt{}, watches: map[ID]*watch{}, settings: map[ID]setting{}, byHand: byHand},
		commands:  map[Position]CommandUse{}, eventless: map[ID][]CommandUse{}, sequences: map[string]Position{},
		unchecked: map[draftName]string{},
	}
}

type memory struct {
	// Set by NewMemory, then only read.
	now      func() time.Time
	window   uint64
	history  ID
	personal map[string]PersonalFields

	parseCron func(expression, timeZone string) (Calendar, error)

	// Guarded by mu. An erasure replaces events in the slices, but never changes the bytes
	// that they refer to.
	mu      sync.Mutex
	log     []Event             // log[p-1] is the event at position p
	streams map[string][]Event  // streams[s][r] is the event at revision r of s; includes system streams
	changes map[string][]change // the changes to each stream as a whole, in order of position
	shared  map[string][]change // the limits set for each category, in order of position
	moved   chan struct{}       // closed and replaced whenever an event is appended

	snapshots []Snapshot // in the order in which they were saved
	schedules schedules
	commands  map[Position]CommandUse // by the position of their first event
	eventless map[ID][]CommandUse     // commands that only changed schedules
	sequences map[string]Position     // by sequenceKey: the last match that a decision on it has written
	unchecked map[draftName]string    // the LastUnchecked of appends, by their first event

	erasures     []Erasure
	erasedAt     map[string]Position // where events of each stream were last erased
	erasedDrafts map[draftName]bool  // scheduled events that were erased
}

// change is a recorded [Life].
type change struct {
	position Position // of the event that records it
	next     Revision // the revision that the stream's next event was to get at the time
	life     Life
}

// Head returns the last position and its time.
func (m *memory) Head(ctx context.Context, c Consistency) (Position, time.Time, error) {
	if err := m.lock(ctx, c); err != nil {
		return 0, time.Time{}, err
	}
	defer m.mu.Unlock()
	return m.head(), m.timeAt(m.head()), nil
}

func (m *memory) head() Position { return Position(len(m.log)) }

// timeAt returns the time of the event at a position; zero for position 0.
func (m *memory) timeAt(p Position) time.Time {
	if p == 0 {
		return time.Time{}
	}
	return m.log[p-1].Time
}

// clock returns the current time, to the microsecond, as events carry it.
func (m *memory) clock() time.Time { return m.now().UTC().Truncate(time.Microsecond) }

// nextTime returns the time for an event that is appended now. Time never goes
// back from one position to the next, even if the clock does.
func (m *memory) nextTime() time.Time {
	now, last := m.clock(), m.timeAt(m.head())
	if now.Before(last) {
		return last
	}
	return now
}

// accept appends an event to its stream and to the log. It sets the revision
// and the position; the caller has set everything else.
func (m *memory) accept(e Event) Event {
	e.Revision = Revision(len(m.streams[e.Stream]))
	e.Position = m.head() + 1
	m.streams[e.Stream] = append(m.streams[e.Stream], e)
	m.log = append(m.log, e)
	close(m.moved)
	m.moved = make(chan struct{})
	return e
}

// lock takes the lock once the store has reached the position that c asks for.
func (m *memory) lock(ctx context.Context, c Consistency) error {
	for {
		if err := ctx.Err(); err != nil {
			return err
		}
		m.mu.Lock()
		m.fireDue()
		if m.head() >= c.AtLeast {
			return nil
		}
		moved := m.moved
		m.mu.Unlock()
		select {
		case <-moved:
		case <-ctx.Done():
		}
	}
}

// draftOverhead is about what a stored record adds to a draft's own bytes. The
// exact size depends on the record format, which a store in memory does not
// have.
const draftOverhead = 32

// checkWrites returns an error if an append is invalid in itself.
func checkWrites(writes []Write) error {
	if len(writes) == 0 {
		return Errorf(ErrInvalid, "the append has no writes; give it at least one event or condition")
	}
	expects, idsOf := map[string]Expectation{}, map[string]map[ID]bool{}
	for _, w := range writes {
		if err := w.Check(); err != nil {
			return err
		}
		if w.Condition != nil || w.Schedule != nil {
			continue
		}
		check := CheckWritable
		if len(w.Drafts) == 0 {
			check = CheckStreamName
		}
		if err := check(w.Stream); err != nil {
			return err
		}
		expect, err := JoinExpectations(w.Stream, expects[w.Stream], w.Expect)
		if err != nil {
			return err
		}
		expects[w.Stream] = expect
		if idsOf[w.Stream] == nil {
			idsOf[w.Stream] = map[ID]bool{}
		}
		ids := idsOf[w.Stream]
		for _, d := range w.Drafts {
			if ids[d.ID] {
				return Errorf(ErrInvalid, "two events for stream %.64q have the id %s; give each event its own id", w.Stream, d.ID)
			}
			ids[d.ID] = true
			if err := checkDraft(d); err != nil {
				return err
			}
		}
	}
	if err := checkScheduleOps(scheduleOps(writes)); err != nil {
		return err
	}
	events, bytes := sizeOf(writes)
	if events > AppendEventsMax {
		return Errorf(ErrTooLarge, "an append of %d events; at most %d are allowed, send several appends", events, AppendEventsMax)
	}
	if bytes > AppendBytesMax {
		return Errorf(ErrTooLarge, "an append of %d bytes; at most %d are allowed, send several appends", bytes, AppendBytesMax)
	}
	return CheckConditions(conditionsOf(writes)...)
}

// sizeOf measures the drafts of an append, including the scheduled ones.
func sizeOf(writes []Write) (events, bytes int) {
	for _, w := range writes {
		if w.Schedule != nil {
			n, size := sizeOf(w.Schedule.Writes)
			events, bytes = events+n, bytes+size
		}
		for _, d := range w.Drafts {
			events++
			bytes += draftOverhead + len(d.Type) + len(d.ContentType) + len(d.Data) + len(d.Metadata) +
				len(d.CorrelationID) + len(d.CausationID)
			for _, tag := range d.Tags {
				bytes += 1 + len(tag)
			}
		}
	}
	return events, bytes
}

func checkDraft(d Draft) error {
	switch {
	case d.Type == "":
		return Errorf(ErrInvalid, "an event needs a type, of 1 to %d bytes", TypeBytesMax)
	case d.Type[0] == '$' && d.Type != TypeLink && d.Type != TypeStreamLink:
		return Errorf(ErrInvalid, "the type %.64q begins with '$'; such types are the system's", d.Type)
	}
	for _, text := range []struct {
		name, value string
		bytesMax    int
	}{
		{"type", d.Type, TypeBytesMax},
		{"content type", d.ContentType, ContentTypeMax},
		{"correlation id", d.CorrelationID, TraceBytesMax},
		{"causation id", d.CausationID, TraceBytesMax},
	} {
		if err := checkText(text.name, text.value, text.bytesMax); err != nil {
			return err
		}
	}
	if n := len(d.Data) + len(d.Metadata); n > EventBytesMax {
		return Errorf(ErrTooLarge, "an event of type %.64q has %d bytes of data and metadata; at most %d are allowed", d.Type, n, EventBytesMax)
	}
	return CheckTags(d.Tags)
}

func checkText(name, value string, bytesMax int) error {
	if len(value) > bytesMax {
		return Errorf(ErrTooLarge, "the %s has %d bytes; at most %d are allowed", name, len(value), bytesMax)
	}
	if !utf8.ValidString(value) {
		return Errorf(ErrInvalid, "the %s %.64q is not UTF-8", name, value)
	}
	for i, r := range value {
		if r <= unicode.MaxASCII && unicode.IsControl(r) {
			return Errorf(ErrInvalid, "the %s %.64q has a control character at byte %d", name, value, i)
		}
	}
	return nil
}
