package engine

import (
	"bytes"
	"encoding/json"
	"fmt"
	"io"
	"time"

	"github.com/cespare/xxhash/v2"

	"github.com/firndb/firn/internal/diskfs"
)

// ScrubRecord is what a node remembers of its scrubs. It is not replicated. Its file is beside
// the tables, so that it is removed with them when an image replaces the store. No checkpoint has it.
//
//	{"since":…}\n  the record as JSON
//	0123…cdef\n    16 hex digits: XXH64 of the owner, the store's identity and the first line
type ScrubRecord struct {
	Since     time.Time `json:"since"`              // when these files were first to be scrubbed
	Completed time.Time `json:"completed,omitzero"` // when a scrub last ended without a fault

	Began    time.Time     `json:"began,omitzero"` // the latest scrub
	UnderWay bool          `json:"under_way,omitempty"`
	Position ScrubPosition `json:"position,omitzero"`
	CutOff   bool          `json:"cut_off,omitempty"` // a purge did not wait for the next position
}

const (
	scrubFile         = "SCRUB"
	scrubFileBytesMax = 4 << 10
)

// Save stores the record durably.
func (s Scrubber) Save(r ScrubRecord) error {
	line, err := json.Marshal(r)
	if err != nil {
		return err
	}
	return s.store.WhileOpen(func() error { // afterwards the directory may be another store's
		return diskfs.Replace(s.store.FS, s.store.DataDir, scrubFile, s.withChecksum(line))
	})
}

// Load returns the saved record. It returns false if the file is missing, cannot be
// read, is corrupt, or is that of another owner or store.
func (s Scrubber) Load() (ScrubRecord, bool) {
	f, err := s.store.FS.Open(s.store.FS.PathJoin(s.store.DataDir, scrubFile))
	if err != nil {
		return ScrubRecord{}, false
	}
	defer f.Close()
	text, err := io.ReadAll(io.LimitReader(f, scrubFileBytesMax))
	line, _, _ := bytes.Cut(text, []byte("\n"))
	var r ScrubRecord
	if err != nil || !bytes.Equal(text, s.withChecksum(line)) || json.Unmarshal(line, &r) != nil {
		return ScrubRecord{}, false
	}
	return r, true
}

func (s Scrubber) withChecksum(line []byte) []byte {
	id := s.store.State().Identity
	sum := xxhash.Sum64(fmt.Appendf(nil, "%q %x %x %s", s.owner, id.Cluster[:], id.History[:], line))
	return fmt.Appendf(nil, "%s\n%016x\n", line, sum)
}
