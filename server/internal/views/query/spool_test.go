//go:build integration

package query

import (
	"bytes"
	"errors"
	"math/rand/v2"
	"testing"
	"testing/iotest"

	"github.com/firndb/firn"
)

func TestSpoolKeepsAnswersBeyondItsMemory(t *testing.T) {
	const size, memory = 20_000, 50_000
	hasRoom := true
	s := newSpool(memory, 1000, func() (string, error) { return t.TempDir(), nil }, func(int64) bool { return hasRoom })
	random := rand.NewChaCha8([32]byte{1})
	readers := map[*spoolReader][]byte{}
	for range 4 {
		want := make([]byte, size)
		_, _ = random.Read(want)
		answer, err := s.put(bytes.Clone(want))
		if err != nil {
			t.Fatal(err)
		}
		readers[answer.open()], readers[answer.open()] = want, want
		answer.open().close()
		answer.release()
	}
	hasRoom = false
	if _, err := s.put(make([]byte, size)); !errors.Is(err, firn.ErrBusy) {
		t.Errorf("without memory and disk, a large answer gave %v", err)
	}
	if _, err := s.put(make([]byte, smallAnswerBytes)); err != nil {
		t.Errorf("a small answer gave %v", err)
	}
	for r, want := range readers {
		if err := iotest.TestReader(r, want); err != nil {
			t.Errorf("%.200v", err)
		}
	}
	if !s.memory.TryAcquire(memory) || !s.files.TryAcquire(spoolFileBytesMax) {
		t.Error("answers that were read still take room")
	}
}
