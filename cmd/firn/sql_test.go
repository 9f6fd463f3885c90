//go:build integration

package main

import (
	"bytes"
	"testing"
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
