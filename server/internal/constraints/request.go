package constraints

import (
	"context"
	"errors"
	"time"

	"github.com/firndb/firn"
	"github.com/firndb/firn/engine"
	"github.com/firndb/firn/engine/command"
	"github.com/firndb/firn/internal/fair"
	"github.com/firndb/firn/server/internal/unique"
	"github.com/firndb/firn/snapshot"
)

// request is an item that waits for its verdicts, or for its result.
type request struct {
	// Set at creation.
	ctx      context.Context
	party    fair.Party
	came     time.Time
	item     command.Item
	appends  []candidate // one for each verdict
	isFire   bool
	erasures uint64        // see [command.Checked]
	erasedAt firn.Position // of the last erasure before it came
	bytes    int
	done     func(command.Result, error)

	// Guarded by Checker.mu.
	arrival      uint64             // see [deadlines]
	dueBy        time.Time          // it follows the schedules that were due then
	protections  engine.Protections // by which its streams were chosen
	places       []place            // one for each of these streams
	slow         bool               // it is evaluated in a round of its own, as each Fire is
	maybeApplied bool               // it is in a round, or its answer is under way
	outdated     int                // how often, although it built on no other request
	isHeld       bool               // see [Checker.hold]
	ending       *ending            // it has waited in vain

	// Belong to its round, then to whoever answers.
	settled  bool            // it needs no further round
	mustWait bool            // it is to be held when its round ends
	term     uint64          // of the first answer about unique values in its last evaluation; 0: none
	claiming *claiming       // of its last wait
	due      []firn.Snapshot // of its stored events
	result   command.Result
	err      error
}

// candidate is one append or one firing.
type candidate struct {
	key    string // of the schedule
	actor  []byte
	writes []command.Write

	steps       []step              // one for each base of the verdict
	refusal     *refusal            // of the last evaluation
	took        time.Duration       // likewise, for a firing
	ticket      uint64              // likewise; later evaluations have higher ones
	reservation *unique.Reservation // likewise, until its round ends
}

// step is a write with events for a category with constraints.
type step struct {
	write      *command.Write
	fold       string
	stream     *stream
	firstEvent int // its index among all events of the append

	// Of the last evaluation.
	before, after state              // each write of a stream has those of the whole append
	declared      *snapshot.Declared // see [Definitions.Invariants]
	build         unique.BuildID
	due           []firn.Snapshot // if its events are stored
}

func (s *step) lastEvent() int { return s.firstEvent + len(s.write.Records) - 1 }

// requestOverhead is about the memory of a request, and of each of its writes, without their records.
const requestOverhead = 512

func newAppendRequest(ctx context.Context, item command.Item, done func(command.Result, error)) *request {
	whole := command.AppendOf(item)
	r := &request{ctx: ctx, party: fair.Of(ctx), came: time.Now(), item: item, done: done, appends: []candidate{{actor: whole.Actor, writes: whole.Writes}}}
	r.bytes = requestOverhead + sizeOf(whole.Writes)
	return r
}

func newFireRequest(ctx context.Context, item command.Item, due []engine.DueSchedule, erasures uint64) *request {
	r := &request{ctx: ctx, party: fair.Of(ctx), came: time.Now(), item: item, isFire: true, slow: true, erasures: erasures, bytes: requestOverhead}
	for _, d := range due {
		r.appends = append(r.appends, candidate{key: d.Key, actor: []byte(d.Actor), writes: d.Writes})
		r.bytes += sizeOf(d.Writes)
	}
	return r
}

func sizeOf(writes []command.Write) (n int) {
	for i := range writes {
		n += requestOverhead
		for _, record := range writes[i].Records {
			n += len(record)
		}
		if op := writes[i].Schedule; op != nil {
			n += sizeOf(op.Writes)
		}
	}
	return n
}

// unsent returns the error for a caller whose context has ended before anything was done.
func (r *request) unsent() error {
	if errors.Is(r.ctx.Err(), context.DeadlineExceeded) {
		return firn.Errorf(firn.ErrTimeout, "the request timed out before the append's constraints were checked, after %v in the queue for that; nothing was stored", time.Since(r.came).Round(time.Millisecond))
	}
	return r.ctx.Err()
}

// fail keeps the refusal of an earlier round in the result, which shows that the item is in the log.
func (r *request) fail(err error) { r.settled, r.err = true, err }

// bounce has the caller propose the item again, because none of its categories has constraints by now.
func (r *request) bounce() { r.settled, r.result = true, command.Result{Err: command.ErrUnchecked} }

// answer must be called without Checker.mu.
func (r *request) answer() { r.done(r.result, r.err) }

func answerAll(all []*request) {
	for _, r := range all {
		r.answer()
	}
}
