//go:build integration

package main

import (
	"strings"
	"testing"

	"github.com/firndb/firn"
)

const alternatingLines = `{"stream":"a","type":"First","expect":"none"}
{"stream":"b","type":"Second"}
{"stream":"a","type":"Third"}
`

func TestLinesKeepTheirOrder(t *testing.T) {
	for _, args := range [][]string{{"append", "--stdin"}, {"schedule", "create", "k", "--due", "now", "--stdin"}} {
		c := newCLI(t)
		r := c.run(alternatingLines, args...)
		if got := c.streamsAndTypes(); r.status != 0 || got != "a:First b:Second a:Third" {
			t.Errorf("%s stores %s: %+v", args, got, r)
		}
		if args[0] == "append" && strings.Count(r.out, `"stream":"a"`) != 1 {
			t.Errorf("a stream is not printed once: %s", r.out)
		}
	}
}

// A leader of the previous release refuses a stream in several writes if it has an expectation.
func TestLinesDuringAnUpgrade(t *testing.T) {
	c := newCLI(t)
	c.db.refuse = func(writes []firn.Write) error {
		if len(writes) > 2 {
			return firn.Errorf(firn.ErrInvalid, "a stream is in several writes")
		}
		return nil
	}
	r := c.run(alternatingLines, "append", "--stdin")
	if got := c.streamsAndTypes(); r.status != 0 || got != "a:First a:Third b:Second" || !strings.Contains(r.err, "stream by stream") {
		t.Errorf("it stores %s: %+v", got, r)
	}
}
