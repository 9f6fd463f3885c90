package apply

import (
	"slices"

	"github.com/firndb/firn"
	"github.com/firndb/firn/engine/command"
	"github.com/firndb/firn/engine/internal/keys"
	"github.com/firndb/firn/engine/internal/layers"
	"github.com/firndb/firn/engine/internal/lookup"
	"github.com/firndb/firn/engine/internal/tagindex"
	"github.com/firndb/firn/engine/record"
	"github.com/firndb/firn/internal/testing/planted"
)

// takeConditions moves the conditions of an append to a.conditions. It returns the other
// writes, and their times if they have their own.
func (a *Applier) takeConditions(own []int64, item *command.Append) (times []int64, rest *command.Append) {
	a.conditions = command.Conditions(item.Writes)
	if a.conditions == nil {
		return own, item
	}
	rest = new(*item)
	rest.Writes = make([]command.Write, 0, len(item.Writes)-len(a.conditions))
	for i, w := range item.Writes {
		if w.Condition != nil {
			continue
		}
		rest.Writes = append(rest.Writes, w)
		if own != nil {
			times = append(times, own[i])
		}
	}
	return times, rest
}

func (a *Applier) checkConditions() error {
	if a.conditions == nil {
		return nil
	}
	if err := a.needVersion3("a condition"); err != nil {
		return err
	}
	if a.version < command.VersionNarrowed && slices.ContainsFunc(a.conditions, (*firn.Condition).Narrowed) {
		return firn.Errorf(firn.ErrInvalid, "a condition on some streams needs cluster version %d; upgrade and start every node first", command.VersionNarrowed)
	}
	return firn.CheckConditions(a.conditions...)
}

// evaluateConditions returns why a condition of the current item refuses it, or nil. It sees
// the events of the items before it, also in the same batch.
func (a *Applier) evaluateConditions(micros int64) error {
	for _, c := range a.conditions {
		if err := c.CheckAfter(a.progress.Head, a.identity.History); err != nil {
			return err
		}
	}
	for i, c := range a.conditions {
		if planted.Is(planted.OneConditionJudged) && i > 0 {
			break
		}
		cond, err := lookup.AppendCondition(a.definitions.Rules(), c)
		if err != nil {
			return err
		}
		failed, err := a.firstMatch(cond, micros)
		if err != nil {
			return err
		}
		if failed != nil {
			failed.Index, failed.Head = i, a.progress.Head
			return failed.Err()
		}
	}
	return nil
}

// firstMatch describes the first conflicting event that is visible at a time.
// It returns nil if there is none.
func (a *Applier) firstMatch(cond lookup.Condition, micros int64) (first *firn.ConditionError, err error) {
	if first, err = a.archivedMatch(&cond, micros); first != nil || err != nil {
		return first, err
	}
	q, after := cond.Query, max(cond.From()-1, a.archivedThrough(), a.clearedThrough(&cond))
	if after == a.progress.Head {
		return nil, nil
	}
	if a.scavenging && a.progress.Head > after+scavengeSearchMax {
		return nil, command.Stale()
	}
	var only *streamCursor
	if stream := cond.Streams.Stream; stream != "" {
		only = &streamCursor{a: a, stream: stream, micros: micros, hiddenToo: cond.HiddenToo}
		if err := only.seek(after + 1); err != nil || only.ended() {
			return nil, err
		}
	}
	index := a.store.TagIndex
	committed := a.store.ApplyReader(a.store.State())
	defer committed.Close()
	if none, err := index.RulesOut(committed.DB, &a.tail.View, q, after+1, a.progress.Head); none || err != nil {
		return nil, err
	}
	if err := index.CatchUp(committed, q, after+1); err != nil {
		return nil, err
	}
	l := a.reader()
	defer l.Close()
	search, fetcher := tagindex.Search{Index: index, Left: lookup.Positions{From: after + 1, To: a.progress.Head}}, tagindex.Fetcher{Index: index}
	if planted.Is(planted.SameBatchUnguarded) {
		search.Left.To = committed.State.Progress.Head
	}
	if planted.Is(planted.NextEventUnguarded) {
		search.Left.From++
	}
	if q != nil {
		search.Items = q.Items
	}
	search.Scope = [3]string{cond.Streams.Stream, cond.Streams.Category, cond.Streams.Prefix}
	if !cond.HiddenToo { // a miss is only about visible events
		a.misses.Skip(&search, a.definitions.Rules(), micros)
	}
	if only != nil {
		search.SkipTo(only.position)
	}
	for first == nil && err == nil && !search.Done() {
		err = search.Next(l, func(p keys.Posting) (bool, error) {
			if only != nil { // the stream and the index skip to each other, so the shorter one decides the cost
				if err := only.seek(p.Position); err != nil || only.position != p.Position {
					search.SkipTo(only.position)
					return !search.Done(), err
				}
			} else if !lookup.MayCover(cond.Streams, p) {
				return true, nil
			}
			if hidden, err := a.surelyHidden(p, micros); hidden && !cond.HiddenToo || err != nil {
				return true, err
			}
			found, err := fetcher.Event(l, p)
			if err == nil {
				first, err = a.confirm(cond, &found, micros)
			}
			return first == nil, err
		})
	}
	if err == nil && cond.Read == q { // otherwise it has passed matches that the caller knows
		to := search.Left.To
		if first != nil {
			to = first.Position - 1
		}
		a.misses.Add(&search, to, micros)
	}
	return first, err
}

// surelyHidden reports whether a posting alone shows that its event is hidden.
func (a *Applier) surelyHidden(p keys.Posting, micros int64) (bool, error) {
	layer, sealed := layers.Find(a.sealed, p.Position)
	if !sealed || p.Stream == "" {
		return false, nil
	}
	return a.hiddenAt(p.Stream, record.Node{Revision: firn.Revision(p.Revision), Time: layer.LastTime}, micros)
}

func (a *Applier) hiddenAt(stream string, n record.Node, micros int64) (bool, error) {
	if t := &a.progress.Totals; t.Changes == 0 && t.Shared == 0 || planted.Is(planted.DeletedEventMatches) {
		return false, nil
	}
	s, err := a.peek(stream)
	if err != nil {
		return false, err
	}
	return a.hidden(s, firn.Any, &storedEvent{node: n}, firn.ID{}, micros)
}

// confirm describes a candidate if it matches and is visible. An event that this node has
// removed is hidden on the nodes that still have it.
func (a *Applier) confirm(cond lookup.Condition, found *lookup.Event, micros int64) (*firn.ConditionError, error) {
	if found.Stored == nil || !cond.Streams.Covers(found.Stream) {
		return nil, nil
	}
	if err := a.updateErased(found); err != nil {
		return nil, err
	}
	d, conflicts, err := cond.Conflicts(found)
	if !conflicts {
		return nil, err
	}
	if hidden, err := a.hiddenAt(found.Stream, found.Node, micros); hidden && !cond.HiddenToo || err != nil {
		return nil, err
	}
	return &firn.ConditionError{Position: found.Node.Position, Stream: found.Stream, Revision: found.Node.Revision, Type: string(d.Type), ID: d.ID}, nil
}
