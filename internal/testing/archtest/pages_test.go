package archtest

import (
	"io/fs"
	"maps"
	"regexp"
	"slices"
	"strings"
)

var (
	testNamed    = regexp.MustCompile("`(Test[A-Z][A-Za-z0-9]*)`")
	testDeclared = regexp.MustCompile(`(?m)^func (Test[A-Z][A-Za-z0-9]*)\(`)
)

// lostTests returns the tests that pages name and nobody has: what such a page says can
// be repeated, cannot.
func lostTests(root fs.FS) (lost []string, err error) {
	named, declared := map[string]string{}, map[string]bool{} // named: by which page
	err = fs.WalkDir(root, ".", func(name string, _ fs.DirEntry, err error) error {
		isPage := strings.HasSuffix(name, ".md")
		if err != nil || !isPage && !strings.HasSuffix(name, "_test.go") {
			return err
		}
		text, err := fs.ReadFile(root, name)
		if isPage {
			for _, m := range testNamed.FindAllSubmatch(text, -1) {
				named[string(m[1])] = name
			}
		} else {
			for _, m := range testDeclared.FindAllSubmatch(text, -1) {
				declared[string(m[1])] = true
			}
		}
		return err
	})
	for _, test := range slices.Sorted(maps.Keys(named)) {
		if !declared[test] {
			lost = append(lost, named[test]+" names "+test)
		}
	}
	return lost, err
}
