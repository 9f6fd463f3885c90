package testenv

import (
	"os"
	"testing"
)

// Released returns the directory with the sources of the newest release, and its
// binary, firn. Only tests with the build tag "released" ask for it, which
// .ci/promises runs.
func Released(t testing.TB) string {
	t.Helper()
	dir := os.Getenv("FIRN_RELEASED")
	if dir == "" {
		t.Fatal("FIRN_RELEASED is not set; run .ci/promises")
	}
	return dir
}
