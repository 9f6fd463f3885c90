package cmdline

import (
	"cmp"
	"fmt"
	"regexp"
	"slices"
	"strings"

	"github.com/spf13/cobra"
	"github.com/spf13/pflag"

	"github.com/firndb/firn/cmd/firn/internal/textwidth"
)

// Help returns the help of a command, wrapped to a width.
func Help(cmd *cobra.Command, width int) string {
	sections := []string{Reflow(cmp.Or(cmd.Long, cmd.Short), width)}
	add := func(title, body string) {
		if body != "" {
			sections = append(sections, title+"\n"+strings.TrimRight(body, "\n"))
		}
	}
	usage := wrapUsage(cmd.UseLine(), width)
	if cmd.HasAvailableSubCommands() {
		usage += "\n  " + cmd.CommandPath() + " [command]"
	}
	add("Usage:", usage)
	add("Examples:", wrapExamples(cmd.Example, width))
	for _, group := range slices.Concat(cmd.Groups(), []*cobra.Group{{Title: "Available Commands:"}}) {
		var list strings.Builder
		for _, sub := range cmd.Commands() {
			if listed := sub.IsAvailableCommand() || sub.Name() == "help"; listed && sub.GroupID == group.ID {
				list.WriteString(textwidth.Hang("  "+textwidth.Pad(sub.Name(), sub.NamePadding()+1), sub.Short, width) + "\n")
			}
		}
		add(group.Title, list.String())
	}
	add("Flags:", flagUsages(cmd.LocalFlags(), width))
	add("Global Flags:", flagUsages(cmd.InheritedFlags(), width))
	if cmd.HasAvailableSubCommands() {
		sections = append(sections, Reflow(fmt.Sprintf(`Use "%s [command] --help" for more information about a command.`, cmd.CommandPath()), width))
	}
	return strings.Join(sections, "\n\n") + "\n"
}

// wrapUsage also breaks between the alternatives of a word like a|b|c, if it must.
func wrapUsage(line string, width int) string {
	words := strings.Fields(line)
	for i, word := range words {
		if len(word)+2 > width {
			words[i] = strings.ReplaceAll(word, "|", " | ")
		}
	}
	return textwidth.Hang("  ", strings.Join(words, " "), width)
}

// flagUsages does not let pflag wrap, which gives up at the first long word.
func flagUsages(flags *pflag.FlagSet, width int) string { return Reflow(flags.FlagUsages(), width) }

var (
	// lead matches what precedes the text of a line: indentation, and a bullet or the term of a list.
	lead = regexp.MustCompile(`^ *(- |\S.*  +)?`)
	// shellWord matches a word of a command line, with the spaces in its quotes.
	shellWord    = regexp.MustCompile(`(?:[<>] )?(?:'[^']*'|"(?:\\.|[^"\\])*"|\S)+`)
	sentence     = regexp.MustCompile(`^ *([A-Z][a-z]*,? |--)`)
	continuation = regexp.MustCompile(` \\\n\s*`)
	commandLine  = regexp.MustCompile(`^\s+(firn|echo) `)
)

// Reflow wraps the paragraphs and list items that have a line wider than width.
func Reflow(text string, width int) string {
	const textMin, indent = 24, "        "
	var out []string
	for lines := strings.Split(strings.TrimRight(text, "\n"), "\n"); len(lines) > 0; {
		prefix, n := lead.FindString(lines[0]), 1
		for n < len(lines) && continues(lines[0], lines[n]) {
			n++
		}
		item := lines[:n]
		lines = lines[n:]
		body := strings.Join(strings.Fields(strings.Join(item, " ")[len(prefix):]), " ")
		tooWide := func(line string) bool { return textwidth.Of(line) > width }
		hung := strings.Split(textwidth.Hang(prefix, body, width), "\n")
		cramped := width-textwidth.Of(prefix) < textMin || slices.ContainsFunc(hung, tooWide)
		switch hasTerm := strings.TrimSpace(prefix) != ""; {
		case !slices.ContainsFunc(item, tooWide):
			out = append(out, item...)
		case !hasTerm && commandLine.MatchString(item[0]):
			out = append(out, wrapExamples(item[0], width))
		case hasTerm && cramped:
			out = append(out, strings.TrimRight(prefix, " "), textwidth.Hang(indent, body, width))
		default:
			out = append(out, hung...)
		}
	}
	return strings.Join(out, "\n")
}

// continues reports whether a line belongs to the paragraph or list item that begins with first.
func continues(first, line string) bool {
	prefix := lead.FindString(first)
	isCode := first != strings.TrimLeft(first, " \t") && strings.TrimSpace(prefix) == "" && !sentence.MatchString(first)
	if first == "" || line == "" || isCode {
		return false
	}
	return lead.FindString(line) == textwidth.Pad("", textwidth.Of(prefix))
}

// wrapExamples breaks long command lines so that a shell still reads the same words.
func wrapExamples(text string, width int) string {
	const indent, further, continued = "  ", "    ", " \\"
	var out []string
	for line := range strings.SplitSeq(continuation.ReplaceAllString(text, " "), "\n") {
		if textwidth.Of(line) <= width {
			out = append(out, line)
			continue
		}
		words := shellWord.FindAllString(line, -1)
		if i := slices.Index(words, "#"); i >= 0 {
			for _, comment := range textwidth.Fill(words[i+1:], width-len(further)) {
				out = append(out, indent+"# "+comment)
			}
			words = words[:i]
		}
		if len(words) > 0 {
			out = append(out, indent+strings.Join(textwidth.Fill(joinFlagValues(words), width-len(further+continued)), continued+"\n"+further))
		}
	}
	return strings.Join(out, "\n")
}

// joinFlagValues keeps each flag on the line of its value.
func joinFlagValues(words []string) (joined []string) {
	for i, word := range words {
		if i > 0 && strings.HasPrefix(words[i-1], "--") && !strings.HasPrefix(word, "--") {
			joined[len(joined)-1] += " " + word
		} else {
			joined = append(joined, word)
		}
	}
	return joined
}
