//go:build integration

package main

import (
	"strings"
	"testing"
)

// TestURLIsNoDirectory tries every argument and flag that names a directory.
func TestURLIsNoDirectory(t *testing.T) {
	t.Parallel()
	c := newCLI(t)
	for _, line := range []string{
		"bucket verify file:///nowhere --temp-dir %", "restore old --to %", "dump %",
		"serve --dir %", "serve --tls %", "up --dir %", "verify --dir %", "bench --dir %", "cluster recover --dir %",
		"cert create ca --dir %", "cert create node n1 --dir %", "cert create user ann --dir %", "cert revoke 1 --dir %", "cert list --dir %",
	} {
		for name, want := range map[string]string{"s3://library/nightly": "s3:// starts a URL", "-": "not standard input or output"} {
			c.fails(exitUsage, want, strings.Fields(strings.Replace(line, "%", name, 1))...)
		}
	}
	for _, line := range []string{"backup create %", "backup list %", "backup verify %", "restore % --to " + t.TempDir()} {
		for name, want := range map[string]string{"gs://library/nightly": "not a valid bucket URL", "s3:/library": "not a valid bucket URL", "-": "not standard input or output"} {
			c.fails(exitUsage, want, strings.Fields(strings.Replace(line, "%", name, 1))...)
		}
	}
}
