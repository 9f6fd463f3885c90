// Package firing chooses the due schedules that the leader proposes to fire next.
//
// Schedules fire in the order of their due times, except that one may pass another with which it has no
// conflict (footprint.go). They go in batches, each of one lane, and each lane has one batch under way:
//
//   - A party with many due schedules has a lane of its own, so that its backlog delays no other party.
//   - A party's slow schedules have another.
//   - All others share the common lane. Mostly it is the only one.
//
// A schedule that conflicts with a batch which is being formed joins that batch. Otherwise parties that
// write to the same streams would fire one schedule at a time.
package firing

import (
	"time"

	"github.com/firndb/firn"
	"github.com/firndb/firn/engine/command"
	"github.com/firndb/firn/engine/internal/lookup"
	"github.com/firndb/firn/engine/internal/schedules"
)

const (
	backlogBytesMax = 64 << 20
	readsPerPick    = 1024 // some milliseconds

	commonMax   = 32 // due schedules of a party in the common lane
	ownLanesMax = 16 // with a batch under way

	// A batch ends with the schedule that reaches one of these, so that other appends do not wait long for it.
	eventsMax     = 512
	slowEventsMax = 128
	bytesMax      = 1 << 20
)

// Pace says how soon a schedule's writes can be stored.
type Pace int

// The paces.
const (
	Quick   Pace = iota
	Slow         // it would delay the others of its batch
	Stalled      // it is not proposed for now
)

// Terms are what one pick goes by.
type Terms struct {
	Now         time.Time
	Definitions *lookup.Definitions
	Pace        func([]command.Write) Pace
}

// Order says which schedules may pass others.
type Order int

// The orders.
const (
	Fair   Order = iota // in lanes
	Single              // in one batch, which passes only those that are stalled
	Total               // in one batch, which passes none
)

type lane struct {
	party string // "": the common one, unless it is slow
	slow  bool
}

// Picker chooses batches. It is for one goroutine.
type Picker struct {
	order    Order
	backlog  *schedules.Backlog
	underWay map[lane]*Batch
	claimers claimers
}

// NewPicker returns a picker, which must be cleared after its use.
func NewPicker(q *schedules.Queue, order Order) *Picker {
	return &Picker{order: order, backlog: q.NewBacklog(backlogBytesMax), underWay: map[lane]*Batch{}, claimers: claimers{all: order != Fair}}
}

// Picked is the result of [Picker.Pick].
type Picked struct {
	Batches []*Batch
	More    bool      // the next pick may find more at once
	Stalled bool      // a schedule was passed over for that
	NextDue time.Time // of the first schedule that the picker has not read; zero: there is none, or it does not know
}

// Pick returns the batches that may be proposed beside those that are under way.
func (p *Picker) Pick(t Terms) (picked Picked, err error) {
	if p.order == Fair {
		if picked.More, err = p.backlog.Update(t.Now, readsPerPick); err != nil {
			return picked, err
		}
	}
	s := newSelection(p, t)
	for e := range p.backlog.Entries() {
		if s.open == 0 || e.At.After(t.Now) {
			break
		}
		s.visit(e)
	}
	if len(s.batches) == 0 && len(p.underWay) == 0 && !picked.More { // all in memory have to wait
		if err := p.backlog.Beyond(t.Now, s.visitBeyond); err != nil {
			return picked, err
		}
	}
	for _, b := range s.batches {
		p.underWay[b.lane] = b
	}
	picked.Batches, picked.Stalled, picked.NextDue = s.batches, s.stalled, p.backlog.NextDue()
	return picked, nil
}

// End frees the lane of a batch, whatever has become of it.
func (p *Picker) End(b *Batch) {
	delete(p.underWay, b.lane)
	for _, e := range b.footprint.entries {
		if e.Key == b.failedTrial {
			p.claimers.add(e)
		}
	}
}

// Clear frees the memory of the schedules that were read. The picker can be used again.
func (p *Picker) Clear() { p.backlog.Clear() }

// Batch is the schedules of one Fire. Its methods may be called on another goroutine than the picker's.
type Batch struct {
	lane      lane
	footprint footprint // is the picker's
	events    int
	bytes     int

	due     []schedules.Due
	defined uint64

	onTrial     map[string]bool
	failedTrial string
}

// Party returns whose turns the batch takes, or "" if it is the common lane's.
func (b *Batch) Party() string { return b.lane.party }

// Fire returns the command. refuse returns why a schedule must not be appended, or nil.
func (b *Batch) Fire(refuse func(*schedules.Due) *firn.Error) *command.Fire {
	fire := &command.Fire{Defined: b.defined, Dated: true, Firings: make([]command.Firing, len(b.due))}
	for i := range b.due {
		d := &b.due[i]
		if d.Refusal == nil {
			d.Refusal = refuse(d)
		}
		fire.Firings[i] = d.Firing
	}
	return fire
}

func (b *Batch) isFull() bool {
	if b.lane.slow && b.events >= slowEventsMax {
		return true
	}
	return b.events >= eventsMax || b.bytes >= bytesMax
}
