//go:build integration

package sqlfunc

import (
	"cmp"
	"math/rand/v2"
	"testing"

	"github.com/firndb/firn"
)

// The rows of views depend on which texts are times.
func TestShortcutTakesTheSameTimes(t *testing.T) {
	random := rand.New(rand.NewPCG(seed, 0))
	for range 30_000 {
		text := pick(random, "2026-03-01", "2024-02-29", "2026-02-29", "0000-01-01", "9999-12-31", "-2026-03-01") +
			pick(random, "T", "T", " ", "", "t", "\t", " T") +
			pick(random, "", "10", "9:00", "00:00", "24:00", "23:59:59", "23:59:60", "10:00:00.", "10:00:00,5", "23:59:59.123456", "24:00:00.000000", "23:59:59.9999999999") +
			pick(random, "", "Z", "z", " ", " Z", "+01:00", "-14:59", "+15:00", "+0100", "-01")
		want, isTime := scanTime(text)
		if got, ok := StoredTime(text); ok != isTime || ok && got != want.Time.Format(firn.SQLTimeLayout) {
			t.Fatalf("%q is stored as %q (%v), want %v (%v)", text, got, ok, want, isTime)
		}
	}
}

func TestOrderOfInstants(t *testing.T) {
	ascending := [][]string{
		{""},
		{"2026-02-28T23:59:59.999999Z"},
		{"2026-02-31"},
		{"2026-03"},
		{"2026-03-01", "2026-03-01T00:00:00.000000Z", "2026-02-28 23:00-01:00", "2026-02-28 24:00"},
		{"2026-03-01 10:59:59", "2026-03-01T12:59:59+02"},
		{"2026-03-01 11", "2026-03-01T11"},
		{"2026-03-01 11:00", "2026-03-01 12:00:00 +01:00"},
		{"2026-03-01 11:3"},
		{"2026-03-01T11:30:00.000000Z"},
		{"never"},
	}
	for i, as := range ascending {
		for j, bs := range ascending {
			for _, a := range as {
				for _, b := range bs {
					if got := CompareInstants([]byte(a), []byte(b)); got != cmp.Compare(i, j) {
						t.Errorf("%q and %q compare as %d", a, b, got)
					}
				}
			}
		}
	}
}
