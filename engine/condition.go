package engine

import (
	"cmp"
	"context"
	"slices"

	"github.com/firndb/firn"
	"github.com/firndb/firn/engine/command"
	"github.com/firndb/firn/engine/internal/keys"
	"github.com/firndb/firn/engine/internal/layers"
	"github.com/firndb/firn/engine/internal/lookup"
	"github.com/firndb/firn/engine/internal/tagindex"
	"github.com/firndb/firn/engine/record"
	"github.com/firndb/firn/internal/planted"
)

// takeConditions moves the conditions of an append to a.conditions. It returns the other
// writes, and their times if they have their own.
func (a *applier) takeConditions(own []int64, item *command.Append) (times []int64, rest *command.Append) {
	if a.conditions = command.Conditions(item.Writes); a.conditions == nil {
		return own, item
	}
	rest = new(*item)
	rest.Writes = make([]command.Write, 0, len(item.Writes)-len(a.conditions))
	for i, w := range item.Writes {
		if w.Condition != nil {
			continue
		}
		if rest.Writes = append(rest.Writes, w); own != nil {
			times = append(times, own[i])
		}
	}
	return times, rest
}

func (a *applier) checkConditions() error {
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

// judgeConditions returns why a condition of the current item refuses it, or nil. It sees
// the events of the items before it, also in the same batch.
func (a *applier) judgeConditions(micros int64) error {
	for _, c := range a.conditions {
		if err := c.CheckAfter(a.progress.Head, a.identity.History); err != nil {
			return err
		}
	}
	for i, c := range a.conditions {
		if planted.Is(planted.OneConditionJudged) && i > 0 {
			break
		}
		g, err := conditionGuard(a.definitions.Rules(), c)
		if err != nil {
			return err
		}
		failed, err := a.firstMatch(g, micros)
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
func (a *applier) firstMatch(g guard, micros int64) (first *firn.ConditionError, err error) {
	if first, err = a.archivedMatch(&g, micros); first != nil || err != nil {
		return first, err
	}
	q, after := g.query, max(g.from()-1, a.archivedThrough())
	if after == a.progress.Head {
		return nil, nil
	}
	var only *streamCursor
	if stream := g.streams.Stream; stream != "" {
		only = &streamCursor{a: a, stream: stream, micros: micros, hiddenToo: g.hiddenToo}
		if err := only.seek(after + 1); err != nil || only.ended() {
			return nil, err
		}
	}
	index := a.engine.tagIndex
	committed := a.engine.newReader(context.Background(), a.engine.published.Load())
	defer committed.Close()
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
	search.Scope = [3]string{g.streams.Stream, g.streams.Category, g.streams.Prefix}
	if !g.hiddenToo { // a miss is only about visible events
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
			} else if !mayCover(g.streams, p) {
				return true, nil
			}
			if hidden, err := a.surelyHidden(p, micros); hidden && !g.hiddenToo || err != nil {
				return true, err
			}
			found, err := fetcher.Event(l, p)
			if err == nil {
				first, err = a.confirm(g, &found, micros)
			}
			return first == nil, err
		})
	}
	if err == nil && g.read == q { // otherwise it has passed matches that the caller knows
		to := search.Left.To
		if first != nil {
			to = first.Position - 1
		}
		a.misses.Add(&search, to, micros)
	}
	return first, err
}

// mayCover reports whether a posting's stream may be one that a condition covers.
func mayCover(c *firn.Condition, p keys.Posting) bool {
	if p.Stream != "" {
		return c.Covers(p.Stream)
	}
	return p.MayBeginWith(cmp.Or(c.Stream, c.Category, c.Prefix))
}

// surelyHidden reports whether a posting alone shows that its event is hidden.
func (a *applier) surelyHidden(p keys.Posting, micros int64) (bool, error) {
	layer, sealed := layers.Find(a.sealed, p.Position)
	if !sealed || p.Stream == "" {
		return false, nil
	}
	return a.hiddenAt(p.Stream, record.Node{Revision: firn.Revision(p.Revision), Time: layer.LastTime}, micros)
}

