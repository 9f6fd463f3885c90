package archtest

import (
	"fmt"
	"io/fs"
	"os"
	"path"
	"regexp"
	"slices"
	"strings"
	"testing"

	"mvdan.cc/sh/v3/syntax"
)

// TestShellBlocks checks that every shell block can be pasted into interactive zsh, the default shell
// of macOS. The examples in the commands' help are blocks in docs/generated/cli.
func TestShellBlocks(t *testing.T) {
	files := os.DirFS(root)
	err := fs.WalkDir(files, ".", func(name string, entry fs.DirEntry, err error) error {
		switch {
		case err != nil:
			return err
		case entry.IsDir() && slices.Contains(notOurs, entry.Name()):
			return fs.SkipDir
		case path.Ext(name) != ".md":
			return nil
		}
		page, err := fs.ReadFile(files, name)
		for _, fault := range pasteFaults(string(page)) {
			t.Errorf("%s:%s", name, fault)
		}
		if name == "README.md" && strings.Contains(shellBlock.FindString(string(page)), "#") {
			t.Error("README.md: the first block has a comment; say it in the text")
		}
		return err
	})
	if err != nil {
		t.Fatal(err)
	}
}

func TestPasteFaultsAreFound(t *testing.T) {
	faults := func(block string) []string { return pasteFaults("```sh\n" + block + "\n```\n") }
	for _, block := range []string{
		"go test # all", "a |\n# then\nb", "$ a", "a 'b", "a\tb",
		"# it's", `# "a`, "# a; b", "# a | b", "# a > b", "# a & b", "# `a`", `# "$(a)"`, "# (a)", `# "a!b"`,
		"# why?", "# [1]", "# a}", "# =a", "# ~a", `# a \`,
		"curl a/b?c", "pip install a[b]", "a order-*", "a =b", `a "b!c"`, `a "$b[1]"`, "a $b:head",
		"flags='-a -b'\na $flags", "path=a", "for status in a; do b; done",
	} {
		if got := faults(block); len(got) != 1 {
			t.Errorf("%q has the faults %q, want one", block, got)
		}
	}
	for _, block := range []string{
		"# plain, words: a=b\na", `# → {"a":{"b":"c?"}}`, "# → '[1]; $(a)!'", "a 'b # c?' \"d*\" e#f \\*",
		"a <<'END'\nb: c!d # it's\nEND", `[ "$a" != b ]`, "a dist/*.deb", "a='b c'\nd \"$a\" $e:80", "a=b?c",
	} {
		if got := faults(block); len(got) != 0 {
			t.Errorf("%q has the faults %q, want none", block, got)
		}
	}
}

var (
	shellBlock = regexp.MustCompile("(?ms)^ *```(?:sh|bash|zsh|shell|console)\n(.*?)^ *```$")

	inertQuote     = regexp.MustCompile("'[^']*'|\"[^\"$`!\\\\]*\"")
	shellSyntax    = regexp.MustCompile("[][;|&<>()$`!?*'\"\\\\]| =\\S| ~[^/]")
	continued      = regexp.MustCompile(`(\||&&|\\)\s*$`)
	expandedByZsh  = regexp.MustCompile(`(^|[^\\])([?*]|\[.)`)
	filePattern    = regexp.MustCompile(`^[\w./-]*/[\w.*-]+$`) // is meant to match files
	historyEvent   = regexp.MustCompile(`![^\s=(]`)
	zshSubscript   = regexp.MustCompile(`^(\[|:[a-zA-Z&])`)
	zshOwnVariable = regexp.MustCompile(`^(argv|cdpath|commands|fpath|history|options|path|prompt|status|watch|USERNAME)$`)
)

// pasteFaults returns what zsh would read differently from sh. Each fault begins with its line number.
func pasteFaults(page string) []string {
	c := pasteCheck{hasBlanks: map[string]bool{}}
	for _, at := range shellBlock.FindAllStringSubmatchIndex(page, -1) {
		c.block, c.firstLine = page[at[2]:at[3]], 1+strings.Count(page[:at[2]], "\n")
		file, err := syntax.NewParser(syntax.KeepComments(true)).Parse(strings.NewReader(c.block), "")
		switch {
		case err != nil:
			c.faults = append(c.faults, fmt.Sprintf("%d: in this block, %v", c.firstLine, err))
		case strings.Contains(c.block, "\t"):
			c.faults = append(c.faults, fmt.Sprintf("%d: a tab in this block starts a completion; use blanks", c.firstLine))
		default:
			syntax.Walk(file, c.visit)
		}
	}
	return c.faults
}

