package sqlfunc

import (
	"cmp"
	"testing"
)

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
