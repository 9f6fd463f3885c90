package service

import (
	"context"
	"encoding/hex"
	"errors"
	"slices"
	"strings"
	"time"

	"github.com/firndb/firn"
	"github.com/firndb/firn/engine"
	"github.com/firndb/firn/engine/command"
	"github.com/firndb/firn/engine/record"
)

// The leader compares a [firn.Command] with earlier ones before it proposes the append, and holds a
// lock on the id until the append is applied. Apply could not do it: the answer depends on what the
// caller may read, so that tenants who choose the same id do not block each other.

const receiptKeyPrefix = "$command:" // and the mark of a command without events

// barrierWait is how long a command's locks wait for an append whose outcome is unknown.
const barrierWait = 30 * time.Second

// commandCaller is the user who sends a command.
type commandCaller struct {
	name  string
	reads func(stream string) bool
}

func callerOfCommand(who principal) commandCaller {
	return commandCaller{who.Name, func(stream string) bool { return who.Covers(firn.RightRead, stream) }}
}

// FindCommand is [firn.Command.Find], among the appends that the caller may read.
func (g Guard) FindCommand(ctx context.Context, c *firn.Command) (*firn.CommandUse, error) {
	who, err := g.require(ctx, firn.RightRead, "read events", "")
	if err != nil {
		return nil, err
	}
	return g.s.findCommand(ctx, callerOfCommand(who), c)
}

// AppendCommand is like Append, for an append with a command.
func (g Guard) AppendCommand(ctx context.Context, c *firn.Command, writes []command.Write) (firn.Appended, error) {
	if len(writes) == 0 {
		return resultOfLookup(g.FindCommand(ctx, c))
	}
	who, err := g.requireAppend(ctx, writes)
	if err == nil && c.Last != nil {
		err = g.refused(who, requireCondition(who.Account, c.Last))
	}
	if err != nil {
		return firn.Appended{}, err
	}
	return g.s.appendCommand(ctx, callerOfCommand(who), c, writes)
}

// appendCommand is [Guard.AppendCommand] for a caller who may do everything.
func (s Store) appendCommand(ctx context.Context, c *firn.Command, writes []command.Write) (firn.Appended, error) {
	who := commandCaller{s.actor, func(string) bool { return true }}
	if len(writes) == 0 {
		return resultOfLookup(s.findCommand(ctx, who, c))
	}
	return s.Service.appendCommand(ctx, who, c, writes)
}

func resultOfLookup(found *firn.CommandUse, err error) (firn.Appended, error) {
	if found == nil || err != nil {
		return firn.Appended{}, err
	}
	return firn.Appended{Position: found.Position, Repeated: true, LastUnchecked: found.LastUnchecked}, nil
}

func (s *Service) findCommand(ctx context.Context, who commandCaller, c *firn.Command) (*firn.CommandUse, error) {
	if err := c.Check(firn.ID{}); err != nil {
		return nil, err
	}
	r, err := s.consistent(ctx, firn.Consistency{})
	if err != nil {
		return nil, err
	}
	uses, err := s.commandUses(ctx, r.Engine, who, c, "")
	if err != nil {
		return nil, err
	}
	found, err := c.Find(uses)
	if found != nil && err == nil {
		found.LastUnchecked, _, err = uncheckedBefore(r.Engine, who, firstEvent{found.Stream, c.ID})
	}
	return found, err
}

