package service

import (
	"cmp"
	"context"
	"errors"
	"slices"
	"time"

	"github.com/firndb/firn"
	"github.com/firndb/firn/engine"
	"github.com/firndb/firn/engine/command"
	"github.com/firndb/firn/engine/record"
	"github.com/firndb/firn/internal/fair"
	"github.com/firndb/firn/server/internal/tasks"
)

// Append appends records for an actor; each is the client part of a record.
// Errors and durability are those of [firn.Store].Append.
func (s *Service) Append(ctx context.Context, actor string, writes []command.Write) (firn.Appended, error) {
	return s.appendAt(ctx, actor, time.Time{}, writes)
}

// AppendAt is like Append, for events with a given time; see [firn.Dated].
func (s *Service) AppendAt(ctx context.Context, actor string, at time.Time, writes []command.Write) (firn.Appended, error) {
	if err := firn.CheckAppendTime(at); err != nil {
		return firn.Appended{}, err
	}
	return s.appendAt(ctx, actor, at, writes)
}

// AppendThen is like Append for a caller that does not wait. It calls done
// once, on any goroutine, maybe before it returns. done must not block. The
// caller may change the writes after that. Calls with the same ctx for the same stream
// are stored in order, or fail. For appends to several streams see [constraints.Checker.ProposeThen].
func (s *Service) AppendThen(ctx context.Context, actor string, writes []command.Write, done func(firn.Appended, error)) {
	a := pendingAppend{service: s, ctx: ctx, start: s.machineNow(), writes: writes, ticket: s.tickets.draw(ctx, writes), done: done}
	if isLarge(writes) || s.arrivals.mustWait(ctx) || !s.typesPass(ctx, writes) {
		go a.checkAside(actor, s.arrivals.enter(ctx))
		return
	}
	if a.check(actor, true) {
		a.route()
	}
}

// pendingAppend is a call of AppendThen. Only one that is large, waits for another or for a search, or may
// have resent erased values, gets a goroutine.
// It is passed by value, so that an append allocates only the bound method end.
type pendingAppend struct {
	service *Service
	ctx     context.Context
	replica *Replica
	item    command.Item
	start   time.Time
	events  int
	writes  []command.Write
	ticket  ticket
	done    func(firn.Appended, error)
}

// check completes the append, or answers it and returns false.
func (a *pendingAppend) check(actor string, typesPass bool) bool {
	var err error
	a.item, a.events, err = a.service.appendItem(a.ctx, actor, time.Time{}, a.writes)
	if err == nil && !typesPass {
		err = a.service.checkTypes(a.ctx, a.writes)
	}
	if err == nil {
		a.replica, err = a.service.current()
	}
	if err != nil {
		a.done(a.service.appended(a.start, a.events, a.writes, command.Result{}, err))
	}
	return err == nil
}

func (a pendingAppend) checkAside(actor string, arrived arrival) {
	defer a.service.arrivals.leave(arrived)
	_ = fair.Pass(a.ctx) // the log tells a caller who has given up that nothing was done
	ok := a.check(actor, false)
	arrived.awaitEarlier()
	if ok {
		a.route()
	}
}

// route proposes a checked append, at once or after a search.
func (a pendingAppend) route() {
	turns := &a.service.turns
	mustWait := turns.mustWait(a.ctx, a.writes) || len(a.earlierOnOtherPath()) > 0
	if mustWait || !a.proposeCheaply() {
		go a.proposeIn(turns.take(a.ctx, a.writes))
	}
}

// proposeCheaply proposes the append, unless it would have to wait for a search.
func (a pendingAppend) proposeCheaply() bool {
	item, ok := tasks.SearchCheaply(a.ctx, a.replica.Engine, a.replica.Log, a.item)
	if ok {
		a.submit(item)
	}
	return ok
}

// proposeIn ends the turn before it has the result, so that appends to one stream share log entries.
func (a pendingAppend) proposeIn(t *turn) {
	defer t.end()
	if !tasks.ReachesArchive(a.replica.Engine, a.writes) { // the waits for the bucket overlap
		t.await()
	}
	item, err := a.search()
	if err != nil {
		a.end(command.Result{}, err)
		return
	}
	t.await()
	for _, gone := range a.earlierOnOtherPath() {
		<-gone
	}
	a.submit(item)
}

