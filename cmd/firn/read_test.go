//go:build integration

package main

import (
	"bufio"
	"bytes"
	"io"
	"strings"
	"testing"
)

func TestReadFollow(t *testing.T) {
	t.Parallel()
	c := newCLI(t)
	c.fails(exitUsage, "cannot be combined with --at", "read", "a-1", "--follow", "--at", "0")
	c.ok("append", "a-1", "--type", "Old")
	r, w := io.Pipe()
	console, status := c.console("", nil, new(bytes.Buffer)), make(chan int, 1)
	console.out = w
	go func() {
		status <- run(t.Context(), words("read a-1 -f --from yesterday --types Old,New --limit 2"), console)
		_ = w.Close()
	}()
	out := bufio.NewReader(r)
	if line, err := out.ReadString('\n'); !strings.Contains(line, `"Old"`) {
		t.Fatalf("%q, %v", line, err)
	}
	for _, typ := range []string{"Other", "New", "New"} {
		c.ok("append", "a-1", "--type", typ)
	}
	rest, err := io.ReadAll(out)
	if bytes.Count(rest, []byte("\n")) != 1 || !bytes.Contains(rest, []byte(`"New"`)) || <-status != exitDone {
		t.Errorf("%s, %v", rest, err)
	}
}
