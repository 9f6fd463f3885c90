package archtest

import (
	"io/fs"
	"os"
	"regexp"
	"strings"
	"testing"
)

// doubledPause knows a pause by its name, since these tests have no type information.
var doubledPause = regexp.MustCompile(strings.ReplaceAll(
	`PAUSE (\*= 2|<<= 1)\b|\bmin\((max\()?(2 ?\* ?PAUSE|PAUSE ?(\* ?2\b|<<))`,
	"PAUSE", `[\w.]*(?i:pause|delay|wait|interval|backoff)\b`))

func TestOneBackoff(t *testing.T) {
	for line, want := range map[string]bool{
		"delay *= 2":                                        true,
		"wait = min(wait*2, waitMax)":                       true,
		"return min(retryPause<<failures, most)":            true,
		"t.pause = min(max(2*t.pause, pauseMin), pauseMax)": true,
		"if time.Until(deadline) < 2*pause {":               false,
		"limit = min(2*limit, pageRowsMax)":                 false,
	} {
		if doubledPause.MatchString(line) != want {
			t.Errorf("%q: want a match: %v", line, want)
		}
	}
	sources := os.DirFS(root)
	err := eachSource(sources, func(_, file string) error {
		text, err := fs.ReadFile(sources, file)
		for line := range strings.Lines(string(text)) {
			if strings.ContainsAny(line, "2<") && doubledPause.MatchString(line) {
				t.Errorf("%s doubles a pause; use sleep.Backoff: %s", file, strings.TrimSpace(line))
			}
		}
		return err
	})
	if err != nil {
		t.Fatal(err)
	}
}
