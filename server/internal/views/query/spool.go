package query

import (
	"bytes"
	"crypto/aes"
	"crypto/cipher"
	"crypto/rand"
	"errors"
	"io"
	"sync/atomic"

	"golang.org/x/sync/semaphore"

	"github.com/firndb/firn"
	"github.com/firndb/firn/internal/diskfs"
)

const (
	spoolFileBytesMax = 1 << 30

	// smallAnswerBytes is the size up to which an answer never waits for room. A watch has one
	// answer at a time, so the limit on their number bounds these.
	smallAnswerBytes = 16 << 10
)

// spool has the answers of watches until their clients have taken them. What does not fit into its
// memory goes to temporary files, so slow clients delay nobody else.
type spool struct {
	memory, files *semaphore.Weighted // bytes
	descriptors   *semaphore.Weighted
	dir           func() (string, error)
	hasRoom       func(bytes int64) bool
}

func newSpool(memoryBytes int64, files int, dir func() (string, error), hasRoom func(bytes int64) bool) *spool {
	return &spool{memory: semaphore.NewWeighted(memoryBytes), files: semaphore.NewWeighted(spoolFileBytesMax), descriptors: semaphore.NewWeighted(int64(files)), dir: dir, hasRoom: hasRoom}
}

// spooled is an answer in a spool.
type spooled struct {
	content func() io.Reader
	free    func()
	users   atomic.Int32
}

func newSpooled(content func() io.Reader, free func()) *spooled {
	s := &spooled{content: content, free: free}
	s.users.Store(1)
	return s
}

// put takes over an answer's bytes. The caller must release the result. Any error is ErrBusy.
func (s *spool) put(answer []byte) (*spooled, error) {
	inMemory := func() io.Reader { return bytes.NewReader(answer) }
	size := int64(cap(answer))
	switch {
	case size <= smallAnswerBytes:
		return newSpooled(inMemory, func() {}), nil
	case s.memory.TryAcquire(size):
		return newSpooled(inMemory, func() { s.memory.Release(size) }), nil
	case !s.hasRoom(size) || !s.files.TryAcquire(size):
		return nil, firn.Errorf(firn.ErrBusy, "not enough space for a result of %d bytes", size)
	}
	if !s.descriptors.TryAcquire(1) {
		s.files.Release(size)
		return nil, firn.Errorf(firn.ErrBusy, "too many results are buffered in temporary files for slow clients")
	}
	release := func() {
		s.files.Release(size)
		s.descriptors.Release(1)
	}
	inFile, err := s.spill(answer, release)
	if err != nil {
		release()
		return nil, firn.Errorf(firn.ErrBusy, "cannot write a result to a temporary file: %v", err)
	}
	return inFile, nil
}

// spill encrypts the file with a key that is only in memory. A purge promises that no file has
// erased data, and cannot wait for slow clients.
func (s *spool) spill(answer []byte, freed func()) (*spooled, error) {
	var key [16]byte
	rand.Read(key[:])
	block, err := aes.NewCipher(key[:])
	if err != nil {
		return nil, err
	}
	keyStream := func() cipher.Stream { return cipher.NewCTR(block, make([]byte, aes.BlockSize)) } // the key is used once
	keyStream().XORKeyStream(answer, answer)
	dir, err := s.dir()
	if err != nil {
		return nil, err
	}
	file, err := diskfs.NewScratch(dir)
	if err != nil {
		return nil, err
	}
	size, err := file.Write(answer)
	if err != nil {
		return nil, errors.Join(err, file.Close())
	}
	content := func() io.Reader {
		return cipher.StreamReader{S: keyStream(), R: io.NewSectionReader(file, 0, int64(size))}
	}
	return newSpooled(content, func() { file.Close(); freed() }), nil
}

func (s *spooled) release() {
	if s.users.Add(-1) == 0 {
		s.free()
	}
}

func (s *spooled) open() *spoolReader {
	s.users.Add(1)
	return &spoolReader{s, s.content()}
}

// spoolReader closes itself at the end of the answer.
type spoolReader struct {
	answer *spooled // nil: it is closed
	rest   io.Reader
}

func (r *spoolReader) Read(p []byte) (int, error) {
	if r.answer == nil {
		return 0, io.EOF
	}
	n, err := r.rest.Read(p)
	if err == io.EOF {
		r.close()
	}
	return n, err
}

// close may be called again, and on nil.
func (r *spoolReader) close() {
	if r != nil && r.answer != nil {
		r.answer.release()
		*r = spoolReader{}
	}
}
