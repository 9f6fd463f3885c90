package parquetout

import (
	"context"
	"fmt"
	"io"
	"time"

	"github.com/firndb/firn"
	"github.com/firndb/firn/backup/bucket"
	"github.com/firndb/firn/internal/diskfs"
)

// segment is the selected events of a range of positions, as one Parquet file for each day. The
// files wait in one temporary file, since their names depend on where the segment ends.
type segment struct {
	after, through firn.Position
	files          []dayFile
	events         uint64

	spool  *diskfs.Scratch
	bytes  int64 // of the spool that are in use
	writer *EventWriter
}

type dayFile struct {
	day        time.Time
	start, end int64 // in the spool
}

func newSegment() (*segment, error) {
	spool, err := diskfs.NewScratch("")
	if err != nil {
		return nil, spoolFailed(err)
	}
	s := &segment{spool: spool}
	s.writer = NewEventWriter(s)
	return s, nil
}

func spoolFailed(err error) error {
	if err == nil {
		return nil
	}
	return fmt.Errorf("%w; set TMPDIR to a directory with room for 200 MB", err)
}

func (s *segment) release() {
	_ = s.spool.Close() // nothing in it is needed
}

// reset empties a segment that was ended.
func (s *segment) reset(after firn.Position) {
	s.after, s.through, s.files, s.events, s.bytes = after, after, nil, 0, 0
}

// Write takes what the writer has encoded.
func (s *segment) Write(b []byte) (int, error) {
	n, err := s.spool.WriteAt(b, s.bytes)
	s.bytes += int64(n)
	return n, spoolFailed(err)
}

const day = 24 * time.Hour

// beginsFile reports whether the event needs a new file. The times of events never go back.
func (s *segment) beginsFile(e *firn.Event) bool {
	return len(s.files) == 0 || !e.Time.Before(s.files[len(s.files)-1].day.Add(day))
}

func (s *segment) add(e *firn.Event) error {
	if s.beginsFile(e) {
		if err := s.endFile(); err != nil {
			return err
		}
		s.writer.file.Reset(s)
		s.files = append(s.files, dayFile{day: e.Time.UTC().Truncate(day), start: s.bytes})
	}
	s.events++
	return s.writer.Write(e)
}

func (s *segment) endFile() error {
	if len(s.files) == 0 {
		return nil
	}
	err := s.writer.Close()
	s.files[len(s.files)-1].end = s.bytes
	return err
}

// put stores the files in the order of their days.
func (s *segment) put(ctx context.Context, b bucket.Bucket) error {
	for _, f := range s.files {
		name := fmt.Sprintf("day=%s/%016d-%016d.parquet", f.day.Format(time.DateOnly), s.after+1, s.through)
		if err := b.Put(ctx, name, io.NewSectionReader(s.spool, f.start, f.end-f.start), f.end-f.start); err != nil {
			return err
		}
	}
	return nil
}
