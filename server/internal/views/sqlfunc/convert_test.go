package sqlfunc

import "testing"

func TestShortcutForUTCAgreesWithParsing(t *testing.T) {
	const sample, characters = "2026-02-20T20:50:50.1234567", "01349 TZ:.+"
	taken := 0
	for end := range len(sample) + 1 {
		for at := range end {
			for _, c := range characters {
				text := sample[:at] + string(c) + sample[at+1:end]
				got, ok := appendStoredUTC(nil, []byte(text))
				if !ok {
					continue
				}
				taken++
				if want, isTime := StoredTime(text); !isTime || string(got) != want {
					t.Errorf("%q: got %s, want %s", text, got, want)
				}
			}
		}
	}
	if taken == 0 {
		t.Error("the shortcut was never taken")
	}
}