func (a pendingAppend) search() (command.Item, error) {
	if item, ok := tasks.SearchCheaply(a.ctx, a.replica.Engine, a.replica.Log, a.item); ok {
		return item, nil
	}
	return tasks.Search(a.ctx, a.replica.Engine, a.replica.Log, a.item)
}

// searchAgain holds a turn until it has the result. The order does not matter to a retry, which stores nothing.
func (a pendingAppend) searchAgain(stale error) {
	t := a.service.turns.take(a.ctx, a.writes)
	defer t.end()
	if isRetry := len(asError(stale).Positions) > 0; !isRetry && !a.ticket.isLatest() {
		a.end(command.Result{}, firn.Errorf(firn.ErrBusy, "the append must be checked again, and a later one of this connection to its stream may have passed it; nothing was stored, send it again"))
		return
	}
	a.end(a.replica.proposer().Propose(a.ctx, a.item, stale))
}

func (a pendingAppend) end(result command.Result, err error) {
	if stale := tasks.Stale(&result); stale != nil {
		go a.searchAgain(stale)
		return
	}
	if a.service.mayHaveResent(&result, err) {
		go a.endResent(result, err)
		return
	}
	a.done(a.service.appended(a.start, a.events, a.writes, result, err))
}

func (a pendingAppend) endResent(result command.Result, err error) {
	a.service.recordResent(a.ctx, a.item)
	a.done(a.service.appended(a.start, a.events, a.writes, result, err))
}

func (s *Service) appendAt(ctx context.Context, actor string, at time.Time, writes []command.Write) (firn.Appended, error) {
	start := s.machineNow()
	item, events, err := s.appendItem(ctx, actor, at, writes)
	if err == nil {
		err = s.checkTypes(ctx, writes)
	}
	if err != nil {
		return s.appended(start, events, writes, command.Result{}, err)
	}
	return s.proposeAppend(ctx, start, events, writes, item)
}

// appendItem checks the writes and returns them as an item.
func (s *Service) appendItem(ctx context.Context, actor string, at time.Time, writes []command.Write) (item command.Item, events int, err error) {
	if err := s.findSchedules(actor, writes); err != nil {
		return nil, 0, err
	}
	events, err = s.checkAppend(ctx, writes)
	if err == nil && command.HasSchedules(writes) {
		err = s.foreseeRefusals(ctx, actor, writes)
	}
	if err == nil {
		writes, err = s.withoutErased(ctx, writes)
	}
	if err != nil {
		return nil, events, err
	}
	whole := command.Append{Actor: []byte(actor), Writes: writes}
	if at.IsZero() {
		return &whole, events, nil
	}
	return &command.AppendAt{Micros: record.Micros(at), Append: whole}, events, nil
}

// checkAppend returns an error if an append must not be proposed.
func (s *Service) checkAppend(ctx context.Context, writes []command.Write) (events int, err error) {
	if command.HasSchedules(writes) {
		return s.checkScheduling(ctx, writes)
	}
	events, err = s.checkWrites(writes)
	if err == nil {
		err = s.checkConditions(writes)
	}
	if err == nil {
		err = s.checkSchemas(ctx, writes)
	}
	return events, err
}

// appended returns the result of an append that began at start.
func (s *Service) appended(start time.Time, events int, writes []command.Write, result command.Result, err error) (firn.Appended, error) {
	if err == nil && result.Err != nil {
		err = result.Err
	}
	if err != nil {
		result.Appended, err = firn.Appended{}, withIDs(err, writes)
	}
	if len(result.Appended.Schedules) > 0 {
		result.Appended.Schedules = withScheduleWarnings(result.Appended.Schedules, writes)
	}
	s.options.Appended(events, s.machineNow().Sub(start), asError(err))
	return result.Appended, err
}

// propose replicates one item and returns the result of applying it.
func (s *Service) propose(ctx context.Context, item []byte) (command.Result, error) {
	r, err := s.current()
	if err != nil {
		return command.Result{}, err
	}
	result, err := r.Log.Propose(ctx, item)
	if s.mayHaveResent(&result, err) {
		if parsed, err := command.ParseItem(item); err == nil {
			s.recordResent(ctx, parsed)
		}
	}
	if err == nil && result.Err != nil {
		err = result.Err
	}
	return result, err
}

