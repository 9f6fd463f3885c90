package engine

import (
	"context"
	"errors"
	"time"

	"github.com/firndb/firn"
	"github.com/firndb/firn/engine/command"
	"github.com/firndb/firn/engine/internal/keys"
	"github.com/firndb/firn/engine/internal/lookup"
	"github.com/firndb/firn/engine/internal/presearch"
	"github.com/firndb/firn/engine/record"
)

// IsStale reports whether an item was refused for want of fresh findings. The proposer then calls
// [Engine.SearchArchive] with that error, and proposes the result.
func IsStale(err error) bool { return command.IsStale(err) }

// SearchArchive returns an item together with what Apply needs to know of archived events, or
// the item itself if that is nothing. now is the clock that dates entries. refusal is what the last
// attempt has got, or nil. The index of tags is local, so only candidates are fetched.
//
// It may leave schedules out of a Fire. Those for which the bucket fails, [FiringPicker.Pick] passes over
// for some seconds.
func (e *Engine) SearchArchive(ctx context.Context, item command.Item, now time.Time, refusal error) (command.Item, error) {
	state := e.store.State()
	if state.Archive.Boundary == 0 {
		return item, nil
	}
	s := &archiveSearch{engine: e, ctx: ctx, state: state}
	s.Searched = command.Searched{Item: item, Epoch: state.Archive.Epoch, Micros: max(record.Micros(now), state.Progress.Time)}
	var err error
	switch item := item.(type) {
	case *command.Append:
		err = s.append(item, refusal)
	case *command.AppendAt:
		err = s.append(&item.Append, refusal)
	case *command.AppendHistory:
		err = s.append(&item.Append, refusal)
	case *command.Fire:
		err = s.fire(item)
	case *command.ReviewSchedules:
		err = s.review(item)
	case *command.Define:
		err = s.define(*item)
	case *command.DefineAll:
		err = s.define(item.Changes...)
	}
	if err != nil || len(s.Findings) == 0 {
		return s.Item, err
	}
	return &s.Searched, nil
}

// archiveSearch collects the findings for one item.
type archiveSearch struct {
	command.Searched
	engine  *Engine
	offline bool // the bucket has failed, and is not asked again
	ctx     context.Context
	state   *lookup.State
}

func (s *archiveSearch) append(item *command.Append, refusal error) error {
	if err := s.find(presearch.AppendConditions(s.state, item.Writes)...); err != nil || !command.IsStale(refusal) {
		return err
	}
	refused, _ := errors.AsType[*firn.Error](refusal)
	return s.compare(item, refused.Positions)
}

// compare notes for archived events whether they have the content of the drafts with their ids.
func (s *archiveSearch) compare(item *command.Append, positions []firn.Position) error {
	type name struct {
		stream string
		id     firn.ID
	}
	drafts := map[name]*record.Draft{}
	for _, w := range item.Writes {
		for _, encoded := range w.Records {
			if d, err := record.ParseDraft(encoded); err == nil {
				drafts[name{string(w.Stream), d.ID}] = &d
			}
		}
	}
	for _, p := range positions {
		stored, err := s.engine.RecordAt(s.ctx, p)
		if errors.Is(err, firn.ErrNotFound) { // it is gone since, and Apply will not ask
			continue
		} else if err != nil {
			return err
		}
		n, client, err := record.ParseNode(stored.Stream, stored.Bytes)
		if err != nil {
			return err
		}
		first, err := record.ParseDraft(client)
		if err != nil {
			return keys.DamagedRecord(&n, stored.Stream, err)
		}
		f := command.Finding{Question: lookup.ContentQuestion(p)}
		again := drafts[name{stored.Stream, first.ID}]
		same := again != nil && first.SameContent(again)
		if again != nil && s.engine.ClusterVersion() >= command.VersionOptionalCauses {
			same = first.RepeatedBy(again)
		}
		if !same && !first.Erased {
			f.Position = p
		}
		s.Findings = append(s.Findings, f)
	}
	return nil
}

// find adds a finding for each condition that reaches into the archive.
func (s *archiveSearch) find(conditions ...lookup.Condition) error {
	for i := range conditions {
		cond := &conditions[i]
		within := lookup.Positions{From: cond.From(), To: s.state.ArchivedThrough()}
		if within.From > within.To {
			continue
		}
		f := presearch.NewFinder(s.ctx, s.engine.store, cond, within, s.Micros)
		f.Offline = s.offline
		if err := f.Run(s.state); err != nil {
			return err
		}
		f.First.Question = cond.Question()
		s.Findings = append(s.Findings, f.First)
	}
	return nil
}
