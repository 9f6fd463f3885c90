package firing

import (
	"errors"
	"slices"
	"sort"
	"time"

	"github.com/firndb/firn"
	"github.com/firndb/firn/cron"
	"github.com/firndb/firn/engine/command"
	"github.com/firndb/firn/engine/internal/schedules"
)

// selection is one pass over the due schedules, in their order.
type selection struct {
	Terms
	picker   *Picker
	comparer comparer

	batches  []*Batch // that it forms
	forming  map[lane]*Batch
	ownLanes int // with a batch, formed or under way

	deferred footprint    // of the schedules that it leaves to a later pick
	recurs   []recurrence // by due time
	stalled  bool
	calendar calendar

	unvisited map[lane]int // entries of each lane that can take more; none is slow
	open      int          // their sum; at 0 the pass ends
}

// recurrence is a chosen schedule whose next occurrence is due already. A schedule fires once in a batch.
type recurrence struct {
	entry *schedules.Entry
	due   time.Time
}

func newSelection(p *Picker, t Terms) *selection {
	s := &selection{Terms: t, picker: p, comparer: comparer{definitions: t.Definitions, claimers: &p.claimers}, forming: map[lane]*Batch{}, unvisited: map[lane]int{}}
	for l := range p.underWay {
		if l != (lane{}) {
			s.ownLanes++
		}
	}
	for party, count := range p.backlog.Parties() {
		if l := s.laneOf(party); p.underWay[l] == nil {
			s.unvisited[l] += count
			s.open += count
		}
	}
	return s
}

func (s *selection) laneOf(party string) lane {
	if s.picker.backlog.Parties()[party] > commonMax {
		return lane{party: party}
	}
	return lane{}
}

// visit is for the entries in memory.
func (s *selection) visit(e *schedules.Entry) {
	l := s.laneOf(e.Party)
	if s.unvisited[l] == 0 {
		s.deferred.add(e)
		return
	}
	s.unvisited[l]--
	s.open--
	s.place(e, l)
	if b := s.forming[l]; b != nil && b.isFull() || b == nil && !s.mayBegin(l) {
		s.open -= s.unvisited[l]
		s.unvisited[l] = 0
	}
}

// visitBeyond reports whether the pass goes on.
func (s *selection) visitBeyond(e *schedules.Entry) bool {
	s.place(e, lane{})
	if s.picker.order == Total && len(s.deferred.entries) > 0 {
		return false
	}
	return !slices.ContainsFunc(s.batches, (*Batch).isFull)
}

// place adds a schedule to a batch, or leaves it.
func (s *selection) place(e *schedules.Entry, l lane) {
	for len(s.recurs) > 0 && s.recurs[0].due.Before(e.At) {
		s.deferred.add(s.recurs[0].entry)
		s.recurs = s.recurs[1:]
	}
	if b := s.batchFor(e, l); b != nil && !b.isFull() {
		s.add(b, e)
	} else {
		s.deferred.add(e)
	}
}

// batchFor returns nil if the schedule has to wait.
func (s *selection) batchFor(e *schedules.Entry, l lane) *Batch {
	if s.mustFollow(e) {
		return nil
	}
	pace := s.Pace(e.Writes)
	if pace == Stalled {
		s.stalled = true
		return nil
	}
	if pace == Slow && s.picker.order == Fair {
		l = lane{party: e.Party, slow: true}
	}
	own := s.forming[l]
	var other *Batch
	for _, b := range s.batches {
		if b == own || !s.comparer.conflicts(&b.footprint, e) {
			continue
		}
		if other != nil {
			return nil
		}
		other = b
	}
	switch {
	case other == nil && own == nil:
		return s.begin(l)
	case other == nil:
		return own
	case !other.mayHost(l), own != nil && s.comparer.conflicts(&own.footprint, e):
		return nil
	}
	return other
}

// mayHost keeps floods out of the common lane, and slow schedules out of quick ones.
func (b *Batch) mayHost(guest lane) bool { return b.lane.slow || b.lane != lane{} && !guest.slow }

// mustFollow reports whether a schedule has to wait for one that was left, or is under way. One that is
// under way conflicts with itself.
func (s *selection) mustFollow(e *schedules.Entry) bool {
	if s.picker.order == Total {
		return len(s.deferred.entries) > 0
	}
	for _, b := range s.picker.underWay {
		if s.comparer.conflicts(&b.footprint, e) {
			return true
		}
	}
	return s.comparer.conflicts(&s.deferred, e)
}

func (s *selection) mayBegin(l lane) bool {
	return s.picker.underWay[l] == nil && (l == lane{} || s.ownLanes < ownLanesMax)
}

// begin returns nil if the lane can have no batch.
func (s *selection) begin(l lane) *Batch {
	if !s.mayBegin(l) {
		return nil
	}
	if l != (lane{}) {
		s.ownLanes++
	}
	b := &Batch{lane: l, onTrial: map[string]bool{}, defined: schedules.Fingerprint(s.Definitions)}
	s.batches, s.forming[l] = append(s.batches, b), b
	return b
}

// passesClaims reports whether a schedule of a batch passes one that may share its unique values.
func (s *selection) passesClaims(own *Batch, e *schedules.Entry) bool {
	protections := s.Definitions.Protections()
	if !slices.ContainsFunc(e.Streams, func(stream string) bool { return protections[firn.Category(stream)].Unique }) {
		return false
	}
	passes := func(b *Batch) bool { return b != own && s.comparer.passesClaims(&b.footprint, e) }
	for _, b := range s.picker.underWay {
		if passes(b) {
			return true
		}
	}
	return slices.ContainsFunc(s.batches, passes) || s.comparer.passesClaims(&s.deferred, e)
}

// add completes the firing of a recurring schedule.
func (s *selection) add(b *Batch, e *schedules.Entry) {
	if s.passesClaims(b, e) {
		b.onTrial[e.Key] = true
	}
	b.footprint.add(e)
	b.due, b.events, b.bytes = append(b.due, e.Due), b.events+e.Events, b.bytes+e.Bytes
	d := &b.due[len(b.due)-1]
	if d.Recurrence.IsZero() {
		return
	}
	calendar, err := s.calendar.of(d.Recurrence)
	if errors.As(err, &d.Refusal) { // this leader does not know the zone
		return
	}
	o, next := d.Recurrence.Advance(calendar, d.At, s.Now)
	d.Advance = &command.Advance{Due: o.Due, Missed: o.Missed, Next: next}
	if !next.IsZero() && !next.After(s.Now) {
		i := sort.Search(len(s.recurs), func(i int) bool { return s.recurs[i].due.After(next) })
		s.recurs = slices.Insert(s.recurs, i, recurrence{e, next})
	}
}

// calendar remembers the last cron expression, which the schedules that are due together mostly share.
type calendar struct {
	cron, zone string
	parsed     firn.Calendar
	err        error
}

// of returns nil without a cron expression.
func (c *calendar) of(r firn.Recurrence) (firn.Calendar, error) {
	if r.Cron == "" {
		return nil, nil
	}
	if r.Cron != c.cron || r.TimeZone != c.zone {
		c.cron, c.zone = r.Cron, r.TimeZone
		c.parsed, c.err = cron.Parse(r.Cron, r.TimeZone)
	}
	return c.parsed, c.err
}
