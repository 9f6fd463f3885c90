package erasure

import (
	"context"
	"encoding/json"
	"errors"
	"slices"
	"sort"
	"sync"
	"time"

	"github.com/firndb/firn"
	"github.com/firndb/firn/engine"
)

// The types of the events in [firn.ErasuresStream].
const (
	typeRequested = "$erasure-requested"
	typeApplied   = "$erasure-applied"
	typeFinished  = "$erasure-finished"
	typeRepeated  = "$erasure-repeated"
	typeTraces    = "$schedules-erased"
	typePurging   = "$erasures-purging"
	typePurged    = "$erasures-purged"
	typeUnpurged  = "$erasures-unpurged"
	typeSkipped   = "$erasure-skipped"
)

// step is the data of these events. Each has only the members that concern it.
type step struct {
	Erasure firn.ID `json:"erasure,omitzero"`

	// requested, and skipped
	Stream    string          `json:"stream,omitempty"`
	Subject   string          `json:"subject,omitempty"`
	Rules     json.RawMessage `json:"rules,omitempty"`
	Requested time.Time       `json:"requested,omitzero"` // if a restore repeats the erasure

	// requested: the findings about groups. No later check could make them again, so they are kept apart
	Delivered []firn.ErasureFinding `json:"delivered,omitempty"`

	// applied
	Streams   uint64             `json:"streams,omitempty"` // of a tenant
	Schedules uint64             `json:"schedules,omitempty"`
	Types     []firn.ErasureType `json:"types,omitempty"`

	// finished
	Unruled      []firn.ErasureType `json:"unruled,omitempty"`
	Unattributed []string           `json:"unattributed,omitempty"`
	Through      firn.Position      `json:"through,omitempty"`

	// finished and repeated; in requested, what the plan has predicted
	Findings []firn.ErasureFinding `json:"findings,omitempty"`
	Checked  bool                  `json:"checked,omitempty"`

	// requested and repeated: a caller has accepted the findings. That holds until they change
	Accepted bool `json:"accepted,omitempty"`

	// repeated: the request, if it waits for a purge. Only a later purge counts for the erasure then
	PurgeRequest firn.ID `json:"purge_request,omitzero"`

	// purged, and unpurged: the nodes' confirmations of purges after Purge no longer hold
	Purge          firn.Position `json:"purge,omitempty"` // of the purging event
	Nodes          []string      `json:"nodes,omitempty"`
	BackupsUntil   time.Time     `json:"backups_until,omitzero"`
	OtherHistories []firn.ID     `json:"other_histories,omitempty"`
	BackupsDropped bool          `json:"backups_dropped,omitempty"` // BackupsUntil also holds for earlier purges with this Bucket
	Bucket         string        `json:"bucket,omitempty"`          // its URL; earlier releases recorded none
}

// entry is one erasure.
type entry struct {
	firn.Erasure
	finishedAt firn.Position         // a purge after this covers it; 0: it is under way
	predicted  []firn.ErasureFinding // while it is under way
	delivered  []firn.ErasureFinding

	purgeRequests []firn.ID // the repetitions that have asked for a purge
}

// confirmation says that files hold nothing of the erasures that were finished before a purge.
type confirmation struct {
	step
	at time.Time
}

// Ledger is what a store has recorded about erasures. It is safe for concurrent use.
type Ledger struct {
	Engine *engine.Engine

	// AllowsEmail reports whether addresses in a user's actors are intended, and so no finding. It may be nil.
	AllowsEmail func(user string) bool

	allSchedules bool // erasures read and review all schedules; tests compare the index with that

	finished index

	mu        sync.Mutex
	next      firn.Revision // of the first event that is not read yet
	entries   []*entry
	byID      map[firn.ID]*entry
	skipped   []firn.Erasure            // by restores
	open      []*entry                  // those that are under way
	unpurged  time.Time                 // when the first was finished or repeated after the last purge began
	purge     firn.Position             // where that was
	purgeID   firn.ID                   // of the event there
	confirmed map[string][]confirmation // by node, the oldest first; "": by any node
	revoked   map[string]bool           // the nodes that have confirmed nothing since an unpurged event named them
}