// proposeSearched is propose for an item that may need a search or a check; see [tasks.Proposer].
func (s *Service) proposeSearched(ctx context.Context, item command.Item) (command.Result, error) {
	r, err := s.current()
	if err != nil {
		return command.Result{}, err
	}
	return s.proposeTo(ctx, r, item)
}

func (s *Service) proposeTo(ctx context.Context, r *Replica, item command.Item) (command.Result, error) {
	result, err := r.proposer().Propose(ctx, item, nil)
	if s.mayHaveResent(&result, err) {
		s.recordResent(ctx, item)
	}
	if err == nil && result.Err != nil {
		err = result.Err
	}
	return result, err
}

// checkWrites refuses writes that must not reach the log. Checks that depend on
// the state of the store are made by the engine when it applies the command.
func (s *Service) checkWrites(writes []command.Write) (events int, err error) {
	if len(writes) == 0 {
		return 0, firn.Errorf(firn.ErrInvalid, "the append has no writes; at least one stream is required")
	}
	size := 0
	for i := range writes {
		w := &writes[i]
		if w.Condition != nil {
			continue
		}
		events += len(w.Records)
		if events > s.options.AppendEventsMax {
			return events, firn.Errorf(firn.ErrTooLarge, "the append has more than %d events; split it", s.options.AppendEventsMax)
		}
		check := firn.CheckWritable
		if len(w.Records) == 0 {
			check = firn.CheckStreamName
		}
		err := check(string(w.Stream))
		if err == nil && len(w.Records) > 0 {
			err = s.checkBlanks("stream", w.Stream)
		}
		if err != nil {
			return events, err
		}
		for _, b := range w.Records {
			if size += len(b); size > s.options.AppendBytesMax {
				return events, firn.Errorf(firn.ErrTooLarge, "the append's records exceed %d bytes; split it", s.options.AppendBytesMax)
			}
			if err := s.checkRecord(b, w.Lenient); err != nil {
				return events, err
			}
		}
	}
	return events, nil
}

func (s *Service) checkRecord(b []byte, anyType bool) error {
	d, err := record.ParseDraft(b)
	if err != nil {
		return err
	}
	if payload := len(d.Data) + len(d.Metadata); payload > s.options.EventBytesMax {
		return firn.Errorf(firn.ErrTooLarge, "an event of type %.64q has %d bytes of data and metadata; the limit is %d", d.Type, payload, s.options.EventBytesMax)
	}
	if d.Erased {
		return firn.Errorf(firn.ErrInvalid, "an event of type %.64q is marked as erased, which only an erasure may do", d.Type)
	}
	if d.ID.IsZero() { // the record's own message is frozen, and says "draft"
		return firn.Errorf(firn.ErrInvalid, "an event of type %.64q has no id, or one of all zeros; give it a random UUID", d.Type)
	}
	if anyType {
		err = d.CheckAnyType()
	} else {
		err = d.Check()
	}
	if err != nil {
		return err
	}
	return cmp.Or(d.Tags.Check(), s.checkBlanks("type", d.Type), s.checkBlanks("correlation id", d.CorrelationID), s.checkBlanks("causation id", d.CausationID))
}

// checkSchemas validates drafts with the schemas of their types and versions. A
// node that lags uses the definitions that it has applied. A retry passes, because its first
// attempt may be older than the schema.
func (s *Service) checkSchemas(ctx context.Context, writes []command.Write) error {
	r, err := s.current()
	if err != nil {
		return err
	}
	refusal := s.shapes.schemas.of(r.Engine).fitAll(ctx, writes)
	if refusal == nil {
		return nil
	}
	if retried, err := isRetry(ctx, r.Engine, writes); retried || err != nil {
		return err
	}
	return refusal
}

// isRetry reports whether an append's first event was stored so recently that the engine will
// recognise its id, and store nothing. The append must have an event.
func isRetry(ctx context.Context, e *engine.Engine, writes []command.Write) (bool, error) {
	w := &writes[slices.IndexFunc(writes, func(w command.Write) bool { return len(w.Records) > 0 })]
	d, err := record.ParseDraft(w.Records[0])
	if err != nil || d.ID.IsZero() {
		return false, err
	}
	head, _ := e.Head()
	recent := firn.Position(e.Window() / 2) // the other half is for appends that come first
	for stored, err := range e.RecordsWithHidden(ctx, firn.Query{ID: d.ID, From: firn.PositionPoint(head - min(head, recent))}) {
		if err != nil || stored.Stream == string(w.Stream) {
			return err == nil, err
		}
	}
	return false, nil
}

