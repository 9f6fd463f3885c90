//go:build integration

package main

import (
	"bytes"
	"strings"
	"testing"
	"time"
)

func TestStatementAsSaved(t *testing.T) {
	t.Parallel()
	for saved, want := range map[string]string{
		"-- all\rSELECT 1\r":         "-- all\nSELECT 1\n",
		"\uFEFFSELECT '\r'\r\n":      "SELECT '\r'\r\n",
		"\xff\xfe-\x00-\x00\xfc\x00": "--ü",
	} {
		c := newCLI(t).console(saved, new(bytes.Buffer), new(bytes.Buffer))
		if got, err := c.readStatement("-"); got != want {
			t.Errorf("%q is read as %q (%v), want %q", saved, got, err, want)
		}
	}
}

func TestSQLWarnsAfterItsReaderWentAway(t *testing.T) {
	t.Parallel()
	o := startOrders(t)
	o.feed("", "append", "order-2", "--type", "Placed", "--data", `{"total":"many"}`)
	for _, format := range []string{"json", "table", "csv", "parquet"} {
		var errs strings.Builder
		c := &console{out: closedPipe{}, err: &errs, env: func(string) string { return "" }, now: time.Now}
		c.dial = c.dialCluster
		status := run(t.Context(), []string{"sql", "SELECT * FROM orders", "--allow-incomplete", "--addr", o.addr, "-o", format}, c)
		if status != exitDone || strings.Count(errs.String(), "firn: warning:") != 1 {
			t.Errorf("-o %s: exit %d: %s", format, status, &errs)
		}
	}
}
