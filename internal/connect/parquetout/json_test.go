//go:build integration

package parquetout

import "testing"

func TestHalvesOfSurrogatePairsAreNotReadable(t *testing.T) {
	for text, want := range map[string]bool{
		`"\ud83d\ude00\u00e9\n"`: true, `"\\ud800"`: true,
		`"\ud800"`: false, `"\uDC00"`: false, `"\ud800\u0041"`: false, `"\\\ud800"`: false, `"\u`: false,
	} {
		if isReadableJSON([]byte(text)) != want {
			t.Errorf("%s: want %v", text, want)
		}
	}
}
