package archtest

import (
	"fmt"
	"go/ast"
	"io/fs"
	"net/url"
	"os"
	"path"
	"regexp"
	"slices"
	"strings"
	"testing"
	"testing/fstest"
)

var (
	fencedCode = regexp.MustCompile("(?ms)^ *```.*?^ *```")
	inlineCode = regexp.MustCompile("`[^`\n]*`")
	heading    = regexp.MustCompile(`(?m)^#+ (.*)$`)
	linkTarget = regexp.MustCompile(`\]\(([^)\s]+)(?: "[^"]*")?\)`)
	notInSlug  = regexp.MustCompile(`[^\pL\pN _-]`)

	// Tests that join a page's name to the manual's directory leave out "docs/".
	pageNamed = regexp.MustCompile(`(?:\bdocs/|"(learn/|guides/|reference/|generated/|internals/))([\w/.-]+\.md)(#[\w-]+)?`)
	// A message names a page by the command that shows it.
	pageShown = regexp.MustCompile(`firn docs '?(errors|\w+/[\w/.-]*\w)(#[\w-]+)?`)

	sourceExtensions = []string{"", ".go", ".py", ".ts", ".js", ".html", ".sh", ".yaml", ".yml", ".tpl", ".txt", ".env", ".service", ".toml", ".gitattributes"}
	notOurs          = []string{".git", ".venv", "node_modules", "dist"}
)

func TestLinks(t *testing.T) {
	broken, err := brokenLinks(os.DirFS(root))
	if err != nil {
		t.Fatal(err)
	}
	for _, fault := range broken {
		t.Error(fault)
	}
}

func TestBrokenLinksAreFound(t *testing.T) {
	broken, err := brokenLinks(fstest.MapFS{
		"docs/guides/a.md": {Data: []byte("# What *it* `does`, and why\n## Twice\n## Twice\n```sh\n# comment\nx[0](y)\n```\n" +
			"[ok](#what-it-does-and-why) [ok](a.md#twice-1) [ok](../../a.go) [ok](https://example.com/b.md) `x[0](y)`\n" +
			"[bad](b.md) [`bad`](#comment)\n")},
		"a.go": {Data: []byte("// docs/guides/a.md#twice, docs/a.md\nvar _ = docs + \"guides/a.md#thrice\"\n" +
			"var _ = filepath.Join(testenv.Released(t), \"docs/old.md\")\n")},
		"script": {Data: []byte("cat docs/guides/b.md\nfirn docs guides/a#twice; firn docs guides/c.\n")},
	})
	if err != nil {
		t.Fatal(err)
	}
	expect(t, "brokenLinks", broken, []string{
		"a.go: there is no docs/a.md",
		"a.go: docs/guides/a.md has no heading #thrice",
		"docs/guides/a.md: there is no docs/guides/b.md",
		"docs/guides/a.md: docs/guides/a.md has no heading #comment",
		"script: there is no docs/guides/c.md",
		"script: there is no docs/guides/b.md",
	})
}

// Only a clone has the files of the manual, and every installation has firn docs.
func TestMessagesNameNoFileOfTheManual(t *testing.T) {
	files, fileNamed := os.DirFS(root), regexp.MustCompile(`(?:^|[^/\w])docs/\w[\w/.-]*`)
	err := eachSource(files, func(dir, file string) error {
		if strings.HasPrefix(dir, "deploy/") || strings.HasPrefix(dir, "bench/") { // these run in a clone
			return nil
		}
		parsed, err := parse(files, file, 0)
		if err != nil {
			return err
		}
		for node := range ast.Preorder(parsed) {
			if text, ok := node.(*ast.BasicLit); ok && fileNamed.MatchString(text.Value) {
				t.Errorf("%s names%s; write firn docs PAGE", file, fileNamed.FindString(text.Value))
			}
		}
		return nil
	})
	if err != nil {
		t.Fatal(err)
	}
}

