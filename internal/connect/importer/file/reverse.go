package file

import (
	"bufio"
	"encoding/gob"
	"errors"
	"fmt"
	"io"
	"os"
	"slices"
	"sync/atomic"

	"github.com/firndb/firn/internal/connect/importer/mapping"
)

// blockBytes is about how much of a reversed file is in memory.
const blockBytes = 256 << 10

// reversal holds a file's records on disk, in blocks that are read from the last to the first.
type reversal struct {
	file    *os.File
	ends    []int64     // of the blocks
	columns mapping.Row // without values; all rows of a file have the same columns
	done    atomic.Int64
}

// savedRecord is a record in a block.
type savedRecord struct {
	Line, Column       int
	Text               []byte
	Values             []mapping.Value
	Note, Caution, Err string
}

// reverse copies the file's records to a temporary file.
func (f *File) reverse() error {
	file, err := f.input.createTemp()
	if err != nil {
		return noRoom(err)
	}
	v := &reversal{file: file}
	var block []savedRecord
	bytes := 0
	err = f.records(func(r *record) error {
		saved := savedRecord{Line: r.line, Column: r.column, Text: slices.Clone(r.text), Values: r.row.Values, Note: r.note, Caution: r.caution}
		if r.err != nil {
			saved.Err = r.err.Error()
		}
		v.columns, v.columns.Values = r.row, nil
		if block, bytes = append(block, saved), bytes+len(r.text); bytes < blockBytes {
			return nil
		}
		err := v.save(block)
		block, bytes = nil, 0
		return err
	})
	if err != nil {
		return err
	}
	f.reversal, f.Unit, f.Progress = v, "record", v.progress
	return v.save(block)
}

func (v *reversal) save(block []savedRecord) error {
	out := bufio.NewWriter(v.file)
	if err := errors.Join(gob.NewEncoder(out).Encode(block), out.Flush()); err != nil {
		return noRoom(err)
	}
	end, err := v.file.Seek(0, io.SeekCurrent)
	v.ends = append(v.ends, end)
	return err
}

func noRoom(err error) error {
	return faultAt(0, 0, "--reverse cannot write its copy of the file (%v); set TMPDIR to a directory with room for it", err)
}

// records calls do for each record, the file's last one first. It numbers them in that order.
func (v *reversal) records(do func(*record) error) error {
	number := 0
	for i, end := range slices.Backward(v.ends) {
		start := int64(0)
		if i > 0 {
			start = v.ends[i-1]
		}
		var block []savedRecord
		if err := gob.NewDecoder(io.NewSectionReader(v.file, start, end-start)).Decode(&block); err != nil {
			return fmt.Errorf("reading the reversed copy: %w", err)
		}
		v.done.Store(int64(len(v.ends) - i))
		for _, saved := range slices.Backward(block) {
			number++
			r := record{number: number, line: saved.Line, column: saved.Column, text: saved.Text, row: v.columns, note: saved.Note, caution: saved.Caution}
			if r.row.Values = saved.Values; saved.Err != "" {
				r.err = errors.New(saved.Err)
			}
			if err := do(&r); err == errEnough {
				return nil
			} else if err != nil {
				return err
			}
		}
	}
	return nil
}

func (v *reversal) progress() (done, total int64) { return v.done.Load(), int64(len(v.ends)) }
