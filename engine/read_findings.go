package engine

import (
	"context"
	"errors"
	"time"

	"github.com/firndb/firn"
	"github.com/firndb/firn/engine/command"
	"github.com/firndb/firn/engine/internal/keys"
	"github.com/firndb/firn/engine/internal/lookup"
	"github.com/firndb/firn/engine/internal/tagindex"
	"github.com/firndb/firn/engine/record"
)

// IsStale reports whether an item was refused for want of fresh findings. The proposer then calls
// [Engine.SearchArchive] with that error, and proposes the result.
func IsStale(err error) bool { return command.IsStale(err) }

// SearchArchive returns an item together with what Apply needs to know of archived events, or
// the item itself if that is nothing. now is the clock that dates entries. refusal is what the last
// attempt has got, or nil. The index of tags is local, so only candidates are fetched.
//
// It may leave schedules out of a Fire. Those for which the bucket fails, [Engine.Due] passes over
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
	rules := s.state.Definitions.Rules()
	var conditions []lookup.Condition
	for _, w := range item.Writes {
		if w.Condition != nil {
			if cond, err := lookup.AppendCondition(rules, w.Condition); err == nil { // else Apply refuses it
				conditions = append(conditions, cond)
			}
		} else if w.Schedule != nil {
			for _, c := range command.Conditions(w.Schedule.Writes) {
				conditions = append(conditions, lookup.ScheduleCondition(rules, c))
			}
		}
	}
	if len(conditions) > firn.AppendEventsMax { // Apply refuses that too
		return nil
	}
	if err := s.find(conditions...); err != nil || !command.IsStale(refusal) {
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
		stored, err := s.engine.RecordAtContext(s.ctx, p)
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
		search := tagindex.Search{Index: s.engine.store.TagIndex, Left: lookup.Positions{From: cond.From(), To: s.state.ArchivedThrough()}}
		if search.Done() {
			continue
		}
		if cond.Query != nil {
			search.Items = cond.Query.Items
		}
		f := command.Finding{Question: cond.Question()}
		for f.Position == 0 && !search.Done() {
			if err := s.engine.store.WithReader(s.ctx, s.state, func(l *lookup.Reader) error { return s.step(l, cond, &search, &f) }); err != nil {
				return err
			}
		}
		s.Findings = append(s.Findings, f)
	}
	return nil
}

// step evaluates the next candidates, as Apply evaluates those that are not archived.
func (s *archiveSearch) step(l *lookup.Reader, cond *lookup.Condition, search *tagindex.Search, f *command.Finding) error {
	if s.offline {
		l.DB = s.engine.store.Archive.Offline()
	}
	ranks := lookup.Ranks{Bound: lookup.Bound{Position: s.state.Progress.Head, Time: s.Micros}}
	counts := func(stream string, revision uint64, at firn.Position) (bool, error) {
		if covered := cond.Streams.Covers(stream); !covered || cond.HiddenToo {
			return covered, nil
		}
		hidden, err := ranks.HidesAt(l, stream, revision, at)
		return !hidden, err
	}
	fetcher, left := tagindex.Fetcher{Index: s.engine.store.TagIndex}, batchEvents
	return search.Next(l, func(p keys.Posting) (more bool, err error) {
		left--
		if err := s.engine.store.Interrupted(s.ctx); err != nil {
			return false, err
		}
		if stream := cond.Streams.Stream; stream != "" { // the stream and the index skip to each other
			var next firn.Position
			if p.Revision, next, err = nextOf(l, stream, p.Position); err != nil || next != p.Position {
				search.SkipTo(next)
				return left > 0 && !search.Done(), err
			}
			p.Stream, p.StreamStart = stream, ""
		}
		if !lookup.MayCover(cond.Streams, p) {
			return left > 0, nil
		}
		if p.Stream != "" { // so a hidden candidate costs no request
			if ok, err := counts(p.Stream, p.Revision, p.Position); !ok || err != nil {
				return left > 0, err
			}
		}
		events := make([]lookup.Event, 1)
		if events[0], err = fetcher.Event(l, p); err == nil {
			err = s.engine.updateErased(s.ctx, events)
		}
		found := &events[0]
		if err != nil || found.Stored == nil {
			return left > 0, err
		}
		d, conflicts, err := cond.Conflicts(found)
		if conflicts && err == nil {
			conflicts, err = counts(found.Stream, uint64(found.Node.Revision), p.Position)
		}
		if conflicts {
			f.Position, f.Revision, f.Micros = found.Node.Position, found.Node.Revision, found.Node.Time
			f.Stream, f.Type, f.ID = found.Stream, string(d.Type), d.ID
		}
		return left > 0 && !conflicts, err
	})
}

// nextOf returns a stream's first event at or after a position. If there is none, the position
// is after the head.
func nextOf(l *lookup.Reader, stream string, from firn.Position) (revision uint64, p firn.Position, err error) {
	head := l.State.Progress.Head
	end, err := l.NextAt(stream, head)
	if err == nil {
		revision, err = l.NextAt(stream, from-1)
	}
	if err != nil || revision >= end {
		return 0, head + 1, err
	}
	if revision, err = l.SkipGap(stream, revision); err != nil {
		return 0, 0, err
	}
	n, err := l.Node(stream, revision)
	return revision, n.Position, err
}
