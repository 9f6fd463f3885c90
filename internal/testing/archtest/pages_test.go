package archtest

import (
	"io/fs"
	"maps"
	"path"
	"regexp"
	"slices"
	"strings"
)

var (
	testNamed    = regexp.MustCompile("`(Test[A-Z][A-Za-z0-9]*)`")
	testsChosen  = regexp.MustCompile(`run '\^?\(?(Test[\w|]+)\)?\$'`) // in a script: -run '^(TestA|TestB)$'
	testInLane   = regexp.MustCompile(`[^.\w](Test[A-Z][A-Za-z0-9]*)`) // but no field, such as .TestGoFiles
	testDeclared = regexp.MustCompile(`(?m)^func (Test[A-Z][A-Za-z0-9]*)\(`)
)

// lostTests returns the tests that a page or a script of .ci names, and that do not exist.
func lostTests(root fs.FS) (lost []string, err error) {
	named, declared := map[string]string{}, map[string]bool{} // named: by which page
	err = fs.WalkDir(root, ".", func(name string, entry fs.DirEntry, err error) error {
		isPage, isScript := strings.HasSuffix(name, ".md"), path.Dir(name) == ".ci"
		isLane := path.Dir(name) == ".ci/lanes"
		isRead := isPage || isScript || isLane || strings.HasSuffix(name, "_test.go")
		if err != nil || !isRead || entry.IsDir() {
			return err
		}
		text, err := fs.ReadFile(root, name)
		switch {
		case isPage:
			for _, m := range testNamed.FindAllSubmatch(text, -1) {
				named[string(m[1])] = name
			}
		case isLane:
			for _, m := range testInLane.FindAllSubmatch(text, -1) {
				named[string(m[1])] = name
			}
		case isScript:
			for _, m := range testsChosen.FindAllSubmatch(text, -1) {
				for test := range strings.SplitSeq(string(m[1]), "|") {
					named[test] = name
				}
			}
		default:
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
