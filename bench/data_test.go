//go:build integration

package bench

import (
	"bytes"
	"compress/flate"
	"encoding/json"
	"slices"
	"testing"
)

func TestSamplesOfEverySize(t *testing.T) {
	for size := 1; size <= 600; size++ {
		s := NewSamples(size)
		b := s.one()
		if len(b) != size || !json.Valid(b) || !s.intact(b) || s.intact(b[1:]) {
			t.Fatalf("%d bytes wanted, %d came (JSON: %t, intact: %t): %q", size, len(b), json.Valid(b), s.intact(b), b)
		}
		if b[size/2] ^= 1; size >= objectMinLen && s.intact(b) {
			t.Fatalf("a changed bit was not noticed: %q", b)
		}
	}
}

func TestSamplesDiffer(t *testing.T) {
	s, seen := NewSamples(256), map[string]bool{}
	for range samplesMax {
		b := s.Next()
		if seen[string(b)] || !s.intact(b) {
			t.Fatalf("repeated or damaged: %s", b)
		}
		seen[string(b)] = true
	}
	if b := s.Next(); !slices.Equal(b, s.one()) {
		t.Errorf("after the last sample came %s, want the first", b)
	}
	var packed bytes.Buffer
	block := s.Bytes()[:16<<10]
	w, _ := flate.NewWriter(&packed, flate.DefaultCompression)
	if _, err := w.Write(block); err != nil || w.Close() != nil {
		t.Fatal(err)
	}
	if ratio := float64(len(block)) / float64(packed.Len()); ratio < 2 || ratio > 5 {
		t.Errorf("a block compresses by %.1f, want 2 to 5", ratio)
	}
}
