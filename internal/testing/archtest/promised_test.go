package archtest

import (
	"go/parser"
	"os"
	"strings"
	"testing"
)

// A program can import more than the manual shows. The API and the client are where users are meant to look.
func TestOtherPackagesSayThatTheyMayChange(t *testing.T) {
	sources, says := os.DirFS(root), map[string]bool{}
	err := eachSource(sources, func(dir, file string) error {
		isForUsers := dir == "." || within(dir, "client") || within(dir, "examples")
		if isForUsers || strings.Contains("/"+dir+"/", "/internal/") {
			return nil
		}
		parsed, err := parse(sources, file, parser.PackageClauseOnly|parser.ParseComments)
		if err == nil && parsed.Name.Name != "main" {
			says[dir] = says[dir] || strings.Contains(parsed.Doc.Text(), "package may change in any release")
		}
		return err
	})
	if err != nil || !says["engine"] {
		t.Fatalf("the comment of package engine was not found: %v", err)
	}
	for dir, ok := range says {
		if !ok {
			t.Errorf("the comment of package %s must say: This package may change in any release.", dir)
		}
	}
}
