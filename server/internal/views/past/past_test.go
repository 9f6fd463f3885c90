//go:build integration

package past

import (
	"errors"
	"fmt"
	"maps"
	"math/rand/v2"
	"reflect"
	"slices"
	"strings"
	"testing"

	"github.com/firndb/firn"
	"github.com/firndb/firn/internal/testing/testenv"
)

type memTable struct {
	keys           []int64
	values         [][]byte
	reads, written int
}

func (m *memTable) Ceiling(from, to int64, buf []byte) (int64, []byte, error) {
	if i, _ := slices.BinarySearch(m.keys, from); i < len(m.keys) && m.keys[i] <= to {
		m.reads++
		return m.keys[i], append(buf, m.values[i]...), nil
	}
	return 0, buf, nil
}

func (m *memTable) Put(key int64, value []byte) error {
	check(m.Delete(key, key))
	i, _ := slices.BinarySearch(m.keys, key)
	m.keys, m.values = slices.Insert(m.keys, i, key), slices.Insert(m.values, i, slices.Clone(value))
	m.written += len(value)
	return nil
}

func (m *memTable) Delete(from, to int64) error {
	for i, _ := slices.BinarySearch(m.keys, from); i < len(m.keys) && m.keys[i] <= to; {
		m.keys, m.values = slices.Delete(m.keys, i, i+1), slices.Delete(m.values, i, i+1)
	}
	return nil
}

func check(err error) {
	if err != nil {
		panic(err)
	}
}

func must[T any](v T, err error) T {
	check(err)
	return v
}

type modelRow struct {
	trail  []byte
	since  firn.Position
	values []any
}

// model keeps a plain list of versions beside the tables.
type model struct {
	*Writer
	blocks, shared memTable
	rows           map[string]modelRow
	ended          []Ended
	head, horizon  firn.Position
}

func newModel() *model {
	m := &model{rows: map[string]modelRow{}}
	m.Writer = NewWriter(Tables{Blocks: &m.blocks, Texts: &m.shared})
	return m
}

func (m *model) trail(key string) *Trail { return new(must(ParseTrail(m.rows[key].trail))) }

func (m *model) set(key string, values ...any) {
	m.head++
	r, t := m.rows[key], m.trail(key)
	if r.values != nil {
		e := Ended{Key: key, Since: r.since, Until: m.head, Partial: m.head%3 == 0, Values: r.values, Next: values}
		m.Add(t, &e, m.horizon)
		m.ended = append(m.ended, e)
	}
	m.rows[key] = modelRow{t.Bytes(), m.head, values}
}

func (m *model) drop(key string) {
	check(m.Remove(m.trail(key), m.horizon))
	delete(m.rows, key)
	m.ended = slices.DeleteFunc(m.ended, func(e Ended) bool { return e.Key == key })
}

func (m *model) refold(key string) {
	r, t := m.rows[key], m.trail(key)
	check(m.Remove(t, m.horizon))
	for _, e := range m.ended {
		if e.Key == key {
			m.Add(t, &e, m.horizon)
		}
	}
	m.rows[key] = modelRow{t.Bytes(), r.since, r.values}
}

func (m *model) selected(key string, r Range) (all []Ended) {
	for _, e := range m.ended {
		inRange := e.Since >= r.SinceMin && e.Since <= r.SinceMax && e.Until >= r.UntilMin && e.Until <= r.UntilMax
		if e.Next = nil; inRange && (key == "" || e.Key == key) {
			all = append(all, e)
		}
	}
	return all
}

type into struct{ value *any }

func (i into) ResultInt64(n int64)    { *i.value = n }
func (i into) ResultFloat(f float64)  { *i.value = f }
func (i into) ResultRawText(b []byte) { *i.value = string(b) }

func collect(next func() (*Version, error), columns int) (all []Ended) {
	for v := must(next()); v != nil; v = must(next()) {
		e := Ended{Key: string(v.Key), Since: v.Since, Until: v.Until, Partial: v.Partial, Values: make([]any, columns)}
		for i := range slices.Backward(e.Values) {
			check(v.Column(i, into{&e.Values[i]}))
		}
		all = append(all, e)
	}
	return all
}

func at(p firn.Position) Range { return Range{SinceMax: p, UntilMin: p + 1, UntilMax: PositionMax} }

func (m *model) setRandom(random *rand.Rand, key string) {
	values := make([]any, 3)
	copy(values, m.rows[key].values)
	i := random.IntN(3)
	text, _ := values[i].(string)
	fresh := strings.Repeat(fmt.Sprint(m.head), random.IntN(1<<random.IntN(11)))
	choices := []any{nil, int64(random.Uint64()), random.NormFloat64(), fresh, text + fresh, text + "x", text[:random.IntN(len(text)+1)]}
	values[i] = choices[random.IntN(len(choices))]
	if random.IntN(30) == 0 {
		values = nil
	}
	m.set(key, values...)
}

