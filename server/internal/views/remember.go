package views

import (
	"bytes"
	"context"
	"errors"
	"fmt"
	"math"

	"github.com/ncruces/go-sqlite3"

	"github.com/firndb/firn"
	"github.com/firndb/firn/engine"
	"github.com/firndb/firn/internal/encoding/strictyaml"
	"github.com/firndb/firn/internal/jq"
	"github.com/firndb/firn/snapshot"
)

// The rules under remember are a second fold, of each stream by itself. Its state after an event is
// that event's $remembered. So hiding or erasing one event can change the rows of all later ones.
//
// #remembered has the state that the event at a revision has left. A row is folded again from its sources,
// without computing their keys. So only the states that a rule has used are kept, and the latest of each
// stream, whose key is latestRevision.
const createRemembered = `
CREATE TABLE #remembered (stream TEXT, key INTEGER, revision INTEGER, state BLOB, failure TEXT, PRIMARY KEY (stream, key)) WITHOUT ROWID;`

const latestRevision firn.Revision = math.MaxInt64

const rememberedBytesMax = 256 << 10

func (d *Definition) parseRemember(r *strictyaml.Reader, n *strictyaml.Node) {
	if n.Tag != "!!map" {
		r.Fault(n, "remember has a rule for each type, as in {Lent: $event.data.member}, and is not %s", strictyaml.Words(n))
		n = nil
	}
	d.memory = snapshot.ParseRulesWith(r, d.Name, strictyaml.Null(), n, d.Numbers).ForColumns(jq.Columns{}, d.Inherited)
}

// memory is what a stream has remembered. The zero value is that of a stream without events.
type memory struct {
	revision firn.Revision // of the event that has left it
	state    []byte        // nil: null
	value    any           // the state, decoded
	failure  string        // why it is lost, for this and all later events
}

// failureAt returns why an event of a stream whose memory is lost has no key. After the event that is
// at fault, only those with a rule count.
func (m *memory) failureAt(e *firn.Event, hasRule bool) error {
	switch {
	case e.Revision == m.revision:
		return errors.New("remember: " + m.failure)
	case hasRule:
		return fmt.Errorf("remember has failed at revision %d of the stream", m.revision)
	}
	return nil
}

// memoryAfter applies an upcast event. An error is not the event's fault.
func (p *plan) memoryAfter(ctx context.Context, before *memory, e *entry) (*memory, error) {
	if before.failure != "" || e.Fault == nil && !p.memory.HasRule(&e.Event) {
		return before, nil
	}
	after := &memory{revision: e.Revision}
	var err error
	if after.state, err = p.stateAfter(ctx, before.state, e); err == nil {
		if bytes.Equal(after.state, before.state) {
			return before, nil
		}
		after.value, err = jq.Decode(after.state)
	}
	switch {
	case err == nil:
		return after, nil
	case isPassing(ctx, err):
		return nil, err
	}
	return &memory{revision: e.Revision, failure: fmt.Sprintf("%.1000s", err)}, nil
}

func (p *plan) stateAfter(ctx context.Context, before []byte, e *entry) ([]byte, error) {
	if e.Fault != nil {
		return nil, e.Fault
	}
	state, err := p.memory.StartRow(before)
	if err != nil {
		return nil, err
	}
	if err := state.Step(e.joined.In(ctx), &e.Event); err != nil {
		return nil, err
	}
	after := state.Text()
	if len(after) > rememberedBytesMax {
		return nil, fmt.Errorf("it has %d bytes; at most %d are allowed, so keep only what later events need", len(after), rememberedBytesMax)
	}
	return after, nil
}

// remember upcasts the next events of some streams, and gives each its memory.
func (b *build) remember(ctx context.Context, entries []*entry) error {
	var streams [][]*entry
	var stored []*memory
	places := map[string]int{}
	for _, e := range entries {
		place, found := places[e.Stream]
		if !found {
			m, err := b.memoryAt(e.Stream, latestRevision)
			if err != nil {
				return err
			}
			place, places[e.Stream] = len(streams), len(streams)
			streams, stored = append(streams, nil), append(stored, m)
		}
		streams[place] = append(streams[place], e)
	}
	err := b.inParallel(len(streams), func(i int) (err error) {
		m := stored[i]
		for _, e := range streams[i] {
			if err := b.upcast(ctx, e); err != nil {
				return err
			}
			if m, err = b.memoryAfter(ctx, m, e); err != nil {
				return err
			}
			e.memory = m
		}
		return nil
	})
	for i := 0; i < len(streams) && err == nil; i++ {
		err = b.storeMemories(stored[i], streams[i])
	}
	return err
}

// memoryAt returns the last stored memory of a stream up to a revision.
func (b *build) memoryAt(stream string, revision firn.Revision) (*memory, error) {
	m := &memory{}
	sql := b.statement("SELECT revision, state, failure FROM #remembered WHERE stream = ? AND key <= ? ORDER BY key DESC LIMIT 1")
	err := b.db.each(sql, func(stmt *sqlite3.Stmt) {
		m.revision, m.state, m.failure = firn.Revision(stmt.ColumnInt64(0)), stmt.ColumnBlob(1, nil), stmt.ColumnText(2)
	}, stream, int64(revision))
	if err != nil || len(m.state) == 0 {
		return m, err
	}
	if m.value, err = jq.Decode(m.state); err != nil {
		return nil, fmt.Errorf("%w: %w", errStale, err)
	}
	return m, nil
}

// storeMemories takes the new events of one stream, and its memory before them.
func (b *build) storeMemories(before *memory, entries []*entry) error {
	store := func(conflict string, key firn.Revision, e *entry) error {
		sql := b.statement("INSERT OR " + conflict + " INTO #remembered VALUES (?, ?, ?, ?, ?)")
		return b.db.exec(sql, e.Stream, int64(key), int64(e.memory.revision), e.memory.state, e.memory.failure)
	}
	var kept *memory
	for _, e := range entries {
		if e.memory == kept || e.memory.state == nil || !b.ruleRemembers(&e.Event) {
			continue
		}
		if err := store("IGNORE", e.memory.revision, e); err != nil {
			return err
		}
		kept = e.memory
	}
	if last := entries[len(entries)-1]; last.memory != before {
		return store("REPLACE", latestRevision, last)
	}
	return nil
}

func (b *build) forget(stream string) error {
	return b.db.exec(b.statement("DELETE FROM #remembered WHERE stream = ?"), stream)
}

// ruleRemembers reports whether the view's rule for an event uses $remembered.
func (p *plan) ruleRemembers(e *firn.Event) bool {
	rule := p.fold.Program(e)
	return rule != nil && rule.Uses("$remembered")
}

// rerouteStream computes the memories and routes of a stream again, and resets its old and its new
// rows. The build had folded the stream from one revision on, and is to fold it from another.
func (b *build) rerouteStream(ctx context.Context, s engine.Sight, stream string, from, to firn.Revision) error {
	if err := b.resetRowsOf(s, stream, from, math.MaxInt64); err != nil {
		return err
	}
	if err := b.dropRoutes(stream, 0, math.MaxInt64); err != nil {
		return err
	}
	if err := b.forget(stream); err != nil {
		return err
	}
	if err := b.addSources(ctx, s, stream, to, math.MaxInt64); err != nil {
		return err
	}
	return b.resetRowsOf(s, stream, to, math.MaxInt64)
}
