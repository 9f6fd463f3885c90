//go:build integration

package main

import (
	"strings"
	"testing"

	"github.com/firndb/firn/server"
)

func TestVersionFlag(t *testing.T) {
	t.Parallel()
	for line, want := range map[string]string{
		"--version":         "firn " + server.Version() + "\n",
		"--version -o json": `{"version":"` + server.Version() + `",`,
	} {
		r := newCLI(t).runUntilReady(&fakeLauncher{}, strings.Fields(line)...)
		if r.status != exitDone || !strings.HasPrefix(r.out, want) {
			t.Errorf("firn %s: got %+v, want %q", line, r, want)
		}
	}
}
