//go:build integration

package keys

import (
	"fmt"
	"os"
	"path/filepath"
	"regexp"
	"strings"
	"testing"
)

func readFile(t *testing.T, path string) string {
	t.Helper()
	text, err := os.ReadFile(path)
	if err != nil {
		t.Fatal(err)
	}
	return string(text)
}

// A prefix that has no constant either is found by Verify, as a key of no known prefix.
func TestEveryPrefixHasOneRow(t *testing.T) {
	rows := map[byte]int{}
	for _, p := range Prefixes {
		rows[p.Byte]++
		if p.Name == "" || p.Content == 0 {
			t.Errorf("the row of %c must have a name, and say whether its keys hold content", p.Byte)
		}
	}
	files, err := filepath.Glob("*.go")
	if err != nil {
		t.Fatal(err)
	}
	constant, found := regexp.MustCompile(`\b(Prefix\w+)[ \w]*= '(.)'`), 0
	for _, file := range files {
		for _, m := range constant.FindAllStringSubmatch(readFile(t, file), -1) {
			found++
			if n := rows[m[2][0]]; n != 1 {
				t.Errorf("%s has %d rows in Prefixes, want 1", m[1], n)
			}
		}
	}
	if found != len(Prefixes) {
		t.Errorf("there are %d constants for %d rows", found, len(Prefixes))
	}
}

func TestDocsKnowEveryPrefix(t *testing.T) {
	page := readFile(t, "../../../docs/internals/formats/keys.md")
	written := map[bool]string{false: "replicated", true: "local"}
	content := map[Content]string{NoContent: "none", ContentDeleted: "deleted", ContentOverwritten: "overwritten"}
	table := "|---|---|---|---|\n"
	for _, p := range Prefixes {
		table += fmt.Sprintf("| `%c` | %s | %s | %s |\n", p.Byte, p.Name, written[p.Local], content[p.Content])
		if !regexp.MustCompile(fmt.Sprintf("(?m)^\\| `%c` [^|]", p.Byte)).MatchString(page) {
			t.Errorf("docs/internals/formats/keys.md does not show what follows %c in a key", p.Byte)
		}
	}
	if !strings.Contains(page, table+"\n") {
		t.Errorf("the table of prefixes in docs/internals/formats/keys.md should be\n%s", table)
	}
}
