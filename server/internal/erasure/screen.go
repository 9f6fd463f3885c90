package erasure

import (
	"context"
	"slices"
	"time"

	"github.com/firndb/firn"
	"github.com/firndb/firn/engine/command"
	"github.com/firndb/firn/engine/record"
)

// An append is in the log, and so in the bucket, before the engine recognises it as a retry or refuses
// it. So the leader first blanks erased content that is certain to be neither stored nor compared:
//
//   - an event for a stream that was erased as a whole
//   - an event whose id is that of an erased one, well within the window for retries
//   - the erased events and conditions of a schedule that was set with the same id
//
// The append gets the same answer. resent.go handles what is not certain.

// Screen returns writes without such content, and leaves the given ones unchanged. term is that in
// which this node leads.
func (x *Eraser) Screen(ctx context.Context, term uint64, writes []command.Write) ([]command.Write, error) {
	x.readLedgerOnce(term)
	if !x.HasFinished() {
		return writes, nil
	}
	screened, blanked, err := x.blankDrafts(writes, "", func(stream, draft []byte) (bool, error) { return x.repeatsErased(ctx, stream, draft) })
	if err != nil {
		return nil, err
	}
	for i, w := range screened {
		switch {
		case w.Condition != nil && blanked: // the engine does not come to the conditions
			screened[i].Condition = withoutTags(*w.Condition)
		case w.Schedule != nil && w.Schedule.Action == firn.ScheduleSet:
			if screened[i].Schedule, err = x.screenSchedule(*w.Schedule); err != nil {
				return nil, err
			}
		}
	}
	return screened, nil
}

// ledgerWait is how long the first appends of a term wait for the ledger.
const ledgerWait = time.Second

// termRead is the first read of the ledger in a term.
type termRead struct {
	term uint64
	over <-chan struct{}
}

// readLedgerOnce is enough, because within a term only this eraser adds erasures. A long ledger must
// not stop appends, so [Eraser.CheckLog] finds what they bring meanwhile.
func (x *Eraser) readLedgerOnce(term uint64) {
	for {
		last := x.termRead.Load()
		if last != nil && last.term >= term {
			<-last.over
			return
		}
		ctx, cancel := context.WithTimeout(context.Background(), ledgerWait)
		if !x.termRead.CompareAndSwap(last, &termRead{term, ctx.Done()}) {
			cancel()
			continue
		}
		go func() {
			defer cancel()
			_ = x.look(ctx, func() {}) // the leader's task continues, and reports a failure
		}()
	}
}

// HasFinished reports whether the ledger has read a finished erasure. It does not block.
func (l *Ledger) HasFinished() bool { return l.finished.inUse.Load() }

// blankDrafts returns a copy in which the drafts for erased streams, and the erased drafts, are blank.
func (x *Eraser) blankDrafts(writes []command.Write, cause string, isErased func(stream, draft []byte) (bool, error)) (screened []command.Write, blanked bool, err error) {
	screened = slices.Clone(writes)
	for i, w := range writes {
		whole, copied := len(x.finished.ofStream(x.Engine, string(w.Stream))) > 0, false
		for j, draft := range w.Records {
			erased := whole
			if !whole {
				if erased, err = isErased(w.Stream, draft); err != nil {
					return nil, false, err
				}
			}
			if !erased {
				continue
			}
			if !copied {
				screened[i].Records, copied = slices.Clone(w.Records), true
			}
			screened[i].Records[j], blanked = blankDraft(draft, cause), true
		}
	}
	return screened, blanked, nil
}

func (x *Eraser) repeatsErased(ctx context.Context, stream, draft []byte) (bool, error) {
	if len(x.finished.ofSubjects(stream, draft)) == 0 {
		return false, nil
	}
	d, err := record.ParseDraft(draft)
	if err != nil || d.ID.IsZero() {
		return false, err
	}
	e, err := x.recentEvent(ctx, string(stream), d.ID)
	return e.Erased, err
}

// recentEvent returns a stream's event with an id if it is well within the window, or else a zero event.
func (x *Eraser) recentEvent(ctx context.Context, stream string, id firn.ID) (firn.Event, error) {
	head, _ := x.Engine.Head()
	recent := firn.Position(x.Engine.Window() / 2)                    // the other half is for appends that come first
	from := max(head-min(head, recent), x.Engine.SearchedThrough()+1) // an append must not wait for the archive
	for stored, err := range x.Engine.RecordsWithHidden(ctx, firn.Query{ID: id, From: firn.PositionPoint(from), System: true}) {
		if err != nil {
			return firn.Event{}, err
		}
		if stored.Stream == stream {
			return new(record.Decoder).Stored(&stored)
		}
	}
	return firn.Event{}, nil
}

func (x *Eraser) screenSchedule(op command.ScheduleOp) (*command.ScheduleOp, error) {
	stored, known, err := x.Engine.WritesSetBy(op.ID)
	if err != nil {
		return nil, err
	}
	// The engine compares stream by stream. The ids do not help, since they follow the order of all writes.
	scavenged, erased := known && stored == nil, map[string][]bool{}
	for _, w := range stored {
		for _, draft := range w.Records {
			d, err := record.ParseDraft(draft)
			if err != nil {
				return nil, err
			}
			erased[string(w.Stream)] = append(erased[string(w.Stream)], d.Erased)
		}
	}
	var blanked bool
	op.Writes, blanked, err = x.blankDrafts(op.Writes, op.ID.String(), func(stream, _ []byte) (bool, error) {
		left := erased[string(stream)]
		if len(left) == 0 {
			return scavenged, nil
		}
		erased[string(stream)] = left[1:]
		return left[0], nil
	})
	refused := blanked && !known // for a tombstone
	conditions, n := command.Conditions(stored), 0
	for i, w := range op.Writes {
		if w.Condition == nil {
			continue
		}
		lostTag := n < len(conditions) && slices.ContainsFunc(conditions[n].FailIfEventsMatch, hasErasedTag)
		if scavenged || refused || lostTag {
			op.Writes[i].Condition = withoutTags(*w.Condition)
		}
		n++
	}
	return &op, err
}

func hasErasedTag(item firn.MatchItem) bool { return slices.Contains(item.Tags, firn.TagErased) }

func withoutTags(c firn.Condition) *firn.Condition {
	c.FailIfEventsMatch = slices.Clone(c.FailIfEventsMatch)
	for i, item := range c.FailIfEventsMatch {
		if len(item.Tags) > 0 {
			c.FailIfEventsMatch[i].Tags = []string{firn.TagErased}
		}
	}
	return &c
}

// blankDraft keeps only the id and the type. It leaves a malformed draft for the engine to refuse.
// cause is the id of the draft's schedule, which the engine requires as its causation id, or "".
func blankDraft(draft []byte, cause string) []byte {
	d, err := record.ParseDraft(draft)
	if err != nil {
		return draft
	}
	return record.EncodeDraft(&firn.Event{ID: d.ID, Type: string(d.Type), Schema: d.Schema, CausationID: cause, ContentType: firn.JSON, Data: []byte("null")})
}