// look reads the new events, and calls see while the ledger does not change.
func (l *Ledger) look(ctx context.Context, see func()) error {
	l.mu.Lock()
	defer l.mu.Unlock()
	q := firn.Query{Stream: firn.ErasuresStream, From: firn.RevisionPoint(l.next)}
	for e, err := range l.Engine.Read(ctx, q, time.Time{}) {
		if errors.Is(err, firn.ErrNotFound) {
			break
		}
		if err == nil {
			err = l.add(&e)
		}
		if err != nil {
			return err
		}
		l.next = e.Revision + 1
	}
	see()
	return nil
}

func (l *Ledger) add(e *firn.Event) error {
	var s step
	err := json.Unmarshal(e.Data, &s)
	known := l.byID[s.Erasure]
	if needsEntry := e.Type == typeApplied || e.Type == typeFinished || e.Type == typeRepeated; err != nil || needsEntry && known == nil {
		return errUnreadable(e)
	}
	if l.byID == nil {
		l.byID, l.confirmed, l.revoked = map[firn.ID]*entry{}, map[string][]confirmation{}, map[string]bool{}
	}
	switch e.Type {
	case typeRequested:
		if s.Requested.IsZero() {
			s.Requested = e.Time
		}
		n := &entry{Erasure: firn.Erasure{ID: s.Erasure, Stream: s.Stream, Subject: s.Subject, Rules: s.Rules, Actor: e.Actor, Requested: s.Requested, Accepted: s.Accepted}}
		n.Prefix, n.predicted, n.delivered = PrefixOf(&n.Erasure), s.Findings, s.Delivered
		n.StreamPrefixes = streamPrefixesOf(n.Request())
		l.entries, l.open, l.byID[n.ID] = append(l.entries, n), append(l.open, n), n
	case typeApplied:
		count(&known.Erasure, &s)
	case typeFinished:
		known.Finished, known.Through, known.Unruled, known.finishedAt = e.Time, s.Through, s.Unruled, e.Position
		known.Unattributed, known.Findings, known.Checked, known.predicted = s.Unattributed, s.Findings, s.Checked, nil
		l.open = slices.DeleteFunc(l.open, func(n *entry) bool { return n == known })
		l.finished.add(&known.Erasure)
		l.needPurge(e.Time)
	case typeRepeated:
		known.Accepted = s.Accepted || known.Accepted && slices.EqualFunc(known.Findings, s.Findings, firn.ErasureFinding.Equal)
		known.Findings, known.Checked = s.Findings, s.Checked
		if !s.PurgeRequest.IsZero() {
			known.finishedAt, known.purgeRequests = e.Position, append(known.purgeRequests, s.PurgeRequest)
		}
		l.needPurge(e.Time)
	case typeSkipped:
		l.skipped = append(l.skipped, firn.Erasure{ID: s.Erasure, Stream: s.Stream, Subject: s.Subject, Rules: s.Rules})
	case typePurging:
		l.purge, l.purgeID, l.unpurged = e.Position, e.ID, time.Time{}
	case typePurged:
		for i, c := range l.confirmed[""] {
			dropped := s.BackupsDropped && c.Purge <= s.Purge && c.Bucket == s.Bucket
			if dropped && s.BackupsUntil.Before(c.BackupsUntil) {
				l.confirmed[""][i].BackupsUntil = s.BackupsUntil
			}
		}
		for _, node := range append(s.Nodes, "") {
			if l.firstConfirmation(node, s.Purge).Purge == 0 { // so that they stay in the order of their purges
				l.confirmed[node] = append(l.confirmed[node], confirmation{s, e.Time})
			}
			delete(l.revoked, node)
		}
	case typeUnpurged:
		for _, node := range s.Nodes {
			l.confirmed[node] = slices.DeleteFunc(l.confirmed[node], func(c confirmation) bool { return c.Purge > s.Purge })
			l.revoked[node] = true
		}
	}
	return nil
}

