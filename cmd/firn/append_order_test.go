//go:build integration

package main

import (
	"strings"
	"testing"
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