// brokenLinks checks the relative links in Markdown files, and the pages of the manual that
// other files name.
func brokenLinks(root fs.FS) (broken []string, err error) {
	anchorsOf := map[string][]string{}
	err = fs.WalkDir(root, ".", func(name string, entry fs.DirEntry, err error) error {
		switch {
		case err != nil:
			return err
		case entry.IsDir() && slices.Contains(notOurs, entry.Name()):
			return fs.SkipDir
		case !entry.Type().IsRegular():
			return nil
		}
		targets, err := targetsIn(root, name)
		for _, target := range targets {
			file, anchor, _ := strings.Cut(target, "#")
			if _, err := fs.Stat(root, file); err != nil {
				broken = append(broken, fmt.Sprintf("%s: there is no %s", name, file))
				continue
			}
			if anchor == "" || path.Ext(file) != ".md" {
				continue
			}
			if anchorsOf[file] == nil {
				text, err := fs.ReadFile(root, file)
				if err != nil {
					return err
				}
				anchorsOf[file] = anchors(string(text))
			}
			if !slices.Contains(anchorsOf[file], anchor) {
				broken = append(broken, fmt.Sprintf("%s: %s has no heading #%s", name, file, anchor))
			}
		}
		return err
	})
	return broken, err
}

// targetsIn returns what a file points to, as paths from the root with an optional #anchor.
func targetsIn(root fs.FS, name string) (targets []string, err error) {
	isPage := path.Ext(name) == ".md"
	plantsFaults := path.Dir(name) == "internal/testing/archtest" && strings.HasSuffix(name, "_test.go")
	if name == "internal/manual/manual_test.go" { // which has a manual of its own
		return nil, nil
	}
	if !isPage && (plantsFaults || !slices.Contains(sourceExtensions, path.Ext(name))) {
		return nil, nil
	}
	data, err := fs.ReadFile(root, name)
	if err != nil {
		return nil, err
	}
	if slices.Contains(data, 0) { // a binary that somebody has built here
		return nil, nil
	}
	for _, m := range pageShown.FindAllStringSubmatch(string(data), -1) {
		targets = append(targets, "docs/"+m[1]+".md"+m[2])
	}
	if isPage {
		return append(targets, linksIn(name, string(data))...), nil
	}
	for line := range strings.Lines(string(data)) {
		// A released commit has its pages where they were at the time.
		if !strings.Contains(line, ".md") || strings.Contains(line, "Released(") {
			continue
		}
		for _, m := range pageNamed.FindAllStringSubmatch(line, -1) {
			targets = append(targets, "docs/"+m[1]+m[2]+m[3])
		}
	}
	return targets, nil
}

func linksIn(page, text string) (targets []string) {
	prose := inlineCode.ReplaceAllString(fencedCode.ReplaceAllString(text, ""), "")
	for _, m := range linkTarget.FindAllStringSubmatch(prose, -1) {
		link, err := url.Parse(m[1])
		switch {
		case err != nil:
			targets = append(targets, m[1])
		case link.IsAbs():
		case link.Path == "":
			targets = append(targets, page+"#"+link.Fragment)
		default:
			targets = append(targets, path.Join(path.Dir(page), link.Path)+"#"+link.Fragment)
		}
	}
	return targets
}

// anchors returns the anchors that GitHub gives to the headings of a page.
func anchors(text string) (all []string) {
	seen := map[string]int{}
	for _, m := range heading.FindAllStringSubmatch(fencedCode.ReplaceAllString(text, ""), -1) {
		title := strings.ToLower(linkTarget.ReplaceAllString(m[1], ""))
		slug := strings.ReplaceAll(notInSlug.ReplaceAllString(title, ""), " ", "-")
		if n := seen[slug]; n > 0 {
			all = append(all, fmt.Sprintf("%s-%d", slug, n))
		} else {
			all = append(all, slug)
		}
		seen[slug]++
	}
	return all
}
