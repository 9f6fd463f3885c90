//go:build integration

package main

import (
	"path/filepath"
	"strings"
	"testing"
)

func TestDocs(t *testing.T) {
	t.Parallel()
	c, dir := newCLI(t), filepath.Join(t.TempDir(), "manual")
	for _, step := range []struct {
		words  []string
		status int
		want   string
	}{
		{[]string{"docs"}, exitDone, "\nLearn:\n  learn/tutorial "},
		{[]string{"docs", "-o", "json"}, exitDone, `{"name":"generated/cli/docs","title":"firn docs",`},
		{[]string{"docs", "errors#conflict"}, exitDone, "# conflict\n"},
		{[]string{"docs", "errors#conflict", "-o", "json"}, exitDone, `{"name":"errors#conflict","title":"conflict","text":"#`},
		{[]string{"docs", "--search", "row", "security"}, exitDone, "reference/views#row-level-security\n"},
		{[]string{"docs", "--search", "qwertz quorum"}, exitDone, "These sections have only some of the words"},
		{[]string{"docs", "--search", "qwertz"}, exitNotFound, `nothing in the manual matches "qwertz"`},
		{[]string{"docs", "--search", ""}, exitUsage, "--search"},
		{[]string{"docs", "row", "security"}, exitUsage, `firn docs --search "row security"`},
		{[]string{"docs", "tutorial", "--lang", "rust"}, exitUsage, `no examples in "rust"`},
		{[]string{"docs", "tutorial", "--lang", "java"}, exitDone, "not available in Java"},
		{[]string{"__complete", "docs", "tut"}, exitDone, "\ntutorial\n"},
		{[]string{"docs", "tutorial", "--export", dir}, exitUsage, "the whole manual"},
		{[]string{"docs", "--export", dir}, exitDone, filepath.Join(dir, "llms.txt")},
		{[]string{"docs", "--export", dir}, exitUsage, "is not empty"},
		{[]string{"docs", "--export", "s3://bucket/manual"}, exitUsage, "a local directory is required"},
		{[]string{"docs", "--export", "-"}, exitUsage, "not standard input or output"},
		{[]string{"help", "backups"}, exitDone, "# Backups"},
		{[]string{"help", "backup", "create"}, exitDone, "Usage:\n  firn backup create"},
		{[]string{"help", "apend"}, exitNotFound, "did you mean the command append?"},
		{[]string{"help", "qwertz"}, exitNotFound, "firn docs --search"},
	} {
		if r := c.run("", step.words...); r.status != step.status || !strings.Contains(r.out+r.err, step.want) {
			t.Errorf("firn %q: exit status %d, want %d and %q:\n%.500s%s", step.words, r.status, step.status, step.want, r.out, r.err)
		}
	}
}

func TestPager(t *testing.T) {
	t.Parallel()
	const plain, paged = "# Errors", "# ERRORS"
	for _, test := range []struct{ pager, term, want string }{
		{"cat | tr 'a-z' 'A-Z'", "xterm", paged},
		{"tr a-z A-Z", "dumb", plain},
		{"false", "xterm", plain},
		{"no-such-pager", "xterm", plain},
	} {
		c := newCLI(t)
		c.terminal, c.env["PAGER"], c.env["TERM"] = true, test.pager, test.term
		if r := c.run("", "docs", "errors"); r.status != exitDone || !strings.HasPrefix(r.out, test.want) {
			t.Errorf("%+v: exit status %d: %.50s %s", test, r.status, r.out, r.err)
		}
	}
}
