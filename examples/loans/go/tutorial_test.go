//go:build integration

package loans

import (
	"os"
	"path/filepath"
	"regexp"
	"strings"
	"testing"
)

// TestTutorialShowsTheExamples checks that the tutorial has no code but what the examples' tests
// run. Each paragraph of a code block must be in a file of its language, apart from indentation.
func TestTutorialShowsTheExamples(t *testing.T) {
	indentation := regexp.MustCompile(`(?m)^[ \t]+`)
	read := func(path string) string {
		text, err := os.ReadFile(path)
		must(t, err)
		return indentation.ReplaceAllString(string(text), "")
	}
	page := read("../../../docs/learn/tutorial.md")
	for language, pattern := range map[string]string{"go": "*.go", "python": "../python/*.py", "ts": "../typescript/*.ts"} {
		files, err := filepath.Glob(pattern)
		must(t, err)
		code := ""
		for _, file := range files {
			code += "\n" + read(file)
		}
		blocks := regexp.MustCompile("(?s)```"+language+"\n(.*?)\n```").FindAllStringSubmatch(page, -1)
		if len(blocks) == 0 {
			t.Errorf("the tutorial has no code in %s", language)
		}
		for _, block := range blocks {
			for paragraph := range strings.SplitSeq(block[1], "\n\n") {
				if !strings.Contains(code, "\n"+paragraph+"\n") {
					t.Errorf("the tutorial shows what is not in %s:\n%s", pattern, paragraph)
				}
			}
		}
	}
}
