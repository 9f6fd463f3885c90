package apply

import (
	"github.com/firndb/firn"
	"github.com/firndb/firn/engine/command"
	"github.com/firndb/firn/engine/internal/keys"
	"github.com/firndb/firn/engine/internal/prepare"
	"github.com/firndb/firn/engine/record"
	"github.com/firndb/firn/internal/testing/planted"
)

// append evaluates an append and writes it. It checks in this order: whether the
// append is valid; whether it was made before; for each write, whether the
// stream is tombstoned and whether the expectation holds; the conditions; the leader's verdict on
// constraints. All is evaluated before anything is written, so an append that fails changes nothing.
// own is the time that the caller wants each write to have, or nil for the time of the
// clock; it is evaluated last.
func (a *Applier) append(micros int64, own []int64, item *command.Append) (command.Result, error) {
	if command.HasSchedules(item.Writes) {
		return a.applySchedules(micros, own, item.Actor, item)
	}
	return a.appendEvents(micros, own, item, nil)
}

// appendEvents is append without operations on schedules. accepted, unless it is nil,
// is called between evaluating and writing. It may refuse the append, or write system events.
func (a *Applier) appendEvents(micros int64, own []int64, item *command.Append, accepted func() error) (command.Result, error) {
	own, item = a.takeConditions(own, item)
	if err := a.check(item); err != nil {
		return command.Result{}, err
	}
	a.window.Prefetch(a.hashes)
	a.writes = a.writes[:0]
	for i := range item.Writes {
		s, err := a.state(item.Writes[i].Stream)
		if err != nil {
			return command.Result{}, err
		}
		a.writes = append(a.writes, s)
	}
	if done, repeated, err := a.repetition(micros, item); repeated || err != nil {
		if planted.Is(planted.RetryMeetsItself) && err == nil {
			err = a.evaluateConditions(micros)
		}
		return command.Result{Appended: done}, err
	}
	if err := a.evaluateAppend(micros, item, accepted); err != nil {
		return command.Result{}, err
	}
	if len(a.drafts) == 0 {
		return command.Result{Appended: firn.Appended{Position: a.progress.Head}}, nil
	}
	last := a.progress.Time
	for _, at := range own {
		if err := firn.AppendTimeConflict(record.Time(at), record.Time(last), record.Time(micros)); err != nil {
			return command.Result{}, err
		}
		last = at
	}
	a.noteStored(item)
	done, err := a.write(micros, own, item)
	return command.Result{Appended: done}, err
}

// evaluateAppend returns why an append that is no repetition is refused, or nil.
//
// A conflict needs no verdict, so it is answered at once, and many of them settle in one entry. Only
// an expectation of a stream with constraints waits, as it may count on an append that is checked again.
func (a *Applier) evaluateAppend(micros int64, item *command.Append, accepted func() error) error {
	unchecked, err := a.lacksVerdict(item)
	if err != nil {
		return err
	}
	for i, s := range a.writes {
		if planted.Is(planted.OneWriteJudged) && i > 0 { // the others' expectations are not looked at
			break
		}
		if err := s.evaluate(&item.Writes[i]); err != nil && unchecked && a.isConstrained(s) {
			return a.askAgain()
		} else if err != nil {
			return err
		}
	}
	if err := a.evaluateConditions(micros); err != nil {
		return err
	}
	if a.firing { // a schedule that is stopped is skipped whatever the verdict, and this writes nothing
		if err := accepted(); err != nil {
			return err
		}
	}
	if unchecked {
		return a.askAgain()
	}
	if err := a.verdict(); err != nil || accepted == nil || a.firing {
		return err
	}
	return accepted()
}