func (l *Ledger) needPurge(since time.Time) {
	if l.unpurged.IsZero() {
		l.unpurged = since
	}
}

func errUnreadable(e *firn.Event) error {
	return firn.Errorf(firn.ErrDamaged, "the event at position %d of %s cannot be read; restore this node from another replica or a backup", e.Position, e.Stream)
}

// count adds what a step has changed to an erasure. Earlier copies of the erasure stay as they are.
func count(e *firn.Erasure, s *step) {
	e.Schedules += s.Schedules
	e.StreamCount += s.Streams
	e.Types = slices.Clone(e.Types)
	for _, t := range s.Types {
		e.Events += t.Events
		e.Types = tally(e.Types, t)
	}
}

// tally adds to a list that is sorted by type.
func tally(all []firn.ErasureType, t firn.ErasureType) []firn.ErasureType {
	i := sort.Search(len(all), func(i int) bool { return all[i].Type >= t.Type })
	if i == len(all) || all[i].Type != t.Type {
		all = slices.Insert(all, i, firn.ErasureType{Type: t.Type})
	}
	all[i].Events += t.Events
	all[i].Fields = slices.Compact(slices.Sorted(slices.Values(slices.Concat(all[i].Fields, t.Fields))))
	return all
}

// firstConfirmation returns a node's first confirmation of a purge at or after a position.
func (l *Ledger) firstConfirmation(node string, from firn.Position) (c confirmation) {
	all := l.confirmed[node]
	if i := sort.Search(len(all), func(i int) bool { return all[i].Purge >= from }); from > 0 && i < len(all) {
		return all[i]
	}
	return c
}

// describe returns an erasure with what the members have confirmed.
func (l *Ledger) describe(n *entry, members []string) firn.Erasure {
	e, first := n.Erasure, l.firstConfirmation("", n.finishedAt)
	e.Findings = slices.Concat(e.Findings, n.delivered)
	e.BackupsUntil, e.OtherHistories = first.BackupsUntil, first.OtherHistories
	for _, id := range members {
		e.Nodes = append(e.Nodes, firn.ErasureNode{ID: id, Purged: l.firstConfirmation(id, n.finishedAt).at})
	}
	return e
}

// All returns all erasures, the oldest first. members are the cluster's nodes.
func (l *Ledger) All(ctx context.Context, members []string) (all []firn.Erasure, err error) {
	err = l.look(ctx, func() {
		for _, n := range l.entries {
			all = append(all, l.describe(n, members))
		}
	})
	return all, err
}

// After returns the erasures after the oldest n, without what nodes have confirmed.
func (l *Ledger) After(ctx context.Context, n int) (later []firn.Erasure, err error) {
	err = l.look(ctx, func() {
		for _, e := range l.entries[min(n, len(l.entries)):] {
			later = append(later, e.Erasure)
		}
	})
	return later, err
}

// Find returns one erasure. Its ID is zero if there is none.
func (l *Ledger) Find(ctx context.Context, id firn.ID, members []string) (e firn.Erasure, err error) {
	err = l.look(ctx, func() {
		if n := l.byID[id]; n != nil {
			e = l.describe(n, members)
		}
	})
	return e, err
}

// lastOf returns the newest erasure with the same target. Its ID is zero if there is none.
func (l *Ledger) lastOf(ctx context.Context, of *firn.Erasure) (e firn.Erasure, err error) {
	err = l.look(ctx, func() {
		for _, n := range slices.Backward(l.entries) {
			sameStreams := n.Stream == of.Stream && slices.Equal(n.StreamPrefixes, of.StreamPrefixes)
			if sameStreams && n.Subject == of.Subject && n.Prefix == of.Prefix {
				e = n.Erasure
				return
			}
		}
	})
	return e, err
}