func (all *schemas) fitAll(ctx context.Context, writes []command.Write) error {
	if len(all.byEvent) == 0 {
		return nil
	}
	inTurn := 0
	for i := range writes {
		for _, b := range writes[i].Records {
			if inTurn > 4*largeBytes {
				if err := fair.Pass(ctx); err != nil {
					return err
				}
				inTurn = 0
			}
			inTurn += len(b)
			d, err := record.ParseDraft(b)
			if err == nil {
				err = all.fits(string(writes[i].Stream), &d)
			}
			if err != nil {
				return err
			}
		}
	}
	return nil
}

// withIDs adds the ids of the events to an error about an unknown outcome, so
// that the caller can retry.
func withIDs(err error, writes []command.Write) error {
	e := asError(err)
	if e == nil || e.Kind != firn.ErrUnknown {
		return err
	}
	known := *e
	known.IDs = nil
	for i := range writes {
		for _, b := range writes[i].Records {
			if d, err := record.ParseDraft(b); err == nil {
				known.IDs = append(known.IDs, d.ID)
			}
		}
	}
	return &known
}

// asError returns err as an *Error; nil for nil. The error of a context becomes
// an ErrTimeout.
func asError(err error) *firn.Error {
	if err == nil {
		return nil // before e, which is allocated
	}
	var e *firn.Error
	switch {
	case errors.As(err, &e):
		return e
	case errors.Is(err, context.DeadlineExceeded), errors.Is(err, context.Canceled):
		return firn.Errorf(firn.ErrTimeout, "%v", err)
	}
	return firn.Errorf(firn.ErrInternal, "%v", err)
}

// Change changes a stream as a whole. The event that records the change gets
// the id, so a retry with the same id is recognised.
func (s *Service) Change(ctx context.Context, actor string, id firn.ID, stream string, expect firn.Expectation, life firn.Life) (firn.Position, error) {
	if err := firn.CheckStreamName(stream); err != nil {
		return 0, err
	}
	if err := s.checkLife(stream, life); err != nil {
		return 0, err
	}
	if id.IsZero() {
		return 0, firn.Errorf(firn.ErrInvalid, "a change to stream %.64q requires an id", stream)
	}
	if err := checkACL(ctx, s, stream, life); err != nil {
		return 0, err
	}
	if err := s.renewSnapshots(ctx, actor, stream, life); err != nil {
		return 0, err
	}
	item := command.AppendItem(nil, &command.Change{Actor: []byte(actor), ID: id, Stream: []byte(stream), Expect: expect, Life: life})
	result, err := s.propose(ctx, item)
	if e := asError(err); e != nil && e.Kind == firn.ErrUnknown {
		known := *e
		known.IDs = []firn.ID{id}
		err = &known
	}
	return result.Appended.Position, err
}

func (s *Service) checkLife(stream string, life firn.Life) error {
	switch l := life.(type) {
	case firn.Limits:
		if l.MaxAge < 0 || l.MaxAge%time.Microsecond != 0 {
			return firn.Errorf(firn.ErrInvalid, "%v is not a valid max age; use a positive duration in whole microseconds", l.MaxAge)
		}
		if (l.Category != "") != (stream == firn.CategoriesStream) {
			return firn.Errorf(firn.ErrInvalid, "a category is required for limits on the stream %q, and not allowed on other streams", firn.CategoriesStream)
		}
		if l.Category != "" {
			return firn.CheckCategory(l.Category)
		}
	case firn.Metadata:
		if len(l.Data) > s.options.EventBytesMax {
			return firn.Errorf(firn.ErrTooLarge, "the metadata is %d bytes; the limit is %d", len(l.Data), s.options.EventBytesMax)
		}
	case nil:
		return firn.Errorf(firn.ErrInvalid, "the change to stream %.64q does not specify what to change", stream)
	}
	return nil
}