func (a *applier) hiddenAt(stream string, n record.Node, micros int64) (bool, error) {
	if t := &a.progress.Totals; t.Changes == 0 && t.Shared == 0 || planted.Is(planted.DeletedEventMatches) {
		return false, nil
	}
	s, err := a.state([]byte(stream))
	if err != nil {
		return false, err
	}
	return a.hidden(s, firn.Any, &storedEvent{node: n}, firn.ID{}, micros)
}

// confirm describes a candidate if it matches and is visible. An event that this node has
// removed is hidden on the nodes that still have it.
func (a *applier) confirm(g guard, found *lookup.Event, micros int64) (*firn.ConditionError, error) {
	if found.Stored == nil || !g.streams.Covers(found.Stream) {
		return nil, nil
	}
	if err := a.updateErased(found); err != nil {
		return nil, err
	}
	d, conflicts, err := g.conflicts(found)
	if !conflicts {
		return nil, err
	}
	if hidden, err := a.hiddenAt(found.Stream, found.Node, micros); hidden && !g.hiddenToo || err != nil {
		return nil, err
	}
	return &firn.ConditionError{Position: found.Node.Position, Stream: found.Stream, Revision: found.Node.Revision, Type: string(d.Type), ID: d.ID}, nil
}

// beforeWindow finds the event with an id in a stream among the positions before the
// window, unless it is gone.
func (a *applier) beforeWindow(s *streamState, id firn.ID) (*storedEvent, error) {
	if s.next == 0 || uint64(a.progress.Head) <= a.settings.Window {
		return nil, nil
	}
	l := a.reader()
	defer l.Close()
	first, end := a.engine.tagIndex.FirstLayerFor(id, a.sealed), layerAt(l.State, a.progress.Head-firn.Position(a.settings.Window))+1
	if first >= end {
		return nil, nil
	}
	it, err := a.iterator()
	if err != nil {
		return nil, err
	}
	if began, err := lookup.FindRun(it, a.key, s.name, 0); err != nil {
		return nil, err
	} else if began != lookup.NoRun {
		if first = max(first, began.Layer); first >= end {
			return nil, nil
		}
	}
	hash := keys.HashID(keys.IDAlone, id[:])
	for _, layer := range a.engine.idIndex.Candidates(hash, first, end) {
		positions, err := a.positionsOfID(layer, hash)
		if err != nil {
			return nil, err
		}
		for _, p := range positions {
			revision, own, err := revisionAt(l, s.name, p)
			if err != nil {
				return nil, err
			}
			if !own {
				continue
			}
			if h, err := a.storedWithID(s, revision, id); h != nil || err != nil {
				return h, err
			}
		}
	}
	return nil, nil
}

// revisionAt returns the revision of the event at a position, and whether it is of a stream.
func revisionAt(l *lookup.Reader, stream string, p firn.Position) (revision uint64, own bool, err error) {
	if p <= l.State.ArchivedThrough() {
		return l.RevisionAt(stream, p)
	}
	found, err := l.At(p)
	return uint64(found.Node.Revision), found.Stream == stream, err
}

// positionsOfID returns where a layer may have an event's id, in ascending order.
func (a *applier) positionsOfID(layer uint32, hash uint64) (positions []firn.Position, err error) {
	first, entries := a.tail.First, a.tail.IDs
	if i := int(layer) - (len(a.sealed) - len(a.pending)); i < 0 {
		var buf [idsPartRoom]keys.IDEntry
		first = a.sealed[layer].First
		entries, err = readIDs(buf[:0], a.db, layer, keys.IDPart(hash, a.sealed[layer].Parts))
	} else if i < len(a.pending) {
		first, entries = a.pending[i].First, a.pending[i].IDs
	}
	for _, entry := range entries {
		if entry.Hash == hash && entry.Kind() == keys.IDAlone {
			positions = append(positions, first+firn.Position(entry.Place()))
		}
	}
	return positions, err
}
