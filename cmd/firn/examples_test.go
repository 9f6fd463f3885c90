//go:build integration

package main

import (
	"path/filepath"
	"testing"
)

// The guides have the same rule; see TestPages.
func TestExamplesDeployInSilence(t *testing.T) {
	t.Parallel()
	dirs, err := filepath.Glob("../../examples/*/definitions")
	if err != nil || len(dirs) == 0 {
		t.Fatalf("no examples: %v", err)
	}
	for _, dir := range append(dirs, "internal/shop/definitions") {
		t.Run(filepath.Base(filepath.Dir(dir)), func(t *testing.T) {
			t.Parallel()
			r := startNodes(t, 1).run("", "apply", dir, "-o", "text")
			if remarks := remark.FindAllString(r.out+r.err, -1); r.status != exitDone || remarks != nil {
				t.Errorf("exit status %d, and the remarks %q", r.status, remarks)
			}
		})
	}
}
