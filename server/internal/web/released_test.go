//go:build integration && released

package web

import (
	"fmt"
	"os"
	"path/filepath"
	"regexp"
	"testing"

	"github.com/firndb/firn"
	"github.com/firndb/firn/internal/testing/testenv"
)

// TestReleasedStatuses holds the status of each kind of error against those that
// docs/errors.md of the newest release lists.
func TestReleasedStatuses(t *testing.T) {
	page, err := os.ReadFile(filepath.Join(testenv.Released(t), "docs/errors.md"))
	rows := regexp.MustCompile(`(?m)^\| (\d+) \| .* \| (\d{3}) \|$`).FindAllStringSubmatch(string(page), -1)
	if err != nil || len(rows) == 0 {
		t.Fatalf("docs/errors.md of the release lists no errors: %v", err)
	}
	for _, row := range rows {
		var kind firn.Kind
		fmt.Sscan(row[1], &kind)
		if now := fmt.Sprint(statusOf[kind]); now != row[2] {
			testenv.Broken(t, fmt.Sprintf("%v was answered with the status %s, and is with %s", kind, row[2], now), kind.String())
		}
	}
}
