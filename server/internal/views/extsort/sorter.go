// Package extsort sorts more records than fit in memory. It writes sorted runs to one temporary file,
// and merges them in a single pass. Records with equal keys keep their order.
package extsort

import (
	"bytes"
	"cmp"
	"io"
	"slices"
)

// File is a temporary file.
type File interface {
	io.ReaderAt
	io.WriterAt
	io.Closer
}

// Sorter collects records. After an error it can only be closed.
type Sorter struct {
	create   func() (File, error)
	runBytes int

	buffer  []byte // the keys and values of the next run
	records []span

	file       File // nil until the first run
	fileBytes  int64
	runs       []*run
	mergeBytes int
	count      int64
}

// span is where a record is in the buffer.
type span struct{ key, value, end uint32 }

const spanBytes = 12

// New returns a sorter that writes a run whenever it has runBytes in memory.
func New(create func() (File, error), runBytes int) *Sorter {
	return &Sorter{create: create, runBytes: runBytes}
}

// Add copies a record. Its key must not be empty.
func (s *Sorter) Add(key, value []byte) error {
	start := len(s.buffer)
	s.buffer = append(append(s.buffer, key...), value...)
	s.records = append(s.records, span{uint32(start), uint32(start + len(key)), uint32(len(s.buffer))})
	s.count++
	if len(s.buffer)+spanBytes*len(s.records) < s.runBytes {
		return nil
	}
	return s.writeRun()
}

// FileBytes returns the size of the file.
func (s *Sorter) FileBytes() int64 { return s.fileBytes }

// MergeBytes returns the memory that a merge of the runs needs: the largest block of each. The caller
// bounds it by merging early.
func (s *Sorter) MergeBytes() int { return s.mergeBytes }

func (s *Sorter) writeRun() (err error) {
	if len(s.records) == 0 {
		return nil
	}
	if s.file == nil {
		if s.file, err = s.create(); err != nil {
			return err
		}
	}
	slices.SortFunc(s.records, func(a, b span) int {
		return cmp.Or(bytes.Compare(s.buffer[a.key:a.value], s.buffer[b.key:b.value]), cmp.Compare(a.key, b.key))
	})
	w := runWriter{file: s.file, offset: s.fileBytes}
	for _, r := range s.records {
		if err := w.add(s.buffer[r.key:r.value], s.buffer[r.value:r.end]); err != nil {
			return err
		}
	}
	if err := w.endBlock(); err != nil {
		return err
	}
	s.runs = append(s.runs, &run{offset: s.fileBytes, end: w.offset})
	s.fileBytes, s.mergeBytes = w.offset, s.mergeBytes+w.largestBlock
	s.buffer, s.records = s.buffer[:0], s.records[:0]
	return nil
}

// Close removes the file, and leaves the sorter empty and ready for other records.
func (s *Sorter) Close() {
	if s.file != nil {
		_ = s.file.Close() // nothing in it is needed
	}
	*s = *New(s.create, s.runBytes)
}
