//go:build integration && released

package promises

import (
	"encoding/json"
	"path/filepath"
	"regexp"
	"strings"
	"testing"

	"github.com/firndb/firn/internal/testing/testenv"
)

// moreBreaks are the changes that oasdiff by itself takes for harmless.
var moreBreaks = []string{
	"response-optional-property-removed", "optional-response-header-removed", "response-non-success-status-removed",
	"api-path-removed-with-deprecation", "api-removed-with-deprecation", "request-parameter-removed-with-deprecation",
	"request-property-removed-with-deprecation", "response-required-property-removed-with-deprecation",
	"request-parameter-default-value-changed", "request-parameter-default-value-removed",
}

// changedPart captures the field, parameter or header that a text of oasdiff is about, without its path.
var changedPart = regexp.MustCompile("(?:property|parameter|header) `(?:[^`]*/)?([^`/]+)`")

// TestReleasedRoutes has oasdiff compare the descriptions of the HTTP API.
func TestReleasedRoutes(t *testing.T) {
	const description = "server/internal/web/openapi.yaml"
	levels := filepath.Join(t.TempDir(), "levels")
	write(t, levels, []byte(strings.Join(moreBreaks, " err\n")+" err\n"))
	out := outputOf(t, sources, "oasdiff", "breaking", "--severity-levels", levels, "--format", "json", filepath.Join(testenv.Released(t), description), description)
	var changes []struct {
		Operation string `json:"operation"`
		Path      string `json:"path"`
		Text      string `json:"text"`
	}
	if err := json.Unmarshal([]byte(out), &changes); err != nil {
		t.Fatalf("%v:\n%s", err, out)
	}
	for _, change := range changes {
		names := []string{change.Operation + " " + change.Path}
		if part := changedPart.FindStringSubmatch(change.Text); part != nil {
			names = append(names, part[1])
		}
		testenv.Broken(t, names[0]+": "+change.Text, names...)
	}
}
