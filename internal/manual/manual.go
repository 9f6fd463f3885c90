// Package manual lists, shows, searches and exports the pages under docs/.
//
// The manual has four parts. The README.md of each is its navigation: under its headings, each
// line of the form "- [Title](page.md): summary" adds a page, in reading order.
package manual

import (
	"fmt"
	"io/fs"
	"path"
	"regexp"
	"slices"
	"strings"

	"github.com/firndb/firn"
	"github.com/firndb/firn/internal/spelling"
)

// Manual is all pages of one version of Firn.
type Manual struct {
	Version string
	Parts   []Part

	files  fs.FS
	pages  []*Page // in reading order
	byFile map[string]*Page
}

// Part is the manual itself, the generated reference, the release notes or the internals.
type Part struct {
	Index *Page
	Pages []*Page // without Index

	weight float64 // of a match in a search
}

// Page is one Markdown file.
type Page struct {
	Name    string // what firn docs takes: guides/views, or internals for internals/README.md
	File    string // guides/views.md
	Title   string
	Group   string // the heading under which the navigation lists it
	Summary string

	text string
}

const indexFile = "README.md"

var indexLine = regexp.MustCompile(`(?m)^## (.+)$|^- \[(.+?)\]\(([\w./-]+\.md)\): (.+(?:\n  .+)*)`)

// Open reads the manual from the files of docs/. Its links to source files lead to that version.
func Open(files fs.FS, version string) (*Manual, error) {
	m := &Manual{Version: version, files: files, byFile: map[string]*Page{}}
	for _, part := range []struct {
		dir, title, summary string
		weight              float64
	}{
		{".", "Manual", "how to learn, use and operate Firn", 1},
		{"generated", "Generated reference", "every command, flag, metric and background task", 0.7},
		{"releases", "Release notes", "what each release changed, and how to upgrade to it", 0.6},
		{"internals", "Internals", "architecture, decisions and formats, for people who change Firn", 0.5},
	} {
		index := &Page{File: path.Join(part.dir, indexFile), Title: part.title, Summary: part.summary}
		if err := m.add(index); err != nil {
			return nil, err
		}
		pages, err := m.addListed(index)
		if err != nil {
			return nil, err
		}
		m.Parts = append(m.Parts, Part{Index: index, Pages: pages, weight: part.weight})
	}
	return m, nil
}

// addListed adds the pages that an index lists, except for the other parts.
func (m *Manual) addListed(index *Page) ([]*Page, error) {
	var pages []*Page
	group := ""
	for _, line := range indexLine.FindAllStringSubmatch(index.text, -1) {
		heading, title, target, summary := line[1], line[2], line[3], line[4]
		if heading != "" {
			group = heading
			continue
		}
		if path.Base(target) == indexFile || strings.HasPrefix(target, "../") {
			continue
		}
		page := &Page{
			File: path.Join(path.Dir(index.File), target), Title: plain(title), Group: group,
			Summary: strings.TrimSuffix(plain(summary), "."),
		}
		if err := m.add(page); err != nil {
			return nil, err
		}
		pages = append(pages, page)
	}
	return pages, nil
}

func (m *Manual) add(page *Page) error {
	text, err := fs.ReadFile(m.files, page.File)
	if err != nil {
		return fmt.Errorf("the manual lists a page that it lacks: %w", err)
	}
	page.Name = nameOf(page.File)
	page.text = strings.ReplaceAll(string(text), "\r\n", "\n") // as git may check it out on Windows
	m.pages = append(m.pages, page)
	m.byFile[page.File] = page
	return nil
}

func nameOf(file string) string {
	return strings.TrimSuffix(strings.TrimSuffix(file, "/"+indexFile), ".md")
}

// Names returns the name of every page, in reading order.
func (m *Manual) Names() []string {
	names := make([]string, len(m.pages))
	for i, page := range m.pages {
		names[i] = page.Name
	}
	return names
}

// find returns the pages that a name can mean, in reading order, so that a guide precedes its reference.
// It takes a page's name, the end of that alone, and its file's path or address.
func (m *Manual) find(given string) ([]*Page, error) {
	name := strings.ReplaceAll(given, `\`, "/")
	if i := strings.LastIndex("/"+name, "/docs/"); i >= 0 {
		name = name[i+len("docs/"):]
	}
	name = strings.ToLower(nameOf(strings.Trim(path.Clean("/"+name), "/")))
	var found []*Page
	var inDirectory []string
	for _, page := range m.pages {
		switch {
		case strings.EqualFold(page.Name, name):
			return []*Page{page}, nil
		case strings.HasSuffix(page.Name, "/"+name):
			found = append(found, page)
		case path.Dir(page.Name) == name:
			inDirectory = append(inDirectory, path.Base(page.Name))
		}
	}
	if len(found) > 0 {
		return found, nil
	}
	if len(inDirectory) > 0 {
		return nil, firn.Errorf(firn.ErrNotFound, "%s is not a page; name one of its pages, as in %[1]s/%s: %s", name, inDirectory[0], strings.Join(inDirectory, ", "))
	}
	hint := "list the pages with firn docs, or search them with firn docs --search WORDS"
	if similar := m.similarTo(name); similar != "" {
		hint = "did you mean " + similar + "? Otherwise " + hint
	}
	return nil, firn.Errorf(firn.ErrNotFound, "the manual has no page %q; %s", given, hint)
}

func (m *Manual) similarTo(name string) string {
	names := m.Names()
	if similar := spelling.Nearest(name, names); similar != "" {
		return similar
	}
	ends := make([]string, len(names))
	for i, other := range names {
		ends[i] = path.Base(other)
	}
	end := path.Base(name)
	if !slices.Contains(ends, end) {
		end = spelling.Nearest(end, ends)
	}
	if i := slices.Index(ends, end); i >= 0 {
		return names[i]
	}
	return ""
}
