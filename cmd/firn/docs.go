package main

import (
	"fmt"
	"path"
	"path/filepath"
	"strings"

	"github.com/spf13/cobra"

	"github.com/firndb/firn/cmd/firn/internal/flags"
	"github.com/firndb/firn/cmd/firn/internal/output"
	"github.com/firndb/firn/cmd/firn/internal/textwidth"
	"github.com/firndb/firn/docs"
	"github.com/firndb/firn/internal/manual"
	"github.com/firndb/firn/server"
)

type docsOptions struct {
	search, export, language string
}

func newDocsCommand(c *console) *cobra.Command {
	var o docsOptions
	cmd := &cobra.Command{
		Use:   "docs [PAGE[#SECTION]]",
		Short: "Read, search or export the manual",
		Long: `Read the manual of this version of Firn. It is part of the binary, and needs neither a
network nor a server. Without arguments, the command lists the pages.

A page is printed as Markdown, and the target of each link is a name that firn docs takes.
The end of a name is enough: views means guides/views. A page's path or address on GitHub
works too. On a terminal, the text is shown in $PAGER, or else in less.

The output is text, also in a pipe, unless you add -o json. The exit status is 4 if there
is no such page, or if a search finds nothing.`,
		Example: `  firn docs
  firn docs tutorial --lang python
  firn docs 'errors#conflict'
  firn docs --search "row security"
  firn docs --export .firn-docs`,
		ValidArgsFunction: completePages,
		RunE: func(cmd *cobra.Command, words []string) error {
			return c.local(cmd, func(s *session) error { return o.run(s, words) })
		},
	}
	f := cmd.Flags()
	f.StringVar(&o.search, "search", "", fmt.Sprintf("list the %d sections that match these `words` best", manual.MatchesMax))
	flags.AddDirectory(f, &o.export, "export", "", "write all pages, and an index for coding assistants, to this new `directory`")
	f.StringVar(&o.language, "lang", "", "where a page has examples in several languages, keep only this `language`: go, python, typescript or java")
	return cmd
}

func openManual() (*manual.Manual, error) { return manual.Open(docs.Files, server.Version()) }

func completePages(_ *cobra.Command, words []string, typed string) ([]string, cobra.ShellCompDirective) {
	m, err := openManual()
	if err != nil || len(words) > 0 {
		return nil, cobra.ShellCompDirectiveNoFileComp
	}
	names := m.Names()
	if typed != "" && !strings.Contains(typed, "/") {
		for _, name := range m.Names() {
			names = append(names, path.Base(name))
		}
	}
	return names, cobra.ShellCompDirectiveNoFileComp
}

func (o docsOptions) run(s *session, words []string) error {
	language, err := manual.ParseLanguage(o.language)
	if err != nil {
		return err
	}
	m, err := openManual()
	if err != nil {
		return err
	}
	switch {
	case o.export != "" && (o.search != "" || len(words) > 0):
		return usage("--export writes the whole manual; leave out the page and --search")
	case o.export != "":
		return exportManual(s, m, o.export, language)
	case o.search != "": // words after the first need no quotes
		return searchManual(s, m, strings.Join(append([]string{o.search}, words...), " "), language)
	case len(words) > 1:
		return usage("firn docs shows one page; to search for words, use firn docs --search %q", strings.Join(words, " "))
	case len(words) == 1:
		return showPage(s, m, words[0], language)
	}
	return listPages(s, m)
}

func showPage(s *session, m *manual.Manual, name string, language manual.Language) error {
	excerpt, err := m.Show(name, language)
	if err != nil {
		return err
	}
	if excerpt.LacksLanguage {
		s.warn(fmt.Sprintf("some examples in %s are not available in %s, and are shown in other languages", excerpt.Name, language))
	}
	if s.output == "json" {
		return s.print.Object(output.Text("name", excerpt.Name), output.Text("title", excerpt.Title), output.Text("text", excerpt.Text))
	}
	return s.page(excerpt.Text)
}

// listPages lists the first part's pages, and names the other parts. JSON has the pages of all parts.
func listPages(s *session, m *manual.Manual) error {
	if s.output == "json" {
		var rows [][]output.Field
		for _, part := range m.Parts {
			for _, page := range append([]*manual.Page{part.Index}, part.Pages...) {
				rows = append(rows, []output.Field{
					output.Text("name", page.Name), output.Text("title", page.Title), output.Text("summary", page.Summary),
					output.Text("part", part.Index.Title), output.Text("group", page.Group), output.Text("file", page.File),
				})
			}
		}
		return s.print.Rows(rows)
	}
	const nameWidth = 28
	var b strings.Builder
	b.WriteString("Read a page with firn docs PAGE, or search with firn docs --search WORDS.\n")
	entry := func(page *manual.Page) {
		b.WriteString(textwidth.Hang("  "+textwidth.Pad(page.Name, nameWidth)+" ", page.Summary, s.proseWidth()) + "\n")
	}
	group := ""
	for _, page := range m.Parts[0].Pages {
		if page.Group != group {
			group = page.Group
			b.WriteString("\n" + group + ":\n")
		}
		entry(page)
	}
	b.WriteString("\nOther parts, each with its own list of pages:\n")
	for _, part := range m.Parts[1:] {
		entry(part.Index)
	}
	return s.page(b.String())
}

func searchManual(s *session, m *manual.Manual, query string, language manual.Language) error {
	matches, err := m.Search(query, language)
	if err != nil {
		return err
	}
	if s.output == "json" {
		var rows [][]output.Field
		for _, match := range matches {
			rows = append(rows, []output.Field{
				output.Text("name", match.Name), output.Text("title", match.Title),
				output.Text("snippet", match.Snippet), output.Bool("partial", match.Partial),
			})
		}
		return s.print.Rows(rows)
	}
	var b strings.Builder
	for i, match := range matches {
		if match.Partial && (i == 0 || !matches[i-1].Partial) {
			b.WriteString("These sections have only some of the words:\n\n")
		}
		b.WriteString(match.Name + "\n" + textwidth.Hang("  ", match.Title+": "+match.Snippet, s.proseWidth()) + "\n\n")
	}
	return s.page(b.String() + "Read one with firn docs NAME.\n")
}

func exportManual(s *session, m *manual.Manual, dir string, language manual.Language) error {
	if err := m.Export(dir, language); err != nil {
		return err
	}
	index := filepath.Join(dir, manual.AssistantIndex)
	if s.output == "json" {
		return s.print.Object(output.Text("index", index), output.Number("pages", len(m.Names())))
	}
	// Only the lines themselves go to standard output, so that >> AGENTS.md adds them.
	_, _ = fmt.Fprintf(s.err, "Wrote %d pages to %s. For a coding assistant, add these lines to AGENTS.md:\n", len(m.Names()), dir)
	_, err := fmt.Fprintf(s.print.W, "\nThis project uses Firn, an event-sourcing database. Before you write code or definitions for it,\n"+
		"read %s. To search its manual, run firn docs --search WORDS.\n", index)
	return err
}
