package erasure

import (
	"bytes"
	"context"
	"slices"

	"github.com/firndb/firn"
	"github.com/firndb/firn/engine/command"
)

// NoteResent takes an item that is in the log but has stored nothing, and reports whether it has
// values that an erasure would replace. [Eraser.RecordResent] must follow then.
func (x *Eraser) NoteResent(item command.Item) bool {
	ids := x.erasuresOfItem(item)
	for _, id := range ids {
		x.resent.Store(id, true)
	}
	return len(ids) > 0
}

func (x *Eraser) erasuresOfItem(item command.Item) (ids []firn.ID) {
	switch item := item.(type) {
	case *command.Change:
		ids = x.erasuresOfMetadata(item.Stream, command.Step{Life: item.Life})
	case *command.ChangeAll:
		ids = x.erasuresOfMetadata(item.Stream, item.Steps...)
	case *command.Copy:
		for _, p := range item.Parts {
			ids = append(ids, x.erasuresOfDraft(p.Stream, p.Record, "")...)
			ids = append(ids, x.erasuresOfMetadata(p.Stream, p.Steps...)...)
		}
	default:
		writes := command.WritesOf(item)
		ids = append(x.erasuresOfWrites(writes, ""), x.erasuresOfConditions(writes)...)
	}
	return ids
}

// erasuresOfConditions returns the erasures whose values may be tags in an append's conditions. Nothing is
// left to compare these with. So if the append names what was erased, any tag counts that is not a subject.
func (x *Eraser) erasuresOfConditions(writes []command.Write) []firn.ID {
	tags := conditionTags(writes)
	if len(tags) == 0 {
		return nil
	}
	named := slices.Clip(writes)
	for _, w := range writes {
		if w.Schedule != nil {
			stored, _, _ := x.Engine.WritesSetBy(w.Schedule.ID) // Screen has blanked a retry's own
			named = append(append(named, w.Schedule.Writes...), stored...)
		}
	}
	ids := x.finished.ofTags(tags, named)
	for _, w := range named {
		ids = append(ids, x.finished.ofStream(x.Engine, string(w.Stream))...)
	}
	return ids
}

func conditionTags(writes []command.Write) (tags []string) {
	for _, w := range writes {
		if w.Schedule != nil {
			tags = append(tags, conditionTags(w.Schedule.Writes)...)
		}
		if w.Condition != nil {
			for _, item := range w.Condition.FailIfEventsMatch {
				tags = append(tags, item.Tags...)
			}
		}
	}
	return slices.DeleteFunc(tags, func(tag string) bool { return tag == firn.TagErased })
}

func (x *Eraser) erasuresOfWrites(writes []command.Write, cause string) (ids []firn.ID) {
	for _, w := range writes {
		if w.Schedule != nil {
			ids = append(ids, x.erasuresOfWrites(w.Schedule.Writes, w.Schedule.ID.String())...)
		}
		for _, draft := range w.Records {
			ids = append(ids, x.erasuresOfDraft(w.Stream, draft, cause)...)
		}
	}
	return ids
}

func (x *Eraser) erasuresOfDraft(stream, draft []byte, cause string) []firn.ID {
	ids := append(x.finished.ofStream(x.Engine, string(stream)), x.finished.ofSubjects(stream, draft)...)
	if len(ids) == 0 || bytes.Equal(draft, blankDraft(draft, cause)) {
		return nil
	}
	return ids
}

func (x *Eraser) erasuresOfMetadata(stream []byte, steps ...command.Step) []firn.ID {
	hasMetadata := slices.ContainsFunc(steps, func(s command.Step) bool {
		m, _ := s.Life.(firn.Metadata)
		return len(m.Data) > 0
	})
	if !hasMetadata {
		return nil
	}
	return x.finished.ofTenant(x.Engine, string(stream))
}

// RecordResent records that the noted erasures are not purged until the next purge.
func (x *Eraser) RecordResent(ctx context.Context) error {
	for id := range x.resent.Range {
		if err := x.inTurn(ctx, func(s *steps) error { return s.recordResent(ctx, id.(firn.ID)) }); err != nil {
			return err
		}
	}
	return nil
}

func (s *steps) recordResent(ctx context.Context, id firn.ID) error {
	data, awaitsPurge := step{Erasure: id, PurgeRequest: firn.NewID()}, false
	err := s.look(ctx, func() {
		n := s.byID[id]
		data.Findings, data.Checked, awaitsPurge = n.Findings, n.Checked, n.finishedAt > s.purge
	})
	if err == nil && !awaitsPurge {
		err = s.take(ctx, typeRepeated, &data, new(command.Erase))
	}
	if err == nil {
		s.resent.Delete(id) // no purge begins during this turn, so it also covers notes made meanwhile
	}
	return err
}