// write writes all drafts. All events of one append have the same time, so writes with
// different times of their own become several appends.
func (a *Applier) write(micros int64, own []int64, item *command.Append) (firn.Appended, error) {
	done := firn.Appended{Writes: make([]firn.Written, 0, len(item.Writes))}
	ids := make([]firn.ID, 0, len(a.drafts))
	n := record.Node{Time: micros, Count: uint32(len(a.drafts)), Actor: item.Actor}
	for i := range item.Writes {
		if own != nil && (i == 0 || own[i] != own[i-1]) {
			n.Time, n.Index, n.Count = own[i], 0, 0
			for j := i; j < len(own) && own[j] == own[i]; j++ {
				n.Count += uint32(len(item.Writes[j].Records))
			}
		}
		records, s := item.Writes[i].Records, a.writes[i]
		if len(records) == 0 {
			continue
		}
		w := firn.Written{Stream: s.name, FirstRevision: firn.Revision(s.next), FirstPosition: a.progress.Head + 1}
		from := len(ids)
		if from == 0 {
			done.Time = record.Time(n.Time)
		}
		for _, draft := range records {
			d := a.drafts[len(ids)]
			ids = append(ids, d.ID)
			if err := a.event(s, &n, d, draft); err != nil {
				return done, err
			}
			n.Index++
		}
		w.LastRevision, w.LastPosition = firn.Revision(s.next-1), a.progress.Head
		w.IDs = ids[from:len(ids):len(ids)]
		done.Writes = append(done.Writes, w)
	}
	done.Position = a.progress.Head
	return done, nil
}

// event writes one event at the end of the store. The caller has set the time,
// the actor and the place within the append in n. draft is the client part, and
// d is the same, parsed.
func (a *Applier) event(s *streamState, n *record.Node, d *prepare.Draft, draft []byte) error {
	stream, touched := a.tail.Stream(s.name)
	if !touched {
		a.key = keys.AppendIndexKey(a.key[:0], s.name, s.next)
		a.value = keys.AppendNumber(a.value[:0], uint64(a.tail.Layer))
		if err := a.set(a.key, a.value); err != nil {
			return err
		}
		stream = a.tail.AddStream(s.name)
	}
	system := firn.IsSystem(s.name)
	if s.next == 0 && system {
		a.progress.Totals.SystemStreams++
	} else if s.next == 0 {
		a.progress.Totals.Streams++
	}
	if system {
		a.progress.Totals.SystemEvents++
	}

	a.progress.Head++
	n.Position, n.Revision, n.Digest = a.progress.Head, firn.Revision(s.next), d.Digest
	a.node = record.AppendNode(a.node[:0], s.name, n)
	a.key = keys.AppendEventKey(a.key[:0], a.tail.Layer, s.name, s.next)
	stored := a.tail.Add(stream, n, &d.Draft, d.Hashes, a.node, draft)
	a.hashEvent(a.key, stored)
	s.lastID = d.Hashes.InStream
	s.next++
	a.window.Add(s.lastID, a.progress.Head)
	a.progress.Time = n.Time
	a.progress.Totals.Bytes += uint64(len(stored))
	if len(a.tail.Records)%keys.ChunkEvents == 0 {
		return a.writeChunk(len(a.tail.Records) - keys.ChunkEvents)
	}
	return nil
}

// systemEvent writes an event that the engine has made, at the end of the store.
func (a *Applier) systemEvent(system *streamState, micros int64, actor []byte, own firn.Draft) error {
	return a.encodedEvent(system, &record.Node{Time: micros, Count: 1, Actor: actor}, record.AppendDraft(nil, &own))
}

// encodedEvent is event for a client part that is known to be well-formed.
func (a *Applier) encodedEvent(s *streamState, n *record.Node, draft []byte) error {
	d, err := record.ParseDraft(draft)
	if err != nil {
		return firn.Errorf(firn.ErrInternal, "an event in stream %q: %v", s.name, err)
	}
	return a.event(s, n, &prepare.Draft{Draft: d, Digest: record.DigestOf(draft), Hashes: a.tail.Hashes(s.name, &d)}, draft)
}
