package extsort

import (
	"bytes"
	"cmp"
	"container/heap"
)

// Merge is a cursor in the sorted records.
type Merge struct {
	reader        runReader
	runs          runHeap
	passed, count int64
}

// Merge returns a cursor at the first record. It is valid until the sorter is closed, and no record
// may be added until then.
func (s *Sorter) Merge() (*Merge, error) {
	if err := s.writeRun(); err != nil {
		return nil, err
	}
	m := &Merge{reader: runReader{file: s.file}, count: s.count}
	for _, r := range s.runs {
		if err := m.reader.advance(r); err != nil {
			return nil, err
		}
		heap.Push(&m.runs, r)
	}
	s.buffer, s.records, s.runs = nil, nil, nil
	return m, nil
}

// Valid reports whether the cursor is at a record.
func (m *Merge) Valid() bool { return len(m.runs) > 0 }

// Record returns the current record, which is valid until [Merge.Next].
func (m *Merge) Record() (key, value []byte) { return m.runs[0].key, m.runs[0].value }

// Next moves to the next record.
func (m *Merge) Next() error {
	if err := m.reader.advance(m.runs[0]); err != nil {
		return err
	}
	m.passed++
	if m.runs[0].key == nil {
		heap.Pop(&m.runs)
	} else {
		heap.Fix(&m.runs, 0)
	}
	return nil
}

// Fraction returns how many of the records are before the cursor, from 0 to 1.
func (m *Merge) Fraction() float64 { return float64(m.passed) / float64(max(1, m.count)) }

type runHeap []*run

func (h runHeap) Len() int      { return len(h) }
func (h runHeap) Swap(i, j int) { h[i], h[j] = h[j], h[i] }

func (h runHeap) Less(i, j int) bool {
	return cmp.Or(bytes.Compare(h[i].key, h[j].key), cmp.Compare(h[i].end, h[j].end)) < 0
}

func (h *runHeap) Push(r any) { *h = append(*h, r.(*run)) }

func (h *runHeap) Pop() any {
	last := len(*h) - 1
	r := (*h)[last]
	(*h)[last], *h = nil, (*h)[:last]
	return r
}
