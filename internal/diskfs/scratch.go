package diskfs

import (
	"errors"
	"os"
)

// Scratch is a temporary file that is gone once it is closed. Where the system allows, it has no
// name from the start, so that a crash leaves nothing either.
type Scratch struct {
	*os.File
	named bool
}

// NewScratch creates one in a directory; "" means the system's.
func NewScratch(dir string) (*Scratch, error) {
	f, err := os.CreateTemp(dir, "firn-scratch-*")
	if err != nil {
		return nil, err
	}
	return &Scratch{File: f, named: os.Remove(f.Name()) != nil}, nil
}

// Close closes and removes the file.
func (s *Scratch) Close() error {
	err := s.File.Close()
	if s.named {
		err = errors.Join(err, os.Remove(s.Name()))
	}
	return err
}