func TestAgreesWithAList(t *testing.T) {
	random := rand.New(rand.NewPCG(testenv.Seed(t), 0))
	anyKey := func() string { return fmt.Sprint(random.IntN(1 + random.IntN(12))) }
	for range 4 {
		m := newModel()
		for range 1500 {
			switch dice := random.IntN(300); {
			case dice < 1:
				m.drop(anyKey())
			case dice < 8:
				m.refold(anyKey())
			case dice < 10: // also beyond the head, as in a new build
				m.horizon = must(m.Expire(m.horizon+firn.Position(random.IntN(150)), 1+random.IntN(80)))
			case dice < 13:
				m.head += firn.Position(random.IntN(200))
			case dice < 16: // a crash keeps versions, and loses their rows
				rows, ended, head := maps.Clone(m.rows), m.ended, m.head
				for range 40 {
					m.setRandom(random, anyKey())
				}
				if check(m.Flush()); m.horizon <= head {
					m.rows, m.ended, m.head = rows, ended, head
					check(m.Truncate(head))
				}
			case dice < 30:
				m.compare(t, random, anyKey())
			default:
				m.setRandom(random, anyKey())
			}
		}
		for key := range m.rows {
			m.drop(key)
		}
		if check(m.Flush()); len(m.blocks.keys)+len(m.shared.keys) > 0 {
			t.Fatalf("without rows, %d blocks and %d texts are left", len(m.blocks.keys), len(m.shared.keys))
		}
	}
}

func (m *model) compare(t *testing.T, random *rand.Rand, key string) {
	check(m.Flush())
	p := func() firn.Position { return firn.Position(random.IntN(int(m.head) + 2)) }
	scan, walk := NewScan(m.tables), NewWalk(m.tables)
	for _, r := range []Range{After(0), at(p()), {p() / 2, p(), p() / 2, p()}} {
		scan.Start(r)
		r.UntilMin = max(r.UntilMin, m.horizon+1)
		if got, want := collect(scan.Next, 3), m.selected("", r); !reflect.DeepEqual(got, want) {
			t.Fatalf("a scan of %+v\n got %.20v\nwant %.20v", r, got, want)
		}
		want := m.selected(key, r)
		for _, backwards := range []bool{false, true} {
			walk.Start(m.trail(key), r, backwards)
			if got := collect(walk.Next, 3); !reflect.DeepEqual(got, want) {
				t.Fatalf("a walk of %+v, backwards: %t\n got %.20v\nwant %.20v", r, backwards, got, want)
			}
			slices.Reverse(want)
		}
	}
}

func TestReadsDoNotGrowWithVersions(t *testing.T) {
	const rows = 500
	m, random := newModel(), rand.New(rand.NewPCG(1, 2))
	for _, events := range []firn.Position{20_000, 200_000} {
		for m.head < events {
			m.set(fmt.Sprint(random.IntN(rows)), strings.Repeat("x", 100))
		}
		check(m.Flush())
		scan, walk := NewScan(m.tables), NewWalk(m.tables)
		scan.Start(at(events / 2))
		walk.Start(m.trail("7"), at(events/2), false)
		m.blocks.reads = 0
		if n := len(collect(scan.Next, 1)); n != rows || m.blocks.reads > 45 {
			t.Errorf("after %d events, a scan reads %d blocks for %d rows", events, m.blocks.reads, n)
		}
		m.blocks.reads = 0
		if n := len(collect(walk.Next, 1)); n != 1 || m.blocks.reads > 9 {
			t.Errorf("after %d events, a walk reads %d blocks for %d rows", events, m.blocks.reads, n)
		}
	}
}

func TestLargeValuesAreShared(t *testing.T) {
	long := strings.Repeat("x", 60_000)
	for name, c := range map[string]struct {
		value    func(i int) string
		bytesMax int
	}{
		"unchanged": {func(int) string { return long }, 100_000},
		"growing":   {func(i int) string { return "[" + long[:60*i] + "]" }, 2_000_000},
	} {
		m := newModel()
		for i := range 1000 {
			m.set("a", int64(i), c.value(i))
		}
		if check(m.Flush()); m.blocks.written+m.shared.written > c.bytesMax {
			t.Errorf("%s: %d bytes of blocks and %d of texts", name, m.blocks.written, m.shared.written)
		}
	}
}

func TestWhatIsMissingIsAnError(t *testing.T) {
	for name, lose := range map[string]func(*model){
		"a block":            func(m *model) { m.blocks = memTable{} },
		"the end of a block": func(m *model) { m.blocks.values[0] = m.blocks.values[0][:12] },
		"a text":             func(m *model) { m.shared = memTable{} },
	} {
		m := newModel()
		for i := range 2 {
			m.set("a", strings.Repeat("x", 200), int64(i))
		}
		check(m.Flush())
		lose(m)
		walk := NewWalk(m.tables)
		walk.Start(m.trail("a"), After(0), false)
		v, err := walk.Next()
		if v != nil {
			err = v.Column(0, into{new(any)})
		}
		if !errors.Is(err, ErrCorrupt) {
			t.Errorf("without %s: %v", name, err)
		}
	}
}
