//go:build integration

package payouts

import (
	"os"
	"path/filepath"
	"regexp"
	"strings"
	"testing"
)

// Each paragraph of a code block must be in a file of its language, apart from indentation.
func TestGuideShowsTheExamples(t *testing.T) {
	indentation := regexp.MustCompile(`(?m)^[ \t]+`)
	read := func(pattern string) string {
		files, err := filepath.Glob(pattern)
		must(t, err)
		all := []byte("\n")
		for _, file := range files {
			text, err := os.ReadFile(file)
			must(t, err)
			all = append(all, text...)
		}
		return indentation.ReplaceAllString(string(all), "")
	}
	page := read("../../../docs/guides/sagas.md")
	for language, pattern := range map[string]string{"go": "*.go", "python": "../*/*.py", "ts": "../*/*.ts", "yaml": "../*/*.yaml"} {
		code := read(pattern)
		blocks := regexp.MustCompile("(?s)```"+language+"\n(.*?)\n```").FindAllStringSubmatch(page, -1)
		if len(blocks) == 0 {
			t.Errorf("the guide has no code in %s", language)
		}
		for _, block := range blocks {
			for paragraph := range strings.SplitSeq(block[1], "\n\n") {
				if !strings.Contains(code, "\n"+paragraph+"\n") {
					t.Errorf("the guide shows what is not in %s:\n%s", pattern, paragraph)
				}
			}
		}
	}
}