type pasteCheck struct {
	block     string
	firstLine int
	hasBlanks map[string]bool // by the name of a variable that the page has set
	faults    []string
}

func (c *pasteCheck) report(node syntax.Node, fault string) {
	text := c.block[node.Pos().Offset():node.End().Offset()]
	c.faults = append(c.faults, fmt.Sprintf("%d: %s: %s", c.firstLine+int(node.Pos().Line())-1, text, fault))
}

func (c *pasteCheck) visit(node syntax.Node) (descend bool) {
	switch node := node.(type) {
	case *syntax.Comment:
		c.comment(node)
	case *syntax.CallExpr:
		for _, word := range node.Args {
			c.argument(word)
		}
	case *syntax.Assign:
		c.variable(node.Name, node.Value)
	case *syntax.WordIter:
		c.variable(node.Name, nil)
		for _, word := range node.Items {
			c.argument(word)
		}
	case *syntax.Redirect:
		return node.Hdoc == nil || node.Word.Lit() != "" // nothing is expanded after <<'END'
	case *syntax.Lit:
		if historyEvent.MatchString(node.Value) {
			c.report(node, "! recalls an earlier command; use single quotes")
		}
	case *syntax.ParamExp:
		if node.Short && zshSubscript.MatchString(c.block[node.End().Offset():]) {
			c.report(node, "zsh reads what follows as a subscript or modifier; use ${…}")
		}
	}
	return true
}

// comment requires that a comment does nothing but fail when zsh runs it as the command "#".
func (c *pasteCheck) comment(comment *syntax.Comment) {
	before := strings.TrimRight("\n"+c.block[:comment.Pos().Offset()], " ")
	unquoted := inertQuote.ReplaceAllString(comment.Text, "x")
	switch {
	case !strings.HasSuffix(before, "\n"), continued.MatchString(before):
		c.report(comment, "zsh takes this comment for a part of the command; put it on a line between commands")
	case shellSyntax.MatchString(unquoted), strings.Count(unquoted, "{") != strings.Count(unquoted, "}"):
		c.report(comment, "zsh evaluates this comment; use plain words, or single quotes")
	}
}

func (c *pasteCheck) argument(word *syntax.Word) {
	switch text := word.Lit(); {
	case text == "$":
		c.report(word, "a prompt cannot be pasted; leave it out")
	case len(text) > 1 && text[0] == '=':
		c.report(word, "zsh looks for a command of this name; quote it")
	}
	for _, part := range word.Parts {
		switch part := part.(type) {
		case *syntax.Lit:
			if expandedByZsh.MatchString(part.Value) && !filePattern.MatchString(part.Value) {
				c.report(word, "zsh refuses a pattern that matches no file; quote it")
			}
		case *syntax.ParamExp:
			if c.hasBlanks[part.Param.Value] {
				c.report(word, "zsh does not split a variable into words; quote it, or use a function")
			}
		}
	}
}

func (c *pasteCheck) variable(name *syntax.Lit, value *syntax.Word) {
	if name == nil { // an option of export or local
		return
	}
	if zshOwnVariable.MatchString(name.Value) {
		c.report(name, "this variable is special in zsh; choose another name")
	}
	c.hasBlanks[name.Value] = value != nil && containsBlank(value.Parts)
}

func containsBlank(parts []syntax.WordPart) bool {
	return slices.ContainsFunc(parts, func(part syntax.WordPart) bool {
		switch part := part.(type) {
		case *syntax.Lit:
			return strings.ContainsAny(part.Value, " \n")
		case *syntax.SglQuoted:
			return strings.ContainsAny(part.Value, " \n")
		case *syntax.DblQuoted:
			return containsBlank(part.Parts)
		}
		return false
	})
}
