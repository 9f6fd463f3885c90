//go:build integration

package main

import (
	"os"
	"strings"
	"testing"
)

func TestTheRepeatKeepsTagsAndCondition(t *testing.T) {
	t.Parallel()
	for _, more := range []string{"", "--stdin"} {
		c := newCLI(t)
		c.db.lose = lost
		r := c.run(`{"data":1}`, words("append a-1 --type T --tag x --unless-tag x "+more)...)
		c.db.lose = nil
		_, command, _ := strings.Cut(strings.TrimSpace(r.err), "  firn ")
		command, path, _ := strings.Cut(command, " < ")
		lines, _ := os.ReadFile(path) // none without --stdin
		if again := c.run(string(lines), words(command)...); !strings.Contains(again.out, `"repeated":true`) {
			t.Errorf("%s: %s", command, again.story())
		}

		taken := newCLI(t) // where the first attempt did not arrive, and another append did
		taken.run("", words("append b-1 --type T --tag x")...)
		if again := taken.run(string(lines), words(command)...); again.status != exitConflict {
			t.Errorf("%s: %s", command, again.story())
		}
	}
}
