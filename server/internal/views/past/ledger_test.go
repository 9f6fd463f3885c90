//go:build integration

package past

import (
	"fmt"
	"maps"
	"math/rand/v2"
	"slices"
	"testing"

	"github.com/firndb/firn"
	"github.com/firndb/firn/internal/testing/testenv"
)

// ledgerModel keeps the amounts of one row's events beside its ledger.
type ledgerModel struct {
	*Writer
	table   memTable
	trail   Trail
	amounts map[firn.Position]int64
}

func newLedgerModel() *ledgerModel {
	m := &ledgerModel{amounts: map[firn.Position]int64{}}
	m.Writer = NewWriter(Tables{Blocks: &memTable{}, Texts: &memTable{}, Nodes: &m.table, Columns: func(_ string, t *Total) []any {
		if !t.Exists {
			return nil
		}
		return []any{t.Cells[0].Units}
	}})
	return m
}

func (m *ledgerModel) event(at firn.Position, amount int64) *Total {
	m.amounts[at] = amount
	return &Total{Exists: true, Cells: []Cell{{IsSet: true, Units: amount, Size: max(amount, -amount)}}}
}

func (m *ledgerModel) replace(at firn.Position, event *Total) {
	if event == nil {
		delete(m.amounts, at)
	}
	check(m.Edit(&m.trail, []Source{SourceAt(at, 0)}, 0, func(*Total) *Total { return event }))
}

func (m *ledgerModel) plainVersions(r Range) (all []string) {
	var since firn.Position
	var sum int64
	for _, at := range slices.Sorted(maps.Keys(m.amounts)) {
		if since > 0 && m.amounts[at] == 0 {
			continue
		}
		if since > 0 && r.has(&Version{Since: since, Until: at}) {
			all = append(all, fmt.Sprint(since, at, appendValue(nil, sum)))
		}
		since, sum = at, sum+m.amounts[at]
	}
	return all
}

func (m *ledgerModel) derivedVersions(r Range, backwards bool) (all []string) {
	check(m.Flush())
	m.trail = must(ParseTrail(m.trail.Bytes()))
	walk := NewRowWalk(m.tables)
	walk.Start("key", &m.trail, r, backwards)
	for v := must(walk.Next()); v != nil; v = must(walk.Next()) {
		all = append(all, fmt.Sprint(v.Since, v.Until, v.unread.rest))
	}
	if backwards {
		slices.Reverse(all)
	}
	return all
}

func TestRandomLedger(t *testing.T) {
	random, m := rand.New(rand.NewPCG(testenv.Seed(t), 0)), newLedgerModel()
	var head firn.Position
	somewhere := func() firn.Position { return 1 + firn.Position(random.Uint64N(uint64(head))) }
	for range 16 {
		for range narrowEventsMax + 1 {
			head += firn.Position(1 + random.IntN(9))
			check(m.Append(&m.trail.Ledger, SourceAt(head, 0), *m.event(head, random.Int64N(3)-1)))
		}
		from, kind := somewhere(), random.Int64N(3)
		for at := from; at <= min(head, from+600); at++ {
			if kind == 2 {
				m.replace(at, nil)
			} else {
				m.replace(at, m.event(at, kind))
			}
		}
		at := somewhere()
		for _, r := range []Range{After(0), {0, at, at + 1, head}, {at, head, 1, somewhere()}, {somewhere(), somewhere(), somewhere(), head}} {
			backwards := random.IntN(2) == 0
			if got, want := m.derivedVersions(r, backwards), m.plainVersions(r); !slices.Equal(got, want) {
				t.Fatalf("%+v, backwards %t\n got %v\nwant %v", r, backwards, got, want)
			}
		}
	}
	check(m.RemoveLedger(&m.trail.Ledger, func(s Source) error { delete(m.amounts, s.Position()); return nil }))
	check(m.Flush())
	if len(m.amounts)+len(m.table.keys) > 0 {
		t.Errorf("%d events and %d nodes are left", len(m.amounts), len(m.table.keys))
	}
}

func TestALedgerTouchesFewNodes(t *testing.T) {
	const events, heights = 1 << 16, 4
	m := newLedgerModel()
	for at := firn.Position(1); at <= events; at++ {
		check(m.Append(&m.trail.Ledger, SourceAt(at, 0), *m.event(at, 1)))
	}
	check(m.Flush())
	m.table.written = 0
	m.replace(1000, nil)
	found := m.derivedVersions(Range{0, 5000, 5001, events}, false)
	if len(found) != 1 || m.table.reads > 3*heights || m.table.written > 200*heights {
		t.Errorf("an edit and a look-up find %v, read %d nodes and write %d bytes", found, m.table.reads, m.table.written)
	}
	check(m.Truncate(fanOut))
	if len(m.table.keys) != 1 {
		t.Errorf("%d nodes are left of %d events", len(m.table.keys), fanOut)
	}
}
