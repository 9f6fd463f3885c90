package store

import "github.com/firndb/firn/engine/internal/pebbledb"

// These are for all writers but Apply, and are called between Enter and Leave.

// Commit commits a batch of a background task.
func (s *Local) Commit(b pebbledb.Batch) error {
	if err := s.Writer.WaitForRoom(b); err != nil {
		return err
	}
	return s.Writer.Exclusively(func() error {
		return b.Commit()
	})
}

// Delete deletes a key for a background task.
func (s *Local) Delete(key []byte) error {
	return s.Writer.Exclusively(func() error { return s.DB.Delete(key) })
}

// Flush writes Pebble's memory to disk, and before it the events; see package ingest.
func (s *Local) Flush() error {
	if err := s.Failure.Err(); err != nil || s.ReadOnly {
		return err
	}
	return s.Direct.Flush(func() error {
		return pebbledb.Flush(s.DB, s.Disk, s.DataDir, s.State().Progress.Index, s.Failure, &s.notingFlush)
	})
}
