package archtest

import (
	"slices"
	"strings"
	"testing"
)

func TestOnlySmokeLinksANodeInTheQuickTier(t *testing.T) {
	const linksNode = `{{range .Deps}}{{if eq . "` + module + `/server" (print "` + module + `/server [" $.ImportPath "]")}}{{$.ImportPath}}{{end}}{{end}}`
	var found []string
	for _, importPath := range goList(t, "-tags=", "-test", "-f", linksNode, "./...") {
		if tested, isTest := strings.CutSuffix(importPath, ".test"); isTest {
			name, _ := short(tested)
			found = append(found, name)
		}
	}
	if !slices.Equal(found, []string{"server/smoke"}) {
		t.Errorf(`the tests of %v link a node, want only server/smoke; begin the others' files with "//go:build integration"`, found)
	}
}

func TestIntegrationTierIncludesTheQuickTier(t *testing.T) {
	const testFiles = `{{range .TestGoFiles}}{{println $.ImportPath .}}{{end}}{{range .XTestGoFiles}}{{println $.ImportPath .}}{{end}}`
	quick, all := goList(t, "-tags=", "-f", testFiles, "./..."), goList(t, "-tags=integration", "-f", testFiles, "./...")
	for _, file := range only(quick, all) {
		t.Errorf("%s is left out with the tag integration, so make test-all and the linters miss it", file)
	}
}
