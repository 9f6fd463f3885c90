package proof

import (
	"context"
	"encoding/json"
	"fmt"
	"slices"
	"strings"

	"github.com/firndb/firn"
)

// comparison is the first pass of a check. It goes through the entries and the store's events side by side.
// It reads all entries, also of positions that are not compared, so it verifies the whole tree.
type comparison struct {
	*checker

	index   int64 // of the next entry
	entries []entry
	slots   slots         // of those entries
	passed  firn.Position // sealed by the entries before index

	gaps   []sealedEvent // that the read has left out, and a read of the past may show
	unseen unseenTally
}

func (c *checker) compare(ctx context.Context) error {
	m := &comparison{checker: c}
	first, last := c.summary.First, c.summary.Last
	err := c.each(ctx, span(first, c.head), func(e *firn.Event) error {
		if e.Position > last {
			return errEnough
		}
		return m.takeEvent(ctx, e)
	})
	if err != nil {
		return err
	}
	if _, err := m.skipTo(ctx, c.through+1); err != nil {
		return err
	}
	if err := m.fillGaps(ctx); err != nil {
		return err
	}
	needsRecords := !c.observed.isEmpty() || m.unseen.open.Events > 0 || c.hasErasure
	if needsRecords || c.isAskedFor(last+1) {
		if err := m.readLater(ctx); err != nil {
			return err
		}
	}
	m.unseen.closeBefore(c.records.lastRemoval)
	return m.unseen.report(c)
}

// takeEvent compares an event of the store with the entry for its position.
func (m *comparison) takeEvent(ctx context.Context, e *firn.Event) error {
	next, err := m.skipTo(ctx, e.Position)
	if err != nil {
		return err
	}
	if next == nil || next.kind != kindEvent || next.first != e.Position {
		return m.takeUnexpected(e)
	}
	sealed, err := m.takeEntry(next)
	if err != nil {
		return err
	}
	return m.match(&sealed, e, false)
}

// skipTo passes the entries before a position, for which the read had no event. It returns the next
// entry that seals positions, or nil.
func (m *comparison) skipTo(ctx context.Context, p firn.Position) (*entry, error) {
	for m.index < m.tree.size {
		e, err := m.peek(ctx)
		if err != nil {
			return nil, err
		}
		if e.first <= e.through && e.through >= p {
			return e, nil
		}
		if err := m.skip(ctx, e); err != nil {
			return nil, err
		}
	}
	return nil, nil
}

func (m *comparison) peek(ctx context.Context) (_ *entry, err error) {
	if len(m.entries) == 0 {
		if err := ctx.Err(); err != nil {
			return nil, err
		}
		if m.entries, err = m.tree.entries(m.index / tileWidth); err != nil {
			return nil, err
		}
		if m.slots, err = m.salts.read(m.index, len(m.entries)); err != nil {
			return nil, err
		}
		if m.options.Progress != nil {
			m.options.Progress(uint64(m.passed), uint64(m.through))
		}
	}
	e := &m.entries[0]
	if e.first != m.passed+1 {
		return nil, m.tree.dir.damaged("entry %d is for position %d, and follows position %d", m.index, e.first, m.passed)
	}
	return e, nil
}

func (m *comparison) advance() {
	m.index, m.passed = m.index+1, m.entries[0].through
	m.entries, m.slots = m.entries[1:], m.slots[slotBytes:]
}

// takeEntry passes the next entry, which is an event's.
func (m *comparison) takeEntry(e *entry) (sealedEvent, error) {
	defer m.advance()
	return m.follow(m.index, e, m.slots.at(0))
}

// skip passes the next entry.
func (m *comparison) skip(ctx context.Context, e *entry) error {
	first, last := max(e.first, m.summary.First), min(e.through, m.summary.Last)
	if e.kind != kindEvent || first > last {
		defer m.advance()
		if first <= last {
			m.unseen.add(first, last)
		}
		if e.kind == kindEvent {
			return m.expectOutside(e)
		}
		m.unseenPositions += uint64(e.through + 1 - e.first)
		return m.listMarker(e)
	}
	sealed, err := m.takeEntry(e)
	if err != nil {
		return err
	}
	if !sealed.hasSalt || first > m.head {
		return m.observe(&observation{kind: absent, sealed: sealed})
	}
	if len(m.gaps) > 0 && first-m.gaps[0].event.position >= windowSize {
		if err := m.fillGaps(ctx); err != nil {
			return err
		}
	}
	m.observed.add(e.event.stream) // for its later events, which come before the gap is filled
	m.gaps = append(m.gaps, sealed)
	return nil
}

