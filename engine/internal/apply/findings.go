package apply

import (
	"errors"
	"slices"

	"github.com/firndb/firn"
	"github.com/firndb/firn/engine/command"
	"github.com/firndb/firn/engine/internal/keys"
	"github.com/firndb/firn/engine/internal/lookup"
	"github.com/firndb/firn/engine/record"
)

// This file has all that Apply knows of archived events: their outlines, the hashes of their
// ids, and the findings that come with an item. It goes by the boundary, never by what this node
// happens to have, so all nodes decide alike.

// searched applies an item with its findings.
func (a *Applier) searched(micros int64, item *command.Searched) (command.Result, error) {
	if err := a.useCleared(&item.Cleared, micros); err != nil {
		return command.Result{}, err
	}
	defer clear(a.cleared)
	if len(item.Findings) == 0 && len(item.Cleared.Ranges) > 0 {
		return a.item(micros, item.Item)
	}
	if a.version < command.VersionArchive || item.Epoch != a.archive.Epoch || item.Micros > micros {
		return command.Result{}, command.Stale()
	}
	a.findings = make(map[command.Question]*command.Finding, len(item.Findings))
	defer func() { a.findings = nil }()
	for i := range item.Findings {
		a.findings[item.Findings[i].Question] = &item.Findings[i]
	}
	return a.item(micros, item.Item)
}

func (a *Applier) archivedThrough() firn.Position {
	return a.archive.Through(a.sealed)
}

// archivedMatch is firstMatch for the archived positions.
func (a *Applier) archivedMatch(cond *lookup.Condition, micros int64) (*firn.ConditionError, error) {
	if cond.From() > a.archivedThrough() {
		return nil, nil
	}
	f := a.findings[cond.Question()]
	if f == nil && !a.onlyMatchesFound {
		return nil, command.Stale()
	}
	if f == nil || f.Position == 0 {
		return nil, nil
	}
	if !cond.HiddenToo {
		if hidden, err := a.hiddenAt(f.Stream, record.Node{Revision: f.Revision, Time: f.Micros}, micros); err != nil {
			return nil, err
		} else if hidden { // a later one may be the first now
			return nil, command.Stale()
		}
	}
	return &firn.ConditionError{Position: f.Position, Stream: f.Stream, Revision: f.Revision, Type: f.Type, ID: f.ID}, nil
}

// sameArchivedContent is sameContent for an archived event. If the item has no finding for it,
// it notes the position in a.uncompared.
func (a *Applier) sameArchivedContent(p firn.Position) bool {
	f := a.findings[lookup.ContentQuestion(p)]
	if f == nil && !a.firing { // a schedule whose ids are stored fails whatever the content
		a.uncompared = append(a.uncompared, p)
	}
	return f == nil || f.Position == 0
}

// archivedAt returns what is known of a stream's archived event, or nil if it never had the revision.
func (a *Applier) archivedAt(s *streamState, revision uint64) (*storedEvent, error) {
	l := a.reader()
	defer l.Close()
	n, err := l.Node(s.name, revision)
	if inGap := s.life != nil && revision < s.life.Truncated; inGap && errors.Is(err, firn.ErrDamaged) {
		return nil, nil
	}
	return &storedEvent{node: record.Node{Position: n.Position, Revision: n.Revision, Time: n.Time}, archived: true}, err
}

// hasID reports whether an event that is not gone has an id.
func (a *Applier) hasID(h *storedEvent, id firn.ID) (bool, error) {
	if !h.archived {
		return h.id == id, nil
	}
	layer := a.readerState().LayerAt(h.node.Position)
	positions, err := a.positionsOfID(layer, keys.HashID(keys.IDAlone, id[:]))
	return slices.Contains(positions, h.node.Position), err
}
