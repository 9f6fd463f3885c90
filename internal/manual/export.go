package manual

import (
	"errors"
	"fmt"
	"io/fs"
	"os"
	"path/filepath"
	"slices"
	"strings"

	"github.com/firndb/firn"
	"github.com/firndb/firn/internal/dirkind"
)

// AssistantIndex is the file of an export from which a coding assistant starts. Its format is that
// of https://llmstxt.org.
const AssistantIndex = "llms.txt"

const mistakesFile = "learn/mistakes.md"

// Export writes all pages, their pictures and the AssistantIndex to a directory that is empty or missing.
func (m *Manual) Export(dir string, language Language) error {
	present, err := os.ReadDir(dir)
	if err != nil && !errors.Is(err, fs.ErrNotExist) {
		return firn.Errorf(firn.ErrInvalid, "cannot export to %s: %v; name a new directory", dir, errors.Unwrap(err))
	}
	if slices.ContainsFunc(present, func(e fs.DirEntry) bool { return !dirkind.IsIncidental(e.Name()) }) {
		return firn.Errorf(firn.ErrInvalid, "%s is not empty; remove it if it is an earlier export, or name a new directory", dir)
	}
	err = fs.WalkDir(m.files, ".", func(file string, entry fs.DirEntry, err error) error {
		target := filepath.Join(dir, file)
		if err != nil {
			return err
		}
		if entry.IsDir() {
			return os.MkdirAll(target, 0o755)
		}
		data, err := m.exported(file, language)
		if err != nil {
			return err
		}
		return os.WriteFile(target, data, 0o644)
	})
	if err != nil {
		return err
	}
	return os.WriteFile(filepath.Join(dir, AssistantIndex), []byte(m.assistantIndex()), 0o644)
}

// exported returns a file. In a page, the links that leave docs/ become addresses.
func (m *Manual) exported(file string, language Language) ([]byte, error) {
	page := m.byFile[file]
	if page == nil {
		return fs.ReadFile(m.files, file)
	}
	return []byte(retarget(language.only(page.text), func(target string) string {
		if to, anchor := page.resolve(target); strings.HasPrefix(to, "..") {
			return m.address(to) + anchor
		}
		return target
	})), nil
}

func (m *Manual) assistantIndex() string {
	var b strings.Builder
	fmt.Fprintf(&b, "# Firn %s\n\n> Firn is an event-sourcing database: append-only streams with optimistic concurrency, constraints,\n"+
		"> deadlines, consumer groups and SQL views, in one binary.\n", m.Version)
	if page := m.byFile[mistakesFile]; page != nil {
		_, mistakes, _ := strings.Cut(page.text, "\n")
		b.WriteString(retarget(mistakes, func(target string) string {
			file, anchor := page.resolve(target)
			return file + anchor
		}))
	}
	entry := func(page *Page) { fmt.Fprintf(&b, "- [%s](%s): %s\n", page.Title, page.File, page.Summary) }
	group := ""
	for _, page := range m.Parts[0].Pages {
		if page.Group != group {
			group = page.Group
			fmt.Fprintf(&b, "\n## %s\n\n", group)
		}
		entry(page)
	}
	b.WriteString("\n## Optional\n\n")
	for _, part := range m.Parts[1:] {
		entry(part.Index)
	}
	return b.String()
}
