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

	LacksLanguage bool // some example is not available in the language, and is shown in all others
}

var comment = regexp.MustCompile(`(?m)^<!--.*-->\n`)

// Show returns the page or section with a name, such as guides/views#line-items.
func (m *Manual) Show(name string, language Language) (Excerpt, error) {
	// A name that was copied from a sentence may end with its punctuation.
	name, anchor, _ := strings.Cut(strings.Trim(name, " .,;:()"), "#")
	pages, err := m.find(name)
	if err != nil {
		return Excerpt{}, err
	}
	page, excerpt, err := firstWith(pages, anchorOf(anchor))
	if err != nil {
		return Excerpt{}, err
	}
	excerpt.Text = language.only(excerpt.Text)
	excerpt.LacksLanguage = language != "" && variant.MatchString(excerpt.Text)
	text := comment.ReplaceAllString(labelled(excerpt.Text), "")
	excerpt.Text = retarget(strings.TrimSpace(text)+"\n", func(target string) string { return m.nameOfTarget(page, target) })
	return excerpt, nil
}

// firstWith returns the first page that has the anchor, and that section. An empty anchor means the whole page.
func firstWith(pages []*Page, anchor string) (*Page, Excerpt, error) {
	if anchor == "" {
		return pages[0], Excerpt{Name: pages[0].Name, Title: pages[0].Title, Text: pages[0].text}, nil
	}
	for _, page := range pages {
		if excerpt, ok := page.section(anchor); ok {
			return page, excerpt, nil
		}
	}
	return nil, Excerpt{}, pages[0].noSection(anchor)
}

func (p *Page) section(anchor string) (_ Excerpt, ok bool) {
	sections := sectionsOf(p.text)
	first := slices.IndexFunc(sections, func(s section) bool { return s.anchor == anchor })
	if first < 0 {
		return Excerpt{}, false
	}
	found := sections[first]
	var text strings.Builder
	for i, s := range sections[first:] {
		if i > 0 && s.level <= found.level {
			break
		}
		text.WriteString(s.text)
	}
	return Excerpt{Name: p.Name + "#" + anchor, Title: found.title, Text: text.String()}, true
}

func (p *Page) noSection(anchor string) error {
	sections := sectionsOf(p.text)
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
