//go:build integration

package main

import (
	"bytes"
	"testing"
	"time"
)

func TestProgressWithoutATerminal(t *testing.T) {
	var out, errs bytes.Buffer
	c := newCLI(t)
	show := (&session{console: c.console("", &out, &errs)}).progress("layers", func() {})
	for done := range uint64(25) {
		show(done, 25)
		c.now = c.now.Add(time.Second)
	}
	if want := "layers: 10 of 25\nlayers: 20 of 25\n"; errs.String() != want || out.Len() > 0 {
		t.Errorf("printed %q and %q, want only %q on standard error", &out, &errs, want)
	}
}
