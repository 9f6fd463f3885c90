package kurrent

import (
	"context"
	"errors"
	"fmt"
	"slices"

	"github.com/firndb/firn"
	"github.com/firndb/firn/engine/command"
	"github.com/firndb/firn/engine/record"
	"github.com/firndb/firn/internal/connect/kurrentdb"
	"github.com/firndb/firn/internal/fair"
)

// transaction collects one atomic append from the messages of a call. It must be
// released.
type transaction struct {
	door   *Door
	party  fair.Party
	writes []command.Write
	events int
	bytes  int // counted in door.appending

	emptyStreams map[string]bool // see admitEmptyStreams
}

func (d *Door) newTransaction(ctx context.Context) transaction {
	return transaction{door: d, party: fair.Of(ctx)}
}

// sizeError says that an event or an append has too many bytes. It is not for other limits, because
// clients replace its message by their own, which is about bytes.
type sizeError struct {
	size, max int
	stream    string
	event     firn.ID // zero: the append as a whole
}

func (e *sizeError) Error() string {
	if e.event.IsZero() {
		return fmt.Sprintf("the append has more than %d bytes; split it", e.max)
	}
	return fmt.Sprintf("the event %s for stream %.64q has %d bytes of data and metadata; the limit is %d", e.event, e.stream, e.size, e.max)
}

// begin starts a write. Without events it is only a condition.
func (t *transaction) begin(stream string, expect firn.Expectation) error {
	if most := 2 * int(t.door.o.Limits.AppendEvents); len(t.writes) >= most { // a write and a check for each event
		return firn.Errorf(firn.ErrTooLarge, "the append has more than %d writes and checks; split it", most)
	}
	t.writes = append(t.writes, command.Write{Stream: []byte(stream), Expect: expect, Lenient: true})
	return firn.CheckStreamName(stream)
}

// add adds an event to the latest write.
func (t *transaction) add(d *firn.Draft) (err error) {
	w, limits := &t.writes[len(t.writes)-1], &t.door.o.Limits
	size := len(d.Data) + len(d.Metadata)
	if size > int(limits.EventBytes) {
		return &sizeError{size, int(limits.EventBytes), string(w.Stream), d.ID}
	}
	if d.Tags, err = kurrentdb.Tags(d.Metadata); err != nil {
		return err
	}
	const otherFields = 96 // usually enough
	r := record.AppendDraft(make([]byte, 0, size+otherFields), d)
	w.Records = append(w.Records, r)
	t.events++
	switch {
	case t.bytes+len(r) > int(limits.AppendBytes):
		return &sizeError{size: t.bytes + len(r), max: int(limits.AppendBytes)}
	case t.events > int(limits.AppendEvents):
		return firn.Errorf(firn.ErrTooLarge, "the append has more than %d events; split it", limits.AppendEvents)
	case !t.door.appending.TryTake(t.party, len(r), 0):
		return firn.Errorf(firn.ErrBusy, "this node is busy with %d bytes of appends; nothing was stored, try again", t.door.appending.Used())
	}
	t.bytes += len(r)
	return nil
}

func (t *transaction) release() {
	t.door.appending.Return(t.party, t.bytes)
	t.bytes = 0
}

func (t *transaction) commit(ctx context.Context) (firn.Appended, error) {
	if err := t.admitEmptyStreams(ctx); err != nil {
		return firn.Appended{}, err
	}
	done, err := t.door.guard.Append(ctx, t.writes)
	return done, t.judge(ctx, &done, err)
}

// judge takes the service's answer. KurrentDB has one error for known ids in the
// wrong place, and for an append of which only some ids are known: a conflict.
func (t *transaction) judge(ctx context.Context, done *firn.Appended, err error) error {
	if e, ok := errors.AsType[*firn.Error](err); ok && e.Kind == firn.ErrPartialRepeat && t.door.mayRead(ctx, e.Stream) {
		state, err := t.door.stateOf(ctx, e.Stream, firn.Point{})
		if err != nil {
			return err
		}
		return state.conflict(e.Stream, t.expected(e.Stream))
	}
	if err != nil {
		return t.blameEmptyStream(err)
	}
	if !done.Repeated {
		t.door.recordRevivals(ctx, done)
		return nil
	}
	judged := map[string]bool{}
	for _, w := range done.Writes {
		if !judged[w.Stream] && t.door.mayRead(ctx, w.Stream) {
			judged[w.Stream] = true
			if err := t.judgeRepeated(ctx, &w); err != nil {
				return err
			}
		}
	}
	return nil
}

// judgeRepeated accepts a repetition whose expectation held for the first attempt, or
// holds now.
func (t *transaction) judgeRepeated(ctx context.Context, w *firn.Written) error {
	expect := t.expected(w.Stream)
	now, err := t.door.stateOf(ctx, w.Stream, firn.Point{})
	if err != nil {
		return err
	}
	then, err := t.door.stateOf(ctx, w.Stream, firn.PositionPoint(w.FirstPosition-1))
	if err == nil && (now.life == firn.Tombstoned || !now.meets(expect) && !then.meets(expect)) {
		return now.conflict(w.Stream, expect)
	}
	return err
}

// expected returns what the transaction expects of a stream.
func (t *transaction) expected(stream string) firn.Expectation {
	i := slices.IndexFunc(t.writes, func(w command.Write) bool { return w.Expect != firn.Any && string(w.Stream) == stream })
	if i < 0 {
		return firn.Any
	}
	return t.writes[i].Expect
}