func (s *Service) appendCommand(ctx context.Context, who commandCaller, c *firn.Command, writes []command.Write) (done firn.Appended, err error) {
	writes, first, err := markFirstEvent(c, writes)
	if err != nil {
		return done, err
	}
	if c.Target.IsZero() && c.Last == nil {
		return s.Append(ctx, who.name, writes)
	}
	term, err := s.leaderTerm() // first, so that nobody waits for a former leader's locks
	if err != nil {
		return done, err
	}
	order := orderOf(ctx)
	order.lock.await()
	unlock, err := s.commands.lock(ctx, lockNames(c)...)
	order.lock.end()
	if err != nil {
		return done, err
	}
	defer func() {
		if errors.Is(err, firn.ErrUnknown) {
			go s.afterPendingAppends(context.WithoutCancel(ctx), unlock)
		} else {
			unlock()
		}
	}()
	admitted, err := s.admitCommand(ctx, who, c, writes, first)
	if err != nil {
		return done, err
	}
	order.propose.await() // before the term is compared, because it can take long
	if now, err := s.leaderTerm(); err != nil {
		return done, err
	} else if now != term { // the locks do not hold on other leaders
		return done, firn.Errorf(firn.ErrUnavailable, "the leader changed while the command was being checked; nothing was stored, try again")
	}
	if done, err = s.appendWithReceipts(ctx, who.name, writes, admitted.receipts); err == nil {
		done.LastUnchecked = admitted.lastUnchecked
	}
	return done, err
}

func (s *Service) appendWithReceipts(ctx context.Context, actor string, writes, receipts []command.Write) (firn.Appended, error) {
	if len(receipts) == 0 {
		return s.Append(ctx, actor, writes)
	}
	done, err := s.Append(ctx, actor, slices.Concat(writes, receipts))
	if errors.Is(err, firn.ErrPartialRepeat) { // a retry without a command id follows its own first attempt
		return s.Append(ctx, actor, writes)
	} else if err != nil {
		return done, err
	}
	if done.Schedules = done.Schedules[:len(done.Schedules)-len(receipts)]; len(done.Schedules) == 0 {
		done.Schedules = nil
	}
	return done, nil
}

// receiptWrite cancels a schedule that never exists, which leaves only a receipt.
func receiptWrite(id firn.ID, key string) command.Write {
	return command.Write{Schedule: &command.ScheduleOp{ScheduleOp: firn.ScheduleOp{Action: firn.ScheduleCancel, Key: key, ID: id}}}
}

// leaderTerm returns an error if this node does not lead.
func (s *Service) leaderTerm() (uint64, error) {
	r, err := s.current()
	if err != nil {
		return 0, err
	}
	term, _, err := r.Log.Leadership()
	return term, err
}

// firstEvent identifies an append. One without events has no stream, and the id of its command.
type firstEvent struct {
	stream string
	id     firn.ID
}

// markFirstEvent returns a copy of the writes with the command's mark.
func markFirstEvent(c *firn.Command, writes []command.Write) (marked []command.Write, first firstEvent, err error) {
	marked = slices.Clone(writes)
	i := slices.IndexFunc(writes, func(w command.Write) bool { return len(w.Records) > 0 })
	if i < 0 {
		return marked, firstEvent{id: c.ID}, c.Check(firn.ID{})
	}
	w := &marked[i]
	d, err := record.ParseDraft(w.Records[0])
	if err == nil {
		err = c.Check(d.ID)
	}
	if err == nil && !c.ID.IsZero() {
		w.Records = slices.Clone(w.Records)
		w.Records[0] = record.WithCommandMark(w.Records[0], record.CommandMark{Target: c.Target, Input: c.Input})
	}
	return marked, firstEvent{string(w.Stream), d.ID}, err
}

// lockNames also names the query of Last. Otherwise an event that is hidden at once could come between
// the check and the append, and no condition would see it.
func lockNames(c *firn.Command) (names []string) {
	if !c.Target.IsZero() {
		names = append(names, "id "+c.ID.String())
	}
	if l := c.Last; l != nil {
		query := record.AppendCondition(nil, &firn.Condition{FailIfEventsMatch: l.FailIfEventsMatch})
		names = append(names, "last "+l.Stream+l.Category+l.Prefix+"\x00"+string(query))
	}
	return names
}

// afterPendingAppends calls then once what was proposed so far is applied or lost.
func (s *Service) afterPendingAppends(ctx context.Context, then func()) {
	defer then()
	ctx, cancel := context.WithTimeout(ctx, barrierWait)
	defer cancel()
	nothing := &command.Append{Writes: []command.Write{{Stream: []byte("barrier"), Expect: firn.Any}}}
	_, _ = s.propose(ctx, command.AppendItem(nil, nothing)) // any result means that the log has moved on
}

