package manual

import (
	"path"
	"regexp"
	"slices"
	"strings"

	"github.com/firndb/firn"
	"github.com/firndb/firn/internal/spelling"
)

// Excerpt is a page, or one of its sections with the subsections.
type Excerpt struct {
	Name  string // guides/views, or guides/views#line-items
	Title string
	Text  string // Markdown, in which the target of a link is a name that Show takes, or an address
}

var comment = regexp.MustCompile(`(?m)^<!--.*-->\n`)

// Show returns the page or section with a name, such as guides/views#line-items.
func (m *Manual) Show(name string, language Language) (Excerpt, error) {
	// A name that was copied from a sentence may end with its punctuation.
	name, anchor, _ := strings.Cut(strings.Trim(name, " .,;:()"), "#")
	page, err := m.find(name)
	if err != nil {
		return Excerpt{}, err
	}
	excerpt := Excerpt{Name: page.Name, Title: page.Title, Text: page.text}
	if anchor != "" {
		if excerpt, err = page.section(anchorOf(anchor)); err != nil {
			return Excerpt{}, err
		}
	}
	text := comment.ReplaceAllString(labelled(language.only(excerpt.Text)), "")
	excerpt.Text = retarget(strings.TrimSpace(text)+"\n", func(target string) string { return m.nameOfTarget(page, target) })
	return excerpt, nil
}

func (p *Page) section(anchor string) (Excerpt, error) {
	sections := sectionsOf(p.text)
	first := slices.IndexFunc(sections, func(s section) bool { return s.anchor == anchor })
	if first < 0 {
		return Excerpt{}, p.noSection(anchor, sections)
	}
	found := sections[first]
	var text strings.Builder
	for i, s := range sections[first:] {
		if i > 0 && s.level <= found.level {
			break
		}
		text.WriteString(s.text)
	}
	return Excerpt{Name: p.Name + "#" + anchor, Title: found.title, Text: text.String()}, nil
}

func (p *Page) noSection(anchor string, sections []section) error {
	anchors := make([]string, len(sections))
	for i, s := range sections {
		anchors[i] = s.anchor
	}
	hint := "it has " + strings.Join(anchors, ", ")
	if similar := spelling.Nearest(anchor, anchors); similar != "" {
		hint = "did you mean " + p.Name + "#" + similar + "?"
	}
	return firn.Errorf(firn.ErrNotFound, "the page %s has no section %q; %s", p.Name, anchor, hint)
}

// nameOfTarget returns the name of the page to which a link leads, or else its address.
func (m *Manual) nameOfTarget(from *Page, target string) string {
	if strings.Contains(target, "://") {
		return target
	}
	file, anchor := from.resolve(target)
	if page := m.byFile[file]; page != nil {
		return page.Name + anchor
	}
	return m.address(file) + anchor
}

// resolve returns the path of a relative link's target from docs/, and its anchor with the #.
func (p *Page) resolve(target string) (file, anchor string) {
	if i := strings.Index(target, "#"); i >= 0 {
		target, anchor = target[:i], target[i:]
	}
	if target == "" {
		return p.File, anchor
	}
	return path.Join(path.Dir(p.File), target), anchor
}

// address returns where a file of the repository is published, for the manual's version.
func (m *Manual) address(fileFromDocs string) string {
	revision := strings.TrimSuffix(m.Version, "+dirty")
	if _, commit, ok := strings.Cut(revision, ".g"); ok {
		revision = commit
	} else if strings.HasSuffix(revision, "-dev") {
		revision = "main"
	}
	return "https://github.com/firndb/firn/blob/" + revision + "/" + path.Join("docs", fileFromDocs)
}
