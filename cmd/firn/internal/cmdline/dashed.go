package cmdline

import (
	"cmp"
	"regexp"
	"slices"
	"strings"

	"github.com/spf13/cobra"
	"github.com/spf13/pflag"
)

// Dashed is the annotation of a command whose words may begin with a dash, as a negative number
// or a comment of SQL does.
const Dashed = "dashed"

var flagWord = regexp.MustCompile(`^--?[a-zA-Z][a-zA-Z-]*(=|$)`)

// Separate returns the command line with the words of a [Dashed] command moved after "--", where
// they are not parsed as flags. Other command lines stay as they are.
func Separate(root *cobra.Command, line []string) []string {
	cmd, rest, err := root.Find(line)
	if err != nil || cmd.Annotations[Dashed] == "" {
		return line
	}
	var flags, words []string
	for len(rest) > 0 {
		n := 1
		switch word := rest[0]; {
		case word == "--":
			words, n = append(words, rest[1:]...), len(rest)
		case !flagWord.MatchString(word):
			words = append(words, word)
		case !takesValue(cmd, word):
			flags = append(flags, word)
		case len(rest) == 1:
			return line // its value is missing, which the parser will say
		default:
			flags, n = append(flags, word, rest[1]), 2
		}
		rest = rest[n:]
	}
	return slices.Concat(strings.Fields(cmd.CommandPath())[1:], flags, []string{"--"}, words)
}

// takesValue reports whether the word is a flag whose value is the next word.
func takesValue(cmd *cobra.Command, word string) bool {
	flag := findFlag(cmd, word)
	return flag != nil && flag.NoOptDefVal == ""
}

// findFlag returns the command's own or inherited flag that a word names, or nil.
func findFlag(cmd *cobra.Command, word string) *pflag.Flag {
	if len(word) == len("-o") {
		return cmp.Or(cmd.LocalFlags().ShorthandLookup(word[1:]), cmd.InheritedFlags().ShorthandLookup(word[1:]))
	}
	return cmd.Flag(strings.TrimPrefix(word, "--"))
}