// admission is what the check of a command adds to its append and to the result.
type admission struct {
	receipts      []command.Write
	lastUnchecked string
}

// admitCommand returns why an append must not be made.
func (s *Service) admitCommand(ctx context.Context, who commandCaller, c *firn.Command, writes []command.Write, first firstEvent) (a admission, err error) {
	r, err := s.consistent(ctx, firn.Consistency{})
	if err != nil {
		return a, err
	}
	uses, err := s.commandUses(ctx, r.Engine, who, c, first.stream)
	if err != nil {
		return a, err
	}
	_, ops := command.SplitSchedules(writes)
	knownOps := true
	for _, op := range ops {
		_, known, err := r.Engine.ScheduleReceipt(op.ID)
		if err != nil {
			return a, err
		}
		knownOps = knownOps && known
	}
	if err := c.Admit(uses, first.stream, knownOps); err != nil {
		return a, err
	}
	if len(uses) > 0 {
		a.lastUnchecked, _, err = uncheckedBefore(r.Engine, who, first)
		return a, err
	}
	if c.Last != nil {
		if a, err = s.admitLast(ctx, r.Engine, who, c.Last, writes, first); err != nil {
			return a, err
		}
	}
	if first.stream != "" || knownOps || c.Target.IsZero() {
		return a, nil
	}
	key := receiptKeyPrefix + hex.EncodeToString(record.CommandMark{Target: c.Target, Input: c.Input}.Append(nil))
	a.receipts = append(a.receipts, receiptWrite(receiptID(c, who, c.Stream != ""), key))
	return a, nil
}

// receiptID depends on the user, because a receipt has no stream that says who may know of it.
func receiptID(c *firn.Command, who commandCaller, ofOneStream bool) firn.ID {
	if ofOneStream {
		return firn.NameID(c.ID, who.name+"\x00"+c.Target.String())
	}
	return firn.NameID(c.ID, who.name)
}

// commandUses returns the appends that a command is compared with. written counts like a stream
// that the caller may read.
func (s *Service) commandUses(ctx context.Context, e *engine.Engine, who commandCaller, c *firn.Command, written string) (uses []firn.CommandUse, _ error) {
	if c.Target.IsZero() {
		return nil, nil
	}
	var places []engine.Place
	for stored, err := range e.RecordsWithHidden(ctx, firn.Query{ID: c.ID}) {
		if err != nil {
			return nil, err
		}
		inScope, known := c.Stream == "" || c.Stream == stored.Stream, stored.Stream == written || who.reads(stored.Stream)
		if !inScope || !known {
			continue
		}
		n, draft, err := record.ParseNode(stored.Stream, stored.Bytes)
		if err != nil {
			return nil, err
		}
		mark, marked := record.CommandMarkOf(draft)
		uses = append(uses, firn.CommandUse{Stream: stored.Stream, Position: n.Position, Marked: marked, Target: mark.Target, Input: mark.Input})
		places = append(places, engine.Place{Stream: stored.Stream, Revision: uint64(n.Revision), Position: n.Position})
	}
	hidden, err := e.Hidden(places, s.options.Now())
	if err != nil {
		return nil, err
	}
	for i := range uses {
		uses[i].Hidden = hidden[i]
	}
	for _, ofOneStream := range []bool{true, false} {
		made, _, err := e.ScheduleReceipt(receiptID(c, who, ofOneStream))
		if err != nil {
			return nil, err
		}
		if mark, ok := markInKey(made.Key); ok && (c.Stream == "" || mark.Target == c.Target) {
			uses = append(uses, firn.CommandUse{Position: made.End, Marked: true, Target: mark.Target, Input: mark.Input})
		}
	}
	return uses, nil
}

func markInKey(key string) (record.CommandMark, bool) {
	text, found := strings.CutPrefix(key, receiptKeyPrefix)
	b, err := hex.DecodeString(text)
	mark, ok := record.ParseCommandMark(b)
	return mark, found && err == nil && ok
}
