package apply

import (
	"github.com/firndb/firn"
	"github.com/firndb/firn/engine/command"
	"github.com/firndb/firn/engine/internal/keys"
	"github.com/firndb/firn/engine/internal/lookup"
	"github.com/firndb/firn/engine/record"
)

// changeAll evaluates several changes of a stream and writes them. They are a
// repetition if the id of the last one is known.
func (a *Applier) changeAll(micros int64, item *command.ChangeAll) (command.Result, error) {
	if err := a.needVersion3("a change in several steps"); err != nil {
		return command.Result{}, err
	}
	if err := checkActor(item.Actor); err != nil {
		return command.Result{}, err
	}
	if err := a.checkSteps(string(item.Stream), item.Steps); err != nil {
		return command.Result{}, err
	}
	s, err := a.state(item.Stream)
	if err != nil {
		return command.Result{}, err
	}
	system, err := a.state([]byte(keys.LifeStream(s.name)))
	if err != nil {
		return command.Result{}, err
	}
	id := item.Steps[len(item.Steps)-1].ID
	var hash uint64
	hash, a.hashBuf = keys.HashInStream(a.hashBuf, system.name, id)
	if h, err := a.inWindow(hash, system.name, id); h != nil || err != nil {
		return h.repetition(), err
	}
	if s.tombstoned() {
		return command.Result{}, lookup.TombstonedError(s.name, s.life.Tombstoned)
	}
	if err := system.meets(item.Unchanged); err != nil {
		return command.Result{}, err
	}
	if err := a.checkProtected(s, item.Steps...); err != nil {
		return command.Result{}, err
	}
	err = a.writeSteps(s, micros, item.Actor, item.Steps...)
	return a.headResult(), err
}

// headResult is the result of an item whose last event is the head.
func (a *Applier) headResult() command.Result {
	return command.Result{Appended: firn.Appended{Position: a.progress.Head, Time: record.Time(a.progress.Time)}}
}

// checkSteps returns what is wrong with changes regardless of the stream's state, or nil.
func (a *Applier) checkSteps(stream string, steps []command.Step) error {
	if len(steps) == 0 || len(steps) > command.StepsMax {
		return firn.Errorf(firn.ErrInvalid, "the request has %d changes for the stream %.64q; it must have 1 to %d", len(steps), stream, command.StepsMax)
	}
	if firn.IsSystem(stream) {
		return firn.Errorf(firn.ErrInvalid, "%.64q is a system stream and cannot be changed", stream)
	}
	for i, step := range steps {
		if err := a.checkChange(stream, step.ID, step.Life); err != nil {
			return err
		}
		if _, data := keys.LifeEvent(step.Life, 0, 0); len(data)+len(step.Metadata) > firn.EventBytesMax {
			return firn.Errorf(firn.ErrTooLarge, "a change of the stream %.64q takes %d bytes; the limit is %d", stream, len(data)+len(step.Metadata), firn.EventBytesMax)
		}
		if _, ends := step.Life.(firn.Tombstone); ends && i < len(steps)-1 {
			return firn.Errorf(firn.ErrInvalid, "a change of the stream %.64q follows its tombstone", stream)
		}
	}
	return nil
}

// writeSteps writes, for each change, the event that records it and the stream's new
// state at the same position. The events form one append, so no cut separates them.
func (a *Applier) writeSteps(s *streamState, micros int64, actor []byte, steps ...command.Step) error {
	system, err := a.state([]byte(keys.LifeStream(s.name)))
	if err != nil {
		return err
	}
	for i, step := range steps {
		gone := uint64(0)
		if _, limits := step.Life.(firn.Limits); limits && s.name != firn.CategoriesStream {
			if gone, err = a.gone(s.name); err != nil {
				return err
			}
		}
		next, revision := s.next, system.next
		typ, data := keys.LifeEvent(step.Life, next, gone)
		draft := record.AppendDraft(nil, &firn.Draft{ID: step.ID, Type: typ, ContentType: firn.JSON, Data: data, Metadata: step.Metadata})
		if err := a.encodedEvent(system, &record.Node{Time: micros, Index: uint32(i), Count: uint32(len(steps)), Actor: actor}, draft); err != nil {
			return err
		}
		if err := a.writeLife(s, step.Life, next, revision, gone); err != nil {
			return err
		}
	}
	return nil
}
