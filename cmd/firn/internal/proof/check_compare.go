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
	unseen unseenPositions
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
	if !c.observed.isEmpty() || m.unseen.open.Events > 0 {
		if err := m.readLater(ctx); err != nil {
			return err
		}
	}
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
		return m.noteEntry(e)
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

// noteEntry lists the entries that say where sealing has moved to another store.
func (m *comparison) noteEntry(e *entry) error {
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
	if err := m.noteSystemEvent(e, trust, sealed.index); err != nil {
		return err
	}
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
	if err := m.records.add(e, disputedRecord); err != nil {
		return err
	}
	return m.observe(&observation{kind: unexpected, stored: m.of(e)})
}

// noteSystemEvent keeps a record, and lists an upcaster: that can change what readers see of any event.
func (m *comparison) noteSystemEvent(e *firn.Event, t trust, index int64) error {
	if err := m.records.add(e, t); err != nil {
		return err
	}
	m.unseen.closeBefore(m.records.lastEnd)
	if e.Stream != firn.DefinitionsStream || index < m.keptEnd {
		return nil
	}
	change, isUpcaster := strings.CutPrefix(e.Type, "$upcaster-")
	if !isUpcaster {
		return nil
	}
	var upcaster struct{ Name string }
	_ = json.Unmarshal(e.Data, &upcaster) // it is listed also without a name
	r := record{Position: e.Position, Time: e.Time, Actor: e.Actor, Trust: t}
	return m.add(Finding{}.explainedBy(Note, &r, fmt.Sprintf("the upcaster %s was %s, which can change what readers see", upcaster.Name, change)))
}

// readLater reads the log after the compared positions up to its present end. Records there explain
// too: the store may have changed during the check, or could not be sealed.
func (m *comparison) readLater(ctx context.Context) error {
	q := span(m.summary.Last+1, 0)
	q.Bound = firn.EndPoint()
	err := m.each(ctx, q, func(e *firn.Event) error {
		if err := m.addRecordOutside(e); err != nil || !m.observed.mayHave(e.Stream) {
			return err
		}
		return m.observe(&observation{kind: later, stored: fingerprint{place: placeOf(e)}})
	})
	m.unseen.closeBefore(m.records.lastEnd)
	return err
}

// addRecordOutside takes an event from outside the compared positions. If that is not as it was sealed,
// nothing reports it, so it must explain nothing.
func (c *checker) addRecordOutside(e *firn.Event) error {
	if e.Position > c.through || !slices.ContainsFunc(recordPrefixes, func(p string) bool { return strings.HasPrefix(e.Stream, p) }) {
		return c.records.add(e, unsealedRecord)
	}
	sealed, ok, err := c.eventAt(e.Position)
	if f := c.of(e); ok && err == nil && sealed.compare(&f) == 0 {
		return c.records.add(e, sealedRecord)
	}
	return err
}

// unseenPositions sums up the positions that no read showed to the sealer. Nothing says whose they
// were, but only a later tombstone, truncation or scavenge can have caused that.
type unseenPositions struct {
	closed Finding // those before such a record
	open   Finding
}

func (u *unseenPositions) add(first, last firn.Position) {
	if u.open.Events == 0 {
		u.open.FirstPosition = first
	}
	u.open.LastPosition = last
	u.open.Events += uint64(last-first) + 1
}

func (u *unseenPositions) closeBefore(record firn.Position) {
	if u.open.Events == 0 || record < u.open.LastPosition {
		return
	}
	if u.closed.Events == 0 {
		u.closed.FirstPosition = u.open.FirstPosition
	}
	u.closed.LastPosition = u.open.LastPosition
	u.closed.Events += u.open.Events
	u.open = Finding{}
}

func (u *unseenPositions) report(c *checker) error {
	u.closed.Verdict, u.closed.Detail = Unseen, "truncated, tombstoned or scavenged before they could be sealed"
	u.open.Verdict, u.open.Detail = Missing, "the store did not show them to the sealer, and has no record of a removal after them"
	for _, f := range []*Finding{&u.closed, &u.open} {
		if f.Events == 0 {
			continue
		}
		c.summary.Counts[f.Verdict] += f.Events
		if err := c.add(f); err != nil {
			return err
		}
	}
	return nil
}