// listMarker lists the entries that say where sealing has moved to another store.
func (m *comparison) listMarker(e *entry) error {
	note := &Finding{Verdict: Note, FirstPosition: e.through, LastPosition: e.through}
	switch {
	case e.kind == kindHistory && e.through > 0:
		note.Detail = fmt.Sprintf("the later positions are from a restored store, with the history %s", e.history)
	case e.kind == kindPredecessor:
		lines := append(strings.SplitN(string(e.checkpoint), "\n", 4), "", "")
		note.Detail = fmt.Sprintf("this directory follows %s, which ended with %s entries and the root hash %s", lines[0], lines[1], lines[2])
	default:
		return nil
	}
	return m.add(note)
}

// fillGaps compares the events that are hidden today, as far as reads of the past show them.
func (m *comparison) fillGaps(ctx context.Context) error {
	if len(m.gaps) == 0 {
		return nil
	}
	positions, shown := make([]firn.Position, len(m.gaps)), make([]bool, len(m.gaps))
	for i := range m.gaps {
		positions[i] = m.gaps[i].event.position
	}
	err := m.readHidden(ctx, positions, true, func(e *firn.Event) error {
		i, _ := slices.BinarySearch(positions, e.Position)
		shown[i] = true
		return m.match(&m.gaps[i], e, true)
	})
	for i := 0; i < len(m.gaps) && err == nil; i++ {
		if !shown[i] {
			err = m.observe(&observation{kind: absent, sealed: m.gaps[i]})
		}
	}
	m.gaps = m.gaps[:0]
	return err
}

// match compares an event with what is sealed at its position.
func (m *comparison) match(sealed *sealedEvent, e *firn.Event, hidden bool) error {
	f := m.of(e)
	differs := sealed.compare(&f)
	if differs&otherPlace != 0 {
		if err := m.observe(&observation{kind: absent, sealed: *sealed}); err != nil {
			return err
		}
		return m.takeUnexpected(e)
	}
	trust := sealedRecord
	if differs != 0 {
		trust = disputedRecord
	}
	if err := m.addRecord(e, trust); err != nil {
		return err
	}
	m.unseen.closeBefore(m.records.lastRemoval)
	if differs != 0 || hidden || e.Erased || sealed.kind == kindReplacement {
		return m.observe(&observation{kind: found, sealed: *sealed, stored: f, differs: differs, hidden: hidden})
	}
	m.summary.Counts[Same]++
	if !m.observed.mayHave(e.Stream) {
		return nil
	}
	return m.observe(&observation{kind: intact, sealed: *sealed})
}

func (m *comparison) takeUnexpected(e *firn.Event) error {
	if err := m.addRecord(e, disputedRecord); err != nil {
		return err
	}
	return m.observe(&observation{kind: unexpected, stored: m.of(e)})
}

// addRecord takes any event of the store. It keeps a record, and sees to it that the check lists the
// records and the upcasters that are within the positions that were asked for.
func (c *checker) addRecord(e *firn.Event, t trust) error {
	if err := c.records.add(e, t); err != nil || !firn.IsSystem(e.Stream) || !c.isAskedFor(e.Position) {
		return err
	}
	stream, _, isRecord := recordOf(e)
	if isRecord && stream != "" {
		c.hasErasure = c.hasErasure || e.Type == firn.TypeErased        // whose fields come after it
		return c.scratch.Set(streamKey(observationsTable, stream), nil) // the second pass comes to it
	}
	r := record{Position: e.Position, Time: e.Time, Actor: e.Actor, Trust: t}
	change, isUpcaster := strings.CutPrefix(e.Type, "$upcaster-")
	if e.Stream != firn.DefinitionsStream || !isUpcaster || e.Position <= c.keptThrough {
		return nil
	}
	var upcaster struct{ Name string }
	_ = json.Unmarshal(e.Data, &upcaster) // it is listed also without a name
	return c.add(Finding{}.explainedBy(Note, &r, fmt.Sprintf("the upcaster %s was %s, which can change what readers see", upcaster.Name, change)))
}

func (c *checker) isAskedFor(p firn.Position) bool {
	return p >= c.summary.First && (c.options.Last == 0 || p <= c.options.Last)
}
