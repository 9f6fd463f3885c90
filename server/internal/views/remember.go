package views

import (
	"bytes"
	"context"
	"errors"
	"fmt"
	"math"
	"slices"

	"github.com/ncruces/go-sqlite3"

	"github.com/firndb/firn"
	"github.com/firndb/firn/engine"
	"github.com/firndb/firn/internal/jq"
	"github.com/firndb/firn/internal/strictyaml"
	"github.com/firndb/firn/snapshot"
)

// The rules under remember are a second fold, of each stream by itself. Its state after an event is
// that event's $remembered. So hiding or erasing one event can change the rows of all later ones.
//
// #remembered has a stream's state from a revision on. Earlier states are kept only if a rule of the
// view uses them, since a row is folded again from its sources, without computing their keys.
const createRemembered = `
CREATE TABLE #remembered (stream TEXT, revision INTEGER, state BLOB, failure TEXT, PRIMARY KEY (stream, revision)) WITHOUT ROWID;`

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
			m, err := b.memoryAt(e.Stream, e.Revision)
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
	sql := b.statement("SELECT revision, state, failure FROM #remembered WHERE stream = ? AND revision <= ? ORDER BY revision DESC LIMIT 1")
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

// storeMemories writes what the events of one stream have changed.
func (b *build) storeMemories(stored *memory, entries []*entry) error {
	if last := entries[len(entries)-1:]; !b.rulesRemember && last[0].memory != stored {
		if err := b.forget(last[0].Stream); err != nil {
			return err
		}
		entries = last
	}
	for _, e := range entries {
		if e.memory == stored {
			continue
		}
		stored = e.memory
		if err := b.db.exec(b.statement("INSERT INTO #remembered VALUES (?, ?, ?, ?)"), e.Stream, int64(stored.revision), stored.state, stored.failure); err != nil {
			return err
		}
	}
	return nil
}

func (b *build) forget(stream string) error {
	return b.db.exec(b.statement("DELETE FROM #remembered WHERE stream = ?"), stream)
}

// usesRemembered reports whether a rule of a fold does.
func usesRemembered(fold *snapshot.Declared) bool {
	return slices.ContainsFunc(fold.Programs(), func(p *jq.Program) bool { return p.Uses("$remembered") })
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
