package extsort

import (
	"errors"
	"fmt"
	"math/rand/v2"
	"slices"
	"strings"
	"testing"

	"github.com/firndb/firn/internal/diskfs"
	"github.com/firndb/firn/internal/testing/testenv"
)

func newSorter(t *testing.T, runBytes int) *Sorter {
	dir := t.TempDir()
	s := New(func() (File, error) { return diskfs.NewScratch(dir) }, runBytes)
	t.Cleanup(s.Close)
	return s
}

func TestItIsAStableSort(t *testing.T) {
	random := rand.New(rand.NewPCG(testenv.Seed(t), 0))
	for _, runBytes := range []int{1, 5 * blockBytes, 1 << 30} {
		s := newSorter(t, runBytes)
		for _, count := range []int{0, 1, 2000} {
			var got, want [][2]string
			for i := range count {
				r := [2]string{fmt.Sprint(random.IntN(200)), strings.Repeat(fmt.Sprint(i), random.IntN(1<<random.IntN(14)))}
				want = append(want, r)
				if err := s.Add([]byte(r[0]), []byte(r[1])); err != nil {
					t.Fatal(err)
				}
			}
			slices.SortStableFunc(want, func(a, b [2]string) int { return strings.Compare(a[0], b[0]) })
			m, err := s.Merge()
			for ; err == nil && m.Valid(); err = m.Next() {
				key, value := m.Record()
				got = append(got, [2]string{string(key), string(value)})
			}
			if err != nil || !slices.Equal(got, want) {
				t.Fatalf("runs of %d bytes: the %d records differ from the %d sorted ones: %v", runBytes, len(got), count, err)
			}
			s.Close()
		}
	}
}

func TestCorruptionIsAnError(t *testing.T) {
	for offset := range int64(headerBytes + len("keyvalue")) {
		s := newSorter(t, 1)
		if err := s.Add([]byte("key"), []byte("value")); err != nil {
			t.Fatal(err)
		}
		if _, err := s.file.WriteAt([]byte{0xff}, offset); err != nil {
			t.Fatal(err)
		}
		if _, err := s.Merge(); !errors.Is(err, ErrCorrupt) {
			t.Errorf("byte %d: got %v", offset, err)
		}
	}
}
