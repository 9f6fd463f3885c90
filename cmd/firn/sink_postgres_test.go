//go:build integration && postgres

package main

import (
	"os"
	"strings"
	"testing"
)

// TestSinkGuide runs the guide's section on PostgreSQL.
func TestSinkGuide(t *testing.T) {
	server := os.Getenv("FIRN_POSTGRES")
	if server == "" {
		t.Fatal("FIRN_POSTGRES is not set; .ci/run postgres starts a server and sets it")
	}
	t.Setenv("DATABASE_URL", server)
	page, err := os.ReadFile("../../docs/guides/integrations.md")
	if err != nil {
		t.Fatal(err)
	}
	_, section, _ := strings.Cut(string(page), "\n## PostgreSQL\n")
	section, _, _ = strings.Cut(section, "\n## ")
	for _, problem := range runPage(t, section) {
		t.Error(problem)
	}
}
